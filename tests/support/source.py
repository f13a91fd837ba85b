"""The application's source as syntax trees, parsed once per process for all tests that inspect it.

Parsing takes several seconds, so those tests belong in `tests/unit/project`, where they share a process.
"""

import ast
import gc
from collections.abc import Sequence
from functools import cache
from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[2] / "nasclustergui"
LEAVES = {ast.Name, ast.Constant, ast.alias}


@cache
def trees() -> dict[Path, ast.Module]:
    """Return the tree of each file. The million objects are frozen so that the garbage collector skips them."""
    gc.disable()
    try:
        found = {path: ast.parse(path.read_bytes()) for path in sorted(PACKAGE.rglob("*.py"))}
        gc.freeze()
    finally:
        gc.enable()
    return found


def child_nodes(node: ast.AST) -> list[ast.AST]:
    """Return what `ast.iter_child_nodes` yields, without the markers for load and store, which is faster."""
    children = []
    for field in node._fields:
        value = getattr(node, field, None)
        if type(value) is list:
            children += [item for item in value if isinstance(item, ast.AST)]
        elif field != "ctx" and isinstance(value, ast.AST):
            children.append(value)
    return children


def _walk(tree: ast.AST) -> list[ast.AST]:
    """Return the nodes in the order of `ast.walk`."""
    nodes = [tree]
    for node in nodes:
        if type(node) not in LEAVES:
            nodes += child_nodes(node)
    return nodes


@cache
def calls() -> Sequence[tuple[Path, str, ast.Call]]:
    """Return every call in the source as (file, called name, node)."""
    return [
        (path, getattr(node.func, "id", getattr(node.func, "attr", "")), node)
        for path, tree in trees().items()
        for node in _walk(tree)
        if isinstance(node, ast.Call)
    ]
