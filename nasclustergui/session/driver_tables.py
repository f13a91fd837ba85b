"""Collects the checks, follow functions, runners and verifiers that a subsystem's features define for plan steps."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import cached_property
from importlib import import_module
from typing import Any

from nasclustergui.core.command import Result


class DriverTables:
    """The merged tables of the given modules, imported on first use. Each module defines only the tables it needs.

    Attributes:
        checks: From `CHECKS`: the function for each `Step.check`, a precondition tested just before the step.
        follows: From `FOLLOWS`: the function for each `Step.follow`, which waits for the work that the step started.
        runs: From `RUNS`: the function that runs a command, by the command's first arguments.
        verifiers: From `VERIFIERS`: the function for each `Postcondition.verifier`, which reads back the effect.
    """

    def __init__(self, package: str, *modules: str) -> None:
        self._package = package
        self._modules = modules

    def runner_for(self, argv: tuple[str, ...]) -> Callable[..., Result] | None:
        """Return the function in `runs` for the longest prefix of these arguments, if there is one."""
        prefixes = [prefix for prefix in self.runs if argv[: len(prefix)] == prefix]
        return self.runs[max(prefixes, key=len)] if prefixes else None

    def _merge(self, table: str) -> Mapping[Any, Any]:
        drivers = (import_module(f"{self._package}.{name}") for name in self._modules)
        return {name: function for driver in drivers for name, function in getattr(driver, table, {}).items()}

    checks = cached_property(lambda self: self._merge("CHECKS"))
    follows = cached_property(lambda self: self._merge("FOLLOWS"))
    verifiers = cached_property(lambda self: self._merge("VERIFIERS"))
    runs = cached_property(lambda self: self._merge("RUNS"))
