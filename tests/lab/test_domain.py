"""A cluster joins and leaves a real domain, and each fault is named. The tests run in order."""

import json
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.domain_controller import (
    MEMBER,
    OUTSIDER,
    REALM,
    WORKGROUP,
    DomainController,
    create_group_share,
    install,
)
from tests.lab.paths import SCRIPTS
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.shares import FLOATING_ADDRESSES, wait_for_ctdb
from tests.lab.smb_cluster import run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "joined": 2, "disks": 1, "etcd": False, "shares": True}
JOIN = ("share", "domain", "join", REALM.lower(), "--yes")
LEAVE = ("share", "domain", "leave", "--yes", "--confirm", REALM)
STATUS = ("share", "domain", "status")


@pytest.fixture(scope="module")
def controller(cluster: Lab) -> DomainController:
    controller = DomainController(cluster, 3)
    controller.provision()
    return controller


@contextmanager
def shares_unchanged(lab: Lab, *, may_restart: bool = False) -> Iterator[None]:
    script = "cat /etc/samba/smb.conf /etc/nsswitch.conf; ls /etc/ctdb/events/legacy"
    if not may_restart:
        script += "; systemctl show --property=MainPID smbd"
    before = [lab.sh(n, script).stdout for n in (1, 2)]
    yield
    assert [lab.sh(n, script).stdout for n in (1, 2)] == before
    assert_local_user_writes(lab)


@contextmanager
def fault(lab: Lab, n: int, cause: str, repair: str) -> Iterator[None]:
    lab.sh(n, cause)
    try:
        yield
    finally:
        lab.sh(n, repair)


def assert_local_user_writes(lab: Lab) -> None:
    for n in (1, 2):
        result = smbclient(lab, lab.address(n), "put /etc/hostname local")
        assert result.returncode == 0, result.stdout + result.stderr


def assert_status_reports(lab: Lab, text: str) -> None:
    def is_reported() -> bool:
        output = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "status", check=False, timeout=300).stdout
        print(output)
        return text in " ".join(output.split())

    assert wait_until(is_reported, 120, pause=2)


def test_join(cluster: Lab, controller: DomainController) -> None:
    controller.samba_tool("ou", "add", "OU=File Servers")
    output = run_app(cluster, *JOIN, *controller.login_options(), "--ou=File Servers", "--id-range=2000000-2999999")
    audit_log = run_app(cluster, "audit", "list", "--json")
    assert "Join the domain" in audit_log
    assert "%Admin" not in output + audit_log
    assert "CN=NAS,OU=File Servers" in controller.samba_tool("computer", "list", "--full-dn")
    create_group_share(cluster, "office")
    controller.assert_only_the_group_writes("office")
    assert controller.member_ids(1) == controller.member_ids(2) == "2001103\n2001105\n"
    assert_local_user_writes(cluster)
    assert "already a member" in run_app(cluster, *JOIN, "--ensure")


def test_change_log_names_the_domain_user(cluster: Lab, controller: DomainController) -> None:
    controller.smbclient(MEMBER, FLOATING_ADDRESSES[0], "office", "put /etc/hostname old; del old", kerberos=True)
    (change,) = json.loads(run_app(cluster, "share", "changes", "office", "--json"))["changes"]
    assert (change["user"], change["path"]) == (f"{WORKGROUP}\\{MEMBER}", "old")


def test_status_and_dns_update(cluster: Lab, controller: DomainController) -> None:
    cluster.sh(1, "net ads dns register nas.lab.test 10.77.0.11 --machine-pass")
    assert "does not resolve to exactly" in run_app(cluster, *STATUS, status=Exit.FAILED)
    run_app(cluster, "share", "domain", "update-dns", "--yes")
    nodes = json.loads(run_app(cluster, *STATUS, "--json"))["nodes"]
    assert [tuple(node["dns_addresses"]) for node in nodes] == [FLOATING_ADDRESSES] * 2
    assert {node[check] for node in nodes for check in ("connection", "trust", "login")} <= {"ok", "slow"}


def test_timer_renews_the_records(cluster: Lab, controller: DomainController) -> None:
    def ages_in_hours(*, older_by: int = 0) -> list[int]:
        script = (SCRIPTS / "dns_record_age.py").read_text()
        result = cluster.exec(controller.n, "/usr/bin/python3", "-c", script, "nas", str(older_by))
        return [int(age) for age in result.stdout.split()]

    cluster.sh(2, "systemctl is-active nascluster-dns.timer")
    controller.samba_tool("dns", "zoneoptions", controller.address, "lab.test", "--aging=1", "--machine-pass")
    ten_days = 240  # past the zone's no-refresh interval, but not yet scavenged
    ages_in_hours(older_by=ten_days)
    assert min(ages_in_hours()) >= ten_days
    cluster.sh(2, "systemctl start nascluster-dns", timeout=180)
    assert max(ages_in_hours()) <= 1, cluster.sh(2, "journalctl -u nascluster-dns").stdout
    records = controller.samba_tool("dns", "query", controller.address, "lab.test", "nas", "A", "--machine-pass")
    assert all(address in records for address in FLOATING_ADDRESSES)

    cluster.sh(2, "systemctl disable nascluster-dns.timer")
    assert "nascluster-dns.timer" in run_app(cluster, "cluster", "upgrade", "--dry-run")


def test_search(cluster: Lab, controller: DomainController) -> None:
    controller.samba_tool("group", "add", "Büro (Nord)")
    expected = {"büro (": ["@LAB\\Büro (Nord)"], "admin": ["LAB\\Administrator"], "*)(cn=*": []}
    for text, names in expected.items():
        found = json.loads(run_app(cluster, "share", "domain", "search", text, "--json"))
        assert [account["name"] for account in found] == names


def test_probes_name_their_causes(cluster: Lab, controller: DomainController) -> None:
    without_winbind = "sed -i.saved 's/ winbind//' /etc/nsswitch.conf"
    with fault(cluster, 2, without_winbind, "mv /etc/nsswitch.conf.saved /etc/nsswitch.conf"):
        assert_status_reports(cluster, "winbind is missing from /etc/nsswitch.conf on node2")
    controller.stop()
    try:
        assert_status_reports(cluster, "No domain controller of LAB.TEST")
    finally:
        controller.start()


def test_broken_trust_is_reported_and_repaired(cluster: Lab, controller: DomainController) -> None:
    controller.samba_tool("user", "disable", "NAS$")
    assert "join the domain again" in run_app(cluster, *STATUS, status=Exit.FAILED)
    run_app(cluster, *JOIN, *controller.login_options(), "--reuse-account")
    controller.assert_only_the_group_writes("office", FLOATING_ADDRESSES[:1])


def test_leave(cluster: Lab, controller: DomainController) -> None:
    with shares_unchanged(cluster):
        run_app(cluster, *LEAVE, *controller.login_options(OUTSIDER), status=Exit.FAILED)
    cluster.sh(1, "getent hosts nas.lab.test")
    run_app(cluster, *LEAVE, *controller.login_options())
    assert "NAS$" not in controller.samba_tool("computer", "list")
    cluster.sh(1, "! getent hosts nas.lab.test && ! grep LAB.TEST /etc/samba/smb.conf")
    assert controller.smbclient(MEMBER, FLOATING_ADDRESSES[0], "office", "ls").returncode
    assert_local_user_writes(cluster)


def test_each_obstacle_is_named_and_changes_nothing(cluster: Lab, controller: DomainController) -> None:
    def refusal() -> str:
        return run_app(cluster, *JOIN, *controller.login_options(), status=Exit.INVALID)

    install(cluster, 2, "libfaketime")
    wrong_dns = "cp /etc/resolv.conf /root; echo nameserver 10.77.0.11 >/etc/resolv.conf"
    wrong_clock = "echo +900 >/etc/faketimerc; echo /usr/lib/*/faketime/libfaketime.so.1 >/etc/ld.so.preload"
    with shares_unchanged(cluster):
        output = run_app(cluster, *JOIN, *controller.login_options(password="Mistyped-1"), status=Exit.FAILED)
        assert "The domain has rejected the user name or the password" in output
        assert "Failed to join" in run_app(cluster, *JOIN, *controller.login_options(OUTSIDER), status=Exit.FAILED)
        output = run_app(cluster, "share", "domain", "join", "typo.lab.test", "--dry-run", status=Exit.INVALID)
        assert "knows no domain controller of TYPO.LAB.TEST" in output
        with fault(cluster, 2, wrong_dns, "cp /root/resolv.conf /etc"):
            assert "DNS gives no answer at 10.77.0.11" in refusal()
        with fault(cluster, 2, wrong_clock, "rm /etc/ld.so.preload"):
            assert "node2: The clock differs" in refusal()
        with fault(cluster, 2, "ip rule add dport 88 prohibit", "ip rule del dport 88 prohibit"):
            assert "does not respond on 88/tcp" in refusal()
        controller.stop()
        try:
            assert "Check that the domain controllers are running" in refusal()
        finally:
            controller.start()


def test_failure_on_the_last_node_is_rolled_back(cluster: Lab, controller: DomainController) -> None:
    """The DNS name still belongs to the account that was deleted when the cluster left."""
    broken_winbind = fault(cluster, 2, "systemctl mask --runtime winbind", "systemctl unmask --runtime winbind")
    with shares_unchanged(cluster, may_restart=True), broken_winbind:
        output = run_app(cluster, *JOIN, *controller.login_options(), status=Exit.FAILED)
        assert "masked" in output, output
    assert "NAS$" not in controller.samba_tool("computer", "list")
    wait_for_ctdb(cluster.spec)


def test_account_of_another_server_is_not_taken_over(cluster: Lab, controller: DomainController) -> None:
    controller.samba_tool("computer", "add", "NAS")
    assert "--reuse-account" in run_app(cluster, *JOIN, *controller.login_options(), status=Exit.FAILED)
