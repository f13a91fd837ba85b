"""The volume lifecycle in the real GUI against a real GlusterFS pool."""

import json
import os
from pathlib import Path

import pytest

from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.model import TaskState, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import Mount

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=5, disk_mb=600, called="store")
ONE_WINDOW = True


def disks(number: int, *nodes: int) -> list[str]:
    return [f"node{n}:/bricks/d{number}" for n in nodes]


def test_every_volume_type_is_created_and_deleted(app: App, cluster: Lab, output: Path) -> None:
    app.create("three", VolumeType.REPLICATE, disks(1, 1, 2, 3), replicas=3)
    app.create("spread", VolumeType.DISTRIBUTE, disks(2, 1, 2))
    app.create("parity", VolumeType.DISPERSE, disks(3, 1, 2, 3, 4), data_bricks=3, redundancy=1)
    app.create("pairs", VolumeType.REPLICATE, disks(4, 1, 2, 3, 4), replicas=2)
    app.create("judge", VolumeType.ARBITER, disks(5, 1, 2, 3))
    volumes = app.controller.state.state_of(GLUSTER)
    assert volumes is not None
    found = {v.name: (v.type, len(v.brick_sets), v.set_size, v.status) for v in volumes.volumes}
    assert found == {
        "three": (VolumeType.REPLICATE, 1, 3, VolumeStatus.STARTED),
        "spread": (VolumeType.DISTRIBUTE, 2, 1, VolumeStatus.STARTED),
        "parity": (VolumeType.DISPERSE, 1, 4, VolumeStatus.STARTED),
        "pairs": (VolumeType.REPLICATE, 2, 2, VolumeStatus.STARTED),
        "judge": (VolumeType.ARBITER, 1, 3, VolumeStatus.STARTED),
    }
    told = cluster.exec(1, "gluster", "volume", "info").stdout
    assert "Number of Bricks: 1 x (3 + 1) = 4" in told
    assert "Number of Bricks: 1 x (2 + 1) = 3" in told
    assert "Number of Bricks: 2 x 2 = 4" in told
    app.page("gluster")
    app.shot(output, "lab-storage-kinds")
    for name in found:
        if name != "three":
            app.do(VolumeAction.STOP, name)
            app.wait_volume(name, lambda v: v.status is VolumeStatus.STOPPED, "stopped")
        app.do(VolumeAction.DELETE, name)
        app.wait(lambda name=name: app.volume(name) is None, f"{name} to be gone")
    assert cluster.sh(1, "gluster volume list 2>&1 || true").stdout.strip() == "No volumes present in cluster"
    _check_audit("Create volume parity", "Stop volume pairs", "Delete volume judge")


def _check_audit(*titles: str) -> None:
    """Assert that the audit log is intact and has each change with its command and exit code."""
    path = audit_file()
    assert verify_log(path).intact
    entries = [json.loads(line) for line in path.read_text().splitlines()]
    for title in titles:
        mine = [entry for entry in entries if entry.get("title") == title]
        assert mine, title
        assert any("gluster --mode=script" in str(entry.get("command", "")) for entry in mine)
        assert any(entry.get("exit_code") == 0 for entry in mine)


def test_added_bricks_are_rebalanced_with_increasing_progress(app: App, cluster: Lab) -> None:
    app.create("grow", VolumeType.DISTRIBUTE, disks(1, 1, 2))
    with Mount(cluster, "grow") as mount:
        mount.write_many(900, 4096)
        dialog = app.open_add_bricks("grow")
        app.assign(dialog, disks(1, 3, 4))
        progress: list[float] = []
        job = app.agree(app.review(dialog))
        app.wait(lambda: _note(progress, job.progress) or job.ended_at is not None, "the rebalance", 240)
        app.finish(job)
        assert len(set(progress)) > 2
        assert progress == sorted(progress)
        volume = app.wait_volume(
            "grow",
            lambda v: len(v.bricks) == 4 and any(t.state is TaskState.COMPLETED for t in v.tasks),
            "four bricks and a finished rebalance",
        )
        assert all(brick.online for brick in volume.bricks)
        assert mount.count() == 900
        spread = [int(cluster.sh(n, "find /bricks/d1/grow -name 'f*' -size +0 | wc -l").stdout) for n in (3, 4)]
        assert min(spread) > 0
    app.do(VolumeAction.DELETE, "grow")


def _note(values: list[float], value: float | None) -> bool:
    if value is not None and (not values or values[-1] != value):
        values.append(value)
    return False


def test_killed_brick_is_reported_and_heals_after_restart(app: App, cluster: Lab, output: Path) -> None:
    app.create("care", VolumeType.REPLICATE, disks(2, 1, 2, 3), replicas=3)
    cluster.exec(1, "gluster", "--mode=script", "volume", "set", "care", "cluster.heal-timeout", "5")
    with Mount(cluster, "care") as mount:
        mount.write_many(50, 4096)
        volume = app.wait_volume("care", lambda v: all(b.pid for b in v.bricks), "brick processes")
        cluster.exec(2, "kill", "-9", str(volume.bricks[1].pid))
        app.wait_volume("care", lambda v: v.bricks[1].online is False, "its dead brick")
        app.wait(lambda: "care" in app.controller.verdict.title, "a verdict about care")
        mount.write_many(150, 4096, prefix="g")
        app.wait_volume("care", lambda v: (v.heal_pending or 0) > 50, "a backlog")
        app.page("gluster")
        app.workspace.services["gluster"].tree.expand_key("care")
        app.shot(output, "lab-storage-brick-down")
        app.page("overview")
        app.shot(output, "lab-overview-brick-down")
        overview = app.workspace.overview
        replica_set = next(row for row in overview.topology_view.topology.rows if row.name == "care")
        assert (replica_set.status_text, replica_set.members[1].label) == ("2 of 3 online", "offline")
        assert "care" in [line.capacity.name for line in overview.capacity.list.lines]
        backlog: list[int] = []
        job = app.agree(app.ask(VolumeAction.RESTART_BRICKS, "care"))
        app.finish(job)
        app.wait(lambda: _backlog(app, backlog) == 0, "the backlog to heal", 180)
        assert max(backlog) > 50
        app.wait(lambda: not app.controller.problems, "all to be well again")
        names = cluster.sh(2, "find /bricks/d2/care -name 'g*' -type f | wc -l").stdout
        assert int(names) == 150
        app.do(VolumeAction.HEAL_FULL, "care")
    app.do(VolumeAction.DELETE, "care")


def _backlog(app: App, seen: list[int]) -> int:
    volume = app.volume("care")
    pending = volume.heal_pending if volume is not None else None
    whole = volume is not None and all(b.online and b.heal_pending is not None for b in volume.bricks)
    if pending is not None and (not seen or seen[-1] != pending):
        seen.append(pending)
    return pending if pending is not None and whole else -1


@pytest.mark.skipif(os.environ.get("QT_QPA_PLATFORM") != "xcb", reason="a real drag needs an X display")
def test_volume_is_created_by_dragging_disks(app: App, cluster: Lab, output: Path) -> None:
    dialog = app.open_create()
    app.fill_volume_form(dialog, "drag", VolumeType.REPLICATE, replicas=3)
    for number, key in enumerate(disks(3, 1, 2, 3)):
        app.drag_disk(dialog, key, number)
    app.shot(output, "lab-create-by-drag", dialog)
    app.finish(app.agree(app.review(dialog)))
    volume = app.wait_volume("drag", lambda v: all(b.online for b in v.bricks), "created and started")
    assert [(b.node, b.path) for b in volume.bricks] == [(f"node{n}", "/bricks/d3/drag") for n in (1, 2, 3)]
    app.do(VolumeAction.DELETE, "drag")
