"""Changes in the real GUI that hit a busy lock, a broken connection or a read-only profile."""

import threading
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest

from nasclustergui.core.errors import LockBusy, OutcomeUnknown, ReadOnly
from nasclustergui.core.job import Job, JobState
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.model import TaskState, VolumeStatus, VolumeType
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.cluster import Lab
from tests.lab.files import Mount, hold_lock
from tests.lab.monitored_app import MonitoredApp, make_volumes, restore_services, visible_texts
from tests.lab.netns import on_hub
from tests.lab.shared_window import Lend
from tests.lab.window_process import MAX_EXIT_SECONDS

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=4, disk_mb=400)

OTHERS = """
one() { gluster --mode=script volume "$@" >/dev/null && echo took || echo refused; }
for i in $(seq 60); do one status; one status all detail; done
"""
OUR_SESSIONS = "ps -eo pid,args | awk '/sshd: root@notty/ && !/awk/ {print $1}'"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    make_volumes(cluster)
    return cluster


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[MonitoredApp]:
    with lend(lambda: MonitoredApp.on(cluster)) as window:
        yield window
    restore_services(cluster)


def wait_for_failure(app: MonitoredApp, job: Job, seconds: float = 120) -> str:
    """Wait for a job that must fail, and return the texts of its toast and the jobs dock."""
    app.wait(lambda: is_finished(job), f"the end of {job.title}", seconds)
    assert job.state is JobState.FAILED, (job.state, job.output)

    def toasts() -> list[str]:
        return [toast.text for toast in app.frame.toasts.visible_toasts if toast.state == "critical"]

    app.wait(lambda: str(job.error) in toasts(), "a toast that says why", 10)
    assert app.workspace.dock.isVisible()
    return "\n".join([*toasts(), visible_texts(app.workspace.dock), app.workspace.dock.console.toPlainText()])


def test_application_and_second_client_do_not_block_each_other(app: MonitoredApp, cluster: Lab) -> None:
    """Another administrator runs 120 locking commands while the application reads and makes changes."""
    texts: list[str] = []
    other = threading.Thread(target=lambda: texts.append(cluster.sh(3, OTHERS, timeout=300).stdout))
    other.start()
    app.do(VolumeAction.STOP, "rep", 120)
    app.wait_volume("rep", lambda v: v.status is VolumeStatus.STOPPED, "stopped")
    app.do(VolumeAction.START, "rep", 120)
    app.wait(lambda: not other.is_alive(), "the other client", 180)
    assert texts[0].split().count("took") == 120
    app.wait_healthy()
    app.assert_honest()


def test_held_lock_fails_change_with_explanation(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """A query to a hung brick keeps the lock, so the volume cannot be changed."""
    volume = app.volume("dist")
    assert volume is not None
    brick = str(volume.bricks[1].pid)
    cluster.exec(4, "kill", "-STOP", brick)
    hold_lock(cluster, "dist")
    job = app.agree(app.ask(VolumeAction.STOP, "dist"))
    texts = wait_for_failure(app, job)
    assert isinstance(job.error, LockBusy)
    assert "another GlusterFS operation is holding the glusterd lock" in texts
    assert "Wait until it has finished" in job.error.hint
    app.shot(output, "fault-locked")
    cluster.exec(4, "kill", "-CONT", brick)
    app.wait_healthy()
    assert app.volume("dist").status is VolumeStatus.STARTED  # type: ignore[union-attr]
    app.assert_honest()


def test_rebalance_job_survives_ssh_disconnect(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """The rebalance continues in the cluster, and the job reconnects and follows it to the end."""
    app.create("grow", VolumeType.DISTRIBUTE, ["node1:/bricks/d4", "node2:/bricks/d4"])
    with Mount(cluster, "grow") as mount:
        app.run_in_background(lambda: mount.write_many(800, 4096))
        dialog = app.open_add_bricks("grow")
        app.assign(dialog, ["node3:/bricks/d4", "node4:/bricks/d4"])
        job = app.agree(app.review(dialog))
        app.wait(lambda: (job.progress or 0) > 0.02, "the rebalance", 120)
        for n in (1, 2, 3, 4):
            app.run_in_background(partial(cluster.sh, n, f"kill -9 $({OUR_SESSIONS})", check=False))
        app.shot(output, "fault-cut-rebalance")
        app.finish(job, 180)
        volume = app.wait_volume("grow", lambda v: any(t.state is TaskState.COMPLETED for t in v.tasks), "the end")
        assert len(volume.bricks) == 4
        assert mount.count() == 800
    app.wait_healthy()
    app.assert_honest()
    app.do(VolumeAction.DELETE, "grow")


def test_interrupted_change_has_unknown_outcome(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    cluster.sh(4, f"mkdir -p {HOOKS} && printf '#!/bin/sh\\nsleep 100\\n' >{SLOW} && chmod 755 {SLOW}")
    job = app.agree(app.ask(VolumeAction.STOP, "disp"))  # blocks in the hook, because all peers must complete it
    app.wait(lambda: any("volume stop disp" in line for _at, _node, line in job.output), "the command", 30)
    nodes: list[int] = []  # it may be retried while the lock is busy, so use the last node seen
    app.wait(lambda: nodes.extend(nodes_running(cluster, "volume stop disp")) or nodes, "the command on its node", 30)
    cluster.sh(nodes[-1], f"kill -9 $({OUR_SESSIONS})", check=False)
    texts = wait_for_failure(app, job)
    assert isinstance(job.error, OutcomeUnknown)
    assert "may or may not have taken effect" in texts
    assert "Check the state of the cluster before you try again" in job.error.hint
    assert app.row(app.workspace.dock.tree, str(job.number)).cells[2].text == "Outcome unknown"
    app.shot(output, "fault-cut-change")
    cluster.sh(4, f"rm {SLOW}; pkill -x sleep")
    info = cluster.exec(1, "gluster", "--mode=script", "volume", "info", "disp").stdout
    status = VolumeStatus.STOPPED if "Status: Stopped" in info else VolumeStatus.STARTED
    app.wait_volume("disp", lambda v: v.status is status, "what really became of it")
    if status is VolumeStatus.STOPPED:
        app.do(VolumeAction.START, "disp")
    app.wait_healthy()
    app.assert_honest()


HOOKS = "/var/lib/glusterd/hooks/1/stop/pre"
SLOW = f"{HOOKS}/S01slow.sh"


def nodes_running(cluster: Lab, words: str) -> list[int]:
    """Return the nodes on which the command is running."""
    ask = f"pgrep -f '^gluster --mode=script .*{words}' || true"
    return [n for n in (1, 2, 3, 4) if cluster.sh(n, ask).stdout.strip()]


def test_closing_window_leaves_change_running(cluster: Lab) -> None:
    """`rebalance start` blocks for ten seconds. Closing neither waits for it nor undoes it."""
    with on_hub(cluster.name):
        app = MonitoredApp(cluster.profile_path)
        try:
            app.wait_healthy()
            job = app.agree(app.ask(VolumeAction.REBALANCE, "dist"))
            app.wait(lambda: any("rebalance dist start" in line for _at, _node, line in job.output), "the command", 30)
            app.wait(lambda: nodes_running(cluster, "rebalance dist start"), "the command on its node", 30)
        finally:
            began = time.monotonic()
            app.close()
            took = time.monotonic() - began
    assert took < MAX_EXIT_SECONDS
    ended = "until gluster volume rebalance dist status | grep -q completed; do sleep 0.5; done"
    cluster.sh(1, ended, timeout=60)


def test_read_only_profile_rejects_changes(cluster: Lab, tmp_path: Path, output: Path) -> None:
    profile = tmp_path / "careful.toml"
    text = cluster.profile_path.read_text()
    profile.write_text(text.replace("read_only = false", "read_only = true"))
    with on_hub(cluster.name):
        app = MonitoredApp(profile)
        try:
            app.wait_healthy()
            assert "read-only" in app.frame.sidebar.header.accessibleDescription()
            dialog = app.ask(VolumeAction.STOP, "rep")
            assert not dialog.run_button.isEnabled()
            assert "is read-only" in visible_texts(dialog)
            app.shot(output, "fault-read-only-plan", dialog)
            plan = dialog.plan
            dialog.reject()
            job = app.controller.run_plan(plan, "rep")  # bypass the button to show that the executor refuses too
            app.workspace.dock.setVisible(True)
            texts = wait_for_failure(app, job)
            assert isinstance(job.error, ReadOnly)
            assert "is read-only. Nothing was done." in texts
            assert "Allow changes in the cluster's settings first." in job.error.hint
            app.shot(output, "fault-read-only")
            assert "Status: Started" in cluster.exec(1, "gluster", "volume", "info", "rep").stdout
            app.assert_honest()
        finally:
            app.close()
