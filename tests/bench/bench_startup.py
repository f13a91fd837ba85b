"""CPU time and memory until the first paint, for the application and for a bare QMainWindow.

The two are started alternately in separate processes. No profile is loaded, so the network is not involved.
"""

import json
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from tests.bench.measure import Figure, multiple

ROUNDS = 9
START_TIMEOUT = 60
TINY = {"ROUNDS": 1}


def start(kind: str, home: str) -> dict[str, float]:
    """Measure one start in a fresh process. Raises RuntimeError with its output if it never painted."""
    folders = dict.fromkeys(("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME", "PYTHONPYCACHEPREFIX"), home)
    # use bytecode like an installed application, but keep it out of the checkout
    inherited = {key: value for key, value in os.environ.items() if key != "PYTHONDONTWRITEBYTECODE"}
    done = subprocess.run(
        [sys.executable, "-m", "tests.bench.startup_child", kind],
        env={**inherited, **folders},
        capture_output=True,
        text=True,
        timeout=START_TIMEOUT,
        check=False,
    )
    lines = done.stdout.strip().splitlines()
    if not lines:
        raise RuntimeError(done.stderr.strip()[-500:] or f"ended with {done.returncode}")
    found: dict[str, float] = json.loads(lines[-1])
    return found


def median(values: list[dict[str, float]], key: str) -> float:
    return statistics.median(value[key] for value in values)


def run() -> Iterator[Figure]:
    """Report CPU time as a ratio and memory as a difference."""
    with tempfile.TemporaryDirectory() as home:
        for kind in ("bare", "app"):  # warm the file cache and write the bytecode
            start(kind, home)
        pairs = [(start("bare", home), start("app", home)) for _ in range(ROUNDS)]
    bare = [pair[0] for pair in pairs]
    ours = [pair[1] for pair in pairs]
    cpu = 1000 * median(ours, "cpu")
    peer = 1000 * median(bare, "cpu")
    yield multiple("first paint: CPU / bare QMainWindow", cpu, peer, 1.5, f"{cpu:.0f} ms / {peer:.0f} ms")
    memory = median(ours, "rss") / 1e6
    base = median(bare, "rss") / 1e6
    yield Figure(
        "first paint: memory above bare QMainWindow",
        f"{memory - base:+.1f} MB",
        "≤ +10 MB",
        memory - base <= 10,
        f"{memory:.1f} MB / {base:.1f} MB resident",
    )
