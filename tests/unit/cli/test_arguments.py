"""The arguments of every command: help texts, ordering, and values that begin with a dash."""

import argparse
from collections.abc import Iterator
from typing import Any

import pytest

from nasclustergui.cli.arguments import build_parser, language_option
from nasclustergui.console.commands import listed_commands
from nasclustergui.console.parser import COMMAND_METAVAR


def parsers(parser: argparse.ArgumentParser) -> Iterator[argparse.ArgumentParser]:
    """Yield the parser and all its subparsers."""
    yield parser
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for subparser in action.choices.values():
                yield from parsers(subparser)


TOP = build_parser()
ALL = {parser.prog: parser for parser in parsers(TOP)}
COMMANDS = {name: parser for name, parser in ALL.items() if parser._subparsers is None}


def undocumented(parser: argparse.ArgumentParser) -> list[str]:
    """Return the arguments and subcommands that have no help text."""
    missing_help = [str(a.option_strings or a.dest) for a in parser._actions if not a.help and a.dest != "command"]
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            missing_help = [name for name in missing_help if name != action.dest]
            documented = {listed.dest for listed in action._choices_actions if listed.help}
            missing_help += set(listed_commands(action)) - documented
    return missing_help


@pytest.mark.extended
@pytest.mark.parametrize("width", [40, 80, 300])
def test_every_command_has_a_help(width: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", str(width))
    for name, parser in ALL.items():
        assert parser.format_help().startswith("usage: nasclustergui"), name


def test_every_option_and_subcommand_has_help() -> None:
    assert {name: missing_help for name, parser in ALL.items() if (missing_help := undocumented(parser))} == {}


def test_every_option_takes_one_value_or_none() -> None:
    """Separating option values from positional arguments relies on this."""
    options = [action for parser in ALL.values() for action in parser._actions if action.option_strings]
    assert {action.nargs for action in options} == {None, 0}


def parsed(*words: str) -> dict[str, Any]:
    return vars(TOP.parse_args(words))


@pytest.mark.parametrize(
    "words",
    [
        ["--yes", "/k", "v", "--cluster", "lab"],
        ["/k", "--yes", "--cluster", "lab", "v"],
        ["/k", "--cluster=lab", "v", "--yes"],
        ["--cluster", "lab", "--yes", "--", "/k", "v"],
        ["/k", "--yes", "--cluster", "lab", "--", "v"],
    ],
)
def test_options_are_accepted_in_any_position(words: list[str]) -> None:
    found = parsed("etcd", "put", *words)
    assert (found["key"], found["value"], found["yes"], found["cluster"]) == ("/k", "v", True, "lab")


@pytest.mark.parametrize("at", range(4))
def test_cluster_option_is_accepted_anywhere(at: int) -> None:
    words = ["gluster", "volume", "show", "data"]
    found = parsed(*words[:at], "--cluster", "lab", *words[at:])
    assert (found["cluster"], found["name"]) == ("lab", "data")


def sample(action: argparse.Action) -> str:
    """Return a sample value for an argument, beginning with a dash if any string is allowed."""
    if action.dest == "form":
        return "full"
    if action.choices:
        return str(next(iter(action.choices)))
    is_number = action.type in (int, float) or action.metavar in ("WEIGHT", "REPLICAS", "RUN")
    return "7" if is_number or action.option_strings else "-n"


@pytest.mark.parametrize("name", COMMANDS)
def test_every_command_accepts_interleaved_options_and_double_dash(name: str) -> None:
    actions = [a for a in COMMANDS[name]._actions if not a.option_strings and a.metavar != COMMAND_METAVAR]
    words = [sample(action) for action in actions for _ in range(2 if action.nargs == 2 else 1)]
    options = [action for action in COMMANDS[name]._actions if action.required]
    options += [group._group_actions[0] for group in COMMANDS[name]._mutually_exclusive_groups if group.required]
    required = [f"{action.option_strings[0]}={sample(action)}" for action in options if action.option_strings]
    path = name.split()[1:]
    plain = [word.replace("-n", "n") for word in words]
    together = parsed(*path, *plain, *required, "--cluster", "lab")
    assert parsed(*path, *plain[:1], *required, "--cluster", "lab", *plain[1:]) == together
    if "argv" in together:  # the arguments after "--" belong to another program
        return
    behind = parsed(*path, *required, "--cluster", "lab", "--", *words)
    assert behind == {key: _dashed(value) for key, value in together.items()}


def _dashed(value: Any) -> Any:
    if isinstance(value, list):
        return [_dashed(one) for one in value]
    return "-n" if value == "n" else value


def test_arguments_after_double_dash_are_passed_unchanged() -> None:
    lock = parsed("etcd", "lock", "backup", "--ttl", "5", "--", "tar", "--yes", "--", "-x")
    assert (lock["name"], lock["ttl"], lock["argv"]) == ("backup", 5, ["tar", "--yes", "--", "-x"])
    with pytest.raises(SystemExit):  # an argument of the other program must not fill in the missing value
        parsed("etcd", "elect", "backup", "--", "tar", "-x")
    assert language_option(["etcd", "lock", "x", "--", "prog", "--language", "de"]) is None


def test_second_double_dash_is_a_value() -> None:
    assert parsed("etcd", "put", "/k", "--", "--")["value"] == "--"


@pytest.mark.parametrize("words", [["--file"], ["v", "--file"], ["--file", "--yes", "v"], ["--file", "--", "v"]])
def test_option_without_value_does_not_consume_a_positional(
    words: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(SystemExit):
        parsed("etcd", "put", "/k", *words)
    assert "--file: expected one argument" in capsys.readouterr().err


def test_value_that_looks_like_an_option_is_explained(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        parsed("etcd", "put", "/k", "-5MB", "--yes")
    said = capsys.readouterr().err
    assert said.startswith("usage: nasclustergui etcd put")
    assert "-5MB. An argument that starts with “-” must come after “--”." in said


def test_help_wins_over_usage_errors(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as ended:
        parsed("etcd", "lease", "grant", "soon", "--nonsense", "--help")
    assert ended.value.code == 0
    assert "SECONDS" in capsys.readouterr().out
