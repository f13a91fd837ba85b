"""The output of `gluster volume failed-disk`."""

import json
from argparse import Namespace
from dataclasses import replace

import pytest

from nasclustergui.subsystems.gluster.disk_replacement import cli
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickFault, BrickStorageState
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from tests.recorded.pools import state, volume
from tests.support.disk_states import GONE, ROOT, diagnosis_of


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


def test_missing_disk_gets_the_command_that_prepares_a_new_one(capsys: pytest.CaptureFixture[str]) -> None:
    unmounted = diagnosis_of(replace(GONE, mount=ROOT, fstab_mount_point="/bricks/d1"))
    cli._print_diagnosis(replace(failed_disk(), bricks=(unmounted,)), Namespace(json=False))
    assert "node disk prepare node3 DISK --replace --mount-point /bricks/d1" in capsys.readouterr().out
