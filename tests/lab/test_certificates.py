"""From the etcd that Debian's package starts to a cluster with mutual TLS, and the life of its certificates."""

import json
import os
import shutil
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import CommandFailed, InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.core.script import to_script
from nasclustergui.local import certificates, paths, profiles
from nasclustergui.local.authority import PASSPHRASE_VARIABLE, StoredAuthority
from nasclustergui.local.credentials import Credentials
from nasclustergui.remote.etcd.certs import fetch_served_certificate
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.access.view.certificates import CertificatesPane
from nasclustergui.subsystems.etcd.bootstrap import steps
from nasclustergui.subsystems.etcd.bootstrap.model import MEMBER_TLS_FILES, WORKER_FILES, EtcdNodeSpec
from nasclustergui.subsystems.etcd.bootstrap.plans import bootstrap_steps
from nasclustergui.subsystems.etcd.bootstrap.read import read_bootstrap_facts
from nasclustergui.subsystems.etcd.certificates.read import read_inventory
from nasclustergui.subsystems.etcd.certificates.renewal import plan_renew
from nasclustergui.subsystems.etcd.subsystem import ETCD
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.etcd import NO_FALLOCATE
from tests.lab.shell import Completed
from tests.support.authority import DAY, PASSPHRASE, with_expiry

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 4, "disks": 1, "etcd": False, "agent": False}
TWO_MANAGERS = (NodeRole.MANAGER, NodeRole.MANAGER)
ALL_ROLES = (*TWO_MANAGERS, NodeRole.MANAGER, NodeRole.WORKER)


class Workstation:
    """The administrator's machine, with the stored profile."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.file = paths.clusters_dir() / "lab.toml"
        if not self.file.exists():
            profiles.save_profile(profiles.load_profile(lab.profile_path), self.file)

    @property
    def profile(self) -> Profile:
        return profiles.load_profile(self.file)

    @contextmanager
    def session(self) -> Iterator[Session]:
        with on_hub(self.lab.name), closing(Session(self.profile)) as session:
            session.file = self.file
            yield session

    def plan(self, session: Session, roles: tuple[NodeRole, ...]) -> Plan:
        specs = [EtcdNodeSpec(f"node{n}", self.lab.address(n), role) for n, role in enumerate(roles, 1)]
        remaining = bootstrap_steps(read_bootstrap_facts(session.nodes, session.profile, specs, Job("read")))
        return Plan("Set up etcd", self.lab.name, (*remaining.ca_steps, *remaining.steps))

    def set_up_step_by_step(self, roles: tuple[NodeRole, ...]) -> None:
        """Plan anew after every change, as after a kill, until nothing is left to do."""
        done = []
        with self.session() as session:
            while (plan := self.plan(session, roles)).steps:
                new_steps = [step for step in plan.steps if step not in done]
                assert new_steps, [step.title for step in plan.steps]
                until_first_new = plan.steps[: plan.steps.index(new_steps[0]) + 1]
                session.executor.run(replace(plan, steps=until_first_new), Job("run"))
                done += until_first_new

    def cli(self, *words: str, status: int | None = 0) -> Completed:
        result = self.lab.hub(*PROGRAM, *words, check=False, timeout=300)
        assert status in (None, result.returncode), result.stdout + result.stderr
        return result

    def healthy_members(self) -> int:
        with self.session() as session:
            return sum(
                member.healthy and not member.is_learner
                for member in session.require_manager(ETCD).read(Job("read")).members
            )

    def etcd_pids(self) -> list[str]:
        return [self.lab.sh(n, "systemctl show -p MainPID etcd").stdout for n in (1, 2, 3)]

    def set_expiry(self, days: float, *, ca: bool = False) -> None:
        """Give all certificates, or all copies of the CA certificate, another expiry."""
        stored = StoredAuthority.for_profile(self.profile)
        authority = stored.unlock(Credentials())
        for n in (1, 2, 3, 4):
            files = WORKER_FILES if n == 4 else MEMBER_TLS_FILES
            path = files.ca if ca else files.cert
            old = self.lab.exec(n, "cat", path).stdout.encode()
            self.lab.exec(n, "tee", path, text=with_expiry(old, authority, days * DAY).decode())
        etcd = self.profile.etcd
        for file in (Path(etcd.ca), stored.certificate_file) if ca else (Path(etcd.cert),):
            file.write_bytes(with_expiry(file.read_bytes(), authority, days * DAY))


@pytest.fixture(scope="module")
def config_home(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Start the packaged etcd as its installation does, and return the folder that the tests share."""
    for n in cluster.spec.numbers:
        drop_in = "/usr/lib/systemd/system/etcd.service.d/lab.conf"
        cluster.exec(n, "install", "-D", "-m", "644", "/dev/stdin", drop_in, text=NO_FALLOCATE)
        cluster.sh(n, "rm -rf /var/lib/etcd/*; install -d -o etcd /var/lib/etcd; systemctl daemon-reload")
    for n in (1, 2, 3):
        cluster.sh(n, "systemctl enable --now etcd")
    return tmp_path_factory.mktemp("config")


@pytest.fixture
def workstation(cluster: Lab, config_home: Path, monkeypatch: pytest.MonkeyPatch) -> Workstation:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(config_home))
    monkeypatch.setenv(PASSPHRASE_VARIABLE, PASSPHRASE)
    return Workstation(cluster)


@pytest.fixture
def ready(workstation: Workstation) -> Workstation:
    """The workstation of a cluster with three managers and a worker."""
    with workstation.session() as session:
        if (plan := workstation.plan(session, ALL_ROLES)).steps:
            session.executor.run(plan, Job("run"))
    return workstation


def test_packaged_etcd_with_keys_is_left_alone(cluster: Lab, workstation: Workstation) -> None:
    with workstation.session() as session:
        assert workstation.plan(session, ALL_ROLES).steps
        assert not paths.certificates_dir().exists()
        cluster.sh(2, "etcdctl put precious data")
        with pytest.raises(InvalidInput, match="node2 holds keys"):
            workstation.plan(session, ALL_ROLES)
        with pytest.raises(CommandFailed, match="etcd is in use"):
            session.executor.run(Plan("Outdated", cluster.name, (steps.disable_default_etcd("node2"),)), Job("run"))
    assert cluster.sh(2, "etcdctl del precious").stdout.strip() == "1"


@pytest.mark.long
def test_bootstrap_resumes_after_every_step(workstation: Workstation) -> None:
    workstation.set_up_step_by_step(TWO_MANAGERS)
    assert workstation.healthy_members() == 2


def test_exported_script_completes_the_cluster(cluster: Lab, workstation: Workstation) -> None:
    with workstation.session() as session:
        script = to_script(workstation.plan(session, ALL_ROLES), session.profile)
    cluster.hub("sh", "-c", f'nasclustergui() {{ {sys.executable} -m nasclustergui "$@"; }}\n{script}', timeout=400)
    assert workstation.healthy_members() == 3
    with workstation.session() as session:
        assert wait_until(lambda: len(session.require_manager(ETCD).read(Job("read")).registrations) == 4, 60)
        assert workstation.plan(session, ALL_ROLES).steps == ()
    for text in (script, paths.audit_file().read_text()):
        assert "PRIVATE KEY" not in text
        assert PASSPHRASE not in text
    anonymous = f"etcdctl --command-timeout=2s --endpoints=https://127.0.0.1:2379 --cacert={MEMBER_TLS_FILES.ca} get x"
    assert cluster.sh(1, anonymous, check=False).returncode


def test_status_warns_and_renewal_needs_no_restart(ready: Workstation) -> None:
    ready.set_expiry(5.5)
    status = ready.cli("status", status=None).stdout
    for owner in (ready.profile.etcd.endpoints[0], f"node4:{WORKER_FILES.cert}", ready.profile.etcd.cert):
        assert f"The certificate of {owner} expires in 5 days" in status
    ready.cli("certificates", "list", status=1)
    pids = ready.etcd_pids()
    renewal = ready.cli("certificates", "renew", "--yes", "--json")
    for url in ready.profile.etcd.endpoints:
        assert f"{url} serves the new certificate" in renewal.stdout
        with on_hub(ready.lab.name):
            assert fetch_served_certificate(url).not_after > time.time() + 700 * DAY
    assert ready.etcd_pids() == pids
    assert "The certificate of" not in ready.cli("status", status=None).stdout
    listed = json.loads(ready.cli("certificates", "list", "--json").stdout)["certificates"]
    assert [file["use"] for file in listed if file["use"] != "ca"] == [*["member"] * 3, "heartbeat", "workstation"]


@pytest.mark.long
def test_window_renews_expired_certificates(cluster: Lab, ready: Workstation) -> None:
    ready.set_expiry(-1)
    cluster.sh(3, "systemctl restart --no-block etcd")
    with WindowWithoutEtcd.on(cluster, ready.file) as app:
        assert "client.crt has expired" in app.controller.state.read_errors["etcd"].hint
        app.workspace.run_action("config.access:certificates")
        pane = app.frame.findChild(CertificatesPane)
        app.wait(lambda: pane.inventory_query.value, "the certificate files")
        app.click(pane.buttons["renew"])
        app.wait(app.dialogs, "the renewal dialog")
        app.click(app.dialogs()[0].review_button)
        app.finish(app.agree(app.plan()))
        app.wait_ready()
        app.wait(lambda: app.controller.state.states_by_subsystem["etcd"].quorum.online_voters == 3, "all members")


class WindowWithoutEtcd(App):
    def wait_open(self) -> None:
        self.wait(lambda: "etcd" in self.controller.state.read_errors, "etcd's error")


@pytest.mark.long
@pytest.mark.parametrize("days", [5.5, -1])
def test_ca_is_renewed(cluster: Lab, ready: Workstation, days: float) -> None:
    ready.set_expiry(days, ca=True)
    if days < 0:
        for n in (1, 2, 3):
            cluster.sh(n, "systemctl stop etcd && systemctl start --no-block etcd")  # A leader takes seconds to stop.
        assert "--ca" in ready.cli("certificates", "renew", "--yes", status=2).stderr
    else:
        assert f"{ready.profile.etcd.ca} expires in 5 days" in ready.cli("status", status=None).stdout
    pids = ready.etcd_pids()
    ready.cli("certificates", "renew", "--ca", "--yes")
    assert not set(pids) & set(ready.etcd_pids())
    assert ready.healthy_members() == 3
    ready.cli("certificates", "list")


@pytest.mark.long
def test_member_that_is_restarting_gets_the_renewed_ca(cluster: Lab, ready: Workstation) -> None:
    """The member is still stopping when it is read, and then starts with the expired CA."""
    ready.set_expiry(-1, ca=True)
    slow_stop = "[Service]\nTimeoutStopSec=600\nExecStop=sh -c 'until [ -e /run/may-stop ]; do sleep 0.2; done'\n"
    cluster.exec(3, "mkdir", "-p", "/run/systemd/system/etcd.service.d")
    cluster.exec(3, "tee", "/run/systemd/system/etcd.service.d/slow-stop.conf", text=slow_stop)
    cluster.sh(3, "systemctl daemon-reload && systemctl restart --no-block etcd")
    with ready.session() as session:
        inventory = read_inventory(session.nodes, session.profile, Job("read"))
        assert cluster.sh(3, "systemctl is-active etcd; touch /run/may-stop").stdout == "deactivating\n"
        assert wait_until(lambda: cluster.sh(3, "systemctl is-active etcd; true").stdout.startswith("activ"), 120)
        pids = ready.etcd_pids()
        session.executor.run(plan_renew(inventory, session.profile, include_ca=True), Job("renew"))
    assert not set(pids) & set(ready.etcd_pids())
    assert ready.healthy_members() == 3


@pytest.mark.long
def test_second_administrator_logs_in(ready: Workstation, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    ready.cli("certificates", "add-admin", "anna", str(tmp_path / "nas"), "--yes")
    home = tmp_path / "anna"
    shutil.move(tmp_path / "nas", home / "nas")
    monkeypatch.setenv("HOME", str(home))
    assert sorted(os.listdir(home / "nas")) == ["ca.crt", "client.crt", "client.key", "profile.toml"]
    assert certificates.parse_certificate((home / "nas/client.crt").read_bytes()).subject == "anna"
    role = ready.cli("--cluster", "~/nas/profile.toml", "etcd", "get", "/cluster/nodes/node1/role")
    assert "manager" in role.stdout


@pytest.mark.long
def test_join_and_promotion_use_the_stored_ca(ready: Workstation) -> None:
    ready.cli("node", "heartbeat", "remove", "node4", "--yes")
    ready.cli("node", "join", "node4", "--yes")
    ready.cli("node", "promote", "node4", "--yes")
    assert ready.healthy_members() == 4
    ready.cli("node", "demote", "node4", "--yes")


@pytest.mark.long
def test_added_manager_resumes_and_all_return_after_power_loss(cluster: Lab, ready: Workstation) -> None:
    roles = (NodeRole.MANAGER,) * 4
    ready.set_up_step_by_step(roles)
    for n in cluster.spec.numbers:
        cluster.poweroff(n)
    for n in cluster.spec.numbers:
        cluster.poweron(n)
    with ready.session() as session:
        assert wait_until(lambda: not ready.plan(session, roles).steps, 120)
    assert ready.healthy_members() == 4
