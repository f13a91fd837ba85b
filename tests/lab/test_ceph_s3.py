"""S3 users, keys and buckets against a gateway of Ceph 16 with its default zone."""

import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import pytest

from nasclustergui.local.profiles import load_profile
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.s3.dialogs.connection import ConnectionDialog
from tests.lab.ceph_reading import CEPH_LAB, read_json
from tests.lab.ceph_window import TIMEOUT, CephWindow
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.s3_admin import ENDPOINT, S3Admin, refusal_of, s3_client, start_gateway
from tests.lab.s3_scenarios import SCENARIOS

pytestmark = pytest.mark.lab
LAB = CEPH_LAB


@pytest.fixture(scope="module", autouse=True)
def gateway(cluster: Lab) -> None:
    start_gateway(cluster)


@contextmanager
def command_lines_seen() -> Iterator[set[bytes]]:
    """Collect the command lines of all processes. The lab's nodes share this machine's kernel."""
    seen: set[bytes] = set()
    stop = threading.Event()

    def collect() -> None:
        while not stop.wait(0.03):
            for process in filter(str.isdecimal, os.listdir("/proc")):
                with suppress(OSError):
                    seen.add(Path("/proc", process, "cmdline").read_bytes())

    collector = threading.Thread(target=collect)
    collector.start()
    try:
        yield seen
    finally:
        stop.set()
        collector.join()


def recorded_bytes(path: Path) -> bytes:
    with closing(RecordingFile(path)) as recording:
        return b"".join(answer.body for answer in recording.answers_between(0, time.time()))


def test_secret_is_shown_once_and_kept_nowhere(cluster: Lab, tmp_path: Path, output: Path) -> None:
    recording = RecordingFile.create(tmp_path / "lab.nasrec", recording_metadata(load_profile(cluster.profile_path)))
    with (
        command_lines_seen() as command_lines,
        closing(Recorder(lambda _now: recording)) as recorder,
        CephWindow.on(cluster, recorder=recorder) as window,
    ):
        window.run("buckets.create-user", name="office")
        window.wait(lambda: any(isinstance(each, ConnectionDialog) for each in window.dialogs()), "the key", TIMEOUT)
        [dialog] = window.dialogs()
        key_id, secret = dialog.key_id.text(), dialog.secret.text()
        assert f"aws_secret_access_key = {secret}" in dialog.settings.toPlainText()
        window.click(dialog.close_button)

        window.run("buckets.create", name="documents", owner="office")
        client = s3_client(key_id, secret)
        client.put_object(Bucket="documents", Key="letter", Body=b"Dear all")
        window.press("buckets:documents")
        window.shot(output, "lab-ceph-buckets")
        window.run(f"s3-users.remove:office\t{key_id}")
        assert refusal_of(client.list_buckets) == "InvalidAccessKeyId"
        job_logs = repr([(job.output, job.result_text) for job in window.jobs.listed_jobs]).encode()

    stored = [path.read_bytes() for path in Path.home().rglob("*") if path.is_file()]
    places = {
        "job logs": job_logs,
        "audit log and other files": b"".join(stored),
        "recording": recorded_bytes(tmp_path / "lab.nasrec"),
        "process list": b"".join(command_lines),
    }
    assert [name for name, content in places.items() if key_id.encode() not in content] == []
    assert [name for name, content in places.items() if secret.encode() in content] == []


@pytest.mark.long
def test_command_line_prints_a_key_that_works(cluster: Lab) -> None:
    key = read_json(cluster, "ceph s3 user create script --yes")["result"]
    assert key["endpoint"] == ENDPOINT
    assert read_json(cluster, "ceph s3 bucket create exports --owner script --max-objects 7 --yes")["state"] == "done"
    with on_hub(cluster.name):
        s3_client(key["access_key"], key["secret_key"]).put_object(Bucket="exports", Key="a", Body=b"abc")
    [bucket] = read_json(cluster, "ceph s3 bucket list --user script")
    assert (bucket["usage"]["stored_bytes"], bucket["effective_quota"]["max_objects"]) == (3, 7)
    assert key["secret_key"] not in repr(read_json(cluster, "ceph s3 connection script"))


@pytest.mark.long
@pytest.mark.parametrize("scenario", SCENARIOS)
def test_gateway_enforces_the_plans(cluster: Lab, session: Session, scenario: Callable[[S3Admin], None]) -> None:
    scenario(S3Admin(cluster, session))
