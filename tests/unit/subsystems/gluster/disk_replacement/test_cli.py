"""The output of `gluster volume failed-disk`."""

from __future__ import annotations

import json
from argparse import Namespace

import pytest

from nasclustergui.subsystems.gluster.disk_replacement import cli
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickFault, BrickStorageState
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from tests.recorded.pools import state, volume


def failed_disk() -> VolumeDiagnosis:
    brick = volume().bricks[0]
    diagnosis = BrickDiagnosis(
        volume="data",
        brick=brick.name,
        set_number=1,
        fault=BrickFault.DISK_ERRORS,
        description="The disk has failed.",
        advice="",
        storage=BrickStorageState("node1", brick.path),
        online=False,
    )
    return VolumeDiagnosis(state(volume()), volume(), bricks=(diagnosis,), only_good_copy_by_brick={})


def test_table_shows_the_label_of_the_fault(capsys: pytest.CaptureFixture[str]) -> None:
    cli._print_diagnosis(failed_disk(), Namespace(json=False))
    assert "Disk errors" in capsys.readouterr().out


def test_json_keeps_its_released_keys_and_values(capsys: pytest.CaptureFixture[str]) -> None:
    cli._print_diagnosis(failed_disk(), Namespace(json=True))
    (brick,) = json.loads(capsys.readouterr().out)
    assert (brick["trouble"], brick["sentence"]) == ("broken", "The disk has failed.")
