"""What `./run` opens: a lab cluster, or the demo if no lab can run."""

import subprocess
import sys

import pytest

from tests.demo import launch


@pytest.fixture
def started(monkeypatch: pytest.MonkeyPatch) -> list[list[str]]:
    """Record the commands that would run, on a machine without root and, by default, without a display."""
    commands: list[list[str]] = []

    def run(command: list[str], **_options: object) -> subprocess.CompletedProcess[bytes]:
        commands.append(command)
        return subprocess.CompletedProcess(command, 0)

    monkeypatch.setattr(launch.subprocess, "run", run)
    monkeypatch.setattr(launch.signal, "signal", lambda *_: None)
    monkeypatch.setattr(launch.screen, "main", lambda command: commands.append(command) or 0)
    monkeypatch.setattr(launch, "unavailable_reason", lambda: "the lab needs root")
    for name in ("DISPLAY", "WAYLAND_DISPLAY"):
        monkeypatch.delenv(name, raising=False)
    return commands


def test_demo_opens_without_root(
    started: list[list[str]], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("DISPLAY", ":7")
    assert launch.main() == 0
    assert started == [[sys.executable, "-m", "nasclustergui", "--demo"]]
    assert "the lab needs root" in capsys.readouterr().out


def test_screenshots_are_taken_without_root_or_display(started: list[list[str]]) -> None:
    assert launch.main() == 0
    assert started == [[sys.executable, "-m", "tests.demo.screenshots"]]


def test_lab_is_used_if_it_can_run(started: list[list[str]], monkeypatch: pytest.MonkeyPatch) -> None:
    taken: list[str] = []
    monkeypatch.setattr(launch, "unavailable_reason", lambda: "")
    monkeypatch.setattr(launch, "_open_lab", lambda: taken.append("lab") or 0)
    monkeypatch.setattr(launch.tour, "main", lambda words: taken.extend(["tour", *words]) or 0)
    assert launch.main() == 0
    monkeypatch.setenv("WAYLAND_DISPLAY", "wayland-0")
    assert launch.main() == 0
    assert taken == ["tour", "--short", "lab"]
    assert not started
