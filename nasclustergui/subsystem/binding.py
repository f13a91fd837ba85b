"""Bind hooks lazily, and detect which of them a subsystem overrides."""

from importlib import import_module
from typing import Any


def overrides(instance: object, base: type, name: str) -> bool:
    """Return whether the instance's class overrides a method of `base`, without loading a lazy hook."""
    return next(cls for cls in type(instance).__mro__ if name in vars(cls)) is not base


class _LazyHook:
    def __init__(self, module: str) -> None:
        self._module = module

    def __set_name__(self, owner: type, name: str) -> None:
        self._module_path = f"{owner.__module__.rpartition('.')[0]}.{self._module}"
        self._name = name

    def __get__(self, _subsystem: object, _owner: type) -> Any:
        return getattr(import_module(self._module_path), self._name)


def lazy_hook(module: str) -> Any:
    """Bind a `Subsystem` hook to the function of the same name in a sibling module, which is imported on first use."""
    return _LazyHook(module)
