"""Typed statements about the cluster, which serve as the preconditions and postconditions of steps."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar, Self

from nasclustergui.core.check_args import from_args, to_args
from nasclustergui.core.errors import NasError, PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import DEFAULT_TIMEOUT, Postcondition


class Check[Source](ABC):
    """A statement about the cluster, tested against the `check_source` of a driver, which is usually its manager.

    A subclass is a frozen dataclass. A plan stores its name and its fields (see `core.check_args`), so neither may
    change, and no field may hold a secret. The class arguments give the name for each role that it has:

        class VolumeStarted(Check[Pool], precondition="volume_started", postcondition="is_started"): ...
    """

    precondition_name: ClassVar[str]
    postcondition_name: ClassVar[str]

    def __init_subclass__(cls, *, precondition: str = "", postcondition: str = "") -> None:
        super().__init_subclass__()
        cls.precondition_name = precondition
        cls.postcondition_name = postcondition

    @abstractmethod
    def find_difference(self, source: Source, step: Step, job: Job, /) -> str:
        """Read fresh state. Return "" if the statement holds, otherwise a sentence on what was observed.

        Raises NasError if the state is unavailable. Both a difference and an error keep a step from running, or from
        counting as done.
        """

    def refusal(self, difference: str) -> NasError:
        """Return the error with which this precondition stops a plan."""
        return PlanOutdated(difference, hint=_("Check the current state and create the plan again."))

    def as_postcondition(
        self, description: str, *, timeout: float = DEFAULT_TIMEOUT, driver: str = ""
    ) -> Postcondition:
        """Return the check in the form that a step holds. See `Postcondition` for the arguments."""
        if not self.postcondition_name:
            raise TypeError(f"{type(self).__name__} has no name as a postcondition.")
        return Postcondition(description, self.postcondition_name, to_args(self), timeout=timeout, driver=driver)

    @classmethod
    def load(cls, args: Mapping[str, str], step: Step) -> Self:
        """Create the check from a step's stored arguments. Override it to read a form that earlier releases stored."""
        return from_args(cls, args)


def with_preconditions(step: Step, *checks: Check[Any], before_undo: Sequence[Check[Any]] = ()) -> Step:
    """Return the step with further preconditions, which are tested in order.

    All of them share the step's `driver_args`. Those `before_undo` get the arguments "old" and "new" swapped.
    """
    args = dict(step.driver_args)
    for check in (*checks, *before_undo):
        if not check.precondition_name:
            raise TypeError(f"{type(check).__name__} has no name as a precondition.")
        for name, text in to_args(check).items():
            if args.setdefault(name, text) != text:
                raise ValueError(f"{check} conflicts with its step, which has another value for {name}.")
    if before_undo:
        args["undo_check"] = _add_names(args.get("undo_check", ""), before_undo)
    return replace(step, precondition=_add_names(step.precondition, checks), driver_args=args)


def _add_names(names: str, checks: Iterable[Check[Any]]) -> str:
    return " ".join([*names.split(), *(check.precondition_name for check in checks)])
