"""A failover volume beside GlusterFS shares gets its own name in a real domain. The tests run in order.

The kernel's RBD client is a stand-in (scripts/stand_in_rbd.sh).
"""

import json

import pytest

from tests.lab.cluster import Lab
from tests.lab.domain_controller import GROUP, MEMBER, REALM, WORKGROUP, DomainController
from tests.lab.failover_cluster import CEPH_LAB
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, SIZE, VOLUME
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB | {"nodes": 4, "joined": 3, "gluster": True, "disks": 1, "shares": True}
SHARE = "projects"
NAME = "nas-fast.lab.test"
NEW_ADDRESS = "10.77.0.211"


@pytest.fixture(scope="module")
def controller(cluster: Lab) -> DomainController:
    run_app(cluster, "failover-volume", "create", VOLUME, f"--size={SIZE}", f"--address={ADDRESS}", "--yes")
    controller = DomainController(cluster, 4)
    controller.provision()
    run_app(cluster, "share", "domain", "join", REALM.lower(), *controller.login_options(), "--yes")
    run_app(cluster, "share", "create", SHARE, VOLUME, "--user", f"@{WORKGROUP}\\{GROUP}", "--yes")
    return controller


def resolve(lab: Lab, name: str) -> set[str]:
    lines = lab.exec(1, "getent", "-s", "dns", "ahostsv4", f"{name}.", check=False).stdout.splitlines()
    return {line.split()[0] for line in lines}


def writes_with_kerberos(controller: DomainController, server: str) -> bool:
    """The workstation does not use the domain's DNS, so a node resolves the name."""
    (address,) = resolve(controller.lab, NAME) or {ADDRESS}
    result = controller.smbclient(MEMBER, address, SHARE, "put /etc/hostname file", kerberos=True, server=server)
    print(result.stdout, result.stderr)
    return result.returncode == 0


def passing_probes(lab: Lab) -> set[str]:
    result = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "probe", "--json", check=False, timeout=300)
    probes = (probe for endpoint in json.loads(result.stdout)["endpoints"] for probe in endpoint["probes"])
    return {probe["target"] for probe in probes if probe["result"] in ("ok", "slow")}


def test_name_of_another_machine_is_not_taken(cluster: Lab, controller: DomainController) -> None:
    record = (controller.address, REALM.lower(), "nas-fast", "A", "10.77.0.99", "--machine-pass")
    controller.samba_tool("dns", "add", *record)
    output = run_app(cluster, "failover-volume", "register", VOLUME, *controller.login_options(), "--yes", status=1)
    controller.samba_tool("dns", "delete", *record)
    assert "already resolves to 10.77.0.99" in output
    assert not writes_with_kerberos(controller, NAME)


def test_user_logs_in_with_kerberos_by_the_name_that_is_shown(cluster: Lab, controller: DomainController) -> None:
    for _repetition in range(2):
        run_app(cluster, "failover-volume", "register", VOLUME, *controller.login_options(), "--yes")
    assert f"Windows: \\\\{NAME}\\{SHARE}" in run_app(cluster, "share", "show", SHARE)
    assert resolve(cluster, NAME) == {ADDRESS}
    assert ADDRESS not in resolve(cluster, "nas.lab.test")
    assert writes_with_kerberos(controller, NAME)
    run_app(cluster, "failover-volume", "move", VOLUME, "--yes")
    assert writes_with_kerberos(controller, "nas-fast")


def test_probes_and_renewal_cover_the_name(cluster: Lab, controller: DomainController) -> None:
    cluster.exec(1, "sh", "/usr/local/lib/nascluster-dns/renew_dns.sh")
    run_app(cluster, "probe", "setup", "--yes")
    expected = {f"Kerberos for {NAME}", f"The DNS name {NAME}", f"Volume {VOLUME} over SMB at {ADDRESS}"}
    assert wait_until(lambda: expected <= passing_probes(cluster), 300), passing_probes(cluster)


def test_name_follows_the_address(cluster: Lab, controller: DomainController) -> None:
    run_app(cluster, "failover-volume", "move", VOLUME, f"--address={NEW_ADDRESS}", "--yes")
    assert resolve(cluster, NAME) == {NEW_ADDRESS}
    assert writes_with_kerberos(controller, NAME)


def test_name_is_removed_with_the_membership(cluster: Lab, controller: DomainController) -> None:
    run_app(cluster, "share", "domain", "leave", *controller.login_options(), "--yes", "--confirm", REALM)
    assert resolve(cluster, NAME) == set()
    assert NAME not in cluster.exec(1, "net", "conf", "list").stdout
