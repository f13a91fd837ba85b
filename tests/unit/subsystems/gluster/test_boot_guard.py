"""The boot guard on a store in a temporary folder, and the rules about lost snapshots."""

import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.boot_guard.health import snapshot_store_problems
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from tests.recorded.gluster_troubles import DATA, LOST_SNAPSHOT_BRICK, SNAPSHOT_BRICK
from tests.recorded.pools import state
from tests.support.node_scripts import node_script

STORE_FILES = {
    "glusterd.info": "UUID=own\n",
    "snaps/missed_snaps_list": "",
    "snaps/before/info": "snap-id=1\nstatus=2\n",
    "snaps/before/1a/info": "count=2\nstatus=1\nparent_volname=data\nvolume-id=1a\nbrick-0=first\nbrick-1=second\n",
    "snaps/before/1a/bricks/first": "uuid=other\npath=/run/gluster/snaps/1a/brick1/data\n",
    "snaps/before/1a/bricks/second": "uuid=own\npath=/run/gluster/snaps/1a/brick2/data\n",
}
Program = dict[str, Any]


@pytest.fixture
def guard(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Program:
    """The globals of the program, which can run no commands."""
    if sys.platform != "linux":
        pytest.skip("runs on the nodes")
    for name, text in STORE_FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    with node_script("gluster", "boot_guard") as module:
        program = vars(module)
    monkeypatch.setattr(module.glusterd, "STORE", tmp_path)
    program.update(DEVICES=tmp_path / "dev", POLL_SECONDS=0, run_command=None)
    program["MOVED_RECORDS_FLAG"] = tmp_path / "moved"
    return program


def test_intact_record_names_the_local_logical_volume(guard: Program) -> None:
    assert not any(map(guard["is_damaged"], guard["snapshot_directories"]()))
    assert [(brick.volume, brick.logical_volume) for brick in guard["snapshot_bricks"]()] == [("data", "1a_1")]


@pytest.mark.parametrize("content", ["", "\0" * 64])
@pytest.mark.parametrize("file", ["info", "1a/info", "1a/bricks/first"])
def test_damaged_record_is_kept_elsewhere(guard: Program, tmp_path: Path, file: str, content: str) -> None:
    (tmp_path / "snaps/before" / file).write_text(content)
    guard["before_start"]()
    assert [path.name for path in tmp_path.glob("snaps/*")] == ["missed_snaps_list"]
    assert list(tmp_path.glob("damaged-snapshot-*/before/1a/bricks/second"))


def test_disk_that_replaces_a_missing_one_is_left_alone(guard: Program) -> None:
    fstabs = iter([{("UUID=old", "/bricks/sdb")}, {("UUID=new", "/bricks/sdb")}])
    commands = []
    guard.update(
        missing_mounts=lambda: next(fstabs),
        unmounted_snapshot_bricks=list,
        source_exists=lambda _source: True,
        succeeds=lambda *argv: commands.append(argv),
    )
    guard["wait_for_late_disks"]()
    assert commands == []


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, {"boot-guard": Severity.WARN}),
        ({"requires_mounts": False}, {"boot-guard": Severity.INFO}),
        ({"has_guard": True}, {}),
        ({"damaged_records": ("invalid",), "requires_mounts": False}, {"start/node3": Severity.WARN}),
        ({"bricks": (replace(SNAPSHOT_BRICK, is_found_by_glusterd=False),)}, {"start/node3": Severity.WARN}),
        ({"bricks": (LOST_SNAPSHOT_BRICK,), "has_guard": True}, {"data/lost-snapshots": Severity.WARN}),
        (
            {"bricks": (replace(LOST_SNAPSHOT_BRICK, is_mounted_at_start=False),)},
            {"data/lost-snapshots": Severity.WARN},
        ),
        ({"error": "Timed out."}, {"snapshot-store/node3": Severity.WARN}),
    ],
)
def test_problems_of_a_store(changes: dict[str, Any], expected: dict[str, Severity]) -> None:
    store = replace(SnapshotStore("node3", bricks=(SNAPSHOT_BRICK,)), **changes)
    problems = snapshot_store_problems(state(replace(DATA, snapshot_count=1), snapshot_stores=(store,)))
    assert {problem.key.removeprefix("gluster/"): problem.severity for problem in problems} == expected


def test_plan_changes_only_nodes_that_are_known_to_lack_the_guard() -> None:
    guarded = SnapshotStore("node1", has_guard=True)
    plan = plan_boot_guard((guarded, SnapshotStore("node2")), state(DATA), "lab")
    assert {step.node for step in plan.steps} == {"node2"}
    with pytest.raises(AlreadyInEffect):
        plan_boot_guard((guarded,), state(DATA), "lab")
    with pytest.raises(InvalidInput, match="Timed out"):
        plan_boot_guard((guarded, SnapshotStore("node2", error="Timed out.")), state(DATA), "lab")


def test_glusterd_is_restarted_once_if_it_has_imported_a_record_twice(guard: Program) -> None:
    listings = iter(["No snapshots present", "other\nbefore", "other\nbefore\nbefore"])
    reasons: list[str] = []
    guard["MOVED_RECORDS_FLAG"].touch()
    guard.update(missing_mounts=set, unmounted_snapshot_bricks=list, restart_glusterd=reasons.append)
    guard["output_of"] = lambda *_argv: next(listings)
    guard["wait_for_late_disks"]()
    assert (len(reasons), list(listings)) == (1, [])


@pytest.mark.parametrize("content", ["", "\0" * 70, "uuid=other\nstate=6\nhostname1=kept\n"])
def test_only_an_emptied_peer_record_is_restored(guard: Program, tmp_path: Path, content: str) -> None:
    for folder in ("peers", "vols/data/bricks"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "vols/data/info").write_text("volume-id=1\nbrick-0=first\n")
    (tmp_path / "vols/data/bricks/first").write_text("uuid=other\nhostname=nas2\npath=/bricks/a\n")
    (tmp_path / "peers/other").write_text(content)
    guard["restore_peer_records"]()
    assert (tmp_path / "peers/other").read_text() == (content.strip("\0") or "uuid=other\nstate=3\nhostname1=nas2\n")
