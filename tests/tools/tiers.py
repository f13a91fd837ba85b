"""The tiers of `./run test`, and the tier of each lab test file."""

import ast
from enum import IntEnum
from pathlib import Path

# Files that only `./run test all` runs. Their tests depend on each other, so they are listed whole.
LONG_LAB_FILES = frozenset({
    "balancer_guarantees", "docker_plans", "faults", "impact", "maintenance", "scripts", "window_alerts",
    "window_bitrot", "window_bricks", "window_clients", "window_coordination", "window_create", "window_disk",
    "window_docker", "window_docker_faults", "window_faults_changes", "window_faults_nodes", "window_faults_services",
    "window_geo_replication", "window_heal", "window_join", "window_leave", "window_machine", "window_options",
    "window_peers", "window_polling", "window_prometheus", "window_quorum", "window_quota", "window_rebalance",
    "window_roles", "window_snapshots", "window_two_admins", "window_watch",
})  # fmt: skip


class Tier(IntEnum):
    """Each tier includes those before it."""

    QUICK = 1
    DEFAULT = 2
    ALL = 3


def lab_file_tier(path: Path) -> Tier:
    """Return the smallest tier that runs any test of the file."""
    if path.stem.removeprefix("test_") in LONG_LAB_FILES or _has_only_long_tests(path):
        return Tier.ALL
    return Tier.DEFAULT


def _has_only_long_tests(path: Path) -> bool:
    """Read the marks from the source, which is much cheaper than importing the file."""
    try:
        module = ast.parse(path.read_text("utf-8"))
    except SyntaxError:
        return False  # pytest will report it
    for statement in module.body:
        if isinstance(statement, ast.Assign) and ast.unparse(statement.targets[0]) == "pytestmark":
            marks = statement.value.elts if isinstance(statement.value, ast.List | ast.Tuple) else [statement.value]
            if _includes_long(marks):
                return True
    tests = [node for node in ast.walk(module) if isinstance(node, ast.FunctionDef) and node.name.startswith("test")]
    return bool(tests) and all(_includes_long(test.decorator_list) for test in tests)


def _includes_long(marks: list[ast.expr]) -> bool:
    return any(ast.unparse(mark) == "pytest.mark.long" for mark in marks)
