"""Setting up bare machines in parallel, against the exported script, which does them one after the other.

All lab nodes share this machine's processors. The second figure shows how much of the difference that leaves possible.
"""

import os
import time
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from tests.bench.measure import Figure, multiple
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.requirements import lab_name

LAB = True
TIMEOUT = 1200
NODES = 6
TINY = {"NODES": 3}


class SetupTime(NamedTuple):
    seconds: float
    processor_seconds: float


def processor_seconds() -> float:
    """Return for how long all processors of this machine together have been busy."""
    user, nice, system, _idle, _iowait, irq, softirq = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + irq + softirq) / os.sysconf("SC_CLK_TCK")


def measure(*, by_script: bool) -> SetupTime:
    """Set up a new lab. Only the application's time includes checking, planning and verifying."""
    with Lab.up(NODES, lab_name("benchsetup"), bare=True, blank_disks=1) as lab, TemporaryDirectory() as folder:
        workstation = Workstation(lab, Path(folder))
        workstation.describe(MANAGERS + ("worker",) * (NODES - len(MANAGERS)), services={"volume": "data"})
        script = workstation.setup("--script")["script"]
        began = time.perf_counter()
        busy_before = processor_seconds()
        if by_script:
            workstation.run_script(script)
        else:
            workstation.setup("--yes")
        result = SetupTime(time.perf_counter() - began, processor_seconds() - busy_before)
        workstation.wait_until_healthy()
        return result


def run() -> Iterator[Figure]:
    script = measure(by_script=True)
    application = measure(by_script=False)
    detail = f"{application.seconds:.0f} s against {script.seconds:.0f} s"
    yield multiple(f"setup of {NODES} nodes / exported script", application.seconds, script.seconds, 0.6, detail)
    cores = os.cpu_count() or 1
    lowest = application.processor_seconds / cores / script.seconds
    detail = (
        f"{application.processor_seconds:.0f} s of processor time; the script used {script.processor_seconds:.0f} s"
    )
    yield Figure(f"lowest ratio possible on {cores} shared cores", f"{lowest:.2f} ×", detail=detail)
