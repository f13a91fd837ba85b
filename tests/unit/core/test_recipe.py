"""Rebuilding plans from fresh state: what is read, what counts as a change, and how the executor reacts."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError, PlanOutdated, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.plan_changes import PlanChanged, describe_changes
from nasclustergui.core.plan_json import from_json
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.core.recipe import Replanner, plan_time, rebuildable_from_fresh_state
from nasclustergui.execution.executor import Executor
from nasclustergui.execution.guard import NullLockHandle
from nasclustergui.local.audit import AuditEntry
from tests.recorded.plan_text import to_json

PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"), NodeProfile("node2", "10.0.0.2")))


@dataclass(frozen=True)
class Usage:
    """A state with the number of connected users."""

    users: int = 0


def step(word: str = "stop", **more: object) -> Step:
    return Step(f"Do {word}", "node1", Command(("gluster", word)), "gluster", **more)  # type: ignore[arg-type]


@rebuildable_from_fresh_state
def plan_stop(seen: Usage, name: str = "data") -> Plan:
    """Plan a stop that is destructive, with a warning, if users are connected."""
    if seen.users < 0:
        raise InvalidInput("It is gone.")
    used = Consequence(Severity.CRITICAL, f"{seen.users} clients are connected")
    risk = Risk.DESTRUCTIVE if seen.users else Risk.SAFE
    aside = step(f"{name}.before-{plan_time()}")
    return Plan(f"Stop {name}", "lab", (step(risk=risk), aside), (used,) if seen.users else (), confirmation_name=name)


@rebuildable_from_fresh_state
def with_more(plan: Plan) -> Plan:
    return replace(plan, steps=(*plan.steps, step("more")))


class FakeCluster:
    """The cluster's actual state, with a counter of reads."""

    def __init__(self, users: int = 0) -> None:
        self.users = users
        self.reads = 0
        self.error: NasError | None = None

    def read(self, _job: Job) -> Usage:
        self.reads += 1
        if self.error is not None:
            raise self.error
        return Usage(self.users)

    def replan(self, plan: Plan, job: Job) -> Plan:
        return Replanner({Usage: lambda _old, anew: anew.read_cached(Usage, self.read)}, job).replan(plan)


def test_plan_is_rebuilt_from_current_state() -> None:
    truth = FakeCluster(users=3)
    shown = with_more(plan_stop(Usage(), name="web")).with_author("mara")
    now = truth.replan(shown, Job("t"))
    assert (shown.risk, now.risk, now.author) == (Risk.SAFE, Risk.DESTRUCTIVE, "mara")
    assert [s.command.argv[1] for s in now.steps][::2] == ["stop", "more"]
    assert now.steps[1] == shown.steps[1], "a name with the time in it is the same each time"
    assert truth.reads == 1


def test_only_just_rebuilt_plan_is_fresh(monkeypatch: pytest.MonkeyPatch) -> None:
    shown = plan_stop(Usage())
    assert shown.rebuild_recipe is not None
    assert not shown.rebuild_recipe.inputs_just_read
    read = FakeCluster().replan(shown, Job("t"))
    assert read.rebuild_recipe is not None
    assert read.rebuild_recipe.inputs_just_read
    later = time.monotonic() + 60
    monkeypatch.setattr(time, "monotonic", lambda: later)
    assert not read.rebuild_recipe.inputs_just_read
    stored = from_json(to_json(shown))
    assert (stored, stored.rebuild_recipe) == (shown, None)
    assert FakeCluster().replan(stored, Job("t")) is stored


def plan_of(*steps: Step, warnings: tuple[str, ...] = (), **more: object) -> Plan:
    meaning = tuple(Consequence(Severity.WARN, title) for title in warnings)
    return Plan("Change it", "lab", steps or (step(),), meaning, **more)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("agreed", "now", "said"),
    [
        (plan_of(), plan_of(), ""),
        (plan_of(), plan_of(step(risk=Risk.CAUTION)), "The plan now interrupts a service."),
        (
            plan_of(confirmation_name="data"),
            plan_of(step(risk=Risk.DESTRUCTIVE), confirmation_name="data"),
            "You must type “data”",
        ),
        (plan_of(warnings=("3 files wait",)), plan_of(warnings=("2 files wait",)), ""),
        (plan_of(warnings=("3 files wait",)), plan_of(), ""),
        (plan_of(), plan_of(warnings=("1.5 GiB is lost",)), "New warning: 1.5 GiB is lost."),
        (plan_of(), plan_of(step(), step("heal")), "One step was added or changed: Do heal."),
        (plan_of(step(), step("heal")), plan_of(), "One step was removed: Do heal."),
        (plan_of(step(), step("heal")), plan_of(step("heal"), step()), "The order of the steps has changed."),
        (plan_of(), plan_of(replace(step(), node="node2")), ""),
        (plan_of(), plan_of(replace(step(), driver_args={"id": "another volume"})), "One step was added or changed"),
        (
            plan_of(step(undo_command=Command(("a",)))),
            plan_of(step(undo_command=Command(("b",)))),
            "One step was added or changed",
        ),
    ],
)
def test_unconfirmed_differences_are_described(agreed: Plan, now: Plan, said: str) -> None:
    found = " ".join(describe_changes(agreed, now, PROFILE))
    assert said in found if said else not found


def test_confirmation_is_repeated_only_for_higher_risk() -> None:
    agreed = plan_of(step(risk=Risk.CAUTION), confirmation_name="data")
    on_prod = replace(PROFILE, environment=Environment.PROD)
    assert not describe_changes(agreed, agreed, on_prod)
    assert "You must type" in " ".join(describe_changes(plan_of(confirmation_name="data"), agreed, on_prod))


@dataclass
class RecordingDriver:
    """Records the commands that ran."""

    ran: list[str] = field(default_factory=list)

    def check_precondition(self, step: Step, job: Job) -> None: ...

    def run(self, node: str, command: Command, job: Job) -> Result:
        self.ran.append(command.argv[1])
        return Result(0, "ok")

    def wait_for_task(self, step: Step, job: Job) -> None: ...


class NullAudit:
    """An audit log that discards everything."""

    def write(self, entry: AuditEntry) -> None: ...


class WaitingGuard(NullLockHandle):
    """A guard that waits for another administrator's change, which `meanwhile` simulates."""

    def __init__(self, meanwhile: Callable[[], None]) -> None:
        self.meanwhile = meanwhile
        self.released = 0

    def acquire(self, plan: Plan, job: Job, wait: float | None) -> WaitingGuard:
        self.meanwhile()
        return self

    def release(self) -> None:
        self.released += 1


def test_changed_plan_does_not_run() -> None:
    truth = FakeCluster()
    driver = RecordingDriver()
    guard = WaitingGuard(lambda: setattr(truth, "users", 2))
    executor = Executor({"gluster": driver}, NullAudit(), PROFILE, guard, truth.replan)
    shown = plan_stop(Usage())
    with pytest.raises(PlanChanged, match="The plan is now destructive") as caught:
        executor.run(shown, Job("t"))
    assert (driver.ran, guard.released) == ([], 1)
    assert caught.value.plan.risk is Risk.DESTRUCTIVE
    executor.run(caught.value.plan, Job("t"), typed_confirmation="data")  # Confirm the updated plan.
    assert driver.ran[0] == "stop"


def test_unchanged_plan_runs() -> None:
    truth = FakeCluster()
    driver = RecordingDriver()
    Executor({"gluster": driver}, NullAudit(), PROFILE, replan=truth.replan).run(plan_stop(Usage()), Job("t"))
    assert (len(driver.ran), truth.reads) == (2, 1)


def test_plan_that_cannot_be_rebuilt_does_not_run() -> None:
    truth = FakeCluster(-1)
    driver = RecordingDriver()
    executor = Executor({"gluster": driver}, NullAudit(), PROFILE, replan=truth.replan)
    with pytest.raises(PlanOutdated, match="It is gone"):
        executor.run(plan_stop(Usage()), Job("t"))
    truth.error = Unreachable("node1", "unreachable")
    with pytest.raises(Unreachable):
        executor.run(plan_stop(Usage()), Job("t"))
    assert driver.ran == []
