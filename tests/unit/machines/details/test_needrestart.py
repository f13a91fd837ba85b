"""A failure of needrestart is not mistaken for an empty list of services."""

import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.machines.details import parse, scripts
from nasclustergui.machines.details.read import MachineInspector
from nasclustergui.recording.playback import Playback
from nasclustergui.session.playback import playback_session
from tests.support.platforms import needs_linux

RECORDING = Path(__file__).parents[3] / "recorded" / "release_f3df4f8d" / "office.nasrec"


@needs_linux("the tools of a node")
@pytest.mark.parametrize(
    ("program", "services"),
    [
        ("echo NEEDRESTART-VER: 3.6", ()),
        ("echo NEEDRESTART-SVC: ssh.service", ("ssh.service",)),
        ("exit 1", None),
        ("echo NEEDRESTART-VER: 3.6; sleep 30", None),
    ],
)
def test_only_a_successful_run_lists_services(tmp_path: Path, program: str, services: tuple[str, ...] | None) -> None:
    for name, body in {"needrestart": program, "apt-get": ""}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / name).chmod(0o755)
    script = scripts.UPDATES_SCRIPT.replace("PATH=", f"PATH={tmp_path}:").replace("guard 15", "guard 2")
    updates = parse.parse_updates("node1", Result(0, subprocess.check_output(("sh", "-c", script), text=True)))
    assert updates.services_to_restart == services
    assert updates.needrestart_failed == (services is None)


def test_missing_needrestart_is_no_failure() -> None:
    assert not parse.parse_updates("node1", Result(0, "@@needrestart\n\n@@end\n")).needrestart_failed


def test_earlier_recording_has_updates() -> None:
    with closing(Playback([RECORDING])) as playback, closing(playback_session(playback)) as session:
        playback.clock.seek(playback.clock.end_time)
        inspector = MachineInspector(session.nodes)
        inspector.read_updates("nas1", Job("read"))
        details = inspector.cached_details("nas1")
    assert details is not None
    assert details.updates is not None
