"""End-to-end tests of promoting and demoting nodes in the window and the CLI, on an etcd with TLS and users.

They cover bad certificates, blocked ports, an unplugged cable, cancellation, a killed leader and a dead node. Package
installation is not covered, because the lab's nodes have no package source.
"""

import json
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from PySide6.QtGui import QAction

from nasclustergui.core.job import Job, JobState
from nasclustergui.local import profiles
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.etcd.node_roles.certificates import CertificateSource
from nasclustergui.subsystems.etcd.node_roles.dialogs import DemoteDialog, PromoteDialog
from nasclustergui.subsystems.etcd.node_roles.view import NodeRolesFlow
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.pages.menus import build_menu
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab import etcd_login
from tests.lab.app import App, pause
from tests.lab.bad_certificates import expired, foreign, other_name
from tests.lab.cluster import Lab
from tests.lab.etcd_login import EtcdPassword, certificate_profile
from tests.lab.services.etcd import etcdctl
from tests.lab.shared_window import Lend


def roles_flow(app):  # type: ignore[no-untyped-def]
    return next(flow for flow in app.workspace.flows if isinstance(flow, NodeRolesFlow))


pytestmark = [pytest.mark.lab, pytest.mark.long]
# Three members with users. node4 has the etcd package and a certificate that only root can read.
LAB = dict(nodes=4, disks=1, disk_mb=300, etcd_auth=True, peer=False)

SLOW_START_DROP_IN = "/etc/systemd/system/etcd.service.d/slow.conf"


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The lab's profile, logging in as root by password. Plans modify it."""
    path = tmp_path_factory.mktemp("profile") / "root.toml"
    path.write_text(cluster.profile_path.read_text().replace('user = "nasadmin"', 'user = "root"'))
    return path


@pytest.fixture(scope="module")
def with_certificate(cluster: Lab, profile: Path) -> Path:
    """The same profile with a certificate, since the CLI has no keyring here."""
    return certificate_profile(cluster, profile.parent, "root")


@pytest.fixture
def app(cluster: Lab, profile: Path, lend: Lend) -> Iterator[App]:
    with lend(lambda: App.on(cluster, profile, EtcdPassword(cluster))) as window:
        yield window


# ---- UI helpers


def trigger_node_action(app: App, title: str, node: str) -> None:
    """Trigger an entry of a node's menu on the Nodes page."""
    app.page("nodes")
    tree = app.workspace.nodes_page.tree
    app.wait(lambda: tree.select_key(node), node)

    def entry() -> bool:
        row = tree.current_row()
        menu = build_menu(app.workspace.nodes_page.menu_groups()) if row is not None else None
        assert menu is not None
        found = next(action for action in menu.findChildren(QAction) if action.text() == title)
        if found.isEnabled():
            found.trigger()
        menu.deleteLater()
        return found.isEnabled()

    app.wait(entry, f"“{title}” for {node}")


def open_promote_dialog(app: App, node: str = "node4") -> PromoteDialog:
    trigger_node_action(app, "Promote to manager…", node)
    dialog = roles_flow(app).dialog
    assert isinstance(dialog, PromoteDialog)
    wait_for_checks(app, dialog)
    return dialog


def open_demote_dialog(app: App, node: str, title: str = "Demote to worker…") -> DemoteDialog:
    trigger_node_action(app, title, node)
    dialog = roles_flow(app).dialog
    assert isinstance(dialog, DemoteDialog)
    wait_for_checks(app, dialog)
    return dialog


def wait_for_checks(app: App, dialog: PromoteDialog | DemoteDialog) -> None:
    app.wait(
        lambda: dialog.candidate is not None and dialog.findings.current_view_name() == "content", "what was found out"
    )


def findings_text(dialog: PromoteDialog) -> str:
    assert dialog.candidate is not None
    return "\n".join(f"{f.severity.name} {f.text} {f.details}" for f in dialog.candidate.findings)


def has_finding(dialog: PromoteDialog, text: str) -> bool:
    return dialog.candidate is not None and text in findings_text(dialog)


def review(app: App, dialog: PromoteDialog | DemoteDialog) -> PlanDialog:
    def ready() -> bool:
        if not dialog.review_button.isEnabled() and dialog.recheck_button.isEnabled():
            dialog.run_checks()  # a node that was just plugged in may not be reachable yet
        return dialog.review_button.isEnabled()

    app.wait(ready, "nothing to be in the way")
    app.click(dialog.review_button)
    return app.plan()


def run_plan(app: App, dialog: PromoteDialog | DemoteDialog) -> Job:
    return app.finish(app.agree(review(app, dialog)))


def wait_for_etcd_start(app: App, job: Job) -> None:
    """Wait until the job starts etcd. Checks the output, because progress replaces the step's title immediately."""
    app.wait(lambda: any("enable --now" in line for *_, line in job.output) or is_finished(job), "etcd's start", 60)
    assert not is_finished(job), (job.error, job.output)


# ---- The actual state of the lab


def members(cluster: Lab) -> dict[str, tuple[bool, bool]]:
    """Return {name, or peer URL if never started: (is learner, has started)}."""
    listed = json.loads(etcdctl(cluster.spec, "member", "list", "-w", "json").stdout)["members"]
    return {m.get("name") or m["peerURLs"][0]: (m.get("isLearner", False), bool(m.get("name"))) for m in listed}


def role(cluster: Lab, node: str) -> str:
    return etcdctl(cluster.spec, "get", f"/cluster/nodes/{node}/role", "--print-value-only").stdout.strip()


def unit_state(cluster: Lab, n: int) -> tuple[str, str]:
    said = cluster.sh(n, "systemctl is-active etcd; systemctl is-enabled etcd", check=False).stdout.split()
    return said[0], said[1] if len(said) > 1 else ""


def slow_start(cluster: Lab, n: int, seconds: int) -> None:
    """Delay etcd's start on the node, so that a test can intervene."""
    cluster.sh(
        n,
        (
            f"mkdir -p {Path(SLOW_START_DROP_IN).parent}; printf '[Service]\\nExecStartPre=sleep {seconds}\\n' "
            f">{SLOW_START_DROP_IN}"
        ),
    )
    cluster.exec(n, "systemctl", "daemon-reload")


def quick_start(cluster: Lab, n: int) -> None:
    cluster.sh(n, f"rm -f {SLOW_START_DROP_IN}; systemctl daemon-reload")


def assert_node4_is_clean(cluster: Lab) -> None:
    """Assert that node4 is not a member and its etcd is stopped, so that the next test is not affected."""
    assert set(members(cluster)) == {"node1", "node2", "node3"}
    assert unit_state(cluster, 4)[0] in ("inactive", "failed")


# ---- Tests


def test_promote_and_demote(app: App, cluster: Lab, profile: Path, output: Path) -> None:
    assert role(cluster, "node4") == "worker"
    dialog = open_promote_dialog(app)
    assert dialog.candidate is not None
    assert not dialog.candidate.blockers, findings_text(dialog)
    assert "OK The ports are free and reachable in both directions" in findings_text(dialog)
    app.shot(output, "lab-roles-promote", dialog)
    plan = review(app, dialog)
    told = [line.title for line in plan.plan.consequences]
    assert "3 voting members tolerate 1 failure → 4 voting members tolerate 1 failure" in told
    app.shot(output, "lab-roles-plan", plan)
    app.finish(app.agree(plan))
    assert members(cluster)["node4"] == (False, True)
    assert role(cluster, "node4") == "manager"
    assert unit_state(cluster, 4) == ("active", "enabled")
    settings = cluster.sh(4, "cat /etc/default/etcd").stdout
    for line in ("ETCD_NAME=node4", "ETCD_INITIAL_CLUSTER_STATE=existing", "ETCD_PRE_VOTE=true"):
        assert line in settings
    assert cluster.sh(4, "stat -c '%U:%G %a' /etc/etcd/pki/node.key").stdout.strip() == "root:etcd 640"
    url = "https://10.77.0.14:2379"
    assert url in profiles.load_profile(profile).etcd.endpoints
    assert url in app.session.profile.etcd.endpoints
    app.wait(lambda: app.controller.state.state_of(ETCD).role("node4") == "member", "the new member in the window")
    app.wait(lambda: app.controller.state.role("node4") == "manager", "the new role in the window")
    app.page("nodes")
    app.shot(output, "lab-roles-nodes")
    etcdctl(cluster.spec, "put", "/cluster/config/global/timezone", "Europe/Rome")

    leaving = open_demote_dialog(app, "node4")
    app.shot(output, "lab-roles-demote", leaving)
    run_plan(app, leaving)
    assert_node4_is_clean(cluster)
    assert unit_state(cluster, 4) == ("inactive", "disabled")
    assert role(cluster, "node4") == "worker"
    assert cluster.sh(4, "ls /var/lib/etcd").stdout.split()[1].startswith("default.before-nascluster-")
    assert cluster.sh(4, "ls -A /var/lib/etcd/default").stdout == ""
    assert "ETCD_NAME=node4" not in cluster.sh(4, "cat /etc/default/etcd", check=False).stdout
    assert url not in profiles.load_profile(profile).etcd.endpoints
    app.wait(lambda: app.controller.state.role("node4") == "worker", "the old role in the window")
    assert verify_log(audit_file()).intact


def test_demoting_the_leader_transfers_leadership_first(app: App, cluster: Lab) -> None:
    leader = app.controller.state.leader
    dialog = open_demote_dialog(app, leader)
    plan = review(app, dialog)
    assert plan.plan.steps[0].command.argv[1] == "move-leader"
    assert plan.confirm_field is not None  # two voting members tolerate no failure
    app.finish(app.agree(plan))
    assert leader not in members(cluster)
    app.wait(lambda: app.controller.state.leader not in ("", leader), "another leader")
    run_plan(app, open_promote_dialog(app, leader))
    assert members(cluster)[leader] == (False, True)
    assert role(cluster, leader) == "manager"


def test_bad_certificates_are_rejected_before_any_change(app: App, cluster: Lab, tmp_path: Path) -> None:
    cluster.sh(4, "mkdir /root/aside; mv /etc/etcd/pki/node.* /root/aside")
    try:
        dialog = open_promote_dialog(app)
        assert "CRITICAL node4 has no file /etc/etcd/pki/node.crt." in findings_text(dialog)
        assert not dialog.review_button.isEnabled()
        for name, (certificate, key), said in (
            ("other", other_name(cluster), "is not valid for the host 10.77.0.14"),
            ("old", expired(cluster), "has expired"),
            ("foreign", foreign(), "is not signed by the CA that the members trust"),
        ):
            (tmp_path / f"{name}.crt").write_bytes(certificate)
            (tmp_path / f"{name}.key").write_bytes(key)
            dialog.form.source_buttons[CertificateSource.FILES].click()
            app.type(dialog.form.certificate.edit, str(tmp_path / f"{name}.crt"))
            app.type(dialog.form.key.edit, str(tmp_path / f"{name}.key"))
            app.wait(partial(has_finding, dialog, said), said)
            assert not dialog.review_button.isEnabled()
        app.type(dialog.form.key.edit, str(tmp_path / "other.key"))
        app.wait(partial(has_finding, dialog, "does not match its certificate"), "the key")
        dialog.reject()
    finally:
        cluster.sh(4, "mv /root/aside/node.* /etc/etcd/pki; rmdir /root/aside")
    assert_node4_is_clean(cluster)


def test_issued_certificate_is_uploaded_and_keys_are_not_logged(app: App, cluster: Lab, output: Path) -> None:
    pki = cluster.spec.paths.pki
    dialog = open_promote_dialog(app)
    dialog.form.source_buttons[CertificateSource.ISSUE].click()
    app.type(dialog.form.ca.edit, str(pki / "ca.crt"))
    app.type(dialog.form.ca_key.edit, str(pki / "ca.key"))
    app.wait(partial(has_finding, dialog, "is issued on this workstation"), "the certificate to be issued")
    app.shot(output, "lab-roles-issue", dialog)
    before = cluster.sh(4, "cat /etc/etcd/pki/node.crt").stdout
    job = run_plan(app, dialog)
    made = cluster.sh(4, "cat /etc/etcd/pki/node.crt").stdout
    assert made != before
    assert cluster.sh(4, "cat /etc/etcd/pki/node.crt.before-nascluster").stdout == before
    assert cluster.sh(4, "stat -c '%U %a' /etc/etcd/pki/node.key").stdout.strip() == "etcd 600"
    checked = cluster.sh(4, "openssl verify -CAfile /etc/etcd/pki/ca.crt /etc/etcd/pki/node.crt")
    assert "OK" in checked.stdout
    key = cluster.sh(4, "sed -n 2p /etc/etcd/pki/node.key").stdout.strip()
    ca_key = (pki / "ca.key").read_text().splitlines()[1]
    for where in (audit_file().read_text(), "\n".join(line for _at, _node, line in job.output)):
        assert key not in where
        assert "PRIVATE KEY" not in where
    assert cluster.sh(4, f"grep -rl -- '{ca_key}' /etc /root /tmp /var/lib/etcd", check=False).stdout == ""
    run_plan(app, open_demote_dialog(app, "node4"))
    assert_node4_is_clean(cluster)


def test_used_and_unreachable_ports_are_reported(app: App, cluster: Lab) -> None:
    cluster.exec(1, "ip", "rule", "add", "to", "10.77.0.14", "ipproto", "6", "dport", "2380", "blackhole")
    try:
        dialog = open_promote_dialog(app)
        assert "CRITICAL node1 cannot reach 10.77.0.14:2380." in findings_text(dialog)
        assert not dialog.review_button.isEnabled()
    finally:
        cluster.exec(1, "ip", "rule", "del", "to", "10.77.0.14", "ipproto", "6", "dport", "2380", "blackhole")
    listener = "my $kept = IO::Socket::INET->new(LocalPort => 2379, Listen => 1, ReuseAddr => 1); sleep 600"
    started = cluster.sh(4, f"perl -MIO::Socket::INET -e '{listener}' </dev/null >/dev/null 2>&1 & echo $!")
    try:
        app.wait(lambda: ":2379" in cluster.sh(4, "ss -Hltn").stdout, "the squatter")
        app.click(dialog.recheck_button)
        wait_for_checks(app, dialog)
        assert "CRITICAL Port 2379 is in use on node4. It is used by perl." in findings_text(dialog)
    finally:
        cluster.exec(4, "kill", started.stdout.strip())
    app.click(dialog.recheck_button)
    wait_for_checks(app, dialog)
    assert dialog.review_button.isEnabled(), findings_text(dialog)
    dialog.reject()


def test_promotion_resumes_after_a_network_outage(app: App, cluster: Lab) -> None:
    slow_start(cluster, 4, 6)
    try:
        job = app.agree(review(app, open_promote_dialog(app)))
        wait_for_etcd_start(app, job)
        app.wait(lambda: "https://10.77.0.14:2380" in members(cluster), "the learner to be known")
        cluster.unplug(4)
        app.wait(lambda: is_finished(job), "the end of the job", 120)
        assert job.state is JobState.FAILED, job.output
    finally:
        cluster.plug(4)
        quick_start(cluster, 4)
    app.wait(lambda: all(node.online for node in app.controller.state.nodes.nodes), "node4 to be back", 90)
    app.wait(lambda: "etcd" not in app.controller.state.read_errors, "etcd to be read")
    # Its lease may have expired, and no role is written for an unregistered node.
    cluster.exec(4, "systemctl", "restart", "nas-agent")
    app.wait(lambda: role(cluster, "node4") == "worker", "node4 to register again", 60)
    dialog = open_promote_dialog(app)
    assert dialog.undo_button.isVisible()
    job = run_plan(app, dialog)
    assert job.title == "Resume the promotion of node4"
    assert members(cluster)["node4"] == (False, True)
    assert role(cluster, "node4") == "manager"
    run_plan(app, open_demote_dialog(app, "node4"))
    assert_node4_is_clean(cluster)


def test_cancelled_promotion_can_be_undone(app: App, cluster: Lab) -> None:
    slow_start(cluster, 4, 8)
    try:
        job = app.agree(review(app, open_promote_dialog(app)))
        wait_for_etcd_start(app, job)
        app.wait(lambda: "https://10.77.0.14:2380" in members(cluster), "the learner to be known")
        job.cancel()
        app.wait(lambda: is_finished(job), "the end of the job", 60)
        assert job.state is JobState.CANCELLED
    finally:
        quick_start(cluster, 4)
    assert members(cluster)["https://10.77.0.14:2380"] == (True, False)
    assert unit_state(cluster, 4)[1] == "disabled"
    dialog = open_promote_dialog(app)
    app.click(dialog.undo_button)
    app.wait(lambda: isinstance(roles_flow(app).dialog, DemoteDialog), "the dialog that takes it back")
    back = roles_flow(app).dialog
    assert isinstance(back, DemoteDialog)
    wait_for_checks(app, back)
    assert run_plan(app, back).title == "Undo the promotion of node4"
    assert_node4_is_clean(cluster)


def test_leader_fails_during_a_promotion(app: App, cluster: Lab) -> None:
    slow_start(cluster, 4, 4)
    try:
        leader = app.controller.state.leader
        job = app.agree(review(app, open_promote_dialog(app)))
        wait_for_etcd_start(app, job)
        cluster.exec(int(leader[-1]), "systemctl", "kill", "-s", "KILL", "etcd")
        app.finish(job)
    finally:
        quick_start(cluster, 4)
    assert members(cluster)["node4"] == (False, True)
    app.wait(lambda: app.controller.state.leader, "a leader")


def test_cli_demotes_and_promotes(cluster: Lab, with_certificate: Path) -> None:
    """Depends on the previous test, which leaves node4 a manager."""
    shown = etcd_login.cli(cluster, with_certificate, "node", "demote", "node4", "--dry-run")
    assert shown.returncode == 0, shown.stderr
    assert "member remove" in shown.stdout
    done = etcd_login.cli(cluster, with_certificate, "node", "demote", "node4", "--yes", "--json")
    assert done.returncode == 0, done.stdout + done.stderr
    assert_node4_is_clean(cluster)
    wrong = etcd_login.cli(cluster, with_certificate, "node", "promote", "node4", "--cert", "/nonexistent", "--yes")
    assert wrong.returncode != 0
    assert "/nonexistent could not be read" in wrong.stderr
    cluster.exec(4, "systemctl", "disable", "--now", "nas-agent")  # replace it with the application's heartbeat
    beat = etcd_login.cli(cluster, with_certificate, "node", "heartbeat", "install", "node4", "--yes")
    assert beat.returncode == 0, beat.stderr
    pki = cluster.spec.paths.pki
    files = ("--ca-cert", str(pki / "ca.crt"), "--ca-key", str(pki / "ca.key"))
    made = etcd_login.cli(cluster, with_certificate, "node", "promote", "node4", *files, "--yes")
    assert made.returncode == 0, made.stderr
    assert members(cluster)["node4"] == (False, True)
    assert "https://10.77.0.14:2379" in profiles.load_profile(with_certificate).etcd.endpoints
    assert role(cluster, "node4") == "manager"
    assert "NODE_ROLE=manager" in cluster.sh(4, "cat /etc/nascluster/heartbeat.env").stdout
    only_itself = "s|^ETCDCTL_ENDPOINTS=.*|ETCDCTL_ENDPOINTS=https://10.77.0.14:2379|"
    cluster.exec(4, "sed", "-i", only_itself, "/etc/nascluster/heartbeat.env")
    gone = etcd_login.cli(cluster, with_certificate, "node", "demote", "node4", "--yes")
    assert gone.returncode == 0, gone.stderr
    assert role(cluster, "node4") == "worker"
    assert "10.77.0.14" not in cluster.sh(4, "grep ENDPOINTS /etc/nascluster/heartbeat.env").stdout
    assert_node4_is_clean(cluster)


def test_quorum_is_protected_and_dead_manager_is_demoted_and_cleaned_up(
    app: App, cluster: Lab, with_certificate: Path, output: Path
) -> None:
    dead = next(n for n in (2, 3) if f"node{n}" != app.controller.state.leader)
    cluster.poweroff(dead)
    app.wait(
        lambda: (
            app.controller.state.state_of(ETCD) is not None
            and app.controller.state.state_of(ETCD).quorum.online_voters == 2
        ),
        "a silent member",
    )
    dialog = open_demote_dialog(app, "node1")
    assert not dialog.review_button.isEnabled()
    assert "all changes would be blocked" in dialog.validation_error()
    app.shot(output, "lab-roles-refused", dialog)
    dialog.reject()
    refused = etcd_login.cli(cluster, with_certificate, "node", "demote", "node1", "--yes", "--confirm", "node1")
    assert refused.returncode != 0
    assert "node1 must remain a manager" in refused.stderr
    name = f"node{dead}"
    app.wait(lambda: not _online(app, name), f"{name} to be lost")
    before = app.controller.state.role(name)
    leaving = open_demote_dialog(app, name)
    plan = review(app, leaving)
    assert plan.plan.steps[0].command.argv[:3] == ("etcdctl", "member", "remove")
    assert not any(step.node for step in plan.plan.steps)
    app.finish(app.agree(plan))
    assert name not in members(cluster)
    assert before == "manager"
    cluster.poweron(dead, wait=False)
    app.wait(lambda: _online(app, name), f"{name} to be back", 90)
    app.wait(lambda: name in roles_flow(app).nodes_with_leftovers, "what is left of etcd to be noticed")
    run_plan(app, open_demote_dialog(app, name, "Clean up etcd…"))
    assert unit_state(cluster, dead) == ("inactive", "disabled")
    app.wait(lambda: name not in roles_flow(app).nodes_with_leftovers, "nothing to be left")


def test_roles_stay_known_without_quorum(app: App, cluster: Lab, output: Path) -> None:
    """Depends on the previous test, which leaves two members."""
    app.wait(lambda: app.controller.state.role("node4") == "worker", "node4's role")
    app.wait(lambda: app.controller.state.role("node1") == "manager", "node1's role")
    others = [int(name[-1]) for name in members(cluster) if name != "node1"]
    for n in others:
        cluster.exec(n, "systemctl", "stop", "etcd")
    app.wait(lambda: app.controller.state.leader == "", "no leader")
    pause(1000)
    for name, expected in (("node1", "manager"), ("node4", "worker")):
        assert app.controller.state.role(name) == expected
        assert app.controller.state.is_role_stale(name)
    app.page("nodes")
    app.shot(output, "lab-roles-no-leader")


def _online(app: App, name: str) -> bool:
    node = app.controller.state.nodes.node(name)
    return node is not None and node.online
