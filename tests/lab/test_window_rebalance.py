"""Rebalance through the real window and the command line, with node failures, other administrators and
failing files.
"""

import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.errors import LockBusy
from nasclustergui.core.job import Job, JobState
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.model import TaskState, Volume
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.rebalance.findings import RebalanceAction
from nasclustergui.subsystems.gluster.rebalance.view.section import RebalanceSection
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.widgets.parts import Button
from tests.lab.app import wait_for
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount, hold_lock
from tests.lab.monitored_app import MonitoredApp, restore_services
from tests.lab.netns import on_hub
from tests.lab.shared_window import Lend

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=1, disk_mb=400, etcd=False)

FILES = 200
FOLDER = f"{POINT}/d"
NAME = "grow"
DELAY_PER_FILE = 1_000_000  # microseconds


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """A pool with a volume that has just grown from two sets to four. Its files are still on the first two."""
    gluster(cluster, "create", NAME, *(f"node{n}:/bricks/d1/{NAME}" for n in (1, 2)))
    options = {
        "delay-gen": "posix",  # GlusterFS's test translator, which simulates slow disks
        "delay-gen.enable": "fsync",  # only a rebalance calls this for each file
        "delay-gen.delay-duration": str(DELAY_PER_FILE),
        "delay-gen.delay-percentage": "100",
        "cluster.rebal-throttle": "lazy",
        # With more threads per brick, the others would spin while the rebalance thread is delayed.
        "performance.io-thread-count": "1",
    }
    gluster(cluster, "set", NAME, *(word for option in options.items() for word in option))
    gluster(cluster, "start", NAME)
    with Mount(cluster, NAME) as mount:
        cluster.sh(1, f"mkdir {FOLDER}")
        mount.write_many(FILES, 4096, prefix="d/f")
    gluster(cluster, "add-brick", NAME, *(f"node{n}:/bricks/d1/{NAME}" for n in (3, 4)))
    return cluster


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[MonitoredApp]:
    with lend(lambda: MonitoredApp.on(cluster)) as window:
        yield window
    restore_services(cluster)


@pytest.fixture
def slower_disks(cluster: Lab) -> Iterator[None]:
    """Make a rebalance outlast two starts of the application, even on a busy machine."""
    set_delay(cluster, 5 * DELAY_PER_FILE)
    yield
    rebalance_output(cluster, "stop")  # if the test failed
    set_delay(cluster, DELAY_PER_FILE)


ORPHAN_PID = f"$(pgrep -f 'volfile-id [r]ebalance/{NAME} ')"


def gluster(lab: Lab, *words: str, check: bool = True) -> str:
    """Run `gluster volume …` on node 1, as another administrator."""
    return lab.exec(1, "gluster", "--mode=script", "volume", *words, check=check).stdout


def set_delay(lab: Lab, microseconds: int) -> None:
    """Restart the volume with another delay, which delay-gen reads only when a brick starts."""
    gluster(lab, "stop", NAME)
    gluster(lab, "set", NAME, "delay-gen.delay-duration", str(microseconds))
    gluster(lab, "start", NAME)
    lab.wait_healthy()


def rebalance_output(lab: Lab, action: str) -> str:
    """Run a rebalance command as another administrator and return its output, whether or not it succeeds."""
    words = ("gluster", "--mode=script", "volume", "rebalance", NAME, action)
    result = lab.exec(1, *words, check=False)
    return result.stdout + result.stderr


def cli(lab: Lab, *words: str, check: bool = True) -> str:
    """Run the application's rebalance command on the workstation."""
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "gluster", "volume", "rebalance")
    return lab.hub(*argv, *words, check=check, timeout=180).stdout


def cli_error(lab: Lab, *words: str) -> str:
    """Run the application's rebalance command, expect it to fail, and return its error output."""
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "gluster", "volume", "rebalance")
    result = lab.hub(*argv, *words, check=False, timeout=120)
    assert result.returncode
    return result.stderr


def displace(lab: Lab) -> None:
    """Rename all files, so that most are on the wrong brick again. A rename doesn't migrate a file."""
    with Mount(lab, NAME):
        script = f"import os; os.chdir({FOLDER!r}); [os.rename(name, 'r' + name) for name in sorted(set(os.listdir()))]"
        lab.exec(1, "/usr/bin/python3", "-c", script, timeout=120)


def client_checksums(lab: Lab) -> list[str]:
    """Return the checksum and original name of every file, as a client reads it.

    A file whose migration was interrupted may be listed twice, once per brick, so duplicates are removed.
    """
    with Mount(lab, NAME):
        return sorted(set(lab.sh(1, f"cd {FOLDER} && md5sum * | sed 's/  r*/ /'", timeout=120).stdout.splitlines()))


def files_per_brick(lab: Lab) -> list[int]:
    """Return the number of files on each node's brick, excluding link files (mode 1000)."""
    find = f"find /bricks/d1/{NAME}/d -type f ! -perm 1000 | wc -l"
    return [int(lab.sh(n, find).stdout) for n in (1, 2, 3, 4)]


def open_section(app: MonitoredApp) -> RebalanceSection:
    """Open the rebalance section, as the menu would."""
    app.page("gluster")
    app.workspace.services["gluster"].open_volume(NAME, "rebalancing")
    found = app.workspace.services["gluster"].volume_page.current_section()
    assert isinstance(found, RebalanceSection)
    app.wait(found.isVisible, "the section", 10)
    return found


def titles(section: RebalanceSection) -> list[str]:
    return [finding.title for finding in section.findings_view.findings]


def click_and_confirm(app: MonitoredApp, button: Button) -> Job:
    """Click a button, confirm its plan and return the job."""
    app.wait(lambda: button.isVisible() and button.isEnabled(), f"{button.text()} to be offered", 60)
    app.click(button)
    return app.agree(app.plan())


def is_audited(command: str) -> bool:
    """Return whether the audit log contains this command."""
    return audit_file().exists() and command in audit_file().read_text()


def is_migrating(volume: Volume) -> bool:
    task = running_rebalance(volume)
    return task is not None and sum(node.files for node in task.node_progress) > 0


def test_rebalance_shows_progress_per_node_until_done(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    section = open_section(app)
    app.wait(lambda: any("has not been rebalanced" in t for t in titles(section)), "the nodes to be asked")
    job = click_and_confirm(app, section.action_set.button("start"))
    seen: dict[str, list[int]] = {}
    estimates: list[str] = []

    def look() -> bool:
        task = running_rebalance(app.volume(NAME))  # type: ignore[arg-type]
        for node in task.node_progress if task is not None else ():
            seen.setdefault(node.host_uuid, []).append(node.files)
        estimates.append(section.summary.time_left.text())
        return is_finished(job)

    app.wait(lambda: look() or sum(v[-1] for v in seen.values()) > FILES / 6, "files to be moved", 120)
    app.shot(output, "rebalance")
    app.wait(look, "the end", 180)
    app.finish(job)
    assert all(counts == sorted(counts) for counts in seen.values())
    assert sum(len(set(counts)) > 2 for counts in seen.values()) == 2  # only the two full nodes have files to migrate
    assert any(text.startswith("about") for text in estimates)
    app.wait(lambda: "The last rebalance completed successfully" in titles(section), "what it did")
    assert not section.action_set.button("rebalance-stop").isEnabled()
    spread = files_per_brick(cluster)
    assert sum(spread) == FILES
    assert min(spread) > FILES / 8
    assert verify_log(audit_file()).intact
    assert any("volume rebalance grow start" in line for line in audit_file().read_text().splitlines())
    app.assert_honest()


def test_fix_layout_shows_no_counters(app: MonitoredApp, cluster: Lab) -> None:
    section = open_section(app)
    for _attempt in range(3):
        job = click_and_confirm(app, section.action_set.button("fix-layout"))
        app.wait(lambda j=job: is_finished(j), "its end", 120)
        if job.state is JobState.DONE:
            break
        assert "has stalled" in str(job.error)  # a node finished before its glusterd connected; seen in 1 of 10 runs
        app.finish(click_and_confirm(app, section.action_set.button("rebalance-stop")))
    assert wait_for(lambda: "New files are distributed across all sets" in titles(section), 60), (
        titles(section),
        section.reading.value,
    )
    assert section.summary.migrated.text().startswith("0") or section.summary.migrated.text() == "—"


@pytest.mark.usefixtures("slower_disks")
def test_rebalance_started_elsewhere_is_monitored_and_stopped(cluster: Lab, output: Path) -> None:
    """Another administrator starts the rebalance, and the application is restarted while it runs."""
    displace(cluster)
    with on_hub(cluster.name):
        app = MonitoredApp(cluster.profile_path)
        try:
            app.wait_healthy()
            app.run_in_background(lambda: gluster(cluster, "rebalance", NAME, "start"))
            app.wait_volume(NAME, is_migrating, "somebody else's rebalance")
        finally:
            app.close()
        app = MonitoredApp(cluster.profile_path)
        try:
            app.wait_volume(NAME, is_migrating, "the rebalance, found again")
            row = app.row(app.workspace.services["gluster"].tree, NAME)
            assert row.cells[3].kind == "progress"
            section = open_section(app)
            app.wait(lambda: section.summary.time_left.text().startswith("about"), "an estimate", 30)
            status = json.loads(app.run_in_background(lambda: cli(cluster, NAME, "status", "--json")))
            assert status["task"]["state"] == "in progress"
            assert status["task"]["progress"] is not None
            assert {node["node"] for node in status["task"]["nodes"]} == {"node1", "node2", "node3", "node4"}
            watch = click_and_confirm(app, section.action_set.button("monitor"))
            app.wait(lambda: watch.progress is not None, "the watching to know how far it is", 30)
            stop = click_and_confirm(app, section.action_set.button("rebalance-stop"))
            app.finish(stop)
            app.wait(lambda: is_finished(watch), "the watching to end", 30)
            assert watch.state is JobState.FAILED  # the rebalance didn't complete, which the job reports
            app.wait(lambda: "The last rebalance was stopped" in titles(section), "its last counters")
            assert section.summary.migrated.text() != "—"
            app.shot(output, "rebalance-stopped")
            app.wait(lambda: "not started" in rebalance_output(cluster, "status"), "gluster to know of none", 30)
            assert "was stopped" in app.run_in_background(lambda: cli(cluster, NAME, "status"))
            app.assert_honest()
        finally:
            app.close()
    assert sum(files_per_brick(cluster)) == FILES


def test_orphaned_process_after_node_failure_is_repaired(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """GlusterFS then refuses both start ("already started") and stop ("not started"); the window offers a repair."""
    section = open_section(app)
    app.run_in_background(lambda: displace(cluster))
    before = app.run_in_background(lambda: client_checksums(cluster))
    app.run_in_background(lambda: gluster(cluster, "rebalance", NAME, "start"))
    app.wait_volume(NAME, is_migrating, "the rebalance")
    app.run_in_background(lambda: cluster.poweroff(2))
    app.wait(lambda: any("failed on" in t for t in titles(section)), "the failure to be told")
    app.run_in_background(lambda: gluster(cluster, "rebalance", NAME, "stop"))
    app.run_in_background(lambda: cluster.poweron(2))
    app.wait(
        lambda: any("node2 is running an orphaned rebalance" in t for t in titles(section)), "what was left behind", 90
    )
    app.shot(output, "rebalance-left-behind")
    cluster.sh(2, f"kill -STOP {ORPHAN_PID}")  # keep it from finishing before it is terminated
    try:
        app.run_in_background(cluster.wait_healthy)  # only node2 can refuse, so a start without it would succeed
        app.wait(lambda: "already started" in rebalance_output(cluster, "start"), "gluster's refusal", 20)
        status = app.run_in_background(lambda: cli(cluster, NAME, "status", "--json"))
        assert json.loads(status)["left_over"] == ["node2"]
        refused = app.run_in_background(lambda: cli_error(cluster, NAME, "start", "--yes", "--confirm", NAME))
        assert "still running on: node2" in refused
        app.wait(lambda: RebalanceAction.TERMINATE in section.findings_view.buttons, "the offer", 30)
        job = click_and_confirm(app, section.findings_view.buttons[RebalanceAction.TERMINATE])
        app.wait(lambda: is_finished(job) or is_audited("kill -TERM"), "its first step")
    finally:
        cluster.sh(2, f"kill -CONT {ORPHAN_PID}", check=False)
    app.finish(job, 240)
    app.wait_volume(NAME, lambda v: any(t.state is TaskState.COMPLETED for t in v.tasks), "a whole rebalance")
    assert sum(files_per_brick(cluster)) >= FILES  # an interrupted copy may remain beside its original
    assert app.run_in_background(lambda: client_checksums(cluster)) == before
    app.wait_healthy()
    app.assert_honest()


def test_start_is_refused_during_brick_removal(app: MonitoredApp, cluster: Lab) -> None:
    brick = f"node4:/bricks/d1/{NAME}"
    section = open_section(app)
    app.run_in_background(lambda: gluster(cluster, "remove-brick", NAME, brick, "start"))
    try:
        app.wait(lambda: any("are being removed" in t for t in titles(section)), "the removal to be seen", 60)
        assert not section.action_set.button("start").isEnabled()
        assert section.action_set.button("start").toolTip()
        refused = app.run_in_background(lambda: cli_error(cluster, NAME, "start", "--yes", "--confirm", NAME))
        assert "Bricks are being removed from grow" in refused
    finally:
        gluster(cluster, "remove-brick", NAME, brick, "stop")
    app.wait(lambda: section.action_set.button("start").isEnabled(), "the start to be offered again", 60)


def test_start_is_refused_while_lock_is_held(app: MonitoredApp, cluster: Lab) -> None:
    section = open_section(app)
    brick = str(app.wait_volume(NAME, lambda v: v.bricks[1].pid, "its processes").bricks[1].pid)
    app.wait(lambda: section.action_set.button("start").isEnabled(), "the start to be offered", 60)
    cluster.exec(2, "kill", "-STOP", brick)
    hold_lock(cluster, NAME)
    try:
        job = click_and_confirm(app, section.action_set.button("start"))
        app.wait(lambda: is_finished(job), "its end", 120)
        assert isinstance(job.error, LockBusy), job.error
    finally:
        cluster.exec(2, "kill", "-CONT", brick)
    app.wait_healthy()
    assert running_rebalance(app.volume(NAME)) is None  # type: ignore[arg-type]


def test_files_that_cannot_be_migrated_are_listed(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    section = open_section(app)
    app.run_in_background(lambda: displace(cluster))
    cluster.exec(3, "chattr", "+i", f"/bricks/d1/{NAME}/d")
    try:
        began = time.monotonic()
        job = click_and_confirm(app, section.action_set.button("start"))
        app.wait(lambda: is_finished(job), "its end", 180)
        assert job.state is JobState.FAILED, time.monotonic() - began
        assert "could not be migrated" in str(job.error)
        app.wait(lambda: any("could not be migrated" in t for t in titles(section)), "the failures")
        offer = lambda: section.findings_view.buttons.get(RebalanceAction.SHOW_FILES)  # noqa: E731
        app.wait(lambda: (button := offer()) and button.isVisible(), "the offer", 30)
        app.click(section.findings_view.buttons[RebalanceAction.SHOW_FILES])
        app.wait(lambda: section.file_list.loaded_data is not None, "the logs", 60)
        listed = section.file_list.loaded_data
        assert listed is not None
        assert any("Operation not permitted" in file.reason for file in listed.files)
        app.shot(output, "rebalance-not-moved")
    finally:
        cluster.exec(3, "chattr", "-i", f"/bricks/d1/{NAME}/d")
    assert len(client_checksums(cluster)) == FILES
    assert sum(files_per_brick(cluster)) >= FILES  # as above
