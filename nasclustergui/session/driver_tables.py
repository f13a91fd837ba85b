"""Collects the task waiters and command runners of a subsystem's features."""

from collections.abc import Callable, Mapping
from functools import cached_property
from importlib import import_module
from typing import Any

from nasclustergui.core.command import Result


class DriverTables:
    """The merged tables of the given modules, imported on first use. Each module defines only the tables it needs.

    Attributes:
        task_waiters: From `TASK_WAITERS`: the function for each `Step.background_task`, which waits for its end.
        command_runners: From `COMMAND_RUNNERS`: the function that runs a command, by the command's first arguments.
    """

    def __init__(self, package: str, *modules: str) -> None:
        self._package = package
        self._modules = modules

    def runner_for(self, argv: tuple[str, ...]) -> Callable[..., Result] | None:
        """Return the function in `command_runners` for the longest prefix of these arguments, if there is one."""
        prefixes = [prefix for prefix in self.command_runners if argv[: len(prefix)] == prefix]
        return self.command_runners[max(prefixes, key=len)] if prefixes else None

    def _merge(self, table: str) -> Mapping[Any, Any]:
        drivers = (import_module(f"{self._package}.{name}") for name in self._modules)
        return {name: function for driver in drivers for name, function in getattr(driver, table, {}).items()}

    task_waiters = cached_property(lambda self: self._merge("TASK_WAITERS"))
    command_runners = cached_property(lambda self: self._merge("COMMAND_RUNNERS"))
