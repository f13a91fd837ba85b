"""The executor reports a step as done only after its postconditions have been observed."""

import json
from dataclasses import dataclass, field

import pytest

from nasclustergui.console.exit_codes import error_code, exit_code
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, CommandTimeout, OutcomeUnknown
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepState
from nasclustergui.core.plan_json import from_json, plan_data
from nasclustergui.core.postcondition import Postcondition, PostconditionFailed, command_succeeds, unit_is_enabled
from nasclustergui.core.script import to_script
from nasclustergui.core.undo import cleanup_steps, undo_plan
from nasclustergui.execution.executor import Executor
from tests.support.executor_fakes import PROFILE, FakeAudit, FakeDriver, fails, plan, states, step, undoable

STARTED = Postcondition("Volume data is started", "status", {"volume": "data"}, timeout=0)
STOPPED = Postcondition("Volume data is stopped", "status", {"volume": "data"}, timeout=0)


@dataclass
class VerifyingDriver(FakeDriver):
    """Returns the given observations in turn, and then reports that every condition holds."""

    observations: list[str | Exception] = field(default_factory=list)

    def verify(self, condition, step, job):
        self.seen.append(f"verify {condition.description}")
        observation = self.observations.pop(0) if self.observations else ""
        if isinstance(observation, Exception):
            raise observation
        return observation


class Run:
    def __init__(self, *observations):
        self.driver = VerifyingDriver(observations=list(observations))
        self.nodes = FakeDriver()
        self.audit = FakeAudit()
        self.outcomes = []

    def __call__(self, change):
        executor = Executor({"gluster": self.driver, "nodes": self.nodes}, self.audit, PROFILE)
        executor.run(change, Job("test"), outcomes=self.outcomes)


def test_postcondition_is_checked_after_follow_and_before_next_step():
    run = Run()
    run(plan(step("a", background_task="work").with_postconditions(STARTED), step("b")))
    assert run.driver.seen == ["check a", "run a", "follow a", "verify Volume data is started", "check b", "run b"]


def test_unmet_postcondition_ends_plan_with_difference():
    run = Run("It is stopped.")
    with pytest.raises(PostconditionFailed) as caught:
        run(plan(step("a").with_postconditions(STARTED), step("b")))
    assert str(caught.value) == (
        "“Do a” was applied, but is not in effect. Expected: Volume data is started. It is stopped."
    )
    assert states(run.outcomes) == [StepState.NOT_IN_EFFECT, StepState.NOT_RUN]
    assert run.audit.summary[-1] == "end not in effect"
    assert (error_code(caught.value), exit_code(caught.value)) == ("not-in-effect", 9)


def test_late_effect_and_failed_read_are_retried():
    run = Run("It is stopped.", CommandTimeout("node1", "timed out"))
    run(plan(step("a").with_postconditions(Postcondition("Volume data is started", "status", timeout=3600))))
    assert states(run.outcomes) == [StepState.DONE]
    assert run.driver.seen.count("verify Volume data is started") == 3


def test_unverifiable_step_is_unknown_and_not_rolled_back():
    run = Run(CommandTimeout("node1", "timed out"))
    with pytest.raises(OutcomeUnknown, match="could not be verified"):
        run(plan(undoable("a").with_postconditions(STARTED), rollback_on_failure=True))
    assert states(run.outcomes) == [StepState.UNKNOWN]
    assert "run una" not in run.driver.seen


def test_unmet_postcondition_triggers_verified_rollback():
    run = Run("It is stopped.")
    with pytest.raises(PostconditionFailed):
        run(plan(undoable("a").with_postconditions(STARTED, after_undo=[STOPPED]), rollback_on_failure=True))
    assert run.driver.seen[-2:] == ["run una", "verify Volume data is stopped"]
    assert states(run.outcomes) == [StepState.UNDONE]


def test_cleanup_step_is_verified():
    opened = undoable("a").with_postconditions(after_undo=[STOPPED])
    run = Run("It is started.")
    with pytest.raises(PostconditionFailed):
        run(plan(opened, *cleanup_steps([opened])))
    assert states(run.outcomes) == [StepState.DONE, StepState.NOT_IN_EFFECT]


@pytest.mark.parametrize(
    ("answer", "difference"),
    [
        (lambda: Result(0, "static\n"), "node1 reports “static”."),
        (fails(CommandFailed("node1", "systemctl", 1, "", stdout="disabled\n")), "node1 reports “disabled”."),
        (fails(CommandFailed("node1", "systemctl", 4, "")), "The check on node1 exited with status 4."),
    ],
)
def test_command_postcondition_checks_status_and_output(answer, difference):
    run = Run()
    run.nodes.behaviour["run is-enabled"] = answer
    condition = command_succeeds(
        "It starts at boot", Command(("systemctl", "is-enabled")), expected_output="enabled", timeout=0
    )
    with pytest.raises(PostconditionFailed) as caught:
        run(plan(step("a").with_postconditions(condition)))
    assert str(caught.value).endswith(difference)


def test_undo_plan_has_postconditions_that_survive_storage():
    change = plan(undoable("a"), undoable("b")).with_postconditions(
        STARTED, after_undo=[STOPPED, unit_is_enabled("glusterd")]
    )
    back = undo_plan(change)
    assert back.steps[-1].postconditions[0] == STOPPED
    assert back.steps[0].undo_postconditions == (STARTED,)
    assert from_json(json.dumps(plan_data(back))) == back


def test_exported_script_lists_unverified_results():
    script = to_script(plan(step("a").with_postconditions(STARTED)), PROFILE)
    assert "Check the following yourself:\n# - Volume data is started\n" in script


def test_undo_without_postconditions_gives_reason():
    assert undo_plan(plan(undoable("a"))).unverified_reasons
