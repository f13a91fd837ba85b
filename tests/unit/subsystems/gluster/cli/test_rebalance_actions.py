"""The actions of `gluster volume rebalance`."""

import argparse

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.gluster import cli
from nasclustergui.subsystems.gluster.rebalance import cli as rebalance_cli
from tests.support.parsers import subsystem_parser


def parse(line: str) -> argparse.Namespace:
    return subsystem_parser(cli.add).parse_args(line.split())


def test_repair_starts_with_a_survey(monkeypatch: pytest.MonkeyPatch) -> None:
    def read_survey(*_arguments: object) -> None:
        raise InvalidInput("surveyed")

    monkeypatch.setattr(rebalance_cli, "read_pool_and_volume", lambda _session, _options: (None, None))
    monkeypatch.setattr(rebalance_cli, "_read_survey", read_survey)
    session = argparse.Namespace(profile=argparse.Namespace(name="lab"))
    with pytest.raises(InvalidInput, match="surveyed"):
        rebalance_cli.run(session, parse("volume rebalance data repair"))
