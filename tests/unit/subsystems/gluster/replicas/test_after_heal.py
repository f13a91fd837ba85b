"""Nothing relies on copies that have not been compared since a brick was away."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.bricks import checks as brick_checks
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.quota.blocked_heals import ANONYMOUS_INODE
from nasclustergui.subsystems.gluster.quota.safeguards import plan_unblock_heals
from nasclustergui.subsystems.gluster.replicas import comparison_wait
from nasclustergui.subsystems.gluster.replicas.checks import CopiesCompared
from nasclustergui.subsystems.gluster.replicas.health import verification_problems
from nasclustergui.subsystems.gluster.replicas.model import HealWatch
from tests.recorded.pools import state, with_bricks
from tests.support.replica_states import healed

COMPARED = healed(is_covered=True)
AT_RISK = replace(healed(HealWatch.MISSING), options={ANONYMOUS_INODE: "no"})


def objections(volume: Volume) -> list[bool]:
    """Return for each reason against a reboot whether it ends by itself."""
    effects = failure_effects(state(volume), FailureScenario(frozenset({"node2"})))
    return [effect.temporary for effect in effects if effect.harm >= Harm.UNKNOWN]


@pytest.mark.parametrize(
    ("volume", "severities", "temporary"),
    [
        (COMPARED, [], []),
        (healed(), [Severity.BUSY], [True]),
        (healed(HealWatch.STOPPED), [Severity.WARN], [False]),
        (healed(HealWatch.MISSING), [], []),
        (AT_RISK, [Severity.WARN], [False]),
    ],
)
def test_status_and_reboot_check(volume: Volume, severities: list[Severity], temporary: list[bool]) -> None:
    assert [problem.severity for problem in verification_problems(volume)] == severities
    assert objections(volume) == temporary


def test_long_comparison_shows_its_progress() -> None:
    (effect, *_others) = failure_effects(state(healed(comparing="/sales/2019")), FailureScenario(frozenset({"node2"})))
    assert "/sales/2019" in effect.title


def test_turning_the_option_off_installs_the_comparison() -> None:
    volume = replace(healed(HealWatch.MISSING), options={"features.quota": "on"})
    steps = plan_unblock_heals(volume, state(volume), "lab").steps
    assert {step.node for step in steps if "Install" in step.title} == {"node1", "node2", "node3"}
    assert steps[-1].command.argv[-2:] == (ANONYMOUS_INODE, "no")


def run_check(check, readings: list[Volume], monkeypatch: pytest.MonkeyPatch) -> str:
    """The last reading repeats."""
    remaining = [reading.verification for reading in readings]
    read = Mock(side_effect=lambda *_arguments: remaining.pop(0) if len(remaining) > 1 else remaining[0])
    monkeypatch.setattr(comparison_wait, "read_verification", read)
    monkeypatch.setattr(comparison_wait, "POLL_SECONDS", 0)
    monkeypatch.setattr(comparison_wait, "STALL_SECONDS", 0.01)
    monkeypatch.setattr(brick_checks, "read_pending_heals", lambda *_: {brick.name: 0 for brick in COMPARED.bricks})
    pool = Mock(read_full_state=lambda _job: state(replace(readings[0], verification=COMPARED.verification)))
    return check.find_difference(pool, Mock(), Job("check"))


@pytest.mark.parametrize(
    "check", [CopiesCompared(COMPARED.name), brick_checks.NotOnlyGoodCopy(COMPARED.name, (COMPARED.bricks[0].name,))]
)
@pytest.mark.parametrize(
    ("readings", "reason"),
    [
        ([healed(), healed(), COMPARED], ""),
        ([with_bricks(healed(), {"online": False})], ""),
        ([healed(), healed(is_covered=True, difference_count=1, good_copy_holders=((0,),))], "differ"),
        ([healed(error="Connection refused")], "Connection refused"),
        ([AT_RISK], "cluster upgrade"),
    ],
)
def test_brick_changes_wait_for_the_comparison(
    check, readings: list[Volume], reason: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    result = run_check(check, readings, monkeypatch)
    assert reason in result if reason else result == ""


def test_reboot_check_reads_the_indexes_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(comparison_wait, "read_verifications", lambda *_: {COMPARED.uuid: healed().verification})
    (effect,) = comparison_wait.check_comparisons(Mock(), state(COMPARED), {"node2"}, Job("check"))
    assert effect.temporary
    assert not list(comparison_wait.check_comparisons(Mock(), state(healed()), {"node2"}, Job("check")))
