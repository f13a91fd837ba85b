"""Change addresses and a name in a cluster that the setup has made. The tests build on each other."""

import pytest

from tests.lab.address_changes import apply
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.nut import add_nut_source
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import WritingClient
from tests.lab.test_setup_services import ONLY_SSH

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1}


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    cluster.sh(2, "apt-get update && apt-get install -y nftables", timeout=300)
    cluster.exec(2, "tee", "/etc/nftables.conf", text=ONLY_SSH)
    cluster.sh(2, "systemctl enable --now nftables")
    workstation = Workstation(cluster, tmp_path_factory.mktemp("workstation"))
    services = {"volume": "data", "smb_addresses": list(FLOATING_ADDRESSES), "prometheus": True, "logs": True}
    workstation.describe(MANAGERS, storage={"client_networks": ["10.79.0.0/24"]}, services=services)
    workstation.setup("--yes")
    password = workstation.folder / "password"
    password.touch(0o600)
    password.write_text(SMB_PASSWORD)
    apply(workstation, "share", "user", "create", SMB_USER, "--password-file", str(password))
    apply(workstation, "share", "create", SHARE, "data")
    add_nut_source(cluster)
    cluster.sh(2, "mkdir -p /etc/nut && echo 'ups.status: OL' >/etc/nut/lab.dev")
    apply(workstation, "cluster", "ups", "setup", "--node=nas2", "--driver=dummy-ups", "--port=lab.dev")
    return workstation


def assert_unused(lab: Lab, pattern: str) -> None:
    for n in lab.spec.numbers:
        search = (
            "grep",
            "-rwE",
            "--exclude=*~",
            "--exclude=*.before*",
            f"^[^#]*{pattern}",
            "/etc",
            "/var/lib/glusterd",
        )
        assert lab.exec(n, *search, check=False).stdout == ""


def test_the_first_node_moves(cluster: Lab, workstation: Workstation) -> None:
    with WritingClient(cluster, FLOATING_ADDRESSES[0]) as client:
        client.wait_for_writes(2)
        cluster.change_address(1, "10.77.0.21")
        client.wait_for_writes()
        with WritingClient(cluster, FLOATING_ADDRESSES[1]) as during_plan:
            apply(workstation, "node", "change-address", "nas1=10.77.0.21")
    print(f"Longest outage during the plan: {during_plan.longest_outage():.1f} s")
    assert not client.lost_files()
    assert not during_plan.lost_files()
    assert_unused(cluster, r"10\.77\.0\.11")
    lock_is_free = (
        "import fcntl; fcntl.lockf(open('/srv/gluster/data/.ctdb/lock', 'r+'), fcntl.LOCK_EX | fcntl.LOCK_NB)"
    )
    assert "BlockingIOError" in cluster.exec(1, "python3", "-c", lock_is_free, check=False).stderr
    workstation.wait_until_healthy()


def test_all_nodes_boot_with_new_addresses(cluster: Lab, workstation: Workstation) -> None:
    numbers = cluster.spec.numbers
    with WritingClient(cluster, FLOATING_ADDRESSES[0]) as client:
        client.wait_for_writes(2)
    for n in numbers:
        cluster.poweroff(n)
        cluster.change_address(n, f"10.77.0.3{n}")
    for n in numbers:
        cluster.poweron(n)
        # The lab does not propagate mounts, so a sandboxed service misses those that appear after its start.
        cluster.sh(n, "systemctl start bricks-sdb.mount && systemctl try-restart nascluster-exporter")
    apply(workstation, "node", "change-address", *(f"nas{n}={cluster.address(n)}" for n in numbers))
    assert not client.lost_files()
    assert_unused(cluster, r"10\.77\.0\.[12][123]")
    allowed = cluster.sh(1, "gluster volume get data auth.allow").stdout.split()[-1]
    assert allowed == "10.77.0.31,10.77.0.32,10.77.0.33,10.79.0.*"
    assert "ups@10.77.0.32" in cluster.exec(3, "cat", "/etc/nut/upsmon.conf").stdout
    workstation.wait_until_healthy()


def test_rename(cluster: Lab, workstation: Workstation) -> None:
    apply(workstation, "node", "rename", "nas2", "attic")
    assert '"attic"' in cluster.sh(1, "cat /etc/prometheus/nascluster-prometheus/targets.json").stdout
    workstation.wait_until_healthy()
    cluster.sh(1, "test -s /var/log/nascluster/attic/journal.log")
    assert " attic\n" in cluster.exec(1, "cat", "/var/lib/nascluster/wake-on-lan").stdout
