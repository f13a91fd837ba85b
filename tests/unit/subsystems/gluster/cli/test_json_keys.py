"""JSON output keeps its keys where the model's fields have other names."""

import json
from argparse import Namespace
from dataclasses import replace
from unittest.mock import Mock, patch

import pytest

from nasclustergui.subsystems.gluster.bricks import cli as bricks_cli
from nasclustergui.subsystems.gluster.commands.heal import parse_heal_info
from nasclustergui.subsystems.gluster.commands.tasks import parse_rebalance
from nasclustergui.subsystems.gluster.heal import cli as heal_cli
from nasclustergui.subsystems.gluster.model import TaskKind
from tests.recorded.fake_gluster import answer
from tests.recorded.pools import volume


def test_heal_summary(capsys: pytest.CaptureFixture[str]) -> None:
    with patch.object(heal_cli, "run_query", return_value=parse_heal_info(answer("heal-info-node4-off"))):
        heal_cli._print_summary(Mock(), volume(), Namespace(json=True))
    brick = json.loads(capsys.readouterr().out)["bricks"][0]
    assert list(brick) == ["brick", "connected", "entries", "pending", "split_brain", "healing"]


def test_remove_brick_status(capsys: pytest.CaptureFixture[str]) -> None:
    task = replace(parse_rebalance(answer("rebalance-status-inprogress-2s")), kind=TaskKind.REMOVE_BRICK)
    bricks_cli._print_status(Mock(), replace(volume(), tasks=(task,)), Namespace(json=True))
    assert json.loads(capsys.readouterr().out)["nodes"][0]["seconds"] == task.node_progress[0].run_time_seconds
