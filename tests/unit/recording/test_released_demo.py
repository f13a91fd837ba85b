"""The demos of earlier releases, which have every subsystem, still play back. They come from the Git history."""

import shlex
import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.job import Job
from nasclustergui.recording.moments import story_moments
from nasclustergui.recording.playback import Playback
from nasclustergui.session.playback import playback_session
from tests.demo.walk.commands import read_commands, run_command
from tests.demo.walk.dead_ends import MISSING_DATA

pytestmark = pytest.mark.extended

RELEASES = {"1.0.0": "dd2d39091", "1.1.0": "b60f2ad01", "1.2.0": "4cf5fd3f4"}
UNRECORDED_COMMANDS = (
    "gluster volume profile",
    "gluster volume verify",
    "node activity",
    "etcd role show",
    "etcd user show",
)
UNRECORDED_BY_RELEASE = {"1.0.0": ("share permissions",)}  # Its demo has those of another share.


@pytest.fixture(params=RELEASES)
def recording(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    demo = f"{RELEASES[request.param]}:resources/demo/office.nasrec"
    try:
        shown = subprocess.run(("git", "show", demo), cwd=Path(__file__).parent, capture_output=True, check=True)
    except subprocess.CalledProcessError, FileNotFoundError:
        pytest.skip("the repository lacks the earlier release")
    path = tmp_path / f"{request.param}.nasrec"
    path.write_bytes(shown.stdout)
    return path


def test_states_and_machine_details_are_read(recording: Path) -> None:
    job = Job("read")
    with closing(Playback([recording])) as playback, closing(playback_session(playback)) as session:
        for at in story_moments(playback).values():
            playback.clock.seek(at)
            state = session.read_all(job)
            assert not state.read_errors
            assert state.states_by_subsystem.keys() >= {"backup", "ceph", "consul", "drbd", "k3s", "share"}
            assert session.prober.probe_once(state, job).endpoints
        inspector = session.nodes_manager.inspector
        inspector.read_facts("nas1", job)
        inspector.read_updates("nas1", job)
        assert inspector.cached_details("nas1").facts


@pytest.mark.long
def test_read_commands_find_their_answers(recording: Path) -> None:
    unrecorded = (*UNRECORDED_COMMANDS, *UNRECORDED_BY_RELEASE.get(recording.stem, ()))
    missing = []
    for line in read_commands():
        if not line.startswith(unrecorded):
            _status, output = run_command(f"--recording {shlex.quote(str(recording))} --at failed-disk {line}")
            assert "Recording at" in output, line
            if MISSING_DATA.search(output):
                missing.append(line)
    assert not missing
