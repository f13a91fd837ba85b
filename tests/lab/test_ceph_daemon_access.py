"""Gateways and metadata servers that run, but could not do their work after a restart or a takeover."""

import json
from pathlib import Path

import pytest

from nasclustergui.core.resources import resource_text
from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json, run_cli
from tests.lab.cephfs_client import change
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.test_ceph_service_lifecycle import environment, s3_client, wait_for_answer  # noqa: F401

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "gluster": False}
RESTART = "ceph s3 gateway restart node2 --yes"
GATEWAY_KEY = "client.rgw.nascluster.node2"
CERTIFICATE = "rgw/cert/nascluster"


def run(lab: Lab, script: str, node: int = 1) -> str:
    return lab.sh(node, script, timeout=WAIT_SECONDS).stdout.strip()


def gateway_process(lab: Lab) -> str:
    return run(lab, "systemctl show --property=MainPID ceph-radosgw@rgw.nascluster.node2", node=2)


def test_sound_gateway_is_restarted(cluster: Lab) -> None:
    run_cli(cluster, "ceph s3 setup node2 --no-balancer --yes")
    before = gateway_process(cluster)
    run_cli(cluster, RESTART)
    assert gateway_process(cluster) != before


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        (f"ceph auth caps {GATEWAY_KEY} mon 'allow rw' osd 'allow rwx'", f"lacks a capability for {CERTIFICATE}"),
        (f"ceph auth caps {GATEWAY_KEY} mon 'allow *' osd 'allow rx'", "lacks a capability for default.rgw."),
        (f"sed 3d /root/pem | ceph config-key set {CERTIFICATE} -i -", "is not a valid certificate"),
        (f"ceph config-key rm {CERTIFICATE}", f"store lacks {CERTIFICATE}"),
        (f"ceph auth caps {GATEWAY_KEY} mon 'allow *' osd 'allow rw'", "lacks a capability for default.rgw."),
        (f"ceph config set {GATEWAY_KEY} rgw_frontends 'beast port=7443'", "would not listen at https://"),
    ],
    ids=("monitor", "pools", "corrupt", "missing", "classes", "frontends"),
)
def test_gateway_that_would_not_return_keeps_running(cluster: Lab, fault: str, reason: str) -> None:
    before = gateway_process(cluster)
    run(cluster, f"ceph auth get {GATEWAY_KEY} -o /root/key && ceph config-key get {CERTIFICATE} -o /root/pem")
    run(cluster, fault)
    try:
        assert reason in read_json(cluster, RESTART)["error"]
    finally:
        run(cluster, f"ceph auth import -i /root/key && ceph config-key set {CERTIFICATE} -i /root/pem")
        run(cluster, f"ceph config rm {GATEWAY_KEY} rgw_frontends")
    assert gateway_process(cluster) == before


def test_late_query_for_a_key_is_not_killed(cluster: Lab) -> None:
    command = ["sh", "-c", "radosgw-admin user list && touch /run/finished"]
    script = f"{resource_text('ceph', 's3_client.py')}\nread_key({command}, time_limit=0.01)"
    assert "cannot be read" in cluster.exec(1, "python3", "-c", script, check=False).stderr
    assert wait_until(lambda: "finished" in run(cluster, "ls /run"), WAIT_SECONDS, pause=1)
    assert len(run(cluster, "rados -p default.rgw.control listwatchers notify.0").splitlines()) == 1


def test_damaged_index_is_named_and_hides_no_quota(cluster: Lab, tmp_path: Path) -> None:
    run(cluster, "radosgw-admin user create --uid=anna --display-name=Anna")
    with s3_client(cluster, 2, tmp_path) as client:
        for name in ("damaged", "sound"):
            client.create_bucket(Bucket=name)
        client.put_object(Bucket="sound", Key="one", Body=b"object")
    bucket_id = json.loads(run(cluster, "radosgw-admin bucket stats --bucket=damaged"))["id"]
    run(cluster, f"rados -p default.rgw.buckets.index rm .dir.{bucket_id}.0")
    run(
        cluster,
        "for verb in set enable; do radosgw-admin quota $verb --quota-scope=user --uid=anna --max-objects=1; done",
    )

    titles = [problem["title"] for problem in read_json(cluster, "status")["problems"]]

    assert "The index of these buckets cannot be read: damaged" in titles
    assert "S3 users cannot upload: anna" in titles


def test_standby_needs_the_metadata_pool(cluster: Lab) -> None:
    change(cluster, "create files --node node3 --pg-num 8")
    change(cluster, "mds create node1")
    run(cluster, "ceph auth get mds.node1 -o /root/key")
    run(
        cluster,
        "ceph auth caps mds.node1 mon 'profile mds' mds 'allow *' osd 'allow r, allow w pool=cephfs.files.data'",
    )
    remove = "ceph fs mds delete node3 --yes --confirm node3"

    wait_for_answer(cluster, "node3", "no", "mds.node1 could not take over")
    assert "lacks a capability for cephfs.files.meta" in read_json(cluster, remove)["error"]

    run(cluster, "ceph auth caps mds.node1 mon 'allow r' mds 'allow *' osd 'allow rw'")
    wait_for_answer(cluster, "node1", "no", "mds.node1 would not start again")

    run(cluster, "ceph auth import -i /root/key")
    run_cli(cluster, remove)
