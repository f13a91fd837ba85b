"""The probes take the paths of real clients: multipart uploads, DNS names, and CephFS with an ordinary key.

The tests build on each other. The gateway is set up by hand.
"""

import json
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any

import pytest

from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.model import PROBE_NAME, Zone
from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json, run_cli
from tests.lab.cephfs_client import change
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.s3_admin import ENDPOINT, GATEWAY_NODE, s3_client, start_gateway
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB
GATEWAY = "ceph/gateway/node2/node2"
FILE_SYSTEM = "ceph/cephfs/files"
PROBE_KEY = "client.nascluster-probe-files"
_CREATE_CERTIFICATE = """
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=s3 -addext subjectAltName=DNS:s3.example.org \
  -keyout /etc/ceph/rgw.pem -out /etc/ceph/rgw.crt && cat /etc/ceph/rgw.crt >> /etc/ceph/rgw.pem
chown ceph /etc/ceph/rgw.pem
"""


@pytest.fixture(scope="module", autouse=True)
def services(cluster: Lab) -> None:
    start_gateway(cluster)
    change(cluster, "create files --node node3 --pg-num 8")
    run_cli(cluster, "probe setup --yes")


def wait_for(lab: Lab, key: str, *, level: str = "", failure: str = "") -> Any:
    """Probe until the endpoint has a failure with this text or, without one, works at this level."""
    seen = []

    def matches() -> bool:
        seen.append(next((each for each in read_json(lab, "probe")["endpoints"] if each["key"] == key), {}))
        failed = [probe for probe in seen[-1].get("probes", ()) if probe["result"] == "failed"]
        return failure in str(failed) if failure else not failed and seen[-1].get("level") == level

    assert wait_until(matches, WAIT_SECONDS, pause=2), seen[-1]
    return seen[-1]


def restart_gateway(lab: Lab) -> None:
    lab.sh(GATEWAY_NODE, "systemctl reset-failed; systemctl restart ceph-radosgw@rgw.node2", timeout=WAIT_SECONDS)


def allow_gateway(lab: Lab, osd_capability: str) -> None:
    lab.exec(1, "ceph", "auth", "caps", "client.rgw.node2", "mon", "allow rw", "mgr", "allow r", "osd", osd_capability)
    restart_gateway(lab)


@contextmanager
def probe_account(lab: Lab) -> Iterator[Any]:
    user = json.loads(lab.exec(1, "radosgw-admin", "user", "info", f"--uid={PROBE_NAME}", timeout=WAIT_SECONDS).stdout)
    with on_hub(lab.name), closing(s3_client(user["keys"][0]["access_key"], user["keys"][0]["secret_key"])) as client:
        yield client


def test_s3_round_trip_removes_what_a_crash_has_left(cluster: Lab, session: Session) -> None:
    wait_for(cluster, GATEWAY, level="round-trip")
    assert PROBE_NAME not in run_cli(cluster, "ceph s3 bucket list").stdout
    command = commands.round_trip(session.profile.ceph, Zone("default"), url=ENDPOINT, server_name="", time_limit=60)
    argv = tuple(word.replace("LEFTOVER_SECONDS = 120", "LEFTOVER_SECONDS = -5") for word in command.argv)
    with probe_account(cluster) as client:

        def contents() -> list[str]:
            objects = client.list_objects_v2(Bucket=PROBE_NAME).get("Contents", [])
            uploads = client.list_multipart_uploads(Bucket=PROBE_NAME).get("Uploads", [])
            return [entry["Key"] for entry in (*objects, *uploads)]

        client.put_object(Bucket=PROBE_NAME, Key="round-trip", Body=b"left")
        upload = client.create_multipart_upload(Bucket=PROBE_NAME, Key="round-trip-1")["UploadId"]
        client.upload_part(Bucket=PROBE_NAME, Key="round-trip-1", UploadId=upload, PartNumber=1, Body=b"left")
        cluster.exec(1, *command.argv, timeout=WAIT_SECONDS)
        assert {"round-trip", "round-trip-1"} <= set(contents())  # They could belong to a run in progress.
        cluster.exec(1, *argv, timeout=WAIT_SECONDS)
        assert contents() == []


@pytest.mark.parametrize(("pool", "stage"), [("data", "Upload"), ("non-ec", "Multipart upload")])
def test_gateway_that_answers_but_cannot_store_is_critical(cluster: Lab, pool: str, stage: str) -> None:
    others = [name for name in ceph.query(cluster.spec, "osd", "pool", "ls") if not name.endswith(f".buckets.{pool}")]
    allow_gateway(cluster, ", ".join(f"allow rwx pool={name}" for name in others))
    try:
        wait_for(cluster, GATEWAY, failure=f"{stage}: HTTP 403")
        assert read_json(cluster, "status")["severity"] == "critical"
    finally:
        allow_gateway(cluster, "allow rwx")


def test_gateway_is_probed_under_its_names(cluster: Lab) -> None:
    def configure(*lines: str) -> None:
        ceph.run_commands(cluster.spec, *(f"config set client.rgw.node2 {line}" for line in lines))

    cluster.sh(GATEWAY_NODE, _CREATE_CERTIFICATE, timeout=WAIT_SECONDS)
    configure("rgw_frontends 'beast ssl_port=7443 ssl_certificate=/etc/ceph/rgw.pem'", "rgw_dns_name old.example.org")
    restart_gateway(cluster)
    wait_for(cluster, GATEWAY, failure="not valid for 'old.example.org'")
    ceph.run_commands(cluster.spec, "config rm client.rgw.node2 rgw_dns_name")  # Only the running gateway has it.
    wait_for(cluster, GATEWAY, failure="takes s3.example.org for a bucket")
    configure("rgw_dns_name s3.example.org")
    restart_gateway(cluster)
    assert "not-checked" not in str(wait_for(cluster, GATEWAY, level="round-trip"))


def test_cephfs_round_trip_uses_an_ordinary_key(cluster: Lab) -> None:
    wait_for(cluster, FILE_SYSTEM, level="round-trip")
    capabilities = ceph.query(cluster.spec, "auth", "get", PROBE_KEY)[0]["caps"]
    assert capabilities["mds"].endswith("path=/.nascluster-round-trips")
    tag = "osd pool application {} cephfs.files.data cephfs data"
    ceph.run_commands(cluster.spec, tag.format("rm"))
    try:
        wait_for(cluster, FILE_SYSTEM, failure="'permission'")
        assert read_json(cluster, "status")["severity"] == "critical"
    finally:
        ceph.run_commands(cluster.spec, tag.format("set") + " files")


def test_cephfs_without_the_key_counts_as_checked_by_access(cluster: Lab) -> None:
    ceph.run_commands(cluster.spec, f"auth rm {PROBE_KEY}")
    endpoint = wait_for(cluster, FILE_SYSTEM, level="access")
    assert sum(probe["result"] == "not-checked" for probe in endpoint["probes"] if probe["level"] == "round-trip") == 1
    run_cli(cluster, "probe setup --yes")
    wait_for(cluster, FILE_SYSTEM, level="round-trip")


def test_removal_leaves_nothing(cluster: Lab) -> None:
    run_cli(cluster, "probe remove --yes")
    assert PROBE_NAME not in cluster.exec(1, "radosgw-admin", "user", "list").stdout
    assert PROBE_NAME not in str([entry["entity"] for entry in ceph.query(cluster.spec, "auth", "ls")["auth_dump"]])
    assert [each["path"] for each in read_json(cluster, "ceph fs show files")["directories"]] == ["/"]
