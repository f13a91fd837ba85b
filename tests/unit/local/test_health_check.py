"""The process that checks a cluster's health."""

import socket
import sys
import threading
from pathlib import Path

import pytest

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local import health_check, profiles
from nasclustergui.local.health_check import check_health


def replace_process(monkeypatch: pytest.MonkeyPatch, program: str) -> None:
    monkeypatch.setattr(health_check, "application_command", lambda: [sys.executable, "-c", program])


@pytest.mark.extended
def test_unreachable_cluster_is_unknown() -> None:
    with socket.socket() as closed_port:
        closed_port.bind(("127.0.0.1", 0))
        node = NodeProfile("node1", "127.0.0.1", port=closed_port.getsockname()[1])
        health = check_health(profiles.save_profile(Profile("office", (node,))), Job("check"))
    assert (health.severity, health.label, health.needs_user) == (Severity.UNKNOWN, "Unreachable", False)


def test_error_of_the_process_is_passed_on(tmp_path: Path) -> None:
    with pytest.raises(NasError, match=r"missing\.toml"):
        check_health(tmp_path / "missing.toml", Job("check"))


@pytest.mark.parametrize("program", ["pass", "print([1])", "print('{}')"])
def test_crash_gives_no_result(monkeypatch: pytest.MonkeyPatch, program: str) -> None:
    replace_process(monkeypatch, program)
    with pytest.raises(NasError, match="without a result"):
        check_health(Path("office.toml"), Job("check"))


def test_hung_process_is_ended(monkeypatch: pytest.MonkeyPatch) -> None:
    replace_process(monkeypatch, "import time; time.sleep(600)")
    job = Job("check")
    threading.Timer(0.1, job.cancel).start()
    with pytest.raises(Cancelled):
        check_health(Path("office.toml"), job)
    monkeypatch.setattr(health_check, "TIMEOUT", 0.1)
    with pytest.raises(NasError, match="could not be read within"):
        check_health(Path("office.toml"), Job("check"))
