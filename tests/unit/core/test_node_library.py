"""A node program gets the modules of the library that it imports, whether it is installed or sent."""

import ast
import subprocess
import sys

import pytest

from nasclustergui.core.node_library import PACKAGE, bundle_script, imported_modules, library_files
from nasclustergui.core.resources import Script, bundled_path


def test_modules_follow_those_that_they_import() -> None:
    source = (
        "from nascluster_node import metrics, names as internal\ndef f():\n    from nascluster_node.files import a\n"
    )
    assert imported_modules([source]) == ("files", "metrics", "names")
    assert list(library_files("/opt", ["from nascluster_node.names import TRASH\n"])) == [
        "/opt/nascluster_node/__init__.py",
        "/opt/nascluster_node/names.py",
    ]
    assert library_files("/opt", ["import os\n"]) == {}


def test_every_import_of_the_library_in_the_resources_is_found() -> None:
    for path in filter(lambda path: PACKAGE in path.read_text("utf-8"), bundled_path().rglob("*.py")):
        source = path.read_text("utf-8")
        expected = set()
        for node in ast.walk(ast.parse(source)):
            if isinstance(node, ast.Import):
                assert not any(alias.name.startswith(PACKAGE) for alias in node.names), path
            elif isinstance(node, ast.ImportFrom) and node.module.startswith(PACKAGE):
                expected |= set(node.module.split(".")[1:] or (alias.name for alias in node.names))
        assert expected <= set(imported_modules([source])), path


@pytest.mark.parametrize("quoted", ['"a\\\\b"', "'''a\\\\b'''"])
@pytest.mark.parametrize("is_on_standard_input", [False, True])
def test_bundle_runs_as_the_main_module_with_nothing_installed(quoted: str, is_on_standard_input: bool) -> None:
    main = (
        "from __future__ import annotations\nimport sys\nfrom helper import TEXT\nfrom nascluster_node import names\n"
        "print(__name__, sys.argv[1], names.TRASH, TEXT)\n"
    )
    script = bundle_script(Script(main, name="main"), {"helper": f"TEXT = {quoted}\n"})
    argv = [sys.executable, "-IS", *(["-"] if is_on_standard_input else ["-c", script]), "word"]
    result = subprocess.run(argv, input=script, capture_output=True, encoding="utf-8", check=True)
    assert result.stdout == "__main__ word .trashcan a\\b\n"


def test_script_that_imports_nothing_is_sent_unchanged() -> None:
    assert bundle_script(Script("print(1)\n", name="main")) == "print(1)\n"
