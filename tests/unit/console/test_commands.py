"""Hidden commands work without being listed."""

import pytest

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.console.parser import CommandParser


@pytest.fixture
def parser() -> CommandParser:
    top = CommandParser(prog="bells")
    group = CommandGroup(top.add_subparsers(dest="kind", required=True, metavar="COMMAND"), "bells", add_common_options)
    group.add_command("mute", "mute a bell", "run:mute")
    group.add_command("tune", "set the pitch", "run:set_pitch", hidden=True)
    return top


def test_hidden_command_works(parser) -> None:
    assert parser.parse_args(["tune"]).handler == "bells.run:set_pitch"


def test_help_and_errors_omit_hidden_commands(parser, capsys) -> None:
    with pytest.raises(SystemExit):
        parser.parse_args(["ring"])
    for text in (parser.format_help(), capsys.readouterr().err):
        assert "mute" in text
        assert "tune" not in text
