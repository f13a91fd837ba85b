"""Give a node program the modules of `nascluster_node` that it imports. See docs/design/node-programs.md."""

import re
from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any

from nasclustergui.core.resources import Script, resource_text

PACKAGE = "nascluster_node"
_IMPORT = re.compile(rf"^ *from {PACKAGE}(?:\.(?P<module>\w+) import | import (?P<modules>[\w, ]+))", re.MULTILINE)


def library_source(module: str) -> str:
    return resource_text("node", PACKAGE, f"{module}.py")


def load_library_module(module: str, namespace: dict[str, Any]) -> None:
    """Run one of the library's modules in an application module's `globals()`, so that both use the same code."""
    exec(compile(library_source(module), f"{PACKAGE}.{module}", "exec"), namespace)


def imported_modules(sources: Iterable[str]) -> tuple[str, ...]:
    """Return the library's modules that the sources need, each after those that it imports."""
    return tuple(dict.fromkeys(module for source in sources for module in _imported_by(source)))


@cache
def _imported_by(source: str) -> tuple[str, ...]:
    modules: list[str] = []
    for match in _IMPORT.finditer(source):
        for name in (match["module"] or match["modules"]).split(","):
            module = name.split()[0]
            modules += (*_imported_by(library_source(module)), module)
    return tuple(modules)


def library_files(directory: str, sources: Iterable[str]) -> dict[str, str]:
    """Return the content by path of the copy of the library that a program in `directory` carries."""
    modules = imported_modules(sources)
    names = ("__init__", *modules) if modules else ()
    return {f"{directory}/{PACKAGE}/{name}.py": library_source(name) for name in names}


def bundle_script(main_source: Script, modules: Mapping[str, str] | None = None) -> Script:
    """Return one script that needs nothing installed, for `python3 -c` or, if it is large, for `python3 -`.

    Args:
        main_source: The code that runs as `__main__`.
        modules: The program's other modules by name, each after those that it imports.
    """
    own = dict(modules or {})
    library = {f"{PACKAGE}.{name}": library_source(name) for name in imported_modules((*own.values(), main_source))}
    if not (own or library):
        return main_source
    sources = {PACKAGE: "", **library, **own, "__main__": main_source}
    loads = (f'load_module("{name}", {_literal(source)})\n' for name, source in sources.items())
    return Script("\n".join((resource_text("node", "loader.py"), *loads)), main_source.name)


@cache
def bundled_script(*names: str) -> Script:
    """Return a Python script of `resources/` together with the library's modules that it imports."""
    return bundle_script(resource_text(*names))


def _literal(source: str) -> str:
    """Keep the source readable where possible, since plans show it."""
    return f"r'''{source}'''" if source.endswith("\n") and "'''" not in source else repr(source)
