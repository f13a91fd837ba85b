"""Identifying and unmounting a failed disk."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.disk_replacement.identity import describe_disks
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState
from nasclustergui.subsystems.gluster.disk_replacement.plans import plan_unmount
from tests.recorded.pools import state
from tests.support.disk_states import BRICK, BROKEN, DOWN, HEALTHY, ROOT, diagnosis_of


def test_disk_below_thin_lvm_is_named_once() -> None:
    volume = {"path": "/dev/mapper/pool", "type": "lvm", "size": 1, "model": None, "serial": None}
    disk = {"path": "/dev/sdb", "type": "disk", "size": 2**40, "model": "ST1", "serial": "ZC1"}
    (description,) = describe_disks(json.dumps({"blockdevices": [volume, disk, volume, disk]}))
    assert description.endswith("ST1, serial number ZC1)")


@pytest.mark.parametrize("listing", ["", "[]", "{}", '{"blockdevices": [1]}', '{"blockdevices": [{"type": "disk"}]}'])
def test_malformed_listing_names_no_disk(listing: str) -> None:
    assert describe_disks(listing) == ()


@pytest.mark.parametrize("storage", [HEALTHY, replace(BROKEN, mount=ROOT)])
def test_working_and_system_disks_stay_mounted(storage: BrickStorageState) -> None:
    with pytest.raises(InvalidInput, match="no failed disk"):
        plan_unmount(diagnosis_of(storage), state(DOWN), "lab")


def test_only_good_copy_stays_mounted() -> None:
    only_copy = OnlyGoodCopy("data", BRICK.name, 1, 3, "It has the only copy.")
    with pytest.raises(InvalidInput, match="only copy"):
        plan_unmount(diagnosis_of(BROKEN), state(DOWN), "lab", only_good_copy=only_copy)
