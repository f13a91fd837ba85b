"""The reboot check, a maintenance, a rebuild and a replacement of a node with a gateway and a metadata server.

The tests build on each other. boto3 and a libcephfs client judge them.
"""

import json
import re
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.local.authority import PASSPHRASE_VARIABLE
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.lab import s3_admin
from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json, run_cli
from tests.lab.cephfs_client import Client, active_node, change, client_of
from tests.lab.cluster import Lab
from tests.lab.lost_nodes import reinstall_and_rebuild, switch_off_and_replace
from tests.lab.netns import on_hub
from tests.lab.paths import node_address
from tests.lab.procs import wait_until
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "nodes": 4, "joined": 3, "ceph_installed": True, "gluster": False}
GATEWAY_PORT = 7443
BUCKET = "photos"


@pytest.fixture(autouse=True)
def environment(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    for name in ("XDG_CONFIG_HOME", "XDG_DATA_HOME"):  # The tests share the CA that the first one creates.
        monkeypatch.setenv(name, str(tmp_path_factory.getbasetemp() / __name__ / name))
    monkeypatch.setenv(PASSPHRASE_VARIABLE, "a lab passphrase")
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    monkeypatch.setenv("AWS_REQUEST_CHECKSUM_CALCULATION", "when_required")  # Ceph 16 refuses trailing checksums.


def wait_for_answer(lab: Lab, node: str, answer: str, reason: str) -> None:
    """Repeat the reboot check until it has this answer and reason, since a busy machine can make it say WAIT."""
    seen = []

    def matches() -> bool:
        decision = read_json(lab, f"node may-reboot {node}")
        seen.append((decision["answer"], [each["title"] for each in decision["reasons"]]))
        print(node, seen[-1], flush=True)
        return decision["answer"] == answer and any(reason in title for title in seen[-1][1])

    assert wait_until(matches, WAIT_SECONDS, pause=3), seen[-1]


@contextmanager
def s3_client(lab: Lab, n: int, folder: Path) -> Iterator[Any]:
    (folder / "root.crt").write_text(read_json(lab, "ceph s3 gateway list")["certificate"]["root"])
    (key,) = json.loads(lab.exec(1, "radosgw-admin", "user", "info", "--uid=anna", timeout=WAIT_SECONDS).stdout)["keys"]
    url = f"https://{node_address(n)}:{GATEWAY_PORT}"
    client = s3_admin.s3_client(key["access_key"], key["secret_key"], url, verify=str(folder / "root.crt"))
    with on_hub(lab.name), closing(client):
        yield client


@contextmanager
def mounted(lab: Lab) -> Iterator[Client]:
    with client_of(lab, "team") as client:
        assert client.mount("/") is None
        yield client


def check_node_serves_both(lab: Lab, n: int, folder: Path) -> None:
    with s3_client(lab, n, folder) as client:
        assert client.get_object(Bucket=BUCKET, Key="kept")["Body"].read() == b"object"
    if (active := active_node(lab)) != n:
        ceph.run_commands(lab.spec, f"mds fail node{active}")
    assert wait_until(lambda: active_node(lab) == n, WAIT_SECONDS, pause=2)
    with mounted(lab) as files:
        assert files("read('/kept')") == "file"


def test_reboot_check_refuses_the_only_metadata_server_and_the_endpoint(cluster: Lab, tmp_path: Path) -> None:
    run_cli(cluster, "ceph s3 setup node2 node3 --no-balancer --yes")
    cluster.exec(1, "radosgw-admin", "user", "create", "--uid=anna", "--display-name=Anna", timeout=WAIT_SECONDS)
    change(cluster, "create files --node node3 --pg-num 8")
    change(cluster, "key create team files:/")
    with s3_client(cluster, 2, tmp_path) as client:
        client.create_bucket(Bucket=BUCKET)
        client.put_object(Bucket=BUCKET, Key="kept", Body=b"object")
    with mounted(cluster) as files:
        assert files("write('/kept', 'file')") is None
    wait_for_answer(cluster, "node2", "no", f"Clients of https://{node_address(2)}:{GATEWAY_PORT} would get no answer")
    wait_for_answer(cluster, "node3", "no", "CephFS files would lack a metadata server")
    change(cluster, "mds create node2")


def test_reboot_check_refuses_daemons_that_would_not_start_or_take_over(cluster: Lab) -> None:
    keyring = "/var/lib/ceph/radosgw/ceph-rgw.nascluster.node3/keyring"
    cluster.sh(3, f"mv {keyring} /root/keyring && systemctl disable ceph-mds@node3")
    try:
        titles = [reason["title"] for reason in read_json(cluster, "node may-reboot node3")["reasons"]]
    finally:
        cluster.sh(3, f"mv /root/keyring {keyring} && systemctl enable ceph-mds@node3")
    print(titles)
    assert "rgw.nascluster.node3 would not start again on node3" in titles
    assert any("ceph-mds@node3" in title for title in titles), titles

    ceph.run_commands(cluster.spec, "config set mon mds_beacon_grace 600")  # Ceph keeps listing the hung standby.
    cluster.exec(2, "systemctl", "kill", "--signal=STOP", "ceph-mds@node2")
    try:
        wait_for_answer(cluster, "node3", "no", "mds.node2")
    finally:
        cluster.exec(2, "systemctl", "kill", "--signal=CONT", "ceph-mds@node2")
        ceph.run_commands(cluster.spec, "config rm mon mds_beacon_grace")


def test_maintenance_hands_over_and_waits_for_both_daemons(cluster: Lab) -> None:
    assert active_node(cluster) == 3
    with mounted(cluster) as files:
        result = run_cli(cluster, "node maintain node3 --reboot --yes")
        file_systems = ceph.query(cluster.spec, "fs", "dump")
        cluster.exec(3, "curl", "--insecure", "--fail", f"https://127.0.0.1:{GATEWAY_PORT}")
        assert files("write('/after', 'the reboot')") is None
    print(result.stdout, result.stderr)
    assert "Let a standby take over from mds.node3" in result.stdout
    assert [server["name"] for server in file_systems["standbys"]] == ["node3"]
    assert active_node(cluster) == 2


def test_rebuilt_node_serves_s3_and_cephfs(cluster: Lab, tmp_path: Path) -> None:
    reinstall_and_rebuild(cluster, 3)
    check_node_serves_both(cluster, 3, tmp_path)


def test_replacement_takes_over_both_daemons(cluster: Lab, tmp_path: Path) -> None:
    switch_off_and_replace(cluster, 3, 4)
    keys = {entry["entity"] for entry in ceph.query(cluster.spec, "auth", "ls")["auth_dump"]}
    assert {key for key in keys if key.endswith(("node3", "node4"))} == {"mds.node4", "client.rgw.nascluster.node4"}
    run_cli(cluster, "ceph s3 setup --yes")  # Only clients that bypass the endpoint need the new address certified.
    check_node_serves_both(cluster, 4, tmp_path)


def test_manager_serves_the_metrics_of_the_dashboard(cluster: Lab) -> None:
    cluster.sh(1, "sed -i s/,prometheus// /etc/ceph/ceph.conf; systemctl restart ceph-mgr@node1")
    assert wait_until(
        lambda: not run_cli(cluster, "ceph enable-metrics --yes", check=False).returncode, WAIT_SECONDS, pause=5
    )
    dashboard = next(each for each in CEPH.dashboards() if each.name == "ceph-services")
    (endpoint,) = CEPH.metrics_endpoints()
    used = {name for panel in dashboard.panels for name in re.findall(r"ceph_\w+", panel.query)} - {"ceph_daemon"}

    def missing() -> set[str]:
        output = cluster.exec(1, "curl", "-s", f"http://127.0.0.1:{endpoint.port}/metrics", check=False).stdout
        return used - set(re.findall(r"^\w+", output, re.MULTILINE))

    assert wait_until(lambda: not missing(), WAIT_SECONDS, pause=2), missing()
