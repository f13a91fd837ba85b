"""Plans that prepare a reboot."""

from dataclasses import replace

from nasclustergui.cluster.reboot.boot_readiness import plan_prepare_reboot
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.command import Command
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Plan, Step

SIMPLE_FIX = Plan("Fix", "lab", (Step("Fix", "node1", Command(("true",)), driver="nodes"),))


def combine(*plans: Plan) -> Plan:
    effects = (FailureEffect(Harm.OUTAGE, "Reason", remedy_plan_factory=lambda plan=plan: plan) for plan in plans)
    reasons = tuple(("drbd", effect) for effect in effects)
    return plan_prepare_reboot(RebootDecision(("node1",), RebootAnswer.NO, "", reasons), "lab")


def test_combined_fixes_keep_the_rollback_and_confirmation_of_any_one() -> None:
    combined = combine(SIMPLE_FIX, replace(SIMPLE_FIX, rollback_on_failure=True, confirmation_name="r0"))
    assert (combined.rollback_on_failure, combined.confirmation_name) == (True, "r0")
    assert not combine(SIMPLE_FIX, SIMPLE_FIX).rollback_on_failure
