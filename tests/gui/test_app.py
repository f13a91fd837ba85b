"""The application as a process: startup, smoke runs and opening files."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.recording_scenes import recording

pytestmark = pytest.mark.extended

ROOT = Path(__file__).resolve().parents[2]


def run_app(*words: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-m", "nasclustergui", *words],
        env={**os.environ, "QT_QPA_PLATFORM": "offscreen", **environment},
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_first_start_shows_the_start_page(output: Path, theme: str) -> None:
    shot = output / f"welcome-{theme}.png"
    shot.unlink(missing_ok=True)
    result = run_app("--smoke", "--shot", str(shot), "--theme", theme)
    assert result.returncode == 0, result.stderr
    assert shot.stat().st_size > 10_000
    assert "Traceback" not in result.stderr


def test_smoke_run_fails_for_unreachable_cluster(tmp_path: Path) -> None:
    profile = tmp_path / "gone.toml"
    profile.write_text(
        'name = "gone"\n[ssh]\nuser = "root"\nconfig = ""\n[[nodes]]\nname = "n1"\nhost = "127.0.0.1"\nport = 1\n'
    )
    result = run_app("--cluster", str(profile), "--smoke", NAS_SMOKE_SECONDS="3")
    assert result.returncode == 1, result.stderr
    assert "Traceback" not in result.stderr


def test_recording_given_as_argument_opens(tmp_path: Path) -> None:
    result = run_app(str(recording(tmp_path / "Office in March.NASREC")), "--smoke", NAS_SMOKE_SECONDS="20")
    assert result.returncode == 0, result.stderr
    assert "Traceback" not in result.stderr


def test_macos_file_open_event_is_forwarded() -> None:
    """Runs in a subprocess, because a process can have only one QApplication."""
    code = """if True:
        from PySide6.QtCore import QCoreApplication
        from PySide6.QtGui import QFileOpenEvent
        from nasclustergui.app import Application
        app, heard = Application([]), []
        app.file_opened.connect(heard.append)
        QCoreApplication.sendEvent(app, QFileOpenEvent("/tmp/a b.nasrec"))
        print(*heard)"""
    environment = {**os.environ, "QT_QPA_PLATFORM": "offscreen"}
    result = subprocess.run([sys.executable, "-c", code], env=environment, cwd=ROOT, capture_output=True, text=True)
    assert result.stdout.strip().endswith("a b.nasrec"), result.stderr
