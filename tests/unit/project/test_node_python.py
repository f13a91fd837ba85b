"""The Python code in `resources/` runs on the oldest version that a node may have."""

import ast
import os
import subprocess
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.resources import bundled_path
from nasclustergui.remote.python_version import MINIMUM_PYTHON
from tests.release.requirements import require_commands

RESOURCES = bundled_path()
VERSION = ".".join(map(str, MINIMUM_PYTHON))
# ruff finds newer syntax, but mypy cannot check for a version this old. These are the usual newer parts of the library.
NEWER_NAMES = frozenset(
    (
        *("pairwise", "batched", "tomllib", "StrEnum", "UTC", "aclosing", "file_digest", "bit_count"),
        *("Self", "TypeAlias", "TypeGuard", "ParamSpec", "NotRequired", "Never", "assert_never", "override"),
        *("ExceptionGroup", "add_note", "hardlink_to", "NoneType"),
    )
)
NEWER_KEYWORDS = frozenset(
    {"strict", "slots", "kw_only", "process_group", "root_dir", "ignore_cleanup_errors", "onexc"}
)
# Runs a module's imports and definitions, but none of its other statements. The services' own bindings are stand-ins.
LOAD_DEFINITIONS = """
import ast, pathlib, sys, types, unittest.mock
for name in ("rados", "rbd", "cephfs", "samba", "samba.dcerpc", "samba.samba3"):
    sys.modules[name] = unittest.mock.MagicMock()
sys.modules["os"].memfd_create = unittest.mock.MagicMock()  # conda-forge builds for an older C library than Debian.
path = pathlib.Path(sys.argv[1])
sys.argv = [path.name, "1", "1"]
tree = ast.parse(path.read_text("utf-8"))
tree.body = [statement for statement in tree.body if not isinstance(statement, (ast.Expr, ast.For, ast.With))]
module = sys.modules["loaded"] = types.ModuleType("loaded")
module.__file__ = str(path)
exec(compile(tree, str(path), "exec"), vars(module))
"""


def newer_uses(source: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(source, feature_version=MINIMUM_PYTHON)):
        name = node.name if isinstance(node, ast.alias) else node.attr if isinstance(node, ast.Attribute) else ""
        if name in NEWER_NAMES:
            yield name
        elif isinstance(node, ast.Call):
            function = ast.unparse(node.func).rpartition(".")[2]
            if function != "resolve":
                yield from (keyword.arg for keyword in node.keywords if keyword.arg in NEWER_KEYWORDS)
            if function in ("isinstance", "issubclass") and isinstance(node.args[1], ast.BinOp):
                yield "union of types"


def test_linters_cover_all_of_it() -> None:
    tools = tomllib.loads((RESOURCES.parent / "pyproject.toml").read_text("utf-8"))["tool"]
    assert tools["ruff"]["per-file-target-version"]["resources/**"] == f"py{VERSION.replace('.', '')}"
    assert "resources" in tools["mypy"]["files"]


@pytest.mark.parametrize("language", ["user", "de"])
def test_manual_names_the_version(language: str) -> None:
    page = RESOURCES.parent / "docs" / language / "reference" / "node-software.md"
    assert f"Python {VERSION} " in page.read_text("utf-8")


def test_nothing_newer_is_used_from_the_library() -> None:
    uses = {path.name: list(newer_uses(path.read_text("utf-8"))) for path in RESOURCES.rglob("*.py")}
    assert {name: found for name, found in uses.items() if found} == {}


def test_newer_uses_are_recognized() -> None:
    source = "from itertools import pairwise\nzip(a, b, strict=True)\nisinstance(a, int | str)\na.resolve(strict=True)"
    assert sorted(newer_uses(source)) == ["pairwise", "strict", "union of types"]


@pytest.mark.long
def test_every_module_loads_on_the_real_interpreter(tmp_path: Path) -> None:
    require_commands("micromamba")
    options = ("--yes", "--prefix", str(tmp_path / "python"), "--override-channels", "--channel", "conda-forge")
    subprocess.run(("micromamba", "create", *options, f"python={VERSION}"), capture_output=True, check=True)
    shared = (
        "backup",
        "cluster_store",
        "failover",
        "failover_rescue",
        "gluster",
        "homes",
        "node",
        "probes",
        "share",
        "share_import",
        "subvolumes",
        "verify",
        "versions",
    )
    shared_path = os.pathsep.join(str(RESOURCES / name) for name in shared)
    failures = {}
    for path in sorted(RESOURCES.rglob("*.py")):
        siblings = "" if path.with_name("__init__.py").exists() else f"{path.parent}{os.pathsep}"
        result = subprocess.run(
            (tmp_path / "python/bin/python", "-B", "-c", LOAD_DEFINITIONS, path),
            env={"PATH": os.defpath, "PYTHONPATH": siblings + shared_path},
            input="{}",
            capture_output=True,
            text=True,
            check=False,
        )
        if result.returncode:
            failures[path.name] = result.stderr.strip().rpartition("\n")[2]
    assert failures == {}
