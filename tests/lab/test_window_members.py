"""End-to-end tests of etcd membership, maintenance and recovery, with TLS, users and nodes that lose their data."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Risk
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.etcd.members.dialogs import AddMemberDialog, CompactDialog, SnapshotDialog
from nasclustergui.subsystems.etcd.members.view.section import MembersSection
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab import etcd_login
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.etcd_login import EtcdPassword, certificate_profile
from tests.lab.services.etcd import etcdctl
from tests.lab.shared_window import Lend

pytestmark = [pytest.mark.lab, pytest.mark.extended]
# Three members with users. node4 has the etcd package and certificates but is not a member.
LAB = dict(nodes=4, disks=1, disk_mb=300, etcd_auth=True, peer=False)

QUOTA = 6 << 20
SETTINGS = "/etc/default/etcd"
# The manual setup of a newly added member: node1's settings with its own name and address.
START_NODE4 = f"""
set -e
sed -e 's/node1=https:[^,]*,/&node4=https:\\/\\/10.77.0.14:2380,/' -e '/^ETCD_NAME=/s/node1/node4/' \
    -e '/_URLS=/s/10.77.0.11/10.77.0.14/' -e '/_STATE=/s/new/existing/' >{SETTINGS}
install -d -m 700 -o etcd -g etcd /var/lib/etcd
chown -R etcd:etcd /etc/etcd
rm -rf /var/lib/etcd/default
systemctl unmask etcd 2>/dev/null || true
systemctl start etcd
"""


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The lab's profile, logging in as root by password."""
    path = tmp_path_factory.mktemp("profile") / "window.toml"
    text = cluster.profile_path.read_text().replace('user = "nasadmin"', 'user = "root"')
    # the name used in the manual's screenshots
    path.write_text(text.replace(f'name = "{cluster.name}"', 'name = "fra-storage"'))
    return path


@pytest.fixture(scope="module")
def by_certificate(cluster: Lab, profile: Path) -> Path:
    """The same profile with a certificate, since the CLI has no keyring here."""
    return certificate_profile(cluster, profile.parent, "root")


@pytest.fixture
def app(cluster: Lab, profile: Path, lend: Lend) -> Iterator[App]:
    with lend(lambda: App.on(cluster, profile, EtcdPassword(cluster))) as window:
        yield window


def cli(cluster: Lab, profile: Path, *words: str) -> tuple[int, str, str]:
    done = etcd_login.cli(cluster, profile, "etcd", *words, timeout=150)
    return done.returncode, done.stdout, done.stderr


def open_members_tab(app: App) -> MembersSection:
    app.page("config")
    assert app.workspace.run_action("config.members:") is not False
    section = app.workspace.services["etcd"].current()
    assert isinstance(section, MembersSection)
    app.wait(lambda: section.poll_result.state is not None, "the members")
    return section


def statuses(section: MembersSection) -> dict[str, str]:
    """Return what etcd reports of each member. The table may show a problem in place of the role."""
    return {row.cells[0].text: row.cells[1].text for row in section.tree.source_rows}


def state(section: MembersSection) -> EtcdState:
    assert section.poll_result.state is not None
    return section.poll_result.state


def select_member(app: App, section: MembersSection, name: str) -> None:
    def there() -> bool:
        section.select(name)
        found = section.selected_member()
        return found is not None and found.label == name

    app.wait(there, f"the member {name}")


def press(app: App, section: MembersSection, what: str) -> None:
    one = section.member_actions.button(what)
    app.wait(
        lambda: one in section.member_actions.applicable_buttons() and one.isEnabled(),
        f"the button {what}: {one.toolTip()}",
    )
    one.click()


def members(cluster: Lab) -> dict[str, bool]:
    """Return {name, or peer URL if never started: is learner}, according to etcdctl."""
    lines = [line.split(", ") for line in etcdctl(cluster.spec, "member", "list").stdout.splitlines()]
    return {name or url: learner == "true" for _id, _started, name, url, _client, learner in lines}


def assert_writable(cluster: Lab) -> None:
    etcdctl(cluster.spec, "put", "/cluster/config/test", "1", certificate="nasadmin")


def finish(app: App, job: Job, seconds: float = 150) -> Job:
    return app.finish(job, seconds)


def test_members_are_visible_but_only_root_may_administer(app: App, cluster: Lab, profile: Path, output: Path) -> None:
    section = open_members_tab(app)
    app.wait(lambda: sorted(statuses(section).values()) == ["Follower", "Follower", "Leader"], "three members")
    assert all(m.revision and m.response_seconds and m.db_size_in_use for m in state(section).members)
    app.shot(output, "lab-members")
    nobody = certificate_profile(cluster, profile.parent, "nasadmin")
    code, out, err = cli(cluster, nobody, "member", "list")
    assert (code, "3 voting members tolerate 1 failure" in out) == (0, True), err
    code, _out, err = cli(cluster, nobody, "snapshot", "save", str(profile.parent / "no.db"), "--yes")
    assert code != 0
    assert "This etcd user does not have permission" in err
    assert "root" in err
    assert not (profile.parent / "no.db").exists()


def test_member_is_added_promoted_made_leader_and_removed(
    app: App, cluster: Lab, by_certificate: Path, output: Path
) -> None:
    section = open_members_tab(app)
    app.click(section.cluster_actions.button("create"))
    dialog = section.dialog
    assert isinstance(dialog, AddMemberDialog)
    dialog.fill_from_node("node4", "10.77.0.14")
    app.wait(dialog.review_button.isEnabled, dialog.validation_error())
    app.shot(output, "lab-members-add", dialog)
    app.click(dialog.review_button)
    finish(app, app.agree(app.plan()))
    assert members(cluster)["https://10.77.0.14:2380"] is True
    app.wait(lambda: statuses(section).get("node4") == "Never started", "the announced member")
    code, _out, err = cli(cluster, by_certificate, "member", "promote", "node4", "--yes")
    assert (code, "is offline" in err) == (2, True), err
    code, _out, err = cli(cluster, by_certificate, "member", "add", "node5", "https://10.77.0.15:2380", "--yes")
    assert (code, "one at a time" in err) == (2, True), err

    cluster.exec(4, "sh", "-c", START_NODE4, text=cluster.sh(1, f"cat {SETTINGS}").stdout)
    app.wait(lambda: statuses(section).get("node4") == "Learner", "the learner to answer")
    select_member(app, section, "node4")
    app.shot(output, "lab-members-learner")
    press(app, section, "promote")
    plan = app.plan()
    assert (
        "3 voting members tolerate 1 failure; 4 voting members still tolerate only 1" in plan.plan.consequences[0].text
    )
    finish(app, app.agree(plan))
    assert members(cluster)["node4"] is False

    code, _out, err = cli(cluster, by_certificate, "move-leader", "node4", "--yes")
    assert code == 0, err
    app.wait(lambda: statuses(section).get("node4") == "Leader", "node4 to lead")
    select_member(app, section, "node1")
    press(app, section, "make-leader")
    finish(app, app.agree(app.plan()))
    app.wait(lambda: statuses(section).get("node1") == "Leader", "node1 to lead")
    code, out, err = cli(cluster, by_certificate, "member", "remove", "node4", "--dry-run")
    assert (code, "etcdctl member remove" in out) == (0, True), err
    code, _out, err = cli(cluster, by_certificate, "member", "remove", "node4", "--yes", "--confirm", "node4")
    assert code == 0, err
    assert set(members(cluster)) == {"node1", "node2", "node3"}
    cluster.sh(4, f"systemctl stop etcd; rm -rf /var/lib/etcd/default {SETTINGS}")
    app.wait(lambda: "node4" not in statuses(section), "node4 gone from the list")


def test_compact_defragment_and_snapshot(
    app: App, cluster: Lab, by_certificate: Path, tmp_path: Path, output: Path
) -> None:
    fill = "for n in $(seq 30); do head -c 150000 /dev/urandom | base64 -w0 | etcdctl put /cluster/big; done"
    hub_shell(cluster, fill)
    newest = revision(cluster)
    section = open_members_tab(app)
    app.wait(lambda: all((m.revision or 0) >= newest for m in state(section).members), "a reading since then")
    section.cluster_actions.button("compact").click()
    dialog = section.dialog
    assert isinstance(dialog, CompactDialog)
    dialog.keep_spin_box.setValue(2)
    app.click(dialog.review_button)
    finish(app, app.agree(app.plan()))
    app.wait(lambda: all((m.db_size or 0) > 2 * (m.db_size_in_use or 0) for m in state(section).members), "the gaps")
    before = {m.label: m.db_size or 0 for m in state(section).members}
    section.cluster_actions.button("defragment").click()
    plan = app.plan()
    leader = state(section).leader
    assert leader is not None
    assert [step.driver_args["label"] for step in plan.plan.steps][-1] == leader.label
    app.shot(output, "lab-members-defragment", plan)
    finish(app, app.agree(plan))
    app.wait(lambda: all((m.db_size or 0) < before[m.label] for m in state(section).members), "smaller files")
    code, _out, err = cli(cluster, by_certificate, "defrag", "--yes")
    assert (code, "would not free significant space on any member" in err) == (2, True), err
    code, _out, err = cli(cluster, by_certificate, "defrag", "node2", "--yes")
    assert code == 0, err
    code, _out, err = cli(cluster, by_certificate, "compact", "--keep", "1", "--yes")
    assert code == 0, err

    target = tmp_path / "etcd.db"
    app.click(section.cluster_actions.button("snapshot"))
    asked = section.dialog
    assert isinstance(asked, SnapshotDialog)
    app.type(asked.path, str(target))
    app.click(asked.review_button)
    job = finish(app, app.agree(app.plan()))
    assert any("sha256" in line for _at, _node, line in job.output)
    restored = cluster.hub(
        "env", "ETCDCTL_API=3", "etcdctl", "snapshot", "restore", str(target), "--data-dir", str(tmp_path / "d")
    )
    assert restored.returncode == 0
    assert (tmp_path / "d" / "member" / "snap" / "db").exists()
    code, _out, err = cli(cluster, by_certificate, "snapshot", "save", str(target), "--yes")
    assert (code != 0, "will not be overwritten" in err) == (True, True), err
    code, _out, err = cli(
        cluster, by_certificate, "snapshot", "save", str(tmp_path / "2.db"), "--member", "node1", "--yes"
    )
    assert code == 0, err
    assert sorted(p.name for p in tmp_path.glob("*.db")) == ["2.db", "etcd.db"]


def revision(cluster: Lab) -> int:
    found = json.loads(etcdctl(cluster.spec, "get", "/cluster/big", "-w", "json").stdout)
    return int(found["header"]["revision"])


def hub_shell(cluster: Lab, script: str, check: bool = True) -> str:
    """Run a shell script on the workstation, with etcdctl configured for root."""
    pki = cluster.paths.pki
    variables = {
        "ETCDCTL_API": "3",
        "ETCDCTL_ENDPOINTS": "https://10.77.0.11:2379,https://10.77.0.12:2379,https://10.77.0.13:2379",
        "ETCDCTL_CACERT": f"{pki}/ca.crt",
        "ETCDCTL_CERT": f"{pki}/root.crt",
        "ETCDCTL_KEY": f"{pki}/root.key",
    }
    words = [f"{name}={value}" for name, value in variables.items()]
    done = cluster.hub("env", *words, "sh", "-c", script, check=check, timeout=120)
    return done.stdout + done.stderr


def test_full_database_is_recovered(app: App, cluster: Lab, by_certificate: Path, output: Path) -> None:
    for n in (1, 2, 3):
        cluster.sh(n, f"echo ETCD_QUOTA_BACKEND_BYTES={QUOTA} >>{SETTINGS}; systemctl restart etcd")
        cluster.wait_healthy()
    fill = "for n in $(seq 80); do head -c 100000 /dev/urandom | base64 -w0 | etcdctl put /cluster/big || exit 1; done"
    assert "database space exceeded" in hub_shell(cluster, fill, check=False)
    section = open_members_tab(app)
    app.wait(lambda: section.nospace_button.isVisible(), "the banner of the full database")
    assert section.banner.title() == "The etcd database is full"
    code, out, _err = cli(cluster, by_certificate, "alarm", "list")
    assert (code, "NOSPACE" in out) == (1, True)
    app.shot(output, "lab-members-full")
    app.click(section.nospace_button)
    plan = app.plan()
    assert "quota 6.0\u00a0MiB" in plan.plan.consequences[0].text
    app.shot(output, "lab-members-full-plan", plan)
    finish(app, app.agree(plan))
    assert_writable(cluster)
    assert etcdctl(cluster.spec, "alarm", "list").stdout == ""
    app.wait(lambda: "Full" not in statuses(section).values(), "no alarm")
    code, _out, err = cli(cluster, by_certificate, "alarm", "disarm", "--yes")
    assert (code, "No alarm" in err) == (2, True)
    code, out, err = cli(cluster, by_certificate, "recover", "nospace", "--keep", "5", "--dry-run")
    assert (code, "etcdctl alarm disarm" in out) == (0, True), err


@pytest.fixture(scope="module")
def roomy(cluster: Lab) -> None:
    """Restore the default quota. A recovered member replays the log and would otherwise fill up again."""
    for n in (1, 2, 3):
        cluster.sh(n, f"sed -i /ETCD_QUOTA/d {SETTINGS}; systemctl restart etcd")
        cluster.wait_healthy()


def destroy_member(cluster: Lab, n: int) -> None:
    """Kill etcd on a node and delete its data."""
    cluster.sh(n, "systemctl kill -s KILL etcd; sleep 0.2; systemctl stop etcd; rm -rf /var/lib/etcd/default")


@pytest.mark.usefixtures("roomy")
def test_a_member_that_lost_its_data_is_refilled(app: App, cluster: Lab, by_certificate: Path, output: Path) -> None:
    section = open_members_tab(app)
    app.wait(lambda: "Not responding" not in statuses(section).values(), "all well")
    destroy_member(cluster, 3)
    app.wait(lambda: statuses(section).get("node3") == "Not responding", "the loss")
    select_member(app, section, "node1")
    assert not section.member_actions.button("remove").isEnabled()
    assert "all changes would be blocked" in section.member_actions.button("remove").toolTip()
    code, _out, err = cli(cluster, by_certificate, "member", "remove", "node1", "--yes", "--confirm", "node1")
    assert (code, "all changes would be blocked" in err) == (2, True), err
    code, _out, err = cli(cluster, by_certificate, "defrag", "node2", "--yes")
    assert (code, "is offline" in err) == (2, True), err
    select_member(app, section, "node3")
    app.shot(output, "lab-members-lost")
    press(app, section, "recover")
    app.wait(lambda: app.workspace.plan_dialog is not None, "the plan", 30)
    plan = app.plan()
    app.shot(output, "lab-members-rescue", plan)
    finish(app, app.agree(plan))
    assert members(cluster) == {"node1": False, "node2": False, "node3": False}
    there = cluster.sh(3, f"cat {SETTINGS}; ls /var/lib/etcd /etc/default").stdout
    assert "ETCD_INITIAL_CLUSTER_STATE=existing" in there
    assert "etcd.before-" in there
    app.wait(lambda: sorted(statuses(section).values()) == ["Follower", "Follower", "Leader"], "three members again")
    assert verify_log(audit_file()).intact


@pytest.mark.usefixtures("roomy")
def test_a_majority_that_is_gone_for_good(app: App, cluster: Lab, by_certificate: Path, output: Path) -> None:
    assert_writable(cluster)
    section = open_members_tab(app)
    destroy_member(cluster, 2)
    destroy_member(cluster, 3)
    app.wait(lambda: section.banner.isVisible() and "no leader" in section.banner.title(), "the banner")
    app.wait(lambda: section.poll_result.error is None, "a reading")
    assert "1 of 3 voting members is online, 2 are required" in section.banner.title()
    code, out, _err = cli(cluster, by_certificate, "member", "list")
    assert (code, "no quorum" in out) == (1, True)
    code, _out, err = cli(cluster, by_certificate, "recover", "member", "node2", "--yes")
    assert (code, "etcd has lost quorum" in err) == (2, True), err
    select_member(app, section, "node1")
    app.shot(output, "lab-members-leaderless")
    press(app, section, "force")
    app.wait(lambda: app.workspace.plan_dialog is not None, "the plan", 60)
    plan = app.plan()
    assert (plan.plan.risk, plan.plan.confirmation_name) == (Risk.DESTRUCTIVE, "node1")
    app.shot(output, "lab-members-force", plan)
    finish(app, app.agree(plan))
    assert "ETCD_FORCE_NEW_CLUSTER" not in cluster.sh(1, f"cat {SETTINGS}").stdout
    assert "/var/lib/etcd/default.before-" in cluster.sh(1, "ls -d /var/lib/etcd/*").stdout
    for n in (2, 3):
        code, _out, err = cli(cluster, by_certificate, "recover", "member", f"node{n}", "--yes")
        assert code == 0, err
    assert members(cluster) == {"node1": False, "node2": False, "node3": False}
    assert etcdctl(cluster.spec, "get", "/cluster/config/test", "--print-value-only").stdout == "1\n"
    app.wait(lambda: sorted(statuses(section).values()) == ["Follower", "Follower", "Leader"], "three members again")


@pytest.mark.usefixtures("roomy")
def test_a_rescue_that_fails_says_so_and_can_be_made_again(app: App, cluster: Lab, by_certificate: Path) -> None:
    """A recovery fails while the node's certificate is missing, and succeeds when repeated after the fix."""
    section = open_members_tab(app)
    app.wait(lambda: sorted(statuses(section).values()) == ["Follower", "Follower", "Leader"], "three members")
    destroy_member(cluster, 3)
    cluster.sh(3, "mv /etc/etcd/pki/node.crt /etc/etcd/pki/gone.crt")
    app.wait(lambda: statuses(section).get("node3") == "Not responding", "the loss")
    select_member(app, section, "node3")
    press(app, section, "recover")
    app.wait(lambda: app.workspace.plan_dialog is not None, "the plan", 30)
    job = app.agree(app.plan())
    app.wait(lambda: is_finished(job), "the failure", 120)
    assert job.state is JobState.FAILED
    cluster.sh(3, "mv /etc/etcd/pki/gone.crt /etc/etcd/pki/node.crt")
    code, _out, err = cli(cluster, by_certificate, "recover", "member", "node3", "--yes")
    assert code == 0, err
    assert members(cluster) == {"node1": False, "node2": False, "node3": False}
