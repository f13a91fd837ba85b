"""Every command that the README and the manual show is one that the application accepts."""

import re
import shlex
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

import pytest

from nasclustergui.cli.arguments import build_parser, expand_recording_argument
from tests.support.source import PACKAGE

ROOT = PACKAGE.parent
MANUAL = sorted(page for language in ("user", "de") for page in (ROOT / "docs" / language).rglob("*.md"))
# The command reference is generated from the parser.
PAGES = [ROOT / "README.md", *(page for page in MANUAL if page.name != "commands.md")]
CODE = re.compile(r"^( *)```.*?^\1```|`[^`\n]+`", re.DOTALL | re.MULTILINE)
# One script wraps the application in the function `nas`, whose calls are checked instead of its definition.
COMMAND = re.compile(r"(?:^nas|(?:^|[ (`])nasclustergui) (?!.*\$@)([^`\n]+)", re.MULTILINE)
SHELL_OPERATORS = set("|&;<>()")


def examples(markdown: str) -> Iterator[list[str]]:
    """Yield the arguments of each command, up to the shell's first operator or comment."""
    for code in CODE.finditer(markdown):
        for line in COMMAND.findall(code[0].replace("\\\n", " ")):
            words = shlex.shlex(line, posix=True, punctuation_chars=True)
            words.whitespace_split = True
            yield list(takewhile(lambda word: not word or not set(word) <= SHELL_OPERATORS, words))


def is_accepted(parser, arguments: list[str]) -> bool:
    try:
        parser.parse_args(expand_recording_argument(arguments))
    except SystemExit as exit_request:
        return not exit_request.code
    return True


@pytest.fixture(scope="module")
def parser():
    return build_parser()


def test_examples_are_found_and_judged(parser) -> None:
    markdown = (
        "Run `nasclustergui drfit`.\n```sh\nnasclustergui status \\\n --json | jq .\nnasclustergui drift # why\n```"
    )
    found = list(examples(markdown))
    assert found == [["drfit"], ["status", "--json"], ["drift"]]
    assert [is_accepted(parser, arguments) for arguments in found] == [False, True, True]


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_examples_parse(parser, page: Path) -> None:
    found = examples(page.read_text("utf-8"))
    assert [shlex.join(arguments) for arguments in found if not is_accepted(parser, arguments)] == []
