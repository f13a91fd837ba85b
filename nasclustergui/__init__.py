"""A desktop application and command line for administering NAS clusters over SSH."""

from __future__ import annotations

import sys
from collections.abc import Callable
from importlib import import_module
from importlib.util import find_spec

__version__ = "1.2.0"

# Whether a public module gets its earlier members and keywords when it is imported. The application turns this off.
adds_aliases_on_import = True


def deprecated_names(module: str) -> Callable[[str], object]:
    """Return a module-level `__getattr__` that finds the module's earlier names; see `nasclustergui.deprecated`.

    Call this last in the module, because it also adds the aliases to the module's classes.
    """
    if adds_aliases_on_import:
        import_module("nasclustergui.deprecated").install_module_aliases(module)

    def find(name: str) -> object:
        # The import system probes modules for names such as `__path__`, and packages for submodules not yet loaded.
        is_package = "__path__" in vars(sys.modules[module])
        if name.startswith("_") or (is_package and find_spec(f"{module}.{name}") is not None):
            raise AttributeError(f"module {module!r} has no attribute {name!r}")
        return import_module("nasclustergui.deprecated").resolve(module, name)

    return find


class _MovedModuleFinder:
    """Finds public modules under their earlier paths. It is asked only about modules that do not exist."""

    @staticmethod
    def find_spec(name: str, path: object = None, target: object = None) -> object:
        # Subsystems are probed for optional modules at every start, and none of their modules is public.
        if not name.startswith("nasclustergui.") or name.startswith("nasclustergui.subsystems."):
            return None
        return import_module("nasclustergui.deprecated").find_moved_module(name)


sys.meta_path.append(_MovedModuleFinder)  # type: ignore[arg-type]
