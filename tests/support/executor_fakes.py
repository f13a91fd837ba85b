"""A fake driver, a fake audit log and small plans for executor tests."""

from collections.abc import Callable
from dataclasses import dataclass, field

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import AuditFailed, CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.profile import Environment, NodeProfile, Profile, SshDefaults
from nasclustergui.local.audit import AuditEntry

NODES = tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3))
PROFILE = Profile("lab", NODES, environment=Environment.LAB, ssh=SshDefaults(user="admin"))


@dataclass
class FakeDriver:
    """Records its calls and returns "ok". `behaviour` overrides calls by key, such as "run WORD" or "check WORD"."""

    seen: list[str] = field(default_factory=list)
    behaviour: dict[str, Callable[[], Result | None]] = field(default_factory=dict)
    jobs: list[Job] = field(default_factory=list)
    job_of_call: dict[str, Job] = field(default_factory=dict)

    def _run(self, what: str, job: Job) -> Result | None:
        self.seen.append(what)
        self.jobs.append(job)
        self.job_of_call[what] = job
        return self.behaviour[what]() if what in self.behaviour else None

    def check_precondition(self, step: Step, job: Job) -> None:
        self._run(f"check {step.command.argv[1]}", job)

    def run(self, node: str, command: Command, job: Job) -> Result:
        return self._run(f"run {command.argv[1]}", job) or Result(0, "ok\n")

    def wait_for_task(self, step: Step, job: Job) -> None:
        self._run(f"follow {step.command.argv[1]}", job)


@dataclass
class FakeAudit:
    """Collects entries, and fails once it has `full_after` of them."""

    entries: list[AuditEntry] = field(default_factory=list)
    full_after: int = 1000

    def write(self, entry: AuditEntry) -> None:
        if len(self.entries) >= self.full_after:
            raise AuditFailed("disk full")
        self.entries.append(entry)

    @property
    def summary(self) -> list[str]:
        return [
            " ".join(filter(None, ["undo" if e.undo else "", e.kind, e.command.partition(" ")[2], e.outcome]))
            for e in self.entries
        ]


def step(word: str, node: str = "node1", **more: object) -> Step:
    return Step(f"Do {word}", node, Command(("gluster", word)), "gluster", **more)  # type: ignore[arg-type]


def plan(*steps: Step, **more: object) -> Plan:
    return Plan("Change it", "lab", steps, **more)  # type: ignore[arg-type]


def undoable(word: str, **more: object) -> Step:
    return step(word, undo_command=Command(("gluster", f"un{word}")), **more)


def fails(error: BaseException) -> Callable[[], Result | None]:
    def fail() -> Result | None:
        raise error

    return fail


def states(outcomes: list[StepOutcome]) -> list[StepState]:
    return [o.state for o in outcomes]


def refused(word: str = "b") -> CommandFailed:
    return CommandFailed("node1", f"gluster {word}", 1, "volume: failed: no quorum\n")
