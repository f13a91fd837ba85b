"""Earlier names of commands keep working without being listed."""

import pytest

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.console.parser import CommandParser


@pytest.fixture
def parser() -> CommandParser:
    top = CommandParser(prog="bells")
    group = CommandGroup(top.add_subparsers(dest="kind", required=True, metavar="COMMAND"), "bells", add_common_options)
    group.add_command("mute", "mute a bell", "run:mute", aliases=("hush",))
    group.add_command("tune", "set the pitch", "run:set_pitch", hidden=True)
    group.add_nested_command("pitch", "set", "set the pitch", "run:set_pitch", aliases=("put",), group_help="pitches")
    return top


@pytest.mark.parametrize(("alias", "name"), [("hush", "mute"), ("pitch put", "pitch set")])
def test_alias_gives_the_same_options(parser, alias: str, name: str) -> None:
    assert parser.parse_args(alias.split()) == parser.parse_args(name.split())


def test_hidden_command_works(parser) -> None:
    assert parser.parse_args(["tune"]).handler == "bells.run:set_pitch"


def test_help_and_errors_list_current_names_only(parser, capsys) -> None:
    with pytest.raises(SystemExit):
        parser.parse_args(["ring"])
    for text in (parser.format_help(), capsys.readouterr().err):
        assert "mute" in text
        assert "hush" not in text
        assert "tune" not in text
