"""The interfaces through which the executor runs a subsystem's steps."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Protocol, runtime_checkable

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.side_effects import SideEffects

SideEffectFinder = Callable[[], SideEffects]  # Compares the cluster with its state before the plan. Never raises.
StepCheck = Callable[[Step, Job], None]  # Raises NasError if the step must not run.
PlanObserver = Callable[[Plan, Job], AbstractContextManager[SideEffectFinder | None]]


class Driver(Protocol):
    """What a subsystem provides for running its steps. The executor itself knows no service.

    All methods run in a worker thread, may block, and must honour cancellation of `job`. A driver with the attribute
    `runs_on_workstation` contacts its service from this workstation, so its steps need not name a node.
    """

    def check_precondition(self, step: Step, job: Job) -> None:
        """Read fresh state and raise PlanOutdated if `step.precondition` no longer holds."""

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a command with the subsystem's locking and retries.

        Raise CommandFailed if it is rejected, whatever its exit status.
        """

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Poll the background work named by `step.background_task` until it succeeds, and raise if it fails.

        Report progress, the remaining time and output to the job.
        """


@runtime_checkable
class Verifier(Protocol):
    """A driver that can verify postconditions."""

    def verify(self, condition: Postcondition, step: Step, job: Job) -> str:
        """Check the condition once against fresh state. Return "" if it holds, otherwise what was observed.

        Raises NasError if the state is unavailable. The executor retries until the condition's timeout.
        """


@runtime_checkable
class PlanChecker(Protocol):
    """A driver that can refuse a plan with one of its steps before anything runs, also in a dry run."""

    def check_plan(self, plan: Plan, job: Job) -> None:
        """Raise InvalidInput if the plan must not start. It includes the steps of its follow-up plans."""


@runtime_checkable
class ResultDescriber(Protocol):
    """A driver that can summarize a command's result for the job output. The audit log keeps the raw output."""

    def describe_result(self, command: Command, result: Result) -> tuple[str, ...]:
        """Return readable lines for the result of a successful command. Must not raise."""


class PlanCloser(Protocol):
    """Ends plans with the steps that depend on their result. See docs/design/desired-state.md."""

    def announce(self, plan: Plan, job: Job) -> Plan:
        """Return the plan with a consequence that announces such steps, if it may have any."""

    def close(self, plan: Plan, job: Job, outcomes: list[StepOutcome]) -> None:
        """Plan them and pass them to `Executor.run_closing_steps`."""

    def close_failed(self, plan: Plan, job: Job) -> None:
        """Do what is harmless of that after a plan has failed halfway. Raises nothing."""
