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
from types import ModuleType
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
        function = _with_keyword_aliases(keywords, getattr(owner, function_name))
        is_static = isinstance(vars(owner).get(function_name), staticmethod)
        setattr(owner, function_name, staticmethod(function) if is_static else function)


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
        setattr(cls, old_name, _MemberAlias(old_name, new_name))

    def adopt_overrides(subclass: type, **kwargs: Any) -> None:
        super(cls, subclass).__init_subclass__(**kwargs)  # type: ignore[arg-type]
        if subclass.__module__.startswith(_PREFIX):
            return
        for old_name, new_name in members.items():
            _adopt_override(subclass, old_name, new_name)

    if "__init_subclass__" not in vars(cls):
        hook: Any = adopt_overrides
        cls.__init_subclass__ = classmethod(hook)  # type: ignore[assignment]


def _adopt_override(subclass: type, old_name: str, new_name: str) -> None:
    """Make an override under an earlier name, in the class or in a mixin, take effect under the current name."""
    namespace = next(vars(base) for base in subclass.__mro__ if old_name in vars(base) or new_name in vars(base))
    if new_name in namespace or isinstance(namespace[old_name], _MemberAlias):
        return
    override = namespace[old_name]
    setattr(subclass, new_name, override)
    if hasattr(override, "__get__"):
        setattr(subclass, old_name, override)
    else:  # A default value, which an instance may replace under either name.
        setattr(subclass, old_name, _MemberAlias(old_name, new_name))


class _MemberAlias:
    """Forwards an earlier name to the current attribute, property, method or signal, on instances and on the class."""

    def __init__(self, old_name: str, new_name: str) -> None:
        self._old_name = old_name
        self._new_name = new_name

    def __get__(self, instance: Any, owner: type) -> Any:
        target = owner if instance is None else instance
        overriding_classes = [base for base in owner.__mro__ if self._is_overridden_in(base)]
        if overriding_classes:
            # An override under the earlier name got here through `super()`, and must not be called again.
            target = super(overriding_classes[-1], target)
        elif instance is None:
            return getattr(owner, self._new_name, self)  # An instance attribute has no value on the class.
        return getattr(target, self._new_name)

    def __set__(self, instance: Any, value: Any) -> None:
        setattr(instance, self._new_name, value)

    def _is_overridden_in(self, cls: type) -> bool:
        namespace = vars(cls)
        return self._new_name in namespace and not isinstance(namespace.get(self._old_name, self), _MemberAlias)
