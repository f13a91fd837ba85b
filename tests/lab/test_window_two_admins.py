"""End-to-end tests of the cluster lock with two administrators: waiting, breaking, expiry and etcd outages."""

import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.core.cluster_lock import LockState
from nasclustergui.core.errors import LockLost
from nasclustergui.core.job import Job, JobState
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.logins import changed_profile, cli, command_line
from tests.lab.netns import on_hub
from tests.lab.second_window import GATE, MARKS, SecondWindow, gated_plan, slow_plan
from tests.lab.services import etcd
from tests.lab.shared_window import Lend

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd_auth=True)

GLUSTER = "gluster --mode=script"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """Three nodes, etcd with users, and a stopped volume."""
    create = f"{GLUSTER} volume create data replica 3 node1:/bricks/d1/b node2:/bricks/d1/b node3:/bricks/d1/b force"
    cluster.sh(1, f"for i in $(seq 40); do {create} && break; sleep 0.5; done")
    return cluster


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The lab's profile with a client certificate for the etcd user, which needs no keyring."""
    return changed_profile(cluster, tmp_path_factory.mktemp("profile") / "lab.toml", "nasadmin")


@pytest.fixture
def app(cluster: Lab, profile: Path, lend: Lend) -> Iterator[App]:
    cluster.sh(1, f"rm -f {MARKS} {GATE}-*")
    with lend(lambda: App.on(cluster, profile)) as window:
        yield window


@pytest.fixture(scope="module")
def second(cluster: Lab, profile: Path) -> Iterator[SecondWindow]:
    """A second window, run by the administrator bert."""
    with on_hub(cluster.name):
        process = SecondWindow(profile, "bert")
    with process:
        assert process.receive() == "open"
        yield process


def lock_key(cluster: Lab) -> dict[str, object] | None:
    """Return the lock's key according to etcdctl, or None."""
    kvs = json.loads(etcd.etcdctl(cluster.spec, "get", LOCK_KEY, "-w", "json").stdout).get("kvs", [])
    return dict(kvs[0]) if kvs else None


def marks(cluster: Lab) -> list[str]:
    return cluster.sh(1, f"cat {MARKS}", check=False).stdout.split("\n")[:-1]


def propose(app: App, title: str, steps: int = 1, seconds: float = 0.2) -> PlanDialog:
    return app.workspace.show_plan(slow_plan(title, app.session.profile.name, steps, seconds))


def other_admin_notice(dialog: PlanDialog) -> str:
    """Return the plan dialog's notice about the other administrator, or ""."""
    return dialog.lock_banner.title() if dialog.lock_banner.isVisibleTo(dialog) else ""


def start_gated_plan(app: App, cluster: Lab, title: str, gates: int) -> Job:
    """Start a plan whose steps each wait for a gate, and wait until its first step is running."""
    cluster.sh(1, f"touch {' '.join(f'{GATE}-{k}' for k in range(1, gates + 1))}")
    job = app.agree(app.workspace.show_plan(gated_plan(title, app.session.profile.name, gates)))
    app.wait(lambda: job.step_number == 1 and marks(cluster), "the first step")
    return job


def open_gate(cluster: Lab, k: int) -> None:
    """Let step k finish."""
    cluster.sh(1, f"rm {GATE}-{k}")


def wait_free(app: App) -> None:
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.FREE, "the lock to be free")


def test_second_change_waits_for_the_lock(app: App, cluster: Lab, second: SecondWindow, output: Path) -> None:
    wait_free(app)
    assert app.frame.status_bar.lock_text == ""
    dialog = propose(app, "Anna changes")
    assert dialog.run_button.text() == "Anna changes"
    second.send("run Bert changes much|2|3")
    assert second.receive() == "runs"
    # although the dialog was already open
    app.wait(lambda: other_admin_notice(dialog), "the dialog to say who changes the cluster")
    assert other_admin_notice(dialog).startswith("bert@")
    assert "is running “Bert changes much” (since" in other_admin_notice(dialog)
    assert dialog.run_button.text() == "Wait for the lock, then run"
    app.shot(output, "lab-oplock-plan", dialog)
    job = app.agree(dialog)
    app.wait(lambda: job.waiting_for_text, "the job to wait")
    assert app.frame.status_bar.lock_text.startswith("bert@")
    app.shot(output, "lab-oplock-waits")
    app.frame.resize(1280, 800)
    theme.apply_theme("dark")
    app.shot(output, "lab-oplock-waits-dark")
    theme.apply_theme("light")
    app.finish(job)
    assert second.receive() == "done:"
    assert marks(cluster) == ["Bert begin", "Bert end", "Bert begin", "Bert end", "Anna begin", "Anna end"]
    wait_free(app)
    assert app.frame.status_bar.lock_text == ""
    assert lock_key(cluster) is None
    assert not job.notices


def test_waiting_can_be_cancelled(app: App, cluster: Lab, second: SecondWindow) -> None:
    second.send("run Bert changes|2|2")
    assert second.receive() == "runs"
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.HELD_BY_OTHER, "bert's lock")
    job = app.agree(propose(app, "Anna changes"))
    app.wait(lambda: job.waiting_for_text, "the job to wait")
    job.cancel()
    app.wait(lambda: is_finished(job), "the end")
    assert job.state is JobState.CANCELLED
    assert second.receive() == "done:"
    assert "Anna begin" not in marks(cluster)


def test_cli_is_refused_or_waits(app: App, cluster: Lab, profile: Path) -> None:
    job = start_gated_plan(app, cluster, "Anna changes", 1)
    start = ("gluster", "volume", "start", "data", "--yes")
    code, out, err = cli(cluster, profile, *start)
    assert (code, "is running “Anna changes” (since" in err, "--wait-lock" in err) == (7, True, True), out + err
    code, out, _err = cli(cluster, profile, "etcd", "cluster-lock", "show", "--json")
    assert (code, json.loads(out)["holder"]["title"]) == (0, "Anna changes")
    words = command_line(profile, *start, "--wait-lock", "100")
    with on_hub(cluster.name):
        waiting = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    with waiting:
        assert waiting.stderr is not None
        assert "Waiting: " in waiting.stderr.readline()
        assert "Started" not in cluster.sh(1, f"{GLUSTER} volume info data").stdout
        open_gate(cluster, 1)
        app.finish(job)
        out, err = waiting.communicate(timeout=100)
    assert (waiting.returncode, "Done." in out) == (0, True), out + err
    assert "Started" in cluster.sh(1, f"{GLUSTER} volume info data").stdout
    assert cli(cluster, profile, "etcd", "cluster-lock", "show")[1] == "No change is running on the cluster.\n"


def test_independent_changes_in_one_window_run_concurrently(app: App, cluster: Lab) -> None:
    first = start_gated_plan(app, cluster, "First change", 1)
    dialog = propose(app, "Second change")
    assert other_admin_notice(dialog) == ""
    plan = dialog.plan
    job = Job("Second change", ("another thing",))
    dialog.reject()
    app.jobs.submit(app.workspace, job, lambda j: app.session.executor.run(plan, j))
    app.finish(job)
    assert not is_finished(first)
    assert lock_key(cluster) is not None
    open_gate(cluster, 1)
    app.finish(first)
    assert lock_key(cluster) is None


def test_the_leader_is_killed_while_the_lock_is_held(app: App, cluster: Lab, profile: Path) -> None:
    job = start_gated_plan(app, cluster, "Anna changes", 2)
    before = lock_key(cluster)
    state = app.controller.state.state_of(ETCD)
    assert state is not None
    assert state.leader is not None
    leader = int(state.leader.node.removeprefix("node"))
    cluster.exec(leader, "systemctl", "kill", "-s", "KILL", "etcd.service")
    open_gate(cluster, 1)
    app.wait(lambda: job.step_number == 2, "the second step")
    code, _out, err = cli(cluster, profile, "gluster", "volume", "stop", "data", "--yes", "--confirm", "data")
    assert (code, "Anna changes" in err) == (7, True), err
    now = lock_key(cluster)
    assert before is not None
    assert now is not None
    assert (now["lease"], now["create_revision"]) == (before["lease"], before["create_revision"])
    open_gate(cluster, 2)
    app.finish(job)
    assert not job.notices
    cluster.exec(leader, "systemctl", "start", "etcd.service")
    cluster.wait_healthy()
    wait_free(app)


def test_breaking_the_lock_requires_typing_the_holder(
    app: App, cluster: Lab, second: SecondWindow, output: Path
) -> None:
    second.send("run Bert changes|9|3")
    assert second.receive() == "runs"
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.HELD_BY_OTHER, "bert's lock")
    dialog = propose(app, "Anna changes")
    app.click(dialog.break_lock_button)
    app.wait(lambda: app.workspace.plan_dialog not in (None, dialog), "the plan to break the lock")
    breaking = app.plan()
    assert breaking.plan.confirmation_name.startswith("bert@")
    assert other_admin_notice(breaking) == ""
    app.shot(output, "lab-oplock-break", breaking)
    app.finish(app.agree(breaking))
    begun = marks(cluster).count("Bert begin")
    app.finish(app.agree(propose(app, "Anna changes")))
    ended = second.receive()
    assert ended.startswith("failed: The cluster lock was broken"), ended
    assert marks(cluster).count("Bert begin") == begun < 9  # the running step finished, and no further one started
    entries = [json.loads(line) for line in audit_file().read_text().splitlines()]
    assert any(e["title"].startswith("Break the lock of bert@") and e["confirmed"].startswith("bert@") for e in entries)
    assert verify_log(audit_file()).broken_line is None


def test_lock_of_a_killed_process_expires(app: App, cluster: Lab, second: SecondWindow) -> None:
    second.send("run Bert changes|20|3")
    assert second.receive() == "runs"
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.HELD_BY_OTHER, "bert's lock")
    os.kill(second.process.pid, signal.SIGKILL)
    killed = time.monotonic()
    assert lock_key(cluster) is not None
    job = app.finish(app.agree(propose(app, "Anna changes")))
    print(f"lock of the killed program free after {time.monotonic() - killed:.1f} s, its lease lives 15 s")
    assert job.state is JobState.DONE
    assert not job.notices
    assert marks(cluster)[-2:] == ["Anna begin", "Anna end"]


def test_losing_the_lock_to_another_holder_stops_the_plan(app: App, cluster: Lab) -> None:
    """The lease expires, as during a suspend, and another administrator takes the lock."""
    job = start_gated_plan(app, cluster, "Anna changes", 3)
    revoke_lock_lease(cluster)
    etcd.etcdctl(cluster.spec, "put", LOCK_KEY, '{"who": "carla@desk-5", "title": "Add node5", "started": 1}')
    open_gate(cluster, 1)
    app.wait(lambda: is_finished(job), "the end")
    etcd.etcdctl(cluster.spec, "del", LOCK_KEY)
    assert isinstance(job.error, LockLost)
    assert "carla@desk-5 is running “Add node5”" in str(job.error)
    assert job.error.hint.startswith("Done: 1 Gate 1. Not run: 2 Gate 2; 3 Gate 3.")


def revoke_lock_lease(cluster: Lab) -> int:
    """Revoke the lock's lease and return its ID."""
    now = lock_key(cluster)
    assert now is not None
    etcd.etcdctl(cluster.spec, "lease", "revoke", f"{now['lease']:x}")
    return int(str(now["lease"]))


def test_expired_lock_is_reacquired(app: App, cluster: Lab) -> None:
    job = start_gated_plan(app, cluster, "Anna changes", 2)
    lease = revoke_lock_lease(cluster)
    open_gate(cluster, 1)
    app.wait(lambda: job.step_number == 2 and "Anna end" in marks(cluster), "the last step")
    again = lock_key(cluster)
    assert again is not None
    assert again["lease"] != lease
    open_gate(cluster, 2)
    app.finish(job)
    assert lock_key(cluster) is None


def test_change_runs_unlocked_if_etcd_denies_access(cluster: Lab, tmp_path: Path) -> None:
    profile = changed_profile(cluster, tmp_path / "denied.toml", "client")
    code, out, err = cli(cluster, profile, "gluster", "volume", "start", "data", "force", "--yes")
    assert code == 0, out + err
    assert "Cluster lock unavailable." in err


def test_no_etcd_in_the_profile(cluster: Lab, tmp_path: Path, output: Path) -> None:
    profile = changed_profile(cluster, tmp_path / "plain.toml", "")
    command = (sys.executable, "-X", "importtime", "-m", "nasclustergui", "gluster", "volume", "start", "data", "force")
    done = cluster.hub(*command, "--yes", "--cluster", str(profile), check=False, timeout=60)
    assert done.returncode == 0, done.stderr
    assert "Cluster lock unavailable" not in done.stderr
    loaded = {line.rpartition("|")[2].strip() for line in done.stderr.splitlines() if line.startswith("import time")}
    assert "nasclustergui.subsystems.etcd.service" in loaded
    assert not {"grpc", "etcd3", "nasclustergui.remote.etcd.client"} & loaded
    with on_hub(cluster.name):
        window = App(profile)
        try:
            window.wait_ready()
            assert not window.frame.status_bar.lock_text
            dialog = propose(window, "Anna changes")
            assert not is_shown(dialog._no_lock_notice)
            window.shot(output, "lab-oplock-unguarded", dialog)
            job = window.finish(window.agree(dialog))
            assert not job.notices
        finally:
            window.close()


def is_shown(widget: QWidget) -> bool:
    return widget.isVisibleTo(widget.window())


def test_change_runs_unlocked_if_etcd_is_down(app: App, cluster: Lab, output: Path) -> None:
    """Must run last. A plan that repairs etcd must not be blocked by the lock stored in etcd."""
    for n in (1, 2, 3):
        cluster.exec(n, "systemctl", "stop", "etcd.service")
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.UNAVAILABLE, "the missing lock")
    app.wait(lambda: "Cluster lock unavailable" in app.frame.status_bar.lock_text, "the status bar")
    app.shot(output, "lab-oplock-no-etcd")
    dialog = propose(app, "Mend etcd", 2, 0.2)
    assert is_shown(dialog._no_lock_notice)
    assert dialog.run_button.text() == "Mend etcd"
    job = app.finish(app.agree(dialog), 30)
    assert "Cluster lock unavailable." in job.notices[0]
    entries = [json.loads(line) for line in audit_file().read_text().splitlines()]
    assert any(
        e["title"] == "Mend etcd" and e["kind"] == "start" and "Cluster lock unavailable" in e["output"]
        for e in entries
    )
    for n in (1, 2, 3):
        cluster.exec(n, "systemctl", "start", "--no-block", "etcd.service")
    cluster.wait_healthy()
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.FREE, "the lock to be free")
