"""Check, add and join a fifth machine, manage its heartbeat and undo the join, using only the application.

TLS and etcd authentication are enabled. The lab's nodes share the host's clock and cannot be cloned, so two faults are
faked: `date` is replaced by a script that is two minutes fast, and a "clone" is given another node's glusterd.info and
machine-id.
"""

import json
import re
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from nasclustergui.cluster.membership.join.dialogs.join_node import HeartbeatDialog, JoinDialog
from nasclustergui.cluster.membership.join.model import JoinCheck
from nasclustergui.core.job import JobState
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import EventKind, WatchEvent
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.window.host_key_dialog import HostKeyDialog
from tests.lab.app import pause
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.joining import (
    GLUSTER,
    PREFIX,
    answer_until,
    check_text,
    cli,
    confirm_plan,
    fill_form,
    node_keys,
    open_add,
    open_window,
    password_options,
    peers,
    plan_dialog,
    rechecked,
    run_action,
    step_titles,
    wait_for_checks,
    wait_for_success,
)
from tests.lab.monitored_app import visible_texts
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.services import etcd

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=5, joined=4, agent=False, disks=1, disk_mb=400, etcd_auth=True)

TTL = 30


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """A cluster of four nodes, and a fifth machine that is not part of it."""
    text = cluster.profile_path.read_text()
    cluster.profile_path.write_text(text.replace("[etcd]", "# the first three\n[etcd]"))
    return cluster


# ---- Before the join


def test_machine_is_checked_before_it_is_added(cluster: Lab, output: Path) -> None:
    cluster.sh(5, "rm /home/admin/.ssh/authorized_keys")  # forces a password prompt
    with open_window(cluster) as window:
        dialog = open_add(window)
        fill_form(window, dialog, "10.77.0.12", "node5")
        assert "Two nodes use the host" in dialog.form.fields["host"].error_text
        assert not dialog.check_button.isEnabled()
        fill_form(window, dialog, "10.77.0.15", "node5", "admin")
        window.shot(output, "lab-join-add-empty", dialog)
        window.click(dialog.check_button)
        wait_for_checks(window, dialog)
        assert "host key of 10.77.0.15 is unknown" in check_text(dialog, JoinCheck.SSH)
        assert not dialog.add_button.isVisible()
        window.click(dialog.host_key_button)
        compare = window.dialog(HostKeyDialog)
        shown = cluster.exec(5, "ssh-keygen", "-lf", "/etc/ssh/ssh_host_ed25519_key.pub").stdout.split()[1]
        assert shown in visible_texts(compare)
        again = rechecked(dialog)
        window.click(compare.accept_button)
        answer_until(window, "not-this", again)
        assert "password for admin was rejected" in check_text(dialog, JoinCheck.SSH)
        assert check_text(dialog, JoinCheck.SSH).startswith("Blocking")
        assert check_text(dialog, JoinCheck.DISKS).startswith("Not checked")
        window.shot(output, "lab-join-refused", dialog)
        again = rechecked(dialog)
        window.click(dialog.check_button)  # prompts again
        answer_until(window, "lab-admin", again)
        assert check_text(dialog, JoinCheck.SUDO).startswith("Passed")
        assert "adds the missing names to /etc/hosts" in check_text(dialog, JoinCheck.NAME_RESOLUTION)
        assert check_text(dialog, JoinCheck.NAME_RESOLUTION).startswith("Fixed by join")
        assert dialog.add_button.isEnabled()
        dialog.reject()
        assert "node5" not in cluster.profile_path.read_text()
    cluster.sh(5, "cp /root/.ssh/authorized_keys /home/admin/.ssh/ && chown -R admin /home/admin/.ssh")


# ---- A machine with old cluster data


FAST_DATE = """#!/bin/sh
exec /bin/date -u -d "120 seconds" +%s.%N
"""


def add_old_cluster_data(cluster: Lab) -> None:
    """Make node5 a clone of node2 with old etcd data and a wrong clock, and give it a wrong address on node4."""
    cluster.exec(5, "sh", "-c", "cat > /usr/local/bin/date; chmod 755 /usr/local/bin/date", text=FAST_DATE)
    cluster.sh(4, "echo 10.77.0.99 node5 >> /etc/hosts")
    twin = cluster.sh(2, "grep ^UUID= /var/lib/glusterd/glusterd.info").stdout.strip()
    info = "/var/lib/glusterd/glusterd.info"  # glusterd only creates its UUID when it is first queried
    cluster.sh(5, f"{GLUSTER} pool list; systemctl stop glusterd; sed -i 's/^UUID=.*/{twin}/' {info}")
    cluster.sh(5, "systemctl start glusterd; mkdir -p /var/lib/etcd/default/member; echo old > /var/lib/etcd/default/x")
    cluster.sh(5, "mkdir -p /bricks/d1/old; setfattr -n trusted.glusterfs.volume-id -v 0x0123 /bricks/d1/old")
    machine = cluster.sh(2, "cat /etc/machine-id").stdout.strip()
    cluster.sh(5, f"cp /etc/machine-id /root/; chmod 644 /etc/machine-id; echo {machine} > /etc/machine-id")


def test_blocking_problems_are_reported_and_fixable_ones_are_planned(cluster: Lab, output: Path) -> None:
    add_old_cluster_data(cluster)
    with open_window(cluster) as window:
        dialog = open_add(window)
        fill_form(window, dialog, "10.77.0.15", "node5")
        window.click(dialog.check_button)
        wait_for_checks(window, dialog)
        window.shot(output, "lab-join-obstacles", dialog)
        assert "120.0 s ahead of the other nodes" in check_text(dialog, JoinCheck.CLOCK)
        assert check_text(dialog, JoinCheck.CLOCK).startswith("Blocking")
        assert "node4 resolves node5 to 10.77.0.99 instead of 10.77.0.15" in check_text(
            dialog, JoinCheck.NAME_RESOLUTION
        )
        leftovers = check_text(dialog, JoinCheck.LEFTOVERS)
        assert "same UUID as node2: the machine was cloned" in leftovers
        assert "/var/lib/etcd/default contains old etcd data" in leftovers
        assert "Same machine-id as node2" in leftovers
        assert "/bricks/d1/old" in leftovers
        assert "problems block the join" in visible_texts(dialog)
        cluster.sh(5, "rm /usr/local/bin/date; cp /root/machine-id /etc/machine-id")
        cluster.sh(4, "sed -i '/^10.77.0.99/d' /etc/hosts")
        again = rechecked(dialog)
        window.click(dialog.check_button)
        window.wait(again, "the second look")
        assert not dialog.report.blocking_findings  # type: ignore[union-attr]
        assert "No blocking problems" in visible_texts(dialog)
        window.click(dialog.add_button)
        join = window.dialog(JoinDialog)  # opens after the cluster has been reopened
        assert "# the first three\n[etcd]" in cluster.profile_path.read_text()
        window.wait(lambda: join.report is not None, "the look at the node of the profile")
        assert "Join incomplete: not in the pool, no heartbeat" in visible_texts(join)
        assert "etcd requires a user" in check_text(join, JoinCheck.CLUSTER_STORE)
        window.type(join.login_form.user, "nasadmin")
        assert "Enter the password" in join.validation_error()
        window.type(join.login_form.password, "wrong")
        window.click(join.review_button)
        window.wait(lambda: join.login_form.user_field.error_text, "etcd's refusal")
        assert "invalid user ID or password" in join.login_form.user_field.error_text
        window.shot(output, "lab-join-join", join)
        window.type(join.login_form.password, "lab-nasadmin")
        window.click(join.review_button)
        dialog_of_plan = plan_dialog(window)
        window.shot(output, "lab-join-plan", dialog_of_plan)
        steps = step_titles(dialog_of_plan.plan)
        assert steps == [
            "Update the node list for other administrators",
            "Add the other nodes to /etc/hosts on node5",
            *(f"Add node5 to /etc/hosts on node{n}" for n in (1, 2, 3, 4)),
            "Move the old etcd data aside",
            "Move the old glusterd state aside",
            "Install the boot guard of glusterd",
            "Enable nascluster-late-disks.service",
            "Install the heartbeat script",
            "Install the heartbeat's systemd unit",
            "Write the heartbeat settings (readable by root only)",
            "Start the heartbeat and wait until node5 is registered",
            "Add node5 to the pool",
        ]
        job = confirm_plan(window, dialog_of_plan)
        window.wait(lambda: job.activity_text == steps[6], "glusterd to be set aside")
        cluster.unplug(5)
        window.wait(lambda: is_finished(job), "the end of the cut plan", 120)
        assert job.state is JobState.FAILED
        assert "node5" in str(job.error)
        cluster.plug(5)
        window.wait_online()
        resume(window, cluster, output)


def resume(window: FullWindow, cluster: Lab, output: Path) -> None:
    """Plan the join again, and check that it contains only the missing steps."""
    run_action(window, "node.join:node5")
    join = window.dialog(JoinDialog)
    window.wait(lambda: join.report is not None, "the second look")
    untouched = "cloned" in check_text(join, JoinCheck.LEFTOVERS)  # the cable was unplugged before the command arrived
    window.type(join.login_form.user, "nasadmin")
    window.type(join.login_form.password, "lab-nasadmin")
    window.click(join.review_button)
    shown = plan_dialog(window)
    steps = step_titles(shown.plan)
    assert "Add node5 to /etc/hosts on node1" not in steps
    assert "Move the old etcd data aside" not in steps
    assert ("Move the old glusterd state aside" in steps) is untouched
    assert steps[-1] == "Add node5 to the pool"
    wait_for_success(window, confirm_plan(window, shown))
    seen = {n: peers(cluster, n) for n in (1, 2, 3, 4, 5)}
    assert all(len(view) == 4 and set(view.values()) == {"Connected"} for view in seen.values()), seen
    ids = {cluster.sh(n, "grep ^UUID= /var/lib/glusterd/glusterd.info").stdout for n in (2, 5)}
    assert len(ids) == 2
    assert cluster.sh(5, "cat /var/lib/etcd/default.before-join-*/x").stdout == "old\n"
    assert {key: value for key, value in node_keys(cluster).items() if key != "last_heartbeat"} == {
        "ip": "10.77.0.15",
        "role": "worker",
        "status": "online",
    }
    assert cluster.sh(5, "stat -c '%a %U' /etc/nascluster/heartbeat.env").stdout.split() == ["600", "root"]
    written = audit_file().read_text()
    assert "lab-nasadmin" not in written
    assert "peer probe node5" in written
    assert verify_log(audit_file()).intact
    window.frame.show_page("nodes")
    window.shot(output, "lab-join-nodes")


# ---- Heartbeat


class KeyWatcher:
    """Records the changes to node5's keys, through an etcd member that the test leaves alone."""

    def __init__(self, cluster: Lab, away: set[int]) -> None:
        pki = cluster.paths.pki
        stays = next(n for n in cluster.spec.etcd_numbers if n not in away)
        files = (str(pki / "ca.crt"), str(pki / "root.crt"), str(pki / "root.key"))
        self._client = EtcdClient(EtcdProfile((f"https://{cluster.address(stays)}:2379",), *files))
        self.deleted: list[str] = []
        self.beats: list[str] = []
        self.statuses: list[str] = []
        self._client.watch_prefix(f"{PREFIX}node5/", self._on_events)

    def _on_events(self, events: tuple[WatchEvent, ...]) -> None:
        for event in events:
            field = event.kv.name.rpartition("/")[2]
            if event.kind is EventKind.DELETE:
                self.deleted.append(field)
            elif field == "last_heartbeat":
                self.beats.append(event.kv.text)
            elif field == "status":
                self.statuses.append(event.kv.text)

    def wait(self, until: Callable[[], object], what: str, seconds: float = 60) -> None:
        end = time.monotonic() + seconds
        while not until():
            assert time.monotonic() < end, f"waited in vain for {what}: {self.deleted}, {self.beats}, {self.statuses}"
            time.sleep(0.05)

    def wait_for_heartbeats(self, more: int = 1) -> None:
        """Wait for further heartbeats."""
        so_far = len(self.beats)
        self.wait(lambda: len(self.beats) >= so_far + more, "a heartbeat")

    def close(self) -> None:
        self._client.close()


def leader(cluster: Lab) -> int:
    result = json.loads(etcd.etcdctl(cluster.spec, "endpoint", "status", "-w", "json").stdout)
    status = next(s for s in result if s["Status"]["header"]["member_id"] == s["Status"]["leader"])
    return next(n for n in cluster.spec.etcd_numbers if cluster.address(n) in status["Endpoint"])


def retry_etcdctl(cluster: Lab, *words: str) -> None:
    """Retry an idempotent etcdctl command until etcd has a leader again."""
    done = wait_until(lambda: etcd.etcdctl(cluster.spec, *words, check=False).returncode == 0, 60, pause=0.5)
    assert done, words


def test_heartbeat_survives_leader_loss_and_lease_revocation(cluster: Lab) -> None:
    """The keys survive member failures, and the node registers again after its lease is revoked."""
    first = leader(cluster)
    with on_hub(cluster.name):
        watcher = KeyWatcher(cluster, {first})
        try:
            # halve the TTL to speed up the test; the restart reloads the settings
            cluster.sh(5, "sed -i 's/^HEARTBEAT_TTL=.*/HEARTBEAT_TTL=15/' /etc/nascluster/heartbeat.env")
            cluster.sh(5, "systemctl restart nascluster-heartbeat")
            watcher.wait(lambda: len(watcher.deleted) == 4, "its goodbye")
            watcher.wait(lambda: watcher.statuses == ["online"], "its return")
            watcher.deleted.clear()
            cluster.sh(first, "systemctl kill -s KILL etcd")
            watcher.wait_for_heartbeats(2)
            cluster.sh(first, "systemctl kill -s STOP etcd", check=False)  # the heartbeat's first endpoint hangs
            watcher.wait_for_heartbeats(2)
            cluster.sh(first, "systemctl kill -s CONT etcd", check=False)
            assert watcher.deleted == []
            retry_etcdctl(cluster, "put", f"{PREFIX}node5/drain", "by a test")
            watcher.wait(lambda: watcher.statuses[-1] == "draining", "the status draining")
            retry_etcdctl(cluster, "del", f"{PREFIX}node5/drain")
            watcher.wait(lambda: watcher.statuses[-1] == "online", "the status online")
            assert watcher.deleted == ["drain"]
            log = cluster.sh(5, "journalctl -u nascluster-heartbeat -o cat").stdout
            lease = re.findall(r"with lease (\w+),", log)[-1]
            etcd.etcdctl(cluster.spec, "lease", "revoke", lease)
            watcher.wait(lambda: len(watcher.deleted) == 5, "its keys to vanish")
            watcher.wait(lambda: len(node_keys(cluster)) == 4, "its keys to be there again", TTL)
            assert cluster.sh(5, "systemctl show -p NRestarts --value nascluster-heartbeat").stdout.strip() == "0"
            log = cluster.sh(5, "journalctl --no-pager; systemctl show nascluster-heartbeat").stdout
            assert "lab-nasadmin" not in log
        finally:
            watcher.close()


def test_heartbeat_service_is_shown_updated_removed_and_reinstalled(cluster: Lab, output: Path) -> None:
    script = "/usr/local/lib/nascluster/heartbeat.sh"
    cluster.sh(5, f"sed -i 's/^# nascluster-heartbeat 1/&00/' {script}")
    with open_window(cluster) as window:
        run_action(window, "node.heartbeat:node5")
        dialog = window.dialog(HeartbeatDialog)
        window.wait(lambda: dialog.stack.current_view_name() == "content", "the service")
        assert not dialog.install_button.isEnabled()
        assert "is newer (100)" in dialog.install_button.toolTip()
        dialog.reject()
        cluster.sh(5, f"sed -i 's/^# nascluster-heartbeat 100/# nascluster-heartbeat 0/' {script}")
        run_action(window, "node.heartbeat:node5")
        dialog = window.dialog(HeartbeatDialog)
        window.wait(lambda: dialog.stack.current_view_name() == "content", "the service")
        assert dialog.badge.label == "Running, but outdated"
        assert "registered as node5" in dialog.log_view.toPlainText()
        assert dialog.facts.values_by_name()["Registered as"] == "10.77.0.15 · worker · online"
        window.shot(output, "lab-join-heartbeat", dialog)
        window.click(dialog.install_button)  # the existing password is kept
        shown = plan_dialog(window)
        assert step_titles(shown.plan)[0] == "Install the heartbeat script"
        assert "# nascluster-heartbeat 1" in shown.plan.steps[0].command_text
        assert "ETCDCTL_USER=nasadmin" in shown.plan.steps[2].command_text
        wait_for_success(window, confirm_plan(window, shown))
        assert "ETCDCTL_PASSWORD=lab-nasadmin" in cluster.sh(5, "cat /etc/nascluster/heartbeat.env").stdout
        run_action(window, "node.heartbeat:node5")
        dialog = window.dialog(HeartbeatDialog)
        window.wait(lambda: dialog.stack.current_view_name() == "content", "the service")
        assert dialog.badge.label == "Running"
        window.click(dialog.remove_button)
        wait_for_success(window, confirm_plan(window, plan_dialog(window)))
        assert node_keys(cluster) == {}
        left = "ls -d /etc/nascluster /usr/local/lib/nascluster /etc/systemd/system/nascluster-heartbeat.service"
        assert cluster.sh(5, left, check=False).stdout == ""
    code, out, err = cli(cluster, "heartbeat", "status", "--json")
    assert code == 0, err
    result = {each["node"]: each for each in json.loads(out)}
    assert [result["node5"][key] for key in ("installed", "running", "registered")] == [False, False, False]
    words = ("heartbeat", "install", "node5", "--yes")
    code, _out, err = cli(cluster, *words, *password_options(cluster, "wrong"))
    assert (code, "invalid user ID or password" in err) == (2, True), err
    code, out, err = cli(cluster, *words, *password_options(cluster))
    assert code == 0, out + err
    assert "lab-nasadmin" not in out + err
    assert node_keys(cluster)["status"] == "online"
    code, out, _err = cli(cluster, "heartbeat", "status", "node5")
    assert (code, "running" in out) == (0, True)


# ---- Undoing the join


def test_join_is_undone_and_a_second_join_is_cancelled(cluster: Lab, output: Path) -> None:
    with open_window(cluster) as window:
        run_action(window, "node.undo_join:node5")
        shown = plan_dialog(window)
        window.shot(output, "lab-join-take-out", shown)
        wait_for_success(window, confirm_plan(window, shown))
        window.wait(lambda: window.opener.workspace and "node5" not in window.opener.workspace.session.nodes, "anew")
        assert all("node5" not in peers(cluster, n) for n in (1, 2, 3, 4))
        assert node_keys(cluster) == {}
        hosts = [cluster.sh(n, "grep -c nascluster /etc/hosts", check=False).stdout.strip() for n in (1, 4, 5)]
        assert hosts == ["0", "0", "0"]
        assert "node5" not in cluster.profile_path.read_text()
        assert "# the first three\n[etcd]" in cluster.profile_path.read_text()
        window.wait_online()
        dialog = open_add(window)
        fill_form(window, dialog, "10.77.0.15", "node5")
        window.click(dialog.check_button)
        wait_for_checks(window, dialog)
        window.click(dialog.add_button)
        join = window.dialog(JoinDialog)
        window.wait(lambda: join.report is not None, "the look")
        window.type(join.login_form.user, "nasadmin")
        window.type(join.login_form.password, "lab-nasadmin")
        window.click(join.review_button)
        cluster.sh(5, "systemctl kill -s STOP glusterd")  # makes the peer probe slow enough to cancel
        job = confirm_plan(window, plan_dialog(window))
        window.wait(lambda: job.activity_text == "Add node5 to the pool", "the probe")
        pause(1500)
        job.cancel()
        cluster.sh(5, "systemctl kill -s CONT glusterd")
        window.wait(lambda: is_finished(job), "the end of the cancelled plan", 120)
        assert job.state is not JobState.DONE
        assert node_keys(cluster)["status"] == "online"  # earlier steps are kept, as the plan promised
    (cluster.paths.root / "root.toml").unlink()
    code, out, err = cli(cluster, "undo-join", "node5", "--yes", "--confirm", "node5")
    assert code == 0, out + err
    assert all("node5" not in peers(cluster, n) for n in (1, 2, 3, 4))
    assert node_keys(cluster) == {}


def test_command_line_checks_adds_joins_and_undoes(cluster: Lab) -> None:
    code, out, err = cli(cluster, "preflight", cluster.address(5), "--role", "manager", "--json")
    result = json.loads(out)
    assert (code, result["node"], result["blocked"]) == (0, "node5", False), out + err
    assert result["missing"] == ["not in the pool", "no heartbeat", "no etcd member"]
    code, out, err = cli(cluster, "preflight", "10.77.0.99")
    assert (code, "BLOCKS" in out) == (1, True), out + err
    code, _out, err = cli(cluster, "add", "node2", cluster.address(5))
    assert (code, "Two nodes are named" in err) == (2, True), err
    code, out, err = cli(cluster, "add", "node5", cluster.address(5), "--rack", "B")
    assert (code, "node5 was added to the profile" in out) == (0, True), out + err
    assert 'rack = "B"' in (cluster.paths.root / "root.toml").read_text()
    code, out, err = cli(cluster, "join", "node5", "--dry-run", *password_options(cluster))
    assert (code, "peer probe node5" in out) == (0, True), out + err
    assert "lab-nasadmin" not in out
    assert "node5" not in peers(cluster, 1)
    code, out, err = cli(cluster, "join", "node5", "--yes", "--own-user")
    assert code == 0, out + err
    assert "heartbeat-node5" in etcd.etcdctl(cluster.spec, "user", "list").stdout
    assert "[/cluster/nodes/, /cluster/nodes0)" in etcd.etcdctl(cluster.spec, "role", "get", "heartbeat").stdout
    assert peers(cluster, 5) == {f"node{n}": "Connected" for n in (1, 2, 3, 4)}
    assert node_keys(cluster)["role"] == "worker"
    code, _out, err = cli(cluster, "join", "node5", "--yes")
    assert (code, "has already joined the cluster" in err) == (2, True), err
    code, _out, err = cli(cluster, "join", "node9", "--yes")
    assert (code, "has no node “node9”" in err) == (2, True), err
    code, out, err = cli(cluster, "undo-join", "node5", "--yes", "--confirm", "node5")
    assert code == 0, out + err
    assert "heartbeat-node5" not in etcd.etcdctl(cluster.spec, "user", "list").stdout
