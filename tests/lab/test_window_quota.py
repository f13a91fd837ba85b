"""Quotas in the real window against real glusterds: enforcement on a mount, display, changes and failures."""

import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.errors import CommandFailed, PlanOutdated
from nasclustergui.core.job import Job, JobState
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.quota.dialogs import QuotaLimitDialog
from nasclustergui.subsystems.gluster.quota.model import DirectoryQuota, LimitStatus
from nasclustergui.subsystems.gluster.quota.view import QuotaSection
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import Label
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount, hold_lock

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=2, disk_mb=400, etcd=False)
ONE_WINDOW = True

CLI = "gluster --mode=script"
MB = 1 << 20
# A GlusterFS 10.3 client may crash in write-behind when a write exceeds a limit.
VOLUMES = f"""set -e
{CLI} volume create data replica 3 node1:/bricks/d1/data node2:/bricks/d1/data node3:/bricks/d1/data
{CLI} volume set data performance.write-behind off
{CLI} volume start data"""


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Iterator[Lab]:
    cluster.sh(1, VOLUMES)
    with Mount(cluster, "data"):
        names = ("home/anna", "home/ben", "vm", "we <ird> & x", "sp  ace", "new\nline")
        cluster.exec(1, "mkdir", "-p", *(f"{POINT}/{name}" for name in names))
        cluster.sh(1, f"head -c 3000000 /dev/urandom > {POINT}/home/ben/file")
        yield cluster


@pytest.fixture
def section(app: App) -> QuotaSection:
    app.page("gluster")
    app.wait_volume("data", lambda v: True, "volume name")
    app.workspace.services["gluster"].run_action("gluster.quota:data")
    out = app.workspace.services["gluster"].volume_page.current_section()
    assert isinstance(out, QuotaSection)

    def condition() -> bool:
        if (
            out.stack.current_view_name() == "failed"
        ):  # a node that has just come back may still delay gluster's response
            out.stack.retry_requested.emit()
        return out.stack.current_view_name() in ("content", "empty")

    app.wait(condition, "the quotas")
    return out


def set_limit(app: App, section: QuotaSection, path: str, amount: str, percent: str = "", files: bool = False) -> Job:
    """Set a limit through the dialog and return the running job."""
    fill_limit_dialog(app, section, path, amount, percent=percent, files=files)
    return app.agree(app.plan())


def fill_limit_dialog(
    app: App, section: QuotaSection, path: str, amount: str, percent: str = "", files: bool = False
) -> None:
    """Fill in the limit dialog and request the plan."""
    button = (
        section.action_set.button("limit")
        if section.list_stack.current_view_name() == "content"
        else section.first_limit_button
    )
    app.click(button)
    dialog = section.dialog
    assert isinstance(dialog, QuotaLimitDialog)
    dialog.path.setText(path)
    dialog.by_file_count.setChecked(files)
    app.type(dialog.amount, amount)
    app.type(dialog.percent, percent)
    app.click(dialog.review_button)


def wait_for_failure(app: App, job: Job) -> Exception:
    """Wait for a job to fail and return its error."""
    app.wait(lambda: is_finished(job), "the end", 120)
    assert job.state is JobState.FAILED, job.output
    assert job.error is not None
    return job.error


def displayed_quota(app: App, section: QuotaSection, path: str) -> DirectoryQuota:
    """Return the quota of a directory as the window has read it."""
    app.wait(
        lambda: section.reading.value is not None and section.reading.value.for_path(path) is not None,
        f"the limit of {path!r}",
    )
    assert section.reading.value is not None
    found = section.reading.value.for_path(path)
    assert found is not None
    return found


def run_as_other_admin(cluster: Lab, words: str) -> None:
    """Run a quota command as another administrator, retrying while the window's read holds the volume lock."""
    command = f"{CLI} volume quota data {words}"
    cluster.sh(2, f"for i in 1 2 3 4 5 6 7 8; do {command} && exit 0; sleep 1; done; exit 1")


def gluster_list(cluster: Lab) -> str:
    """Return gluster's own list of limits."""
    command = f"{CLI} volume quota data list"
    script = f"for i in 1 2 3 4 5 6 7 8; do {command} && exit 0; sleep 1; done"
    return cluster.sh(2, f"({script}) 2>&1", check=False).stdout


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    """Run the command line on the lab's workstation."""
    main = (sys.executable, "-m", "nasclustergui", "gluster", "volume", "quota", "data")
    done = cluster.hub(*main, *words, "--cluster", str(cluster.profile_path), check=False, timeout=120)
    return done.returncode, done.stdout, done.stderr


def test_quotas_are_enabled_and_enforced(app: App, cluster: Lab, section: QuotaSection, output: Path) -> None:
    assert section.stack.current_view_name() == "empty"
    app.shot(output, "lab-quota-off")
    app.click(section.enable_button)
    app.finish(app.agree(app.plan()))
    app.wait(
        lambda: section.list_stack.current_view_name() == "empty" and section.stack.current_view_name() == "content",
        "no limits",
    )
    assert "features.quota=on" in cluster.sh(1, "cat /var/lib/glusterd/vols/data/info").stdout
    for setting in ("hard-timeout", "soft-timeout"):
        run_as_other_admin(cluster, f"{setting} 0")
    app.finish(set_limit(app, section, "/home/anna", "4MB", "50"))
    assert "/home/anna" in gluster_list(cluster)
    writes = cluster.sh(1, f"dd if=/dev/zero of={POINT}/home/anna/big bs=64k count=200 conv=fsync", check=False)
    assert "Disk quota exceeded" in writes.stderr
    section.reading.refresh()
    app.wait(lambda: displayed_quota(app, section, "/home/anna").status is LimitStatus.FULL, "a full directory")
    app.wait(lambda: section.banner.title() == "1 directory is full", "the banner", 20)
    quota = displayed_quota(app, section, "/home/anna").size_limit
    assert quota is not None
    assert (quota.hard, quota.soft_percent) == (4 * MB, 50)
    assert quota.used > 2 * MB


def test_limits_on_unusual_paths_and_file_counts(app: App, cluster: Lab, section: QuotaSection, output: Path) -> None:
    for path in ("/", "/home", "/home/ben", "/we <ird> & x", "/sp  ace"):
        app.finish(set_limit(app, section, path, {"/": "300MB", "/home": "100MB"}.get(path, "3500KB")))
        assert displayed_quota(app, section, path).size_limit is not None
    app.finish(set_limit(app, section, "/vm", "3", files=True))
    assert displayed_quota(app, section, "/vm").object_limit is not None
    result = cluster.sh(1, f"touch {POINT}/vm/a {POINT}/vm/b {POINT}/vm/c {POINT}/vm/d", check=False)
    assert "Disk quota exceeded" in result.stderr
    app.wait(
        lambda: (
            displayed_quota(app, section, "/home/ben").status is LimitStatus.SOFT_EXCEEDED or section.reading.refresh()
        ),
        "counted files",
    )
    for toast in app.frame.toasts.visible_toasts:  # they would stay open because the pointer rests on them
        toast.close_toast()
    app.workspace.dock.hide()
    for size in ((1280, 800), (1440, 900)):
        app.frame.resize(*size)
        app.shot(output, f"lab-quota-{size[0]}")
    theme.apply_theme("dark")
    app.shot(output, "lab-quota-dark")
    theme.apply_theme("light")
    section.tree.select_key("/sp  ace")
    section.action_set.trigger("remove")
    app.finish(app.agree(app.plan()))
    assert "/sp  ace" not in gluster_list(cluster)


def test_directories_are_completed_while_typing(app: App, cluster: Lab, section: QuotaSection, output: Path) -> None:
    app.click(section.action_set.button("limit"))
    dialog = section.dialog
    assert isinstance(dialog, QuotaLimitDialog)
    dialog.path.setText("/home/")
    app.wait(lambda: dialog._names.stringList() == ["/home/anna", "/home/ben"], "the names")
    dialog.path.setText("/home/ben")
    assert "MiB used" in dialog._usage_label.text()
    app.shot(output, "lab-quota-limit", dialog)
    app.click(dialog.cancel_button)


def test_limit_on_missing_directory_fails(app: App, section: QuotaSection) -> None:
    error = wait_for_failure(app, set_limit(app, section, "/nosuch", "1GB"))
    assert isinstance(error, PlanOutdated | CommandFailed)
    assert "directory /nosuch does not exist" in str(error).lower()


def test_concurrently_changed_limit_outdates_the_plan(app: App, cluster: Lab, section: QuotaSection) -> None:
    displayed_quota(app, section, "/home/ben")
    section.tree.select_key("/home/ben")
    dialog = section.open_limit_dialog(section.selected_item(DirectoryQuota))
    assert dialog is not None
    app.type(dialog.amount, "20MB")
    app.click(dialog.review_button)
    plan = app.plan()
    run_as_other_admin(cluster, "limit-usage /home/ben 7MB")
    error = wait_for_failure(app, app.agree(plan))
    assert isinstance(error, PlanOutdated)
    assert "Someone else has changed the limit on /home/ben" in str(error)
    assert "7.0MB" in gluster_list(cluster)


def test_lock_held_by_another_client(app: App, cluster: Lab, section: QuotaSection) -> None:
    """The limits are marked as stale, and no change can be planned because the current limits are unknown."""
    displayed_quota(app, section, "/home")
    volume = app.wait_volume("data", lambda v: all(b.pid for b in v.bricks), "brick processes")
    brick = str(volume.bricks[1].pid)
    cluster.exec(2, "kill", "-STOP", brick)
    hold_lock(cluster, "data")
    try:
        app.wait(
            lambda: (
                bool(section.stack._error_banner and section.stack._error_banner.isVisible())
                or section.reading.refresh()
            ),
            "old values to be told",
            40,
        )
        row = section.tree.tree_model.row(section.tree.tree_model.find("/home"))
        assert row is not None
        assert row.cells[2].stale
        fill_limit_dialog(app, section, "/home", "90MB")
        error_dialogs: list[ErrorDialog] = []
        condition = lambda: [w for w in app.qt.topLevelWidgets() if isinstance(w, ErrorDialog) and w.isVisible()]  # noqa: E731
        app.wait(lambda: error_dialogs.extend(condition()) or error_dialogs, "why", 120)
        assert "lock" in error_dialogs[0].findChildren(Label)[0].text()
        error_dialogs[0].reject()
    finally:
        cluster.exec(2, "kill", "-CONT", brick)
    app.wait(lambda: not section.stack._error_banner.isVisible() or section.reading.refresh(), "fresh values", 60)


def test_dead_quota_daemon_is_reported_and_restarted(
    app: App, cluster: Lab, section: QuotaSection, output: Path
) -> None:
    """Full directories take priority in the banner, so their limits are raised first."""
    app.finish(set_limit(app, section, "/home/anna", "50MB"))
    app.finish(set_limit(app, section, "/vm", "100", files=True))
    app.session.require_manager(GLUSTER).pool.client.prefer_node(
        "node2"
    )  # this node cannot list limits without its daemon
    cluster.sh(2, "kill -9 $(cat /var/run/gluster/quotad/quotad.pid)")
    app.wait(
        lambda: "quota daemon is not running on node2" in section.banner.title() or section.reading.refresh(),
        "the banner",
        40,
    )
    app.shot(output, "lab-quota-daemon")
    app.click(section.start_daemon_button)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: not section.banner.isVisible() or section.reading.refresh(), "a quiet page", 40)


def test_command_line(cluster: Lab) -> None:
    code, out, err = cli(cluster, "limit-usage", "/new\nline", "9MB", "60", "--yes")
    assert code == 0, err
    code, out, err = cli(cluster, "list", "--json")
    assert code == 0, (out, err)
    found = {one["path"]: one for one in json.loads(out)["limits"]}
    assert found["/new\nline"]["size"]["hard"] == 9 * MB
    code, out, err = cli(cluster, "list")
    assert "/new\\nline" in out
    code, out, err = cli(cluster, "default-soft-limit", "70", "--yes")
    assert code == 0, err
    code, out, err = cli(cluster, "limit-usage", "/nosuch", "9MB", "--yes")
    assert code == 1
    code, out, err = cli(cluster, "disable", "--yes")
    assert code == 4


def is_node_offline(app: App) -> bool:
    state = app.controller.state.state_of(GLUSTER)
    return state is not None and any(not peer.connected for peer in state.peers)


def test_limits_can_be_changed_while_a_node_is_offline(app: App, cluster: Lab, section: QuotaSection) -> None:
    """Gluster then holds the lock for ten seconds per list.

    Nothing is refreshed automatically, so changes still work.
    """
    displayed_quota(app, section, "/home")
    cluster.poweroff(3)
    try:
        app.wait(lambda: is_node_offline(app), "the window to know")
        app.finish(set_limit(app, section, "/home", "120MB"))
        app.wait(lambda: displayed_quota(app, section, "/home").size_limit.hard == 120 * MB, "the limit")  # type: ignore[union-attr]
        assert "120.0MB" in gluster_list(cluster)
    finally:
        cluster.poweron(3)
    app.wait(lambda: "120.0MB" in cluster.sh(3, f"{CLI} volume quota data list /home 2>&1", check=False).stdout, "it")
    back = time.time()
    app.wait(
        lambda: section.reading.read_at > back or section.reading.refresh(), "gluster to tell the limits again", 120
    )


def test_disable_quotas_and_stop_the_volume(app: App, cluster: Lab, section: QuotaSection) -> None:
    app.wait(lambda: section.stack.current_view_name() == "content", "the limits")
    section.action_set.button("disable").click()
    dialog = app.plan()
    assert dialog.plan.auto_confirmed_prompts == (
        "Disabling quota will delete all the quota configuration. Do you want to continue?",
    )
    app.finish(app.agree(dialog))
    app.wait(lambda: section.stack.current_view_name() == "empty", "quotas to be off")
    assert "Quota is disabled" in gluster_list(cluster)
    app.workspace.services["gluster"].show_table()
    app.do(VolumeAction.STOP, "data")
    app.workspace.services["gluster"].run_action("gluster.quota:data")
    app.wait(lambda: not section.enable_button.isVisible(), "no offer for a stopped volume")
    assert "volume quota data disable" in audit_file().read_text()
