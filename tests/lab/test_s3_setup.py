"""Set up S3 on Ceph 16. The long tests continue with the endpoint of the first."""

import json
from pathlib import Path

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.local import certificates
from tests.lab import s3_endpoint
from tests.lab.ceph_reading import CEPH_LAB, read_json, run_cli
from tests.lab.ceph_window import TIMEOUT
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.s3_endpoint import VIRTUAL_IP, check_round_trips, s3_client
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB
URL = f"https://{VIRTUAL_IP}"


@pytest.fixture(autouse=True)
def environment(monkeypatch: pytest.MonkeyPatch) -> None:
    s3_endpoint.use_test_environment(monkeypatch)


def recorded_root(lab: Lab, folder: Path) -> Path:
    listing = json.loads(run_cli(lab, "ceph s3 gateway list --json").stdout)
    (folder / "root.crt").write_text(listing["certificate"]["root"])
    return folder / "root.crt"


def wait_until_whole(lab: Lab) -> None:
    """Wait until the cluster has recovered from an unplugged node."""
    assert wait_until(lambda: ceph.query(lab.spec, "osd", "stat")["num_up_osds"] == 3, TIMEOUT, pause=2)
    assert wait_until(lambda: s3_endpoint.holds_virtual_ip(lab, 2), TIMEOUT, pause=1)


def test_bucket_outlasts_the_holder_of_the_virtual_ip(cluster: Lab, tmp_path: Path) -> None:
    s3_endpoint.check_setup_and_failover(cluster, tmp_path)


def test_hung_gateway_is_reported_and_gets_no_clients(cluster: Lab, tmp_path: Path) -> None:
    wait_until_whole(cluster)
    with s3_client(cluster, URL, recorded_root(cluster, tmp_path)) as client:
        cluster.exec(3, "systemctl", "kill", "--signal=STOP", "ceph-radosgw@rgw.nascluster.node3")
        try:
            check_round_trips(client, "hung")
            status = run_cli(cluster, "status", check=False)
        finally:
            cluster.exec(3, "systemctl", "kill", "--signal=CONT", "ceph-radosgw@rgw.nascluster.node3")
    assert "rgw.nascluster.node3" in status.stdout or "gateway on node3" in status.stdout, status.stdout


def test_gateway_that_is_cut_off_from_the_osds_is_named(cluster: Lab) -> None:
    """HAProxy's check passes, so the gateway keeps getting clients, also once the manager has dropped it."""
    rule = "OUTPUT -p tcp --dport 6800:7300 -j DROP"
    titles = []

    def is_named() -> bool:
        problems = read_json(cluster, "status")["problems"]
        titles[:] = [problem["title"] for problem in problems]
        named = [problem for problem in problems if "those that need the OSDs hang" in str(problem)]
        print(named, titles)
        return [(each["severity"], "rgw.nascluster.node3" in each["title"]) for each in named] == [("critical", True)]

    run_cli(cluster, "probe setup --yes")
    ceph.run_commands(cluster.spec, "osd set noout")
    cluster.sh(3, f"systemctl stop ceph-osd@2 && iptables -A {rule}", timeout=TIMEOUT)
    try:
        assert wait_until(is_named, TIMEOUT, pause=2), titles
        assert wait_until(lambda: is_named() and "The S3 gateway on node3 is not running" in titles, TIMEOUT, pause=5)
    finally:
        cluster.sh(3, f"iptables -D {rule}; systemctl start ceph-osd@2", timeout=TIMEOUT)
        ceph.run_commands(cluster.spec, "osd unset noout")
    wait_until_whole(cluster)
    assert wait_until(lambda: not run_cli(cluster, "probe", check=False).returncode, TIMEOUT, pause=2)
    [endpoint] = [each for each in read_json(cluster, "probe")["endpoints"] if each["key"] == "ceph/s3"]
    assert endpoint["level"] == "round-trip"
    run_cli(cluster, "probe remove --yes")


def test_interrupted_change_to_own_certificate_is_finished(cluster: Lab, tmp_path: Path) -> None:
    passphrase = Secret("of the other CA")
    ca_key = certificates.create_encrypted_key(passphrase)
    ca = certificates.create_authority("Other CA", ca_key, lifetime_seconds=1e8, passphrase=passphrase)
    own = certificates.issue_certificate(ca, ca_key, "s3", [VIRTUAL_IP], lifetime_seconds=1e7, passphrase=passphrase)
    (tmp_path / "ca.crt").write_bytes(ca)
    (tmp_path / "own.pem").write_bytes((own.certificate + own.key).replace(b"\n", b"\r\n"))
    command = f"ceph s3 setup node1 --certificate {tmp_path}/own.pem --ca {tmp_path}/ca.crt --yes"
    cluster.exec(1, "systemctl", "mask", "ceph-radosgw@rgw.nascluster.node1")
    failed = run_cli(cluster, command, check=False)
    assert "masked" in failed.stdout + failed.stderr
    cluster.exec(1, "systemctl", "unmask", "ceph-radosgw@rgw.nascluster.node1")
    finished = run_cli(cluster, "ceph s3 setup --yes")
    assert finished.stdout.count(". Restart rgw.nascluster.node2 (node2): done") == 1
    assert json.loads(run_cli(cluster, f"{command} --ensure --json").stdout)["changed"] is False
    key_line = own.key.decode().splitlines()[1]
    assert key_line not in failed.stdout + failed.stderr
    assert not cluster.exec(1, "grep", "-rlF", "--", key_line, "/var/log", "/run", "-Dskip", check=False).stdout
    with s3_client(cluster, URL, tmp_path / "ca.crt") as client:
        check_round_trips(client, "own-certificate")


def test_gateway_of_a_lost_node_is_removed(cluster: Lab, tmp_path: Path) -> None:
    with s3_client(cluster, URL, recorded_root(cluster, tmp_path)) as client, s3_endpoint.unplugged(cluster, 3):
        check_round_trips(client, "without-node3")
        run_cli(cluster, "ceph s3 gateway remove node3 --yes")
        check_round_trips(client, "removed")
    wait_until_whole(cluster)
    assert "A removed S3 gateway is still enabled on node3" in run_cli(cluster, "status", check=False).stdout
    cluster.exec(3, "systemctl", "disable", "--now", "ceph-radosgw@rgw.nascluster.node3", timeout=TIMEOUT)


def test_buckets_outlast_the_last_gateway(cluster: Lab, tmp_path: Path) -> None:
    for node in ("node1", "node2"):
        run_cli(cluster, f"ceph s3 gateway remove {node} --yes")
    assert not ceph.query(cluster.spec, "config-key", "dump", "rgw/")
    assert "ceph-s3" not in cluster.exec(2, "cat", "/etc/haproxy/haproxy.cfg").stdout
    run_cli(cluster, "ceph s3 setup node1 --no-balancer --gateway-port 443 --yes")
    run_cli(cluster, "ceph s3 setup --renew --yes")
    with s3_client(cluster, f"https://{cluster.address(1)}", recorded_root(cluster, tmp_path)) as client:
        assert s3_endpoint.read_object(client, "first") == b"first"
