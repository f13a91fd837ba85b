"""Finds the checks that a step names, and tests them."""

from collections.abc import Mapping
from functools import cached_property
from importlib import import_module
from typing import Any, ClassVar

from nasclustergui.core.check import Check
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition

ChecksByName = Mapping[str, type[Check[Any]]]


class CheckTable:
    """The checks that some modules of a package define, or one module if none is named. Imports them on first use."""

    def __init__(self, package: str, *modules: str) -> None:
        self._module_names = [f"{package}.{module}" for module in modules] or [package]

    @cached_property
    def preconditions(self) -> ChecksByName:
        return {kind.precondition_name: kind for kind in self._classes() if kind.precondition_name}

    @cached_property
    def postconditions(self) -> ChecksByName:
        return {kind.postcondition_name: kind for kind in self._classes() if kind.postcondition_name}

    def _classes(self) -> list[type[Check[Any]]]:
        return [
            value
            for name in self._module_names
            for value in vars(import_module(name)).values()
            if isinstance(value, type) and issubclass(value, Check) and value.__module__ == name
        ]


class BaseDriver:
    """The part of `Driver` and `Verifier` that is the same for every service. A subclass sets its `check_table`."""

    check_table: ClassVar[CheckTable | None] = None

    def check_source(self) -> object:
        """Return what the checks read from. It is asked once for a step's preconditions, and for each verification."""
        return self

    def check_precondition(self, step: Step, job: Job) -> None:
        """Raise NasError, usually PlanOutdated, unless all preconditions of the step hold."""
        if not step.precondition or self.check_table is None:
            return
        known = self.check_table.preconditions
        source = self.check_source()
        for name in step.precondition.split():
            if name not in known:
                raise InvalidInput(_("This is not a valid NAS Cluster GUI plan."), details=name)
            check = _load(known[name], step.driver_args, step)
            if difference := check.find_difference(source, step, job):
                raise check.refusal(difference)

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait for the work that the step started. By default a step is complete when its command returns."""

    def verify(self, condition: Postcondition, step: Step, job: Job) -> str:
        """Check a postcondition. Return "" if it holds, otherwise what was observed."""
        known = self.check_table.postconditions if self.check_table else {}
        if condition.verifier not in known:
            text = _("This result cannot be verified: {condition}.")
            raise InvalidInput(text.format(condition=condition.description))
        return _load(known[condition.verifier], condition.args, step).find_difference(self.check_source(), step, job)


def _load(kind: type[Check[Any]], args: Mapping[str, str], step: Step) -> Check[Any]:
    try:
        return kind.load(args, step)
    except (KeyError, TypeError, ValueError) as error:
        raise InvalidInput(_("This is not a valid NAS Cluster GUI plan."), details=repr(error)) from error
