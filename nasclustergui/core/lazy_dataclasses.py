"""Compile the generated methods of this package's dataclasses when they are first used.

Python 3.11 and 3.12 compile six methods for every frozen dataclass on import. That takes a fifth of the time of a
command, which never calls most of them. Later versions are faster and lack the private function that is wrapped here,
so nothing changes for them.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from functools import cached_property, partial
from typing import Any


class _LazyMethod:
    """A descriptor that compiles a method on first access, and then replaces itself with it."""

    def __init__(self, name: str, compile_method: Callable[[], Any]) -> None:
        self.__name__ = name
        self._compile_method = compile_method

    @cached_property
    def _function(self) -> Any:
        return self._compile_method()

    def __get__(self, instance: object, owner: type) -> Any:
        for base in owner.__mro__:
            if vars(base).get(self.__name__) is self:
                self._function.__qualname__ = f"{base.__qualname__}.{self.__name__}"
                setattr(base, self.__name__, self._function)
        return self._function.__get__(instance, owner)

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        """Call the method directly, as the wrapper that `dataclasses` puts around `__repr__` does."""
        return self._function(*args, **kwargs)


def install() -> None:
    """Apply to all dataclasses of this package that are defined from now on."""
    create_function = getattr(dataclasses, "_create_fn", None)
    if create_function is None:
        return

    def create_lazily(name: str, *args: Any, **kwargs: Any) -> Any:
        compile_method = partial(create_function, name, *args, **kwargs)
        module = (kwargs.get("globals") or {}).get("__name__", "")
        return _LazyMethod(name, compile_method) if module.startswith("nasclustergui.") else compile_method()

    vars(dataclasses)["_create_fn"] = create_lazily
