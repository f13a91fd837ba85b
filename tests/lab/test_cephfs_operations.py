"""CephFS on the command line: its life cycle, a file system made with Ceph's own tools, and faults."""

import pytest

from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json, run_cli
from tests.lab.cephfs_client import active_node, change, check_life_cycle
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB


def test_life_cycle(cluster: Lab) -> None:
    check_life_cycle(cluster)


@pytest.fixture(scope="module")
def foreign(cluster: Lab) -> Lab:
    """A file system with two ranks, a standby-replay server, an erasure-coded data pool and a subvolume."""
    change(cluster, "mds create node1 node2 node3 --ensure")
    ceph.run_commands(
        cluster.spec,
        "osd pool create meta 8",
        "osd pool create data 8",
        "osd erasure-code-profile set small k=2 m=1",
        "osd pool create cold 8 8 erasure small",
        "osd pool set cold allow_ec_overwrites true",
        "fs new files meta data",
        "fs add_data_pool files cold",
    )
    ceph.wait_until_clean(cluster.spec)
    change(cluster, "set files --max-mds 2 --standby-replay on")
    cluster.exec(1, "ceph", "fs", "subvolume", "create", "files", "db", "--size=5000000", timeout=WAIT_SECONDS)
    return cluster


def critical_status(lab: Lab) -> str:
    status = run_cli(lab, "status", check=False).stdout
    assert "Critical." in status.splitlines()[0], status
    return status


def wait_until_probes_succeed(lab: Lab) -> None:
    assert wait_until(lambda: not run_cli(lab, "probe", check=False).returncode, WAIT_SECONDS, pause=3)


def test_foreign_file_system_is_read(foreign: Lab) -> None:
    wait_until_probes_succeed(foreign)
    shown = read_json(foreign, "ceph fs show files")
    assert shown["pools"] == ["meta", "data", "cold"]
    assert sorted(server["status"] for server in shown["servers"]) == ["active", "active", "standby-replay"]
    [subvolume] = [directory for directory in shown["directories"] if directory["max_bytes"]]
    assert subvolume["path"].startswith("/volumes/_nogroup/db")
    refusal = run_cli(foreign, f"ceph fs dir set files:{subvolume['path']} --max-bytes 0 --yes", check=False)
    assert "ceph fs subvolume" in refusal.stderr


def test_hung_server_is_critical_and_mounts_do_not_pile_up(foreign: Lab) -> None:
    def own_processes() -> int:
        return int(foreign.exec(1, "pgrep", "--count", "--full", "[-]-operation=", check=False).stdout)

    def blocklisted() -> set[str]:
        return {entry["address"] for entry in read_json(foreign, "ceph fs client list --blocklisted")}

    evicted_by_earlier_tests = blocklisted()
    node = active_node(foreign)
    ceph.run_commands(foreign.spec, "config set global mds_beacon_grace 3600")
    foreign.exec(node, "systemctl", "kill", "--signal=STOP", f"ceph-mds@node{node}")
    try:
        for _attempt in range(2):
            assert "CephFS files" in critical_status(foreign)
        assert wait_until(lambda: own_processes() <= 2, WAIT_SECONDS, pause=1)  # One probe and one listing
    finally:
        foreign.exec(node, "systemctl", "kill", "--signal=CONT", f"ceph-mds@node{node}")
        ceph.run_commands(foreign.spec, "config rm global mds_beacon_grace")
    assert wait_until(lambda: not own_processes(), WAIT_SECONDS, pause=1)
    assert "nascluster" not in str(ceph.query(foreign.spec, "tell", "mds.files:0", "session", "ls"))
    assert blocklisted() <= evicted_by_earlier_tests


def test_failed_file_system_is_critical(foreign: Lab) -> None:
    ceph.run_commands(foreign.spec, "fs fail files")
    try:
        assert "CephFS files is unavailable" in critical_status(foreign)
    finally:
        ceph.run_commands(foreign.spec, "fs set files joinable true")
    wait_until_probes_succeed(foreign)


def test_full_pool_is_critical(foreign: Lab) -> None:
    def is_full() -> bool:
        pools = ceph.query(foreign.spec, "osd", "dump")["pools"]
        return any("full" in pool["flags_names"] for pool in pools)

    foreign.exec(1, "rados", "--pool=data", "put", "filler", "/etc/passwd")
    ceph.run_commands(foreign.spec, "osd pool set-quota data max_objects 1")
    try:
        assert wait_until(is_full, WAIT_SECONDS, pause=2)
        assert "pool data has reached its quota" in critical_status(foreign)
    finally:
        ceph.run_commands(foreign.spec, "osd pool set-quota data max_objects 0")


def test_read_only_server_and_damaged_rank_are_critical(foreign: Lab) -> None:
    """This destroys the file system, so it comes last."""

    def has_check(code: str) -> bool:
        return code in ceph.query(foreign.spec, "health")["checks"]

    node = active_node(foreign)
    foreign.exec(node, "ceph", "daemon", f"mds.node{node}", "force_readonly")
    assert wait_until(lambda: has_check("MDS_READ_ONLY"), WAIT_SECONDS, pause=2)
    assert "CephFS files is read-only" in critical_status(foreign)
    ceph.run_commands(foreign.spec, "fs fail files")
    foreign.exec(1, "rados", "--pool=meta", "put", "200.00000000", "/etc/passwd")  # The journal's header
    ceph.run_commands(foreign.spec, "fs set files joinable true")
    assert wait_until(lambda: has_check("MDS_DAMAGE"), WAIT_SECONDS, pause=2)
    assert "Damaged" in run_cli(foreign, "ceph fs list").stdout
    assert "ceph/check/MDS_DAMAGE" not in [problem["key"] for problem in read_json(foreign, "status")["problems"]]
    assert "CephFS files is unavailable" in critical_status(foreign)
