"""The first login and the setup checks on bare Debian 13 machines with real faults."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cluster.setup.checks.model import CheckReport, SetupCheck
from nasclustergui.cluster.setup.checks.read import check_machines
from nasclustergui.cluster.setup.description import (
    ClusterDescription,
    MachineDescription,
    ServicesDescription,
    StorageDescription,
)
from nasclustergui.cluster.setup.login import SetupCredentials, log_in
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeRole, SshDefaults
from nasclustergui.local.credentials import Credentials
from nasclustergui.session.session import Session
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "storage_network": True, "authorized_key": False}
MACHINES = tuple(MachineDescription(f"nas{n}", f"10.77.0.1{n}", NodeRole.MANAGER) for n in (1, 2, 3))
DESCRIPTION = ClusterDescription("office", MACHINES, storage=StorageDescription("10.78.0.0/24"))


class TypedPasswords(Credentials):
    """Answers the password prompts in order."""

    def __init__(self, *passwords: str) -> None:
        self.remaining = list(passwords)

    def password(self, user: str, host: str) -> Secret | None:
        return Secret(self.remaining.pop(0)) if self.remaining else None


@pytest.fixture(autouse=True)
def _on_hub(cluster: Lab) -> Iterator[None]:
    with on_hub(cluster.name):
        yield


@contextmanager
def fault(cluster: Lab, node: int, cause: str, repair: str) -> Iterator[None]:
    cluster.sh(node, cause)
    try:
        yield
    finally:
        cluster.sh(node, repair)


def check(*, confirms: bool = True, password: str = "lab-root", **changes: Any) -> CheckReport:
    description = replace(DESCRIPTION, **changes)
    credentials = SetupCredentials(TypedPasswords(password))
    with closing(Session(description.ssh_only_profile, credentials)) as session:
        errors = log_in(description, session.nodes, credentials, Job(""), lambda _key: confirms)
        return check_machines(description, session.nodes, Job(""), errors)


def obstacles(report: CheckReport) -> set[str]:
    return {f"{finding.node}: {finding.text}" for finding in report.blocking_findings}


def test_fresh_machines_pass() -> None:
    report = check(services=ServicesDescription(virtual_ip="10.77.0.100/24"))
    assert obstacles(report) == set()
    assert {finding.severity for finding in report.findings if finding.check is SetupCheck.NETWORK} == {Severity.OK}
    assert report.machines["nas2"].storage_address == "10.78.0.12"


def test_only_the_described_host_key_is_trusted_without_asking(cluster: Lab) -> None:
    fingerprint = cluster.sh(1, "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key").stdout.split()[1]
    machines = (
        replace(MACHINES[0], fingerprint=fingerprint),
        replace(MACHINES[1], fingerprint="SHA256:" + "A" * 43),
        MACHINES[2],
    )
    report = check(confirms=False, machines=machines)
    wrong, unknown = report.blocking_findings
    assert list(report.machines) == ["nas1"]
    assert "not the one in the cluster description" in wrong.text
    assert isinstance(unknown.error, HostKeyUnknown)


def test_missing_sudo_names_the_remedy(cluster: Lab) -> None:
    with fault(cluster, 1, "mv /usr/bin/sudo /usr/bin/sudo.away", "mv /usr/bin/sudo.away /usr/bin/sudo"):
        (finding,) = check(password="lab-admin", ssh=SshDefaults(user="admin"), machines=MACHINES[:2]).blocking_findings
    assert "install sudo and add admin" in finding.remedy


def test_key_replaces_the_passwords_and_keeps_other_keys(cluster: Lab) -> None:
    cluster.sh(
        1, "runuser -u admin -- sh -c 'cd ~admin && mkdir -p .ssh && printf \"# no newline\" > .ssh/authorized_keys'"
    )
    description = replace(DESCRIPTION, ssh=SshDefaults(user="admin"))
    credentials = SetupCredentials(TypedPasswords("lab-admin", "different"))
    cluster.sh(3, "echo admin:different | chpasswd")
    with closing(Session(description.ssh_only_profile, credentials)) as session:
        assert log_in(description, session.nodes, credentials, Job(""), lambda _key: True) == {}
        plan = Plan("Install keys", "office", prepare_ssh_key_steps(session, credentials))
        assert [step.command.argv[0] for step in plan.steps] == ["ssh-keygen", *["ssh-copy-id"] * 3]
        session.executor.run(plan, Job(""))
        assert prepare_ssh_key_steps(session, credentials) == ()
    key = (Path.home() / ".ssh/id_ed25519.pub").read_text().strip()
    assert cluster.sh(1, "cat ~admin/.ssh/authorized_keys").stdout == f"# no newline\n{key} nasclustergui\n"


def test_jumbo_frames_that_the_switch_drops(cluster: Lab) -> None:
    with fault(cluster, 1, "ip link set eth1 mtu 9000", "ip link set eth1 mtu 1500"):
        assert "nas1: Packets of 9000 bytes do not reach nas2 at 10.78.0.12" in obstacles(check())


def test_unplugged_storage_network(cluster: Lab) -> None:
    with fault(cluster, 2, "ip link set eth1 down", "ip link set eth1 up"):
        found = obstacles(check())
    assert {text[:4] for text in found if "annot reach" in text} == {"nas1", "nas2", "nas3"}


def test_virtual_ip_of_another_machine() -> None:
    report = check(services=ServicesDescription(virtual_ip="10.77.0.14/24"))
    assert "nas1: The virtual IP 10.77.0.14 is already in use" in obstacles(report)


def test_machine_listed_twice_under_a_dynamic_address(cluster: Lab) -> None:
    address = "10.77.0.91/24 dev eth0"
    with fault(cluster, 1, f"ip address add {address} valid_lft 900 preferred_lft 900", f"ip address del {address}"):
        report = check(machines=(*MACHINES, MachineDescription("nas4", "10.77.0.91")))
    assert "nas4: 10.77.0.91 is also an address of nas1" in obstacles(report)
    assert [finding.node for finding in report.findings if "dynamically" in finding.text] == ["nas4"]


def test_port_in_use(cluster: Lab) -> None:
    with fault(
        cluster, 3, "systemd-run --unit other /usr/sbin/sshd -D -o ListenAddress=0.0.0.0:2380", "systemctl stop other"
    ):
        assert obstacles(check()) == {"nas3: Port 2380 is in use by sshd"}
