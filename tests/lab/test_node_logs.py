"""A failed lab test keeps the logs of its nodes."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.lab.requirements import require_lab

pytestmark = [pytest.mark.lab, pytest.mark.extended]
FAILING_TEST = """
LAB = {"nodes": 1, "disks": 0, "etcd": False}

def test_fails(cluster):
    cluster.exec(1, "logger", "last words")
    cluster.exec(1, "journalctl", "--sync")
    cluster.poweroff(1)
    assert False
"""


def test_report_links_the_logs_even_of_a_powered_off_node(tmp_path: Path) -> None:
    require_lab()
    (tmp_path / "test_failing.py").write_text(FAILING_TEST)
    argv = [sys.executable, "-m", "pytest", "-p", "tests.lab.conftest", str(tmp_path / "test_failing.py")]
    result = subprocess.run(argv, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    saved = re.search(r"^Saved in (.+/tests/output/lab-logs/.+/test_fails)$", result.stdout, re.MULTILINE)
    assert saved, result.stdout + result.stderr
    folder = Path(saved[1])
    assert "last words" in (folder / "node1/journal.log").read_text()
    assert "Started running" in (folder / "node1/glusterfs/glusterd.log").read_text()
    shutil.rmtree(folder.parent)
