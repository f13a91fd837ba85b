"""Uploading a file, with a local shell in place of the node."""

import hashlib
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import LocalFile
from nasclustergui.core.errors import Cancelled, InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import command_line
from nasclustergui.machines.upload import run_with_file, upload_step
from tests.support.platforms import needs_linux

CONTENT = bytes(range(256))
CHECKSUM = hashlib.sha256(CONTENT).hexdigest()


@needs_linux("the tools of a node")
@pytest.mark.parametrize(("received", "expected"), [(CONTENT, CONTENT), (CONTENT[:9], b"old")], ids=["whole", "cut"])
def test_only_a_complete_file_replaces_the_old_one(tmp_path: Path, received: bytes, expected: bytes) -> None:
    destination = tmp_path / "a b"
    destination.write_bytes(b"old")
    step = upload_step("node1", LocalFile("/a", CHECKSUM.upper()), str(destination))
    result = subprocess.run(step.command.argv, input=received, check=False)
    assert (result.returncode == 0) is (received == CONTENT)
    assert [path.read_bytes() for path in tmp_path.iterdir()] == [expected]


@pytest.mark.parametrize(("name", "cause"), [("other", "SHA-256"), ("absent", "cannot be read"), ("", "regular file")])
def test_wrong_file_is_not_sent(tmp_path: Path, name: str, cause: str) -> None:
    (tmp_path / "other").write_text("private")
    file = LocalFile(str(tmp_path / name), CHECKSUM)
    node = Mock()
    with pytest.raises(InvalidInput, match=cause):
        run_with_file(node, upload_step("node1", file, "/b").command, file, Job("upload"))
    node.run.assert_not_called()


def test_plan_and_script_name_the_file() -> None:
    step = upload_step("node1", LocalFile("/a b", CHECKSUM), "/b")
    assert step.command_text.endswith(" < '/a b'")
    profile = Profile("lab", (NodeProfile("node1", "10.0.0.1"),))
    assert command_line(step.command, profile, "node1").startswith("cat '/a b' | ssh ")


def test_upload_that_waits_for_another_can_be_cancelled(tmp_path: Path) -> None:
    (tmp_path / "file").write_bytes(CONTENT)
    file = LocalFile(str(tmp_path / "file"), CHECKSUM)
    command = upload_step("node1", file, "/b").command

    def cancel_second_upload(*_arguments):
        job = Job("second upload")
        second = pool.submit(run_with_file, Mock(), command, file, job)
        job.cancel()
        return second.exception(timeout=30)

    with ThreadPoolExecutor() as pool:
        error = run_with_file(Mock(run=cancel_second_upload), command, file, Job("first upload"))
    assert isinstance(error, Cancelled)
