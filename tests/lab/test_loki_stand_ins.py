"""Setting up Loki and Alloy with stand-in packages. apt, systemd and the firewalls are real."""

import sys
from dataclasses import replace

import pytest

from nasclustergui.cluster.membership.lifecycle_steps import read_lifecycle_steps
from nasclustergui.core.errors import AlreadyInEffect, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.package_file import PackageFile
from nasclustergui.core.plan import Plan
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.machines import grafana_packages
from nasclustergui.machines.packages import install_packages
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.logs.drift import drifts
from nasclustergui.subsystems.logs.loki_setup import steps
from nasclustergui.subsystems.logs.loki_setup.model import LokiSpec
from nasclustergui.subsystems.logs.loki_setup.plans import plan_set_up_loki
from nasclustergui.subsystems.logs.loki_setup.read import read_loki_setup
from nasclustergui.subsystems.logs.read.reader import read_log_inventory
from tests.lab.cluster import Lab
from tests.lab.paths import node_address
from tests.lab.stand_in_packages import build_repository, copy_repository

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "bare": True, "disks": 0}
SPEC = LokiSpec("node1", node_address(1), storage_directory="/srv/logs")
LEFTOVERS = """find /etc /var/lib /usr/bin /srv/logs | grep -E 'loki|alloy|grafana|nascluster-packages'
grep -E 'loki|alloy' /etc/passwd /etc/group; true"""
NFTABLES = """echo 'table inet filter { chain input { type filter hook input priority 0; policy drop;
iif lo accept; ct state established accept; tcp dport 22 accept; }; }' > /etc/nftables.conf
systemctl enable --now nftables"""


@pytest.fixture(scope="module")
def fingerprint(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> str:
    """Put the repository on the nodes, and give node1 a file system for the logs."""
    folder = tmp_path_factory.mktemp("repository")
    key = build_repository(folder, tmp_path_factory.mktemp("work"))
    copy_repository(folder, cluster)
    cluster.sh(1, "mkdir /srv/logs /srv/small; mount -t tmpfs -o size=2G logs /srv/logs")
    cluster.sh(1, "mount -t tmpfs -o size=10M small /srv/small")
    return key


@pytest.fixture(autouse=True)
def repository(fingerprint: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(grafana_packages, "REPOSITORY_URL", "copy:/opt")
    monkeypatch.setattr(grafana_packages, "REPOSITORY_KEY", fingerprint)


def set_up(session: Session, spec: LokiSpec) -> None:
    state = read_loki_setup(session.nodes, Job("read"), read_all_firewalls=True)
    session.executor.run(plan_set_up_loki(state, spec, session.profile.name), Job("set up"))


def nas(cluster: Lab, *words: str) -> None:
    cluster.hub(sys.executable, "-m", "nasclustergui", "--cluster", str(cluster.profile_path), *words, timeout=400)


def remove(cluster: Lab) -> None:
    nas(cluster, "logs", "remove-loki", "--yes", "--confirm", cluster.name)
    assert [cluster.sh(n, LEFTOVERS).stdout for n in (1, 2)] == ["", ""]


def test_refusals_leave_nothing_behind(cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(grafana_packages, "REPOSITORY_KEY", "A" * 40)
    wrong = PackageFile("/opt/loki.deb", "0" * 64)
    for cause, spec in {
        "1 GiB": replace(SPEC, add_repository=True, storage_directory="/srv/small"),
        "not signed": replace(SPEC, add_repository=True),
        "does not have the SHA-256": replace(SPEC, loki_file=wrong, alloy_file=wrong),
    }.items():
        with pytest.raises(NasError) as refused:
            set_up(session, spec)
        assert cause in str(refused.value) + refused.value.details
    assert [cluster.sh(n, LEFTOVERS).stdout for n in (1, 2)] == ["", ""]


def test_stand_ins_from_the_repository_follow_the_membership(
    cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    spec = replace(SPEC, add_repository=True)
    set_up(session, spec)
    cluster.sh(1, "dpkg --install /opt/loki.deb /opt/alloy.deb")
    assert cluster.sh(1, "systemctl is-active loki alloy", check=False).stdout.split() == ["inactive"] * 2
    assert read_log_inventory(session.nodes["node1"]).loki_address == spec.address
    for event, is_member in ((LifecycleEvent.LEAVE, False), (LifecycleEvent.JOIN, True)):
        lifecycle = read_lifecycle_steps(session, "node2", event, Job("read"))
        session.executor.run(Plan(event, cluster.name, lifecycle.steps, locked_resources=("node",)), Job(event))
        connection = cluster.sh(2, f"timeout 4 bash -c ': </dev/tcp/{spec.address}/3100'", check=False)
        assert (connection.returncode == 0) is is_member
        assert bool(cluster.sh(2, LEFTOVERS).stdout) is is_member
    with pytest.raises(AlreadyInEffect):
        set_up(session, spec)
    cluster.sh(2, "systemctl stop nascluster-alloy")
    assert [drift.node for drift in drifts(None, None, session, Job("drift"))] == ["node2"]
    # Loki has earlier lines of node2, which must not count as a delivery.
    cluster.sh(2, "touch /run/stand-in-drops-lines")
    with monkeypatch.context() as patch:
        patch.setattr(steps, "DELIVERY_TIMEOUT", 3.0)
        with pytest.raises(PostconditionFailed, match="test line"):
            set_up(session, spec)
    cluster.sh(2, "rm /run/stand-in-drops-lines")
    set_up(session, spec)
    remove(cluster)


@pytest.mark.long
def test_expired_key_is_renewed_only_by_a_valid_one(cluster: Lab, session: Session) -> None:
    key = "/etc/apt/keyrings/nascluster-grafana.asc"
    set_up(session, replace(SPEC, add_repository=True))
    cluster.sh(2, f"cp /opt/expired.key {key}; mv /opt/gpg-full.key /opt/valid.key")
    (drift,) = drifts(None, None, session, Job("drift"))
    for download in ("/opt/expired.key", "/etc/hostname"):
        cluster.exec(2, "cp", download, "/opt/gpg-full.key")
        with pytest.raises(NasError):
            session.executor.run(drift.enforce_plan_factory(cluster.name), Job("renew"))
        cluster.exec(2, "cmp", "/opt/expired.key", key)
    cluster.sh(2, "mv /opt/valid.key /opt/gpg-full.key")
    session.executor.run(drift.enforce_plan_factory(cluster.name), Job("renew"))
    assert not list(drifts(None, None, session, Job("drift")))
    remove(cluster)


@pytest.mark.long
@pytest.mark.parametrize(
    ("firewall", "enable", "disable"),
    [
        ("nftables", NFTABLES, "systemctl disable --now nftables"),
        ("ufw", "ufw allow 22/tcp && ufw --force enable", "ufw disable; nft flush ruleset"),
        ("firewalld", "systemctl enable --now firewalld && firewall-cmd --reload", "systemctl disable --now firewalld"),
    ],
    ids=["nftables", "ufw", "firewalld"],
)
def test_stand_ins_from_files_behind_a_firewall(cluster: Lab, firewall: str, enable: str, disable: str) -> None:
    cluster.exec(1, *install_packages([firewall]).argv, timeout=300)
    cluster.sh(1, enable, timeout=180)
    options = ["--storage", SPEC.storage_directory]
    for name in ("loki", "alloy"):
        checksum, path = cluster.exec(1, "sha256sum", f"/opt/{name}.deb").stdout.split()
        options += [f"--{name}-file", path, f"--{name}-sha256", checksum.upper()]
    nas(cluster, "logs", "setup-loki", "node1", *options, "--yes")
    assert "dport 3100" in cluster.sh(1, "nft list ruleset").stdout
    remove(cluster)
    assert "dport 3100" not in cluster.sh(1, "nft list ruleset").stdout
    cluster.sh(1, disable)
