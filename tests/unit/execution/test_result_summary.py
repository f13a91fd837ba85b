"""A job's output shows the driver's summary, while the audit log keeps the raw output."""

from dataclasses import dataclass, field

import pytest

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.execution.executor import Executor
from nasclustergui.local.audit import AuditEntry

PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"),))
XML = "<cliOutput><opRet>0</opRet></cliOutput>"


@dataclass
class SummarizingDriver:
    """Accepts every command except "refuse", returns XML, and summarizes it."""

    summary: tuple[str, ...] = ("done",)

    def check_precondition(self, step: Step, job: Job) -> None:
        return

    def run(self, node: str, command: Command, job: Job) -> Result:
        if "refuse" in command.argv:
            raise CommandFailed(node, str(command), 0, "", message="no quorum", stdout="<opRet>-1</opRet>")
        return Result(0, XML)

    def wait_for_task(self, step: Step, job: Job) -> None:
        return

    def describe_result(self, command: Command, result: Result) -> tuple[str, ...]:
        return self.summary


@dataclass
class MemoryAudit:
    """An in-memory audit log."""

    entries: list[AuditEntry] = field(default_factory=list)

    def write(self, entry: AuditEntry) -> None:
        self.entries.append(entry)


def run(driver: SummarizingDriver, *words: str, undo: bool = False) -> tuple[list[str], list[str]]:
    """Run a plan and return the job's output lines and the outputs in the audit log."""
    take_back = Command(("gluster", "undo")) if undo else None
    steps = [Step(w, "node1", Command(("gluster", w)), "gluster", undo_command=take_back) for w in words]
    audit = MemoryAudit()
    job = Job("Change")
    executor = Executor({"gluster": driver}, audit, PROFILE)
    plan = Plan("Change", "lab", tuple(steps), rollback_on_failure=undo)
    if "refuse" in words:
        with pytest.raises(CommandFailed):
            executor.run(plan, job)
    else:
        executor.run(plan, job)
    return [line for _at, _node, line in job.output], [e.output for e in audit.entries if e.kind == "result"]


def test_job_shows_summary_and_audit_log_keeps_raw_output() -> None:
    lines, kept = run(SummarizingDriver(), "create")
    assert lines == ["$ gluster create", "done"]
    assert kept == [XML]


def test_rejection_is_shown_as_its_message() -> None:
    lines, kept = run(SummarizingDriver(), "refuse")
    assert lines == ["$ gluster refuse", "node1: no quorum"]
    assert "<opRet>-1</opRet>" in kept[0]


def test_undo_is_summarized_too() -> None:
    lines, kept = run(SummarizingDriver(), "create", "refuse", undo=True)
    assert lines[-2:] == ["$ gluster undo", "done"]
    assert XML in kept


def test_summary_is_masked() -> None:
    step = Step("set", "node1", Command(("gluster", Secret("swordfish"))), "gluster")
    audit = MemoryAudit()
    job = Job("Change")
    Executor({"gluster": SummarizingDriver(("set to swordfish",))}, audit, PROFILE).run(
        Plan("Change", "lab", (step,)), job
    )
    assert [line for _at, _node, line in job.output] == ["$ gluster '***'", "set to ***"]
