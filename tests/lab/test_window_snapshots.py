"""Snapshots in the real window and the command line, with real glusterds and mounts and a stand-in for thin LVM."""

import json
import re
import sys
from pathlib import Path

import pytest

from nasclustergui.core.errors import CommandFailed, PlanOutdated
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.snapshots import plans
from nasclustergui.subsystems.gluster.snapshots.dialogs import (
    CloneSnapshotDialog,
    RestoreSnapshotDialog,
    TakeSnapshotDialog,
)
from nasclustergui.subsystems.gluster.snapshots.view.section import SnapshotsSection
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.snapshot_schedule import ScheduleDialog
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=2, disk_mb=300, snap=True, etcd=False)
ONE_WINDOW = True
GLUSTER = "gluster --mode=script"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"{GLUSTER} volume create data replica 3 {bricks} && {GLUSTER} volume start data")
    cluster.sh(2, "mkdir -p /srv/plain")
    cluster.sh(1, f"{GLUSTER} volume create plain node2:/srv/plain/b force && {GLUSTER} volume start plain")
    return cluster


@pytest.fixture
def section(app: App) -> SnapshotsSection:
    app.page("gluster")
    storage = app.workspace.services["gluster"]
    storage.run_action("gluster.snapshots:data")
    out = storage.findChild(SnapshotsSection)
    assert isinstance(out, SnapshotsSection)
    app.wait(lambda: out.reading.value is not None and out.nodes.value is not None, "the snapshots")
    return out


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    """Run the command line on the lab's workstation."""
    main = (sys.executable, "-m", "nasclustergui", "gluster", "snapshot")
    done = cluster.hub(*main, *words, "--cluster", str(cluster.profile_path), check=False, timeout=120)
    return done.returncode, done.stdout, done.stderr


def status_text(cluster: Lab) -> str:
    status = (sys.executable, "-m", "nasclustergui", "status", "--cluster", str(cluster.profile_path))
    return cluster.hub(*status, check=False, timeout=120).stdout


def snapshot_names(cluster: Lab, volume: str = "data", n: int = 1) -> list[str]:
    """Return the names of the volume's snapshots as gluster lists them."""
    reported = cluster.sh(n, f"{GLUSTER} snapshot list {volume}").stdout.split("\n")
    return sorted(line for line in reported if line and not line.startswith("No snapshots"))


def select_row(app: App, section: SnapshotsSection, name: str) -> None:
    """Select a row by name."""

    def is_selected() -> bool:
        section.select(name)
        chosen = section.tree.current_row()
        return chosen is not None and chosen.cells[0].text == name

    app.wait(is_selected, f"a row of {name}")


def press(app: App, section: SnapshotsSection, what: str) -> None:
    """Click an action's button, even if it is only in the menu."""
    button = section.action_set.button(what)
    app.wait(button.isEnabled, f"{what} to be offered; {button.toolTip()}", 20)
    button.click()


def take_snapshot(app: App, section: SnapshotsSection, name: str, description: str = "") -> Job:
    """Take a snapshot through the dialog and wait for the job."""
    select_row(app, section, "data")
    press(app, section, "take")
    dialog = section.dialog
    assert isinstance(dialog, TakeSnapshotDialog)
    app.type(dialog.name, name)
    app.type(dialog.description, description)
    app.click(dialog.review_button)
    return app.finish(app.agree(app.plan()))


def run_failing_plan(app: App, plan: Plan) -> Job:
    """Run a plan that is expected to fail."""
    app.workspace.show_plan(plan)
    job = app.agree(app.plan())
    app.wait(lambda: is_finished(job), "the end of the job")
    assert job.state is JobState.FAILED, (job.state, job.output)
    return job


def check_audit(*titles: str) -> None:
    """Assert that the audit log is intact and contains each change."""
    path = audit_file()
    assert verify_log(path).intact
    entries = [json.loads(line) for line in path.read_text().splitlines()]
    for title in titles:
        matching = [entry for entry in entries if entry.get("title") == title]
        assert any(entry.get("exit_code") == 0 for entry in matching), title


def test_create_activate_clone_and_delete_with_stand_in_lvm(
    app: App, cluster: Lab, section: SnapshotsSection, output: Path
) -> None:
    with Mount(cluster, "data"):
        cluster.sh(1, f"echo one > {POINT}/file && sync {POINT}/file")
        take_snapshot(app, section, "first", "Before <the> upgrade & more")
        cluster.sh(1, f"echo two > {POINT}/file")
    assert snapshot_names(cluster) == ["first"]
    select_row(app, section, "first")
    assert section.card.note.text() == "Before <the> upgrade & more"
    press(app, section, "activate")
    app.finish(app.agree(app.plan()))
    app.wait(
        lambda: section.action_set.button("deactivate") in section.action_set.applicable_buttons(),
        "active",
    )
    app.shot(output, "lab-snapshots")
    cluster.sh(2, "mkdir -p /mnt/snap && mount -t glusterfs node1:/snaps/first/data /mnt/snap")
    assert cluster.sh(2, "cat /mnt/snap/file; umount -l /mnt/snap").stdout == "one\n"
    press(app, section, "clone")
    assert isinstance(section.dialog, CloneSnapshotDialog)
    app.type(section.dialog.name, "data")
    assert not section.dialog.review_button.isEnabled()
    assert "already" in section.dialog.fields["name"].error_text
    app.type(section.dialog.name, "copy")
    app.click(section.dialog.review_button)
    app.finish(app.agree(app.plan()))
    app.wait_volume("copy", lambda v: len(v.bricks) == 3, "the clone")
    cluster.sh(1, f"{GLUSTER} volume delete copy")
    select_row(app, section, "first")
    press(app, section, "deactivate")
    plan = app.plan()
    assert "inaccessible" in " ".join(plan.plan.auto_confirmed_prompts)
    app.finish(app.agree(plan))
    app.wait(lambda: section.action_set.button("activate") in section.action_set.applicable_buttons(), "inactive")
    press(app, section, "remove")
    app.finish(app.agree(app.plan()))
    assert snapshot_names(cluster) == []
    check_audit("Create snapshot first of data", "Clone first to volume copy", "Delete snapshot first")


def test_restore_recovers_files_and_can_be_undone_with_stand_in_lvm(
    app: App, cluster: Lab, section: SnapshotsSection, output: Path
) -> None:
    with Mount(cluster, "data"):
        cluster.sh(1, f"echo good > {POINT}/file && sync {POINT}/file")
        take_snapshot(app, section, "good")
        cluster.sh(1, f"echo bad > {POINT}/file && echo new > {POINT}/later && sync {POINT}/file {POINT}/later")
    select_row(app, section, "good")
    # never activated, so a plain gluster restore would break the volume
    assert section.action_set.button("activate") in section.action_set.applicable_buttons()
    press(app, section, "restore")
    assert isinstance(section.dialog, RestoreSnapshotDialog)
    app.type(section.dialog.name, "kept")
    app.click(section.dialog.review_button)
    plan = app.plan()
    app.shot(output, "lab-snapshots-restore", plan)
    assert [step.title.split()[0] for step in plan.plan.steps] == ["Take", "Activate", "Stop", "Replace", "Start"]
    app.finish(app.agree(plan))
    app.wait_volume("data", lambda v: all(b.online for b in v.bricks), "its bricks")
    with Mount(cluster, "data"):
        assert cluster.sh(1, f"cat {POINT}/file; ls {POINT}").stdout.split() == ["good", "file"]
    assert snapshot_names(cluster) == ["kept"]
    code, _out, err = cli(cluster, "restore", "kept", "--yes", "--confirm", "data")
    assert code == 0, err
    with Mount(cluster, "data"):
        assert cluster.sh(1, f"cat {POINT}/file {POINT}/later").stdout.split() == ["bad", "new"]
    assert snapshot_names(cluster) == []
    check_audit("Restore data from snapshot good", "Restore data from snapshot kept")


def test_errors_are_reported_before_and_during_run_with_stand_in_lvm(
    app: App, cluster: Lab, section: SnapshotsSection, output: Path
) -> None:
    select_row(app, section, "plain")
    assert not section.action_set.button("take").isEnabled()
    assert "not on thin LVM" in section.action_set.button("take").toolTip()
    assert "node2:/srv/plain/b" in section.card.note.text()
    app.shot(output, "lab-snapshots-not-possible")
    code, _out, err = cli(cluster, "create", "nope", "plain")
    assert code == 2
    assert "not on thin LVM" in err
    inventory = section.reading.value
    state = section.state
    assert inventory is not None
    plain = state.volume("plain")
    data = state.volume("data")
    assert plain is not None
    assert data is not None
    # If the window's check is bypassed, gluster reports the same error.
    job = run_failing_plan(app, plans.plan_create([plain], "nope", inventory, state, cluster.name))
    assert isinstance(job.error, CommandFailed)
    assert "thin logical volume" in str(job.error)
    # Between planning and running, someone else takes the name, and then the last free slot.
    outdated_plan = plans.plan_create([data], "mine", inventory, state, cluster.name)
    cluster.sh(1, f"{GLUSTER} snapshot create mine data no-timestamp")
    assert isinstance(run_failing_plan(app, outdated_plan).error, PlanOutdated)
    outdated_plan = plans.plan_create([data], "third", inventory, state, cluster.name)
    cluster.sh(1, f"{GLUSTER} snapshot config data snap-max-hard-limit 1")
    assert isinstance(run_failing_plan(app, outdated_plan).error, PlanOutdated)
    section.reading.refresh()
    select_row(app, section, "data")
    app.wait(lambda: "has reached its limit" in section.action_set.button("take").toolTip(), "the limit to be told")
    code, _out, err = cli(cluster, "config", "data", "snap-max-hard-limit", "50", "--yes")
    assert code == 0, err
    code, _out, err = cli(cluster, "delete", "volume", "data", "--yes", "--confirm", "data")
    assert code == 0, err
    assert snapshot_names(cluster) == []
    cluster.sh(2, "kill -9 $(pgrep -f 'glusterfsd.*data' | head -n 1)")
    app.wait_volume("data", lambda v: any(b.online is False for b in v.bricks), "a dead brick")
    select_row(app, section, "data")
    app.wait(lambda: "are offline" in section.action_set.button("take").toolTip(), "the dead brick to be told")
    cluster.sh(1, f"{GLUSTER} volume start data force")
    app.wait_volume("data", lambda v: all(b.online for b in v.bricks), "its bricks")


def test_schedule_is_installed_runs_prunes_and_is_removed_with_stand_in_lvm(
    app: App, cluster: Lab, section: SnapshotsSection, output: Path
) -> None:
    cluster.sh(1, f"{GLUSTER} snapshot create by-hand data no-timestamp")
    for old in ("20260101-0100", "20260102-0100", "20260103-0100"):
        cluster.sh(1, f"{GLUSTER} snapshot create auto-data-daily_{old} data no-timestamp")
    select_row(app, section, "data")
    press(app, section, "schedule")
    dialog = section.dialog
    assert isinstance(dialog, ScheduleDialog)
    dialog.keep_count.setValue(2)
    app.shot(output, "lab-snapshots-schedule", dialog)
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    app.wait(
        lambda: (
            len(section.node_info.schedules_of("data")) == 1
            and len(section.node_info.schedules_of("data")[0].node_schedules) == 3
        ),
        "the schedule",
    )
    status = section.node_info.schedules_of("data")[0]
    assert status.is_consistent
    assert status.timer_active
    assert status.next_run_at is not None
    order = sorted((1, 2, 3), key=lambda n: cluster.sh(n, "sed -n s/^UUID=//p /var/lib/glusterd/glusterd.info").stdout)
    for n in order:
        cluster.sh(n, "systemctl set-environment SNAPSHOT_WAIT=1")
    # Run the service on all nodes, as their timers would.
    started = [run_unit(cluster, n) for n in order]
    assert all(code == 0 for code in started)
    outcomes = [cluster.sh(n, "sed -n 2p /var/lib/nasclustergui/*.result").stdout.strip() for n in order]
    assert outcomes == ["taken", "left", "left"]
    snapshots = snapshot_names(cluster)
    assert snapshots[-1] == "by-hand"
    assert len(snapshots) == 3
    assert "auto-data-daily_20260103-0100" in snapshots
    section.nodes.refresh()
    app.wait(lambda: section.node_info.schedules_of("data")[0].last_run is not None, "the result")
    app.shot(output, "lab-snapshots-scheduled")
    # If the first node takes no snapshot, the second one takes over.
    cluster.sh(1, f"{GLUSTER} snapshot delete {snapshots[1]}")
    assert run_unit(cluster, order[1]) == 0
    assert cluster.sh(order[1], "sed -n 2p /var/lib/nasclustergui/*.result").stdout.strip() == "taken"
    # With the first node powered off, the snapshot fails because gluster needs all bricks, and nothing is deleted.
    cluster.sh(1, f"{GLUSTER} snapshot delete {snapshot_names(cluster)[1]}")
    snapshots = snapshot_names(cluster)
    cluster.poweroff(order[0])
    assert run_unit(cluster, order[1]) != 0
    assert cluster.sh(order[1], "sed -n 2p /var/lib/nasclustergui/*.result").stdout.strip() == "failed"
    cluster.poweron(order[0])
    cluster.wait_healthy()
    assert snapshot_names(cluster, n=order[1]) == snapshots
    app.wait(lambda: all(node.online for node in app.controller.state.nodes.nodes), "the node")
    section.nodes.refresh()
    app.wait(
        lambda: (last := section.node_info.schedules_of("data")[0].last_run) and last.outcome == "failed",
        "the failure to be told",
    )
    app.shot(output, "lab-snapshots-schedule-failed")
    assert "A snapshot schedule of data failed" in status_text(cluster)
    code, out, err = cli(cluster, "schedules", "--json")
    assert code == 0, err
    assert json.loads(out)[0]["keep"] == 2
    app.wait(lambda: len(section.node_info.schedules_of("data")[0].node_schedules) == 3, "all nodes")
    select_row(app, section, "Daily at 02:00")
    press(app, section, "remove")
    app.finish(app.agree(app.plan()))
    for n in order:
        left = cluster.sh(n, "ls /etc/systemd/system/nascl* /usr/local/sbin/nascl* 2>/dev/null | wc -l").stdout.strip()
        assert left == "0"
    assert "schedule" not in status_text(cluster)
    assert snapshot_names(cluster) == snapshots
    check_audit(
        "Schedule snapshots of data: daily at 02:00, keep the latest 2", "Remove the daily snapshot schedule of data"
    )


def run_unit(cluster: Lab, n: int) -> int:
    """Start the schedule's service as its timer would, wait for it, and return its exit status."""
    return cluster.exec(n, "systemctl", "start", "nasclustergui-snapshot-data-daily", check=False).returncode


def test_dark_and_small_screenshots_with_stand_in_lvm(
    app: App, cluster: Lab, section: SnapshotsSection, output: Path
) -> None:
    theme.apply_theme("dark")
    app.frame.resize(1280, 800)
    pause(300)
    app.shot(output, "lab-snapshots-dark")
    theme.apply_theme("light")
    reported: dict[str, bool | None] = {"data": None}
    for _attempt in range(10):  # None means that a node timed out, which can happen under load
        code, out, err = cli(cluster, "limits", "--json")
        assert code == 0, err
        reported = {entry["volume"]: entry["possible"] for entry in json.loads(out)["volumes"]}
        if None not in reported.values():
            break
        pause(1000)
    assert reported == {"data": True, "plain": False}
    code, out, err = cli(cluster, "list")
    assert code == 0, err
    assert re.search(r"by-hand +data +inactive", out)
