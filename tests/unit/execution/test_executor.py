"""The executor: refusing, running, logging and rolling back plans, and reporting the outcome."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import (
    AuditFailed,
    Cancelled,
    CommandFailed,
    CommandTimeout,
    InvalidInput,
    LoginRefused,
    NasError,
    NotConfirmed,
    OutcomeUnknown,
    PlanOutdated,
    ReadOnly,
    UnexpectedOutput,
    Unreachable,
)
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.profile import Environment
from nasclustergui.execution.executor import Executor
from tests.support.executor_fakes import PROFILE, FakeAudit, FakeDriver, fails, plan, refused, states, step, undoable


@pytest.fixture
def driver() -> FakeDriver:
    return FakeDriver()


@pytest.fixture
def audit() -> FakeAudit:
    return FakeAudit()


@pytest.fixture
def executor(driver: FakeDriver, audit: FakeAudit) -> Executor:
    return Executor({"gluster": driver}, audit, PROFILE)


THREE = (step("a"), step("b", background_task="work"), step("c", node="node2"))


def test_steps_are_checked_run_followed_and_logged_in_order(
    executor: Executor, driver: FakeDriver, audit: FakeAudit
) -> None:
    job = Job("x")
    outcomes = executor.run(plan(*THREE), job)
    assert driver.seen == ["check a", "run a", "check b", "run b", "follow b", "check c", "run c"]
    assert audit.summary == [
        "start", "begin a", "result a done", "begin b", "result b done", "begin c", "result c done", "end done",
    ]  # fmt: skip
    assert [(o.number, o.node, o.state, o.exit_code, o.output) for o in outcomes] == [
        (1, "node1", StepState.DONE, 0, "ok"),
        (2, "node1", StepState.DONE, 0, "ok"),
        (3, "node2", StepState.DONE, 0, "ok"),
    ]
    assert (job.activity_text, job.step_number, job.step_count) == ("Do c", 3, 3)
    assert [(node, line) for _at, node, line in job.output][-2:] == [("node2", "$ gluster c"), ("node2", "ok")]


def test_audit_entries_have_node_login_and_command(executor: Executor, audit: FakeAudit) -> None:
    executor.run(plan(step("a b;c"), confirmation_name="x"), Job("x"), typed_confirmation=" x ")
    start, begin, result, _end = audit.entries
    assert (start.title, start.confirmed, len(start.plan)) == ("Change it", "x", 12)
    assert (begin.node, begin.login, begin.command, begin.step, begin.steps) == (
        "node1",
        "admin",
        "gluster 'a b;c'",
        1,
        1,
    )
    assert (result.exit_code, result.output, result.plan) == (0, "ok", start.plan)


def test_read_only_profile_is_never_changed(driver: FakeDriver, audit: FakeAudit) -> None:
    executor = Executor({"gluster": driver}, audit, replace(PROFILE, read_only=True))
    with pytest.raises(ReadOnly, match="Nothing was done"):
        executor.run(plan(step("a", risk=Risk.SAFE)), Job("x"))
    assert (driver.seen, audit.entries) == ([], [])


@pytest.mark.parametrize(
    ("bad", "said"),
    [
        (Plan("Change it", "other", (step("a"),)), "created for other, not for lab"),
        (plan(), "has no steps"),
        (plan(step("a", node="node9")), "no node “node9”"),
        (plan(replace(step("a"), driver="ceph")), "“ceph”"),
    ],
)
def test_mismatched_plans_are_refused(
    executor: Executor, driver: FakeDriver, audit: FakeAudit, bad: Plan, said: str
) -> None:
    with pytest.raises(InvalidInput, match=said):
        executor.run(bad, Job("x"))
    assert (driver.seen, audit.entries) == ([], [])


def test_destructive_plan_requires_typed_name(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    delete = plan(step("a", risk=Risk.DESTRUCTIVE), confirmation_name="scratch")
    for typed in ("", "yes", "Scratch"):
        with pytest.raises(NotConfirmed, match="Nothing was done"):
            executor.run(delete, Job("x"), typed_confirmation=typed)
    assert (driver.seen, audit.entries) == ([], [])
    executor.run(delete, Job("x"), typed_confirmation="scratch")
    assert driver.seen == ["check a", "run a"]


def test_prod_requires_typed_name_for_interruption(driver: FakeDriver, audit: FakeAudit) -> None:
    executor = Executor({"gluster": driver}, audit, replace(PROFILE, environment=Environment.PROD))
    stop = plan(step("a", risk=Risk.CAUTION))
    with pytest.raises(NotConfirmed, match="not confirmed"):
        executor.run(stop, Job("x"))
    executor.run(stop, Job("x"), typed_confirmation="lab")
    executor.run(plan(step("a")), Job("x"))


def test_an_outdated_plan_stops_before_the_step(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["check b"] = fails(
        PlanOutdated("The volume was stopped meanwhile.", hint="Create the plan again.")
    )
    outcomes: list[StepOutcome] = []
    with pytest.raises(PlanOutdated) as error:
        executor.run(plan(*THREE), Job("x"), outcomes=outcomes)
    assert driver.seen == ["check a", "run a", "check b"]
    assert states(outcomes) == [StepState.DONE, StepState.NOT_RUN, StepState.NOT_RUN]
    assert error.value.hint == "Done: 1 Do a. Not run: 2 Do b; 3 Do c. Create the plan again."
    assert audit.summary[-1] == "end failed"


def test_outdated_first_step_reports_nothing_done(executor: Executor, driver: FakeDriver) -> None:
    driver.behaviour["check a"] = fails(PlanOutdated("The volume is gone."))
    with pytest.raises(PlanOutdated) as error:
        executor.run(plan(*THREE), Job("x"))
    assert error.value.hint == "Nothing was done."


def test_failure_lists_done_and_remaining_steps(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["run b"] = fails(refused())
    outcomes: list[StepOutcome] = []
    with pytest.raises(CommandFailed, match="no quorum") as error:
        executor.run(plan(undoable("a"), *THREE[1:]), Job("x"), outcomes=outcomes)
    assert error.value.hint == "Done: 1 Do a. Failed: 2 Do b. Not run: 3 Do c."
    assert states(outcomes) == [StepState.DONE, StepState.FAILED, StepState.NOT_RUN]
    assert driver.seen[-1] == "run b"  # Nothing is rolled back unless the plan asks for it.
    result = audit.entries[-2]
    assert (result.outcome, result.exit_code) == ("failed", 1)
    assert "no quorum" in result.output


def test_failure_rolls_back_if_plan_asks(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["run c"] = fails(refused("c"))
    steps = (undoable("a"), step("x"), undoable("b"), undoable("c"))
    with pytest.raises(CommandFailed) as error:
        executor.run(plan(*steps, rollback_on_failure=True), Job("x"))
    assert driver.seen[-3:] == ["run c", "run unb", "run una"]  # The rejected step has nothing to undo.
    assert error.value.hint == "Done: 2 Do x. Rolled back: 1 Do a; 3 Do b. Failed: 4 Do c."
    assert audit.summary[-5:] == [
        "undo begin unb",
        "undo result unb done",
        "undo begin una",
        "undo result una done",
        "end failed",
    ]


def test_rollback_failure_is_reported_with_original_error(executor: Executor, driver: FakeDriver) -> None:
    driver.behaviour["run b"] = fails(refused())
    driver.behaviour["run una"] = fails(CommandFailed("node1", "gluster una", 1, "still busy"))
    with pytest.raises(CommandFailed, match="no quorum") as error:
        executor.run(plan(undoable("a"), step("b"), rollback_on_failure=True), Job("x"))
    assert "still busy" in error.value.details
    assert error.value.hint == "Failed: 2 Do b. Outcome unknown: 1 Do a."


def test_cancel_during_command_undoes_step(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    job = Job("x")

    def interrupted() -> Result | None:
        job.cancel()
        raise Cancelled

    driver.behaviour["run b"] = interrupted
    outcomes: list[StepOutcome] = []
    with pytest.raises(Cancelled):
        executor.run(plan(undoable("a"), undoable("b"), step("c")), job, outcomes=outcomes)
    assert driver.seen[-2:] == ["run b", "run unb"]
    assert not driver.jobs[-1].cancelled  # The undo runs in a job that is not cancelled.
    assert states(outcomes) == [StepState.DONE, StepState.UNDONE, StepState.NOT_RUN]
    assert audit.summary[-4:] == ["result b cancelled", "undo begin unb", "undo result unb done", "end cancelled"]
    assert ("node1", "$ gluster unb") in [(node, line) for _at, node, line in job.output]


def test_cancel_during_follow_undoes_step(executor: Executor, driver: FakeDriver) -> None:
    job = Job("x")
    driver.behaviour["follow a"] = lambda: (job.cancel(), job.raise_if_cancelled())[1]
    with pytest.raises(Cancelled):
        executor.run(plan(undoable("a", background_task="work")), job)
    assert driver.seen[-2:] == ["follow a", "run una"]


def test_a_cancel_between_steps_undoes_nothing(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    job = Job("x")
    driver.behaviour["check b"] = lambda: (job.cancel(), None)[1]
    with pytest.raises(Cancelled):
        executor.run(plan(undoable("a"), undoable("b")), job)
    assert driver.seen == ["check a", "run a", "check b"]
    assert audit.summary[-1] == "end cancelled"


def test_cancel_rolls_back_if_plan_asks(executor: Executor, driver: FakeDriver) -> None:
    job = Job("x")
    driver.behaviour["check c"] = lambda: (job.cancel(), None)[1]
    with pytest.raises(Cancelled):
        executor.run(plan(undoable("a"), undoable("b"), step("c"), rollback_on_failure=True), job)
    assert driver.seen[-2:] == ["run unb", "run una"]


def test_cancel_after_last_step_has_no_effect(executor: Executor, driver: FakeDriver) -> None:
    job = Job("x")
    driver.behaviour["run a"] = lambda: (job.cancel(), None)[1]
    assert states(list(executor.run(plan(undoable("a")), job))) == [StepState.DONE]


def test_cancelled_step_without_undo_is_unknown(executor: Executor, driver: FakeDriver) -> None:
    job = Job("x")
    outcomes: list[StepOutcome] = []
    driver.behaviour["run a"] = fails(Cancelled())
    with pytest.raises(Cancelled):
        executor.run(plan(step("a")), job, outcomes=outcomes)
    assert states(outcomes) == [StepState.UNKNOWN]
    assert "may or may not have taken effect" in job.output[-1][2]


@pytest.mark.parametrize("error", [CommandFailed("node1", "una", 1, "not started"), Unreachable("node1")])
def test_failed_undo_after_cancel_is_reported(
    executor: Executor, driver: FakeDriver, audit: FakeAudit, error: NasError
) -> None:
    driver.behaviour["run a"] = fails(Cancelled())
    driver.behaviour["run una"] = fails(error)
    outcomes: list[StepOutcome] = []
    with pytest.raises(OutcomeUnknown, match="cancelled, but could not be rolled back: node1"):
        executor.run(plan(undoable("a")), Job("x"), outcomes=outcomes)
    assert states(outcomes) == [StepState.UNKNOWN]
    assert audit.summary[-2:] == ["undo result una failed", "end cancelled"]


def test_shutdown_leaves_work_running(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["follow a"] = fails(Cancelled())
    executor.begin_shutdown()
    with pytest.raises(Cancelled):
        executor.run(plan(undoable("a", background_task="work")), Job("x"))
    assert driver.seen[-1] == "follow a"
    assert audit.summary[-1] == "end left running"


def test_undo_always_has_timeout(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    seen: list[float | None] = []
    run = driver.run
    driver.run = lambda node, command, job: (seen.append(command.timeout), run(node, command, job))[1]  # type: ignore[method-assign]
    driver.behaviour["run a"] = fails(Cancelled())
    with pytest.raises(Cancelled):
        executor.run(plan(step("a", undo_command=Command(("gluster", "una"), timeout=None))), Job("x"))
    assert seen == [30.0, 120.0]


@pytest.mark.parametrize(
    "error", [Unreachable("node1", "the connection was lost"), CommandTimeout("node1", "no answer in 30 s")]
)
def test_lost_connection_gives_unknown_outcome(
    executor: Executor, driver: FakeDriver, audit: FakeAudit, error: NasError
) -> None:
    driver.behaviour["run b"] = fails(error)
    outcomes: list[StepOutcome] = []
    with pytest.raises(OutcomeUnknown, match="may or may not have taken effect") as raised:
        executor.run(plan(undoable("a"), *THREE[1:], rollback_on_failure=True), Job("x"), outcomes=outcomes)
    assert states(outcomes) == [StepState.DONE, StepState.UNKNOWN, StepState.NOT_RUN]
    assert driver.seen[-1] == "run b"  # Nothing is rolled back while the outcome is unknown.
    assert raised.value.hint.startswith(
        "Done: 1 Do a. Outcome unknown: 2 Do b. Not run: 3 Do c. Check the state of the cluster"
    )
    assert str(error) in raised.value.details
    assert audit.summary[-2:] == ["result b unknown", "end unknown"]


def test_connection_lost_during_follow(executor: Executor, driver: FakeDriver) -> None:
    driver.behaviour["follow a"] = fails(Unreachable("node1"))
    with pytest.raises(OutcomeUnknown, match="was started on node1, but then the connection was lost") as error:
        executor.run(plan(step("a", background_task="work")), Job("x"))
    assert "may still be running" in error.value.hint


def test_unparsable_output_gives_unknown_outcome(executor: Executor, driver: FakeDriver) -> None:
    driver.behaviour["run a"] = fails(UnexpectedOutput("No XML."))
    with pytest.raises(OutcomeUnknown, match="could not be parsed"):
        executor.run(plan(step("a")), Job("x"))


def test_unsent_command_counts_as_not_run(executor: Executor, driver: FakeDriver) -> None:
    never_sent = Unreachable("node1")
    never_sent.may_have_been_sent = False
    for error in (never_sent, LoginRefused("node1", "the password was not accepted")):
        outcomes: list[StepOutcome] = []
        driver.behaviour["run a"] = fails(error)
        with pytest.raises(type(error)) as raised:
            executor.run(plan(step("a")), Job("x"), outcomes=outcomes)
        assert states(outcomes) == [StepState.NOT_RUN]
        assert raised.value.hint.startswith("Nothing was done.")


def test_failure_during_follow_fails_step(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["follow a"] = fails(NasError("The rebalance failed on node2."))
    with pytest.raises(NasError, match="rebalance failed"):
        executor.run(plan(undoable("a", background_task="work")), Job("x"))
    assert driver.seen[-1] == "follow a"
    assert (audit.entries[-2].outcome, audit.entries[-2].exit_code) == ("failed", 0)


def test_rollback_includes_step_whose_follow_failed(executor: Executor, driver: FakeDriver) -> None:
    driver.behaviour["follow b"] = fails(NasError("A brick does not start."))
    with pytest.raises(NasError) as error:
        executor.run(plan(undoable("a"), undoable("b", background_task="work"), rollback_on_failure=True), Job("x"))
    assert driver.seen[-3:] == ["follow b", "run unb", "run una"]
    assert error.value.hint == "Rolled back: 1 Do a; 2 Do b."


def test_driver_bug_is_logged_and_reraised(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["run a"] = fails(ZeroDivisionError("bug"))
    with pytest.raises(ZeroDivisionError):
        executor.run(plan(step("a")), Job("x"))
    assert audit.summary[-2:] == ["result a unknown", "end failed"]


def test_nothing_runs_without_audit_entry(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    audit.full_after = 0
    with pytest.raises(AuditFailed):
        executor.run(plan(*THREE), Job("x"))
    assert driver.seen == []
    audit.full_after = 1
    with pytest.raises(AuditFailed) as error:
        executor.run(plan(*THREE), Job("x"))
    assert driver.seen == ["check a"]
    assert error.value.hint == "Nothing was done."


def test_audit_failure_after_step_ends_plan(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    audit.full_after = 2
    with pytest.raises(AuditFailed) as error:
        executor.run(plan(*THREE), Job("x"))
    assert driver.seen == ["check a", "run a"]
    assert error.value.hint == "Done: 1 Do a. Not run: 2 Do b; 3 Do c."


def test_step_error_is_raised_despite_audit_failure(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    audit.full_after = 2
    driver.behaviour["run a"] = fails(refused("a"))
    job = Job("x")
    with pytest.raises(CommandFailed, match="no quorum"):
        executor.run(plan(*THREE), job)
    assert "disk full" in [line for _at, _node, line in job.output]


def test_a_dry_run_sends_nothing(driver: FakeDriver, audit: FakeAudit) -> None:
    executor = Executor({"gluster": driver}, audit, replace(PROFILE, read_only=True))
    job = Job("x")
    outcomes = executor.dry_run(plan(step("a", risk=Risk.DESTRUCTIVE), step("b", node="node2")), job)
    assert driver.seen == []
    assert states(list(outcomes)) == [StepState.NOT_RUN, StepState.NOT_RUN]
    assert [(node, line) for _at, node, line in job.output] == [("node1", "$ gluster a"), ("node2", "$ gluster b")]
    assert all(e.dry_run for e in audit.entries)
    audit.full_after = 0
    executor.dry_run(plan(step("a")), job)
    assert job.output[-1][2] == "disk full"


def test_secrets_appear_nowhere(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    secret = Secret("hunter2")
    command = Command(("gluster", "a", secret))
    job = Job("x")
    driver.behaviour["run a"] = lambda: Result(0, "password hunter2 accepted\n", "hunter2")
    executor.run(plan(Step("Log in", "node1", command, "gluster")), job)
    driver.behaviour["run a"] = fails(CommandFailed("node1", str(command), 1, "hunter2 is wrong"))
    with pytest.raises(CommandFailed) as error:
        executor.run(plan(Step("Log in", "node1", command, "gluster")), job)
    everything = f"{audit.entries} {job.output} {error.value} {error.value.details} {error.value.hint}"
    assert "hunter2" not in everything
    assert "password *** accepted" in everything


def test_long_output_is_shortened_in_the_middle(executor: Executor, driver: FakeDriver, audit: FakeAudit) -> None:
    driver.behaviour["run a"] = lambda: Result(0, "begin " + "x" * 100_000 + " end")
    (outcome,) = executor.run(plan(step("a")), Job("x"))
    assert len(outcome.output) < 9000
    assert outcome.output.startswith("begin")
    assert outcome.output.endswith("end")
    assert "characters omitted" in audit.entries[-2].output


@pytest.mark.parametrize(
    ("failing", "expected"),
    [("c", StepState.UNDONE), ("una", StepState.DONE), ("is-gone", StepState.DONE)],
)
def test_shared_undo_counts_only_if_it_is_verified(driver: FakeDriver, failing: str, expected: StepState) -> None:
    is_gone = command_succeeds("b is gone", Command(("gluster", "is-gone")), timeout=0.0)
    sharing = step("b", shares_earlier_undo=True, undo_postconditions=(is_gone,))
    elsewhere = step("x", node="node2", shares_earlier_undo=True)
    change = plan(undoable("a"), sharing, elsewhere, step("y"), step("c"), rollback_on_failure=True)
    driver.behaviour = {f"run {word}": fails(refused(word)) for word in ("c", failing)}
    outcomes: list[StepOutcome] = []
    with pytest.raises(CommandFailed):
        Executor({"gluster": driver, "nodes": driver}, FakeAudit(), PROFILE).run(change, Job("x"), outcomes=outcomes)
    assert states(outcomes)[1:] == [expected, StepState.DONE, StepState.DONE, StepState.FAILED]
