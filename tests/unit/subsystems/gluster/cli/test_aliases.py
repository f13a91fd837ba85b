"""Earlier spellings of `gluster` commands keep working, but are not listed in the help."""

import argparse

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.gluster import cli
from nasclustergui.subsystems.gluster.rebalance import cli as rebalance_cli
from tests.support.parsers import subsystem_parser


def parse(line: str) -> argparse.Namespace:
    return subsystem_parser(cli.add).parse_args(line.split())


@pytest.mark.parametrize(
    ("earlier", "current"),
    [
        ("peer doctor", "peer diagnose"),
        ("peer mend node3", "peer repair node3"),
        ("volume failed-disk data --accept-unwise", "volume failed-disk data --accept-risk"),
        ("volume replace-brick data a:/x b:/x --accept-unwise", "volume replace-brick data a:/x b:/x --accept-risk"),
        ("volume reset-brick data a:/x start --accept-unwise", "volume reset-brick data a:/x start --accept-risk"),
    ],
)
def test_earlier_spelling_is_equivalent(earlier: str, current: str) -> None:
    assert parse(earlier) == parse(current)


@pytest.mark.parametrize("action", ["repair", "mend"])
def test_rebalance_accepts_both_names_of_repair(action: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def read_survey(*_arguments: object) -> None:
        raise InvalidInput("surveyed")

    monkeypatch.setattr(rebalance_cli, "read_pool_and_volume", lambda _session, _options: (None, None))
    monkeypatch.setattr(rebalance_cli, "_read_survey", read_survey)
    session = argparse.Namespace(profile=argparse.Namespace(name="lab"))
    with pytest.raises(InvalidInput, match="surveyed"):
        rebalance_cli.run(session, parse(f"volume rebalance data {action}"))


@pytest.mark.parametrize("command", ["peer", "volume heal", "volume rebalance", "volume failed-disk"])
def test_help_omits_earlier_spellings(command: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        parse(f"{command} --help")
    help_text = capsys.readouterr().out
    assert not [word for word in ("doctor", "mend", "unwise") if word in help_text]
