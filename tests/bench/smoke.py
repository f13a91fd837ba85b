"""The check that the tests apply to every benchmark."""

import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def assert_runs_at_tiny_size(name: str) -> None:
    """Fail if the benchmark raises an exception, also in a thread or a Qt slot, or reports nothing."""
    command = [sys.executable, "-m", "tests.bench", "--tiny", name]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    output = result.stdout + result.stderr
    assert result.returncode == 0, output
    assert "Traceback" not in result.stderr, output
    assert len(result.stdout.splitlines()) > 1, output
