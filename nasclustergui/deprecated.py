"""Keep the earlier names of the public Python interface working for subsystems outside this package.

`resources/deprecated_names.json` maps each earlier name to the current one:

    modules: Moved modules.
    names: Renamed classes, functions and constants, by the earlier name of their module.
    members: Renamed attributes and methods, by class.
    keywords: Renamed parameters, by function.

Code that imports this package gets the earlier members and keywords with each module. The application adds them only
when it loads an external subsystem, so it neither pays for them nor can come to depend on them.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from functools import cache, wraps
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import FunctionType, ModuleType
from typing import Any

from nasclustergui.core.resources import resource_text

_PREFIX = "nasclustergui."


@cache
def _table() -> Mapping[str, Mapping[str, Any]]:
    table: Mapping[str, Mapping[str, Any]] = json.loads(resource_text("deprecated_names.json"))
    return table


def resolve(module: str, name: str) -> Any:
    """Return what `name` in `module` was in earlier releases. Raises AttributeError if there was no such name."""
    old_module = module.removeprefix(_PREFIX)
    new_module = _table()["modules"].get(old_module, old_module)
    new_name = _table()["names"].get(old_module, {}).get(name, name)
    is_alias = (new_module, new_name) != (old_module, name) and not name.startswith("_")
    if not is_alias or new_name not in vars(import_module(_PREFIX + new_module)):
        raise AttributeError(f"module {module!r} has no attribute {name!r}")
    install_aliases()
    if new_module.startswith("ui."):
        install_aliases(qt=True)
    return getattr(import_module(_PREFIX + new_module), new_name)


def find_moved_module(name: str) -> ModuleSpec | None:
    """Return the import specification of a moved module or of a package that contained one."""
    old_name = name.removeprefix(_PREFIX)
    moved: Sequence[str] = list(_table()["modules"])
    is_package = any(module.startswith(f"{old_name}.") for module in moved)
    if old_name not in moved and not is_package:
        return None
    return ModuleSpec(name, _AliasLoader(), is_package=is_package)  # type: ignore[arg-type]


class _AliasLoader:
    """Creates an empty module that forwards every lookup. Importing `importlib.abc.Loader` would be slow."""

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__getattr__"] = lambda name: resolve(module.__name__, name)


@cache
def install_aliases(*, qt: bool = False) -> None:
    """Add aliases for the earlier members and keywords.

    Those of `nasclustergui.ui` are added separately, with `qt`, because the command line must not load Qt.
    """
    for path in (*_table()["keywords"], *_table()["members"]):
        if path.startswith("ui.") == qt:
            module = import_module(_PREFIX + path.partition(":")[0])
            install_module_aliases(module.__name__)


@cache
def install_module_aliases(module_name: str) -> None:
    """Add aliases for the earlier members and keywords of one module, whose definitions are complete."""
    prefix = f"{module_name.removeprefix(_PREFIX)}:"
    for path, keywords in _table()["keywords"].items():
        if path.startswith(prefix):
            _alias_keywords(path, keywords)
    for path, members in _table()["members"].items():
        if path.startswith(prefix):
            _alias_members(getattr(import_module(module_name), path.removeprefix(prefix)), members)


def _alias_keywords(path: str, keywords: Mapping[str, str]) -> None:
    """Make the function at `path` ("module:function" or "module:Class.method") accept its earlier keywords."""
    module, _colon, qualified_name = path.partition(":")
    class_name, _dot, name = qualified_name.rpartition(".")
    owner: Any = import_module(_PREFIX + module)
    if class_name:
        owner = getattr(owner, class_name)
    # A named tuple's `_replace` takes the keywords of its constructor.
    for function_name in (name, "_replace") if name == "__new__" and hasattr(owner, "_replace") else (name,):
        setattr(owner, function_name, _with_keyword_aliases(keywords, getattr(owner, function_name)))


def _with_keyword_aliases(keywords: Mapping[str, str], function: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        # `dataclasses.replace` passes both names; the earlier one holds the caller's value.
        for old_name in keywords.keys() & kwargs.keys():
            kwargs[keywords[old_name]] = kwargs.pop(old_name)
        return function(*args, **kwargs)

    return call


def _alias_members(cls: type, members: Mapping[str, str]) -> None:
    for old_name, new_name in members.items():
        is_method = isinstance(vars(cls).get(new_name), FunctionType)
        alias = _method_alias(cls, old_name, new_name) if is_method else _attribute_alias(new_name)
        setattr(cls, old_name, alias)

    def adopt_overrides(subclass: type, **kwargs: Any) -> None:
        """Make an override under an earlier name take effect under the current one."""
        super(cls, subclass).__init_subclass__(**kwargs)  # type: ignore[arg-type]
        if subclass.__module__.startswith(_PREFIX):
            return
        for old_name, new_name in members.items():
            if old_name in vars(subclass) and new_name not in vars(subclass):
                setattr(subclass, new_name, vars(subclass)[old_name])

    if "__init_subclass__" not in vars(cls):
        hook: Any = adopt_overrides
        cls.__init_subclass__ = classmethod(hook)  # type: ignore[assignment]


def _attribute_alias(new_name: str) -> property:
    return property(lambda self: getattr(self, new_name), lambda self, value: setattr(self, new_name, value))


def _method_alias(cls: type, old_name: str, new_name: str) -> Callable[..., Any]:
    def call(self: Any, *args: Any, **kwargs: Any) -> Any:
        # Skip overrides under the earlier name: they get here through `super()`.
        for base in type(self).__mro__:
            if base is cls or (new_name in vars(base) and old_name not in vars(base)):
                break
        return vars(base)[new_name].__get__(self, type(self))(*args, **kwargs)

    return call
