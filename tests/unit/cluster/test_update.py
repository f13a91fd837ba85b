"""The plan that brings a cluster up to date."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.update.plans import UpdateFacts, plan_update_cluster
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk
from nasclustergui.session.desired.needs import plan_needs
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.plans.update import NEED
from tests.support.shares import OFFICE, share, with_caching_mounts, with_flag, with_former_file_modes

OLD_SHARE = replace(with_former_file_modes(share("team")), lacks_strict_rename=True)
CANNOT_REMOUNT = replace(with_caching_mounts(), ctdb=with_flag(CtdbFlag.DISABLED, "node3").ctdb)


def facts_of(state: ShareState) -> UpdateFacts:
    return UpdateFacts(corrections=tuple(SHARE.read_corrections(state, None, None, Job("read"))))


def test_a_current_cluster_needs_no_plan() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_update_cluster(facts_of(OFFICE), "lab")


def test_one_plan_has_all_corrections_with_their_risk() -> None:
    plan = plan_update_cluster(facts_of(replace(with_caching_mounts(), shares=(OLD_SHARE,))), "lab")
    commands = "\n".join(step.command_text for step in plan.steps)
    for setting in ("strict rename", "acl allow execute always", "entry-timeout=0"):
        assert setting in commands
    assert plan.risk is Risk.CAUTION


def test_an_obstacle_is_never_up_to_date_or_done() -> None:
    with pytest.raises(InvalidInput, match="node3") as refusal:
        plan_update_cluster(facts_of(CANNOT_REMOUNT), "lab")
    assert not isinstance(refusal.value, AlreadyInEffect)
    plan = plan_update_cluster(replace(facts_of(CANNOT_REMOUNT), needs=(NEED,)), "lab")
    assert plan.steps[-1].postconditions[-1].verifier == "nothing_left_out"


def test_a_need_that_a_correction_meets_is_not_repeated() -> None:
    facts = UpdateFacts(corrections=(lambda cluster: plan_needs([NEED], cluster),), needs=(NEED,))
    assert plan_update_cluster(facts, "lab").steps == NEED.steps


def test_a_pending_decision_is_not_up_to_date() -> None:
    decision = Consequence(Severity.WARN, "Everyone can read", "Close it.")
    with pytest.raises(InvalidInput, match="Close it"):
        plan_update_cluster(UpdateFacts(corrections=(decision,)), "lab")
