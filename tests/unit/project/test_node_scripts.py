"""Node scripts are files, which the linters see, and `systemctl` commands come from `machines.units`."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

import nasclustergui

PACKAGE = Path(nasclustergui.__file__).parent
MAX_SCRIPT_LINES = 5
SHELL_SYNTAX = re.compile(r'"\$[\w{(@]|=\$\(|/dev/null|; (?:then|do)\b|^set -e|\bmy [$@%]', re.MULTILINE)
READING_VERBS = re.compile(r"is-.*|list-.*|show|cat|status")
NOT_ABOUT_UNITS = {"reboot"}
EXEMPT_FILES = {
    PACKAGE / "machines/units.py",
    PACKAGE / "subsystems/monitoring/read.py",  # Its script is built from constants.
}


def text_of(node: ast.AST) -> str:
    """Return the literal text of a string or an f-string, and "" for anything else."""
    if isinstance(node, ast.JoinedStr):
        return "".join(map(text_of, node.values))
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


def is_long_script(node: ast.AST) -> bool:
    text = text_of(node)
    return len(text.strip().splitlines()) > MAX_SCRIPT_LINES and SHELL_SYNTAX.search(text) is not None


def changes_a_unit(node: ast.AST) -> bool:
    if not isinstance(node, ast.Tuple | ast.List) or len(node.elts) < 2 or text_of(node.elts[0]) != "systemctl":
        return False
    verb = next((word for word in map(text_of, node.elts[1:]) if not word.startswith("-")), "")
    return not READING_VERBS.fullmatch(verb) and verb not in NOT_ABOUT_UNITS


def findings(source: str) -> Iterator[str]:
    if "systemctl" not in source and not SHELL_SYNTAX.search(source):
        return
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if is_long_script(node) and node not in docstrings:
            yield f"{node.lineno}: move the script to resources/ and use load_script"
        elif changes_a_unit(node):
            yield f"{node.lineno}: use unit_step or unit_command"


@pytest.mark.extended
def test_the_package_has_no_long_script_strings_or_own_systemctl_commands() -> None:
    paths = sorted(set(PACKAGE.rglob("*.py")) - EXEMPT_FILES)
    found = {f"{path.relative_to(PACKAGE)}:{text}" for path in paths for text in findings(path.read_text("utf-8"))}
    assert not found, "\n".join(sorted(found))


def test_both_are_recognized() -> None:
    assert list(findings("SCRIPT = " + repr('echo "$1"\n' * (MAX_SCRIPT_LINES + 1))))
    assert list(findings('Command(("systemctl", "--quiet", "stop", unit))'))
    assert not list(findings('Command(("systemctl", "is-active", unit))'))
