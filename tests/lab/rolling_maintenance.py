"""Runs `node maintain` against a lab."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.paths import LabError
from tests.lab.program import PROGRAM
from tests.lab.shell import Completed


def maintain(lab: Lab, *words: str, check: bool = True) -> Completed:
    words = ("--cluster", str(lab.profile_path), "node", "maintain", *words, "--yes", "--wait-lock", "60")
    done = lab.hub(*PROGRAM, *words, check=False, timeout=500)
    assert done.returncode == 0 or not check, done.stdout + done.stderr
    return done


@contextmanager
def start_maintenance(lab: Lab, *words: str) -> Iterator[subprocess.Popen[str]]:
    """Start `node maintain` as a background process."""
    argv = (*PROGRAM, "--cluster", str(lab.profile_path), "node", "maintain", *words, "--yes", "--wait-lock", "60")
    out = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(hub_command(lab.paths, argv), text=True, **out) as process:  # type: ignore[call-overload]
        yield process


def boot_id(lab: Lab, n: int) -> str:
    """Return the node's boot ID, or "" while it is down."""
    path = Path("/proc/sys/kernel/random/boot_id")
    try:
        found = lab.exec(n, "cat", str(path), check=False).stdout
    except LabError:
        return ""
    return "" if found == path.read_text() else found  # Early in its boot, a node still shows the host's.
