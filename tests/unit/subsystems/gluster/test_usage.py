"""The usage scan, with the nodes' script on local directories."""

import io
import os
import struct
import sys
import uuid
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, NotFound, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.usage import UsageReport, normalize_directory
from nasclustergui.machines.usage import scan as usage_scan
from nasclustergui.machines.usage.history import load_last_report
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPool, ThinPoolMode, ThinStorage
from nasclustergui.subsystems.gluster.usage import read
from nasclustergui.subsystems.gluster.usage.snapshots import estimate_snapshot_space
from nasclustergui.subsystems.gluster.usage.target import gluster_usage_target
from tests.support.node_scripts import node_script

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="runs a script for the nodes")
VOLUME_ID = uuid.UUID(int=7)
VOLUME = Volume("data", str(VOLUME_ID), VolumeType.DISTRIBUTE, VolumeStatus.STARTED, bricks=())
Scan = Callable[[str], UsageReport]


@pytest.fixture
def attributes() -> dict[tuple[str, str], bytes]:
    """The extended attributes by file name, since setting real ones needs root."""
    return {(brick, "volume-id"): VOLUME_ID.bytes for brick in "ab"}


@pytest.fixture
def scan(tmp_path: Path, attributes: dict, monkeypatch: pytest.MonkeyPatch) -> Scan:
    def stream(command: Command, handler, _job: Job) -> Result:
        output = io.StringIO()
        stand_ins = {"print": lambda line, **_options: output.write(f"{line}\n")}
        try:
            with node_script("gluster", "usage") as program:
                vars(program).update(stand_ins)
                program.main(*command.argv[-5:])
        except SystemExit as refusal:
            return Result(1, "", str(refusal))
        handler.received(output.getvalue()[:9].encode())
        handler.received(output.getvalue()[9:].encode())
        return Result(0, "")

    def getxattr(path: str, name: str, **_options) -> bytes | None:
        return attributes.get((Path(path).name, name.removeprefix("trusted.glusterfs.")))

    monkeypatch.setattr(os, "getxattr", getxattr)
    monkeypatch.setattr(sys, "setrecursionlimit", lambda _limit: None)
    files = {"a/team/x": 300, "b/team/deep/y\n\udcff": 200, "b/team/.recycle-al/z": 50, "b/top": 7, "a/.glusterfs/i": 9}
    for name, size in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes(b"x" * size)
    pool = MagicMock()
    pool.nodes.online_names.return_value = ("node1",)
    pool.nodes["node1"].stream = stream
    volume = replace(VOLUME, bricks=tuple(Brick("node1", str(tmp_path / name), node="node1") for name in "ab"))
    return lambda directory: gluster_usage_target(volume, GlusterState()).scan(pool, directory, Job("scan"))


def test_sets_are_added_up_and_the_result_is_kept(scan: Scan) -> None:
    report = scan("/")
    assert (report.total.size, report.total.file_count, report.owners[0].size) == (557, 4, 557)
    assert [(entry.name, entry.size) for entry in report.contents(report.folder("/team"), 1)] == [
        ("/team/x", 300),
        ("", 250),
    ]
    assert [entry.size for entry in report.recycle_bins] == [50]
    assert scan("/team").total.size == 550
    assert load_last_report(VOLUME.uuid, "/") == report


def test_links_holes_and_shards_count_as_what_they_store(scan: Scan, tmp_path: Path, attributes: dict) -> None:
    for name in (".glusterfs/handle", "second name"):
        (tmp_path / "a" / name).hardlink_to(tmp_path / "a/team/x")
    (tmp_path / "a/.shard").mkdir()
    (tmp_path / "a/.shard/piece").write_text("counted with its file")
    for name in ("pointer", "sparse", "image"):
        (tmp_path / "a" / name).touch()
    (tmp_path / "a/pointer").chmod(0o1000)
    os.truncate(tmp_path / "a/sparse", 2**30)
    attributes["pointer", "dht.linkto"] = b"data-client-1"
    attributes["image", "shard.file-size"] = struct.pack(">4Q", 2**30, 0, 1000, 0)
    total = scan("/").total
    assert (total.size, total.file_count) == (557 + 512_000, 6)


def test_omitted_folders_leave_the_total_exact(scan: Scan, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "b/other").mkdir()
    (tmp_path / "b/other/file").write_bytes(bytes(260))
    monkeypatch.setattr(usage_scan, "MAX_ENTRIES", 2)
    report = scan("/")
    assert report.total.size == 817
    assert report.folder("/team").size < 550 <= report.folder("/team").size + report.tolerance


def test_scan_stays_in_the_volume_and_needs_every_disk(scan: Scan, tmp_path: Path, attributes: dict) -> None:
    (tmp_path / "a/out").symlink_to(tmp_path)
    for directory in ("/out/b", normalize_directory("../b")):
        with pytest.raises(NotFound):
            scan(directory)
    del attributes["b", "volume-id"]
    with pytest.raises(CommandFailed):
        scan("/")


def test_the_brick_with_the_data_is_scanned() -> None:
    bricks = [Brick(node, "/b", node=node, online=True, heal_pending=count) for count, node in enumerate("xyz")]
    volume = replace(VOLUME, replica=3, bricks=(*bricks[:2], replace(bricks[2], arbiter=True)))
    assert read.choose_bricks(volume, ("x", "y", "z")) == [bricks[1]]
    with pytest.raises(ServiceDown):
        read.choose_bricks(volume, ("z",))


def test_snapshots_take_what_the_pool_has_allocated_beyond_the_files() -> None:
    brick = Brick("x", "/b", size=1000, free=700, device="/dev/mapper/b")
    pool = ThinPool("x", "vg/pool", ThinPoolMode.WRITABLE, size=1000, data_percent=50, bricks=(brick.name,))
    volume = replace(VOLUME, bricks=(brick,), snapshot_count=2, thin_storage=ThinStorage((pool,)))
    assert estimate_snapshot_space(volume, GlusterState((volume,))) == {"x:vg/pool": 200}
