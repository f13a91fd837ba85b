"""How a node judges the disks of its OSDs and bricks, and what its collector reports of them."""

import json
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.machines.block_devices.data_disks import parse_data_disks
from nasclustergui.machines.details.smart import assess_disks
from tests.support.node_scripts import node_script

UUID = "0f1e2d3c-0000-4000-8000-000000000002"
LABEL = f"bluestore block device\n{UUID}\n".encode()
VOLUME = {"name": "ceph--vg-osd--block", "path": "/dev/mapper/ceph--vg-osd--block", "maj:min": "253:0"}


@pytest.fixture
def collector(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    """osd.2 is on LVM."""
    directory = tmp_path / "ceph-2"
    directory.mkdir()
    (directory / "fsid").write_text(UUID)
    (directory / "block").symlink_to("/dev/ceph-vg/osd-block")
    with node_script("monitoring", "failed_disks") as script:
        monkeypatch.setattr(script.data_disks, "OSD_ROOT", tmp_path)
        monkeypatch.setattr(script.data_disks, "RECORDS", tmp_path / "records")
        yield script


def judge(library: Any, serial: str, *, is_mapped: bool, block: bytes | None, holds_volume: bool) -> Any:
    """The node's only disk is /dev/sdb. `block` is what the OSD's link leads to."""
    row = {"name": "sdb", "path": "/dev/sdb", "maj:min": "8:16", "size": 4096, "model": "WD40 ", "serial": serial}
    disk = library._physical_disk(row | {"children": [VOLUME] if holds_volume else []})
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(library, "device_number", lambda _path: "253:0" if is_mapped else "")
        patch.setattr(library, "read_first_block", lambda path: bytes(4096) if path == "/dev/sdb" else block)
        return library.examine_osd("osd.2", [disk], is_running=False)


@pytest.mark.parametrize(
    ("serial", "is_mapped", "block", "holds_volume", "condition"),
    [
        pytest.param("OLD", True, LABEL, True, "working", id="only the daemon has stopped"),
        pytest.param("OLD", False, None, False, "idle", id="the logical volume is not active"),
        pytest.param("OLD", True, None, True, "unreadable", id="the disk returns errors"),
        pytest.param("OLD", True, None, False, "unreadable", id="it has dropped off the bus and come back"),
        pytest.param("NEW", True, None, False, "missing", id="its mapping is stale"),
        pytest.param("NEW", True, LABEL, False, "missing", id="its stale mapping answers from a cache"),
        pytest.param("NEW", False, None, False, "missing", id="the node has booted with a new disk in the slot"),
    ],
)
def test_osd_on_lvm(
    collector: Any, serial: str, is_mapped: bool, block: bytes | None, holds_volume: bool, condition: str
) -> None:
    library = collector.data_disks
    library.remember_disks([judge(library, "OLD", is_mapped=True, block=LABEL, holds_volume=True)])
    disk = judge(library, serial, is_mapped=is_mapped, block=block, holds_volume=holds_volume)
    assert (disk.condition, disk.identity.serial, disk.identity.model) == (condition, "OLD", "WD40")
    library.remember_disks([disk])
    assert library.remembered_identity("osd.2").serial == "OLD"


def test_disk_that_was_never_seen_is_not_called_dead_for_an_inactive_volume(collector: Any) -> None:
    assert judge(collector.data_disks, "ANY", is_mapped=False, block=None, holds_volume=False).condition == "unknown"


def test_collector_names_the_old_disk_until_another_has_its_place(collector: Any) -> None:
    library = collector.data_disks
    record = {"serial": "OLD", "model": "WD40", "content": UUID, "has_fault": True, "is_taken_out": True}
    old = '{disk="WD40, S/N:OLD",osd="osd.2"}'
    released = library.DataDisk("osd.2", "unknown", library.Identity(), replacement=record)
    replacing = f"nascluster_disk_replacement{old} 1\n"
    assert list(collector.disk_samples(released)) == [replacing, f"nascluster_data_disk_failed{old} 1\n"]
    filling = released._replace(condition="working", identity=library.Identity("NEW"), content="another")
    new = 'nascluster_data_disk_failed{disk="S/N:NEW",osd="osd.2"} 0\n'
    assert list(collector.disk_samples(filling)) == [replacing, new]


def test_retired_disk_is_marked_while_present_and_never_missing() -> None:
    output = json.dumps({"smartctl": {}, "serial_number": "WX 12", "smart_status": {"passed": False}})
    known = json.dumps({"device": "/dev/sdb", "output": output})
    sections = [("known", known), ("retired", "WX_12"), ("block-devices", "@told"), ("scan", "@told")]
    assert assess_disks(sections).disks == ()
    present = assess_disks([*sections, ("smart /dev/sdb", output)])
    assert ([disk.is_retired for disk in present.disks], present.readings_to_store) == ([True], {})


@given(st.recursive(st.none() | st.integers() | st.text(), lambda inner: st.lists(inner, max_size=2)))
def test_malformed_report_is_an_error_but_a_damaged_record_keeps_its_other_fields(value: object) -> None:
    identity = {"serial": "A", "model": "", "size": 1, "path": ""}
    row = {"use": "osd.1", "condition": "idle", "identity": identity, "content": "", "is_shared": False, "bricks": []}
    report = {"disks": [row | {"replacement": {"size": value, "serial": "B"}}], "serials": []}
    assert parse_data_disks("node1", Result(0, json.dumps(report))).usages[0].replacement.serial == "B"
    with suppress(UnexpectedOutput):
        assert parse_data_disks("node1", Result(0, json.dumps(report | {"disks": value}))).usages == ()
