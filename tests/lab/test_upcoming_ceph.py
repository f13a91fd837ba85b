"""Set up Debian testing's Ceph with a pool and a gateway, and rebuild a monitor's node. The tests run in order."""

import json
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.lost_nodes import restore
from tests.lab.services import ceph
from tests.lab.test_ceph_service_lifecycle import environment, s3_client  # noqa: F401

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {
    **CEPH_LAB,
    "os": "testing",
    "ceph": 0,
    "ceph_installed": True,
    "gluster": False,
    "balancers": 2,
    "blank_disks": 1,
    "disk_mb": ceph.OSD_MB,
}
RESTART = "ceph s3 gateway restart node2"


@pytest.fixture
def run(cluster: Lab) -> CommandLine:
    return CommandLine(cluster)


def on_node(lab: Lab, n: int, script: str) -> str:
    return lab.sh(n, script, timeout=WAIT_SECONDS).stdout


def test_setup_uses_the_new_type_of_key(cluster: Lab, run: CommandLine) -> None:
    output = run("add-service ceph --yes")
    key = ceph.query(cluster.spec, "auth", "get-key", "client.admin")["key"]
    assert key.startswith("Ag")
    assert key not in output
    assert [code for code in ceph.query(cluster.spec, "health")["checks"] if code.startswith("AUTH_")] == []


def test_pool_stores_an_object(cluster: Lab, run: CommandLine) -> None:
    ceph.run_commands(  # These save CPU time.
        cluster.spec,
        "config set osd osd_op_queue wpq",
        "config set global osd_pool_default_pg_autoscale_mode off",
        "config set global osd_pool_default_pg_num 2",
    )
    run("ceph osd add node1:sdb node2:sdb node3:sdb --yes")
    run("ceph pool create vms --pg-num 8 --yes")
    assert on_node(cluster, 2, "echo kept | rados -p vms put note - && rados -p vms get note -") == "kept\n"


def test_gateway_serves_a_bucket(cluster: Lab, run: CommandLine, tmp_path: Path) -> None:
    run("ceph s3 setup node1 node2 --virtual-ip 10.77.0.100/24 --yes")
    run("ceph s3 user create anna --yes")
    run("ceph s3 bucket create photos --owner anna --versioning on --yes")
    with s3_client(cluster, 2, tmp_path) as client:
        client.put_object(Bucket="photos", Key="kept", Body=b"object")
        assert client.get_object(Bucket="photos", Key="kept")["Body"].read() == b"object"


def test_bucket_of_an_account_names_its_owner(cluster: Lab, run: CommandLine) -> None:
    account = json.loads(on_node(cluster, 1, "radosgw-admin account create --account-name=office"))["id"]
    on_node(cluster, 1, f"radosgw-admin user create --uid=ben --display-name=Ben --account-id={account} --account-root")
    run("ceph s3 bucket create shared --owner ben --yes")
    assert account in run("ceph s3 bucket list")
    assert "belongs to an account" in run("ceph s3 bucket set shared --versioning on --yes", Exit.INVALID)


def test_gateway_restarts_only_while_haproxy_has_another(cluster: Lab, run: CommandLine) -> None:
    run("balancer maint ceph-s3 node1 --yes")
    assert "would lose its last server" in run(f"{RESTART} --dry-run", Exit.FAILED)
    run("balancer ready ceph-s3 node1 --yes")
    run(f"{RESTART} --yes")


def test_missing_certificate_is_reported_and_replaced(cluster: Lab, run: CommandLine) -> None:
    on_node(cluster, 1, "ceph config-key rm rgw/cert/nascluster")
    assert "ceph/s3/private-key" in [problem["key"] for problem in read_json(cluster, "status")["problems"]]
    assert "would not start again" in run(f"{RESTART} --yes", Exit.FAILED)
    run("ceph s3 setup --yes")
    assert "rgw/cert/nascluster" in ceph.query(cluster.spec, "config-key", "ls")


def test_node_with_a_monitor_is_rebuilt(cluster: Lab) -> None:
    cluster.reinstall(3)
    ceph.query(cluster.spec, "quorum_status")  # This waits for the election.
    restore(cluster, 3, 3)
    assert "node3" in ceph.query(cluster.spec, "quorum_status")["quorum_names"]
    assert on_node(cluster, 3, "rados -p vms get note -") == "kept\n"
