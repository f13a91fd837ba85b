"""Set up S3 through the window, and use it with boto3."""

import json
import os
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.config import Config

from nasclustergui.cluster.s3_setup.dialog import S3SetupDialog
from nasclustergui.core.job import JobState
from nasclustergui.local.authority import PASSPHRASE_VARIABLE
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.s3.dialogs.buckets import CreateBucketDialog
from nasclustergui.subsystems.ceph.s3.dialogs.connection import ConnectionDialog
from nasclustergui.subsystems.ceph.s3.dialogs.users import CreateUserDialog
from nasclustergui.subsystems.ceph.s3.model import ObjectStore
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.services_dialog import ServicesDialog
from tests.lab.ceph_window import TIMEOUT
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub

VIRTUAL_IP = "10.77.0.100"
USER = "anna"
BUCKET = "photos"
PART_BYTES = 5 << 20  # The least that S3 allows


def use_test_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(PASSPHRASE_VARIABLE, "a lab passphrase")
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")


def gateway_service(window: FullWindow) -> GatewayService:
    state = window.controller.state.state_of(CEPH) if window.opener.workspace else None
    return state.gateway_service if state else GatewayService()


def set_up_in_window(window: FullWindow) -> GatewayService:
    """Put the gateways on node2 and node3, so that the only manager, on node1, outlasts either."""
    window.wait(lambda: gateway_service(window).is_loaded, "Ceph's state", TIMEOUT)
    window.click(window.frame.sidebar.add_service_button)
    window.click(window.dialog(ServicesDialog).setup_buttons["s3"])
    dialog = window.dialog(S3SetupDialog)
    window.wait(lambda: dialog.facts, "the nodes' facts", TIMEOUT)
    for name, choice in dialog.nodes.items():
        choice.setChecked(name != "node1")
    window.type(dialog.virtual_ip, f"{VIRTUAL_IP}/24")
    window.click(dialog.review_button)
    first_workspace = window.opener.workspace
    run_reviewed_plan(window)
    window.wait(lambda: window.opener.workspace is not first_workspace, "the Load balancer page", TIMEOUT)
    window.wait(lambda: gateway_service(window).url, "the endpoint", TIMEOUT)
    return gateway_service(window)


def run_reviewed_plan(window: FullWindow) -> None:
    assert window.opener.workspace is not None
    jobs = window.opener.workspace.jobs
    earlier = {job.number for job in jobs.listed_jobs}
    window.click(window.dialog(PlanDialog, TIMEOUT).run_button)
    window.wait(lambda: {job.number for job in jobs.listed_jobs} - earlier, "the job")
    job = next(job for job in jobs.listed_jobs if job.number not in earlier)
    window.wait(lambda: is_finished(job), job.title, 3 * TIMEOUT)
    assert job.state is JobState.DONE, f"{job.error!r} {job.output}"


def create_bucket_in_window(window: FullWindow) -> None:
    def object_store() -> ObjectStore:
        state = window.controller.state.state_of(CEPH)
        return state.object_store if state else ObjectStore()

    def create(action: str, kind: type[CreateUserDialog | CreateBucketDialog], name: str) -> None:
        assert window.opener.workspace is not None
        window.opener.workspace.refresh()  # The page follows the state with a short delay.
        window.frame.action_requested.emit(action)
        dialog = window.dialog(kind)
        window.type(dialog.name, name)
        window.click(dialog.review_button)
        run_reviewed_plan(window)

    window.wait(lambda: object_store().zone, "the zone", TIMEOUT)
    create("ceph.buckets.create-user", CreateUserDialog, USER)
    window.dialog(ConnectionDialog, TIMEOUT).accept()
    window.wait(lambda: object_store().users, "the user", TIMEOUT)
    create("ceph.buckets.create", CreateBucketDialog, BUCKET)


@contextmanager
def s3_client(lab: Lab, url: str, ca_file: Path) -> Iterator[Any]:
    """Yield a client on the lab's workstation that verifies the certificate."""
    output = lab.exec(1, "radosgw-admin", "user", "info", f"--uid={USER}", timeout=TIMEOUT).stdout
    key = json.loads(output)["keys"][0]
    config = Config(
        proxies={},
        connect_timeout=5,
        read_timeout=120,  # Ceph needs about half a minute to give up on a lost OSD.
        retries={"mode": "standard", "max_attempts": 10},
        request_checksum_calculation="when_required",  # Ceph 16 refuses the trailing checksums that TLS would get.
    )
    client = boto3.client(
        "s3",
        endpoint_url=url,
        verify=str(ca_file),
        region_name="us-east-1",
        aws_access_key_id=key["access_key"],
        aws_secret_access_key=key["secret_key"],
        config=config,
    )
    with on_hub(lab.name), closing(client):
        yield client


def check_round_trips(client: Any, name: str) -> None:
    """Write an object in one request and another in two parts, and read both back."""
    client.put_object(Bucket=BUCKET, Key=name, Body=name.encode())
    assert read_object(client, name) == name.encode()
    target = {"Bucket": BUCKET, "Key": f"{name}.multipart"}
    upload = client.create_multipart_upload(**target)["UploadId"]
    bodies = [os.urandom(PART_BYTES), os.urandom(1000)]
    parts = [
        {"PartNumber": n, "ETag": client.upload_part(**target, UploadId=upload, PartNumber=n, Body=body)["ETag"]}
        for n, body in enumerate(bodies, 1)
    ]
    client.complete_multipart_upload(**target, UploadId=upload, MultipartUpload={"Parts": parts})
    assert read_object(client, target["Key"]) == b"".join(bodies)


def read_object(client: Any, name: str) -> bytes:
    return bytes(client.get_object(Bucket=BUCKET, Key=name)["Body"].read())


@contextmanager
def unplugged(lab: Lab, n: int) -> Iterator[None]:
    lab.unplug(n)
    try:
        yield
    finally:
        lab.plug(n)


def holds_virtual_ip(lab: Lab, n: int) -> bool:
    return bool(lab.exec(n, "ip", "-o", "addr", "show", "to", VIRTUAL_IP).stdout)


def check_setup_and_failover(lab: Lab, folder: Path) -> None:
    """Go from a Ceph without a gateway to a bucket that outlasts the holder of the virtual IP."""
    with on_hub(lab.name), closing(FullWindow(lab.profile_path)) as window:
        service = set_up_in_window(window)
        assert service.url == f"https://{VIRTUAL_IP}"
        create_bucket_in_window(window)
    (folder / "ca.crt").write_text(service.ca_certificate)
    with s3_client(lab, service.url, folder / "ca.crt") as client:
        check_round_trips(client, "first")
        assert holds_virtual_ip(lab, 2)
        with unplugged(lab, 2):
            check_round_trips(client, "without-node2")
            assert read_object(client, "first") == b"first"
            assert holds_virtual_ip(lab, 3)
