"""Whether probes raise alarms on a healthy cluster under load, and how soon a window shows a broken share.

Two windows watch at once. The second one stands for a workstation outside the clients' network: it reaches only SSH.
"""

import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from nasclustergui.core.events import Event, Severity
from nasclustergui.local.timeline_store import read_segments
from tests.bench.measure import Figure
from tests.bench.watched_lab import ROOT, application_process, status_seconds
from tests.lab.cluster import Lab, take_down
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.requirements import unavailable_reason
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, SMB_PASSWORD, SMB_USER
from tests.tools.stale_labs import process_lab_name, take_down_stale

LOAD_SECONDS = 1800
WRITERS_PER_ADDRESS = 2
FILE_BYTES = 16 * 2**20
SHOWN_WITHIN = 30  # seconds
TIMEOUT = 2400  # seconds
LAB = True
TINY = {"LOAD_SECONDS": 5, "WRITERS_PER_ADDRESS": 1, "FILE_BYTES": 1000}
OUTSIDE_GROUP = 64242
WRITE_UNTIL = """end=$1; shift; while [ "$(date +%s)" -lt "$end" ]; do "$@" > /dev/null && echo; done"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    take_down_stale()
    name = process_lab_name("alarms")
    try:
        with Lab.up(nodes=3, name=name, disks=1, etcd=False, shares=True) as lab, ExitStack() as stack:
            lab.hub(
                sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "probe", "setup", "--yes"
            )
            status_seconds(lab, ROOT)
            close_network_for_group(lab)
            inside = stack.enter_context(window_home(lab))
            outside = stack.enter_context(window_home(lab, group=OUTSIDE_GROUP))
            files = write_under_load(lab)
            load = f"{files} files of {FILE_BYTES / 2**20:.0f} MiB written and read in {LOAD_SECONDS} s"
            for title, home in (("under load", inside), ("outside the clients' network", outside)):
                titles = [event.title for event in alarms(home)]
                yield Figure(f"Alarms {title}", str(len(titles)), "0", not titles, "; ".join((load, *titles)))
            yield time_until_shown(lab, inside)
    finally:
        take_down(name)


def close_network_for_group(lab: Lab) -> None:
    rule = ("-p", "tcp", "!", "--dport", "22", "-m", "owner", "--gid-owner", str(OUTSIDE_GROUP), "-j", "DROP")
    lab.hub("iptables", "-A", "OUTPUT", *rule)


@contextmanager
def window_home(lab: Lab, group: int | None = None) -> Iterator[Path]:
    """Run a window, and yield its data folder."""
    with (
        TemporaryDirectory(prefix="nasclustergui-bench-") as home,
        application_process(lab, ROOT, home=home, group=group),
    ):
        yield Path(home)


def write_under_load(lab: Lab) -> int:
    """Let clients write and read at every address as fast as they can, and return the number of files."""
    with TemporaryDirectory(prefix="nasclustergui-bench-") as folder:
        source = Path(folder, "data")
        source.write_bytes(os.urandom(FILE_BYTES))
        end = str(round(time.time() + LOAD_SECONDS))
        writers = []
        for number, address in enumerate(FLOATING_ADDRESSES * WRITERS_PER_ADDRESS):
            commands = f"put {source} load{number}; get load{number} /dev/null; del load{number}"
            client = ("smbclient", f"//{address}/{SHARE}", "-U", f"{SMB_USER}%{SMB_PASSWORD}", "-c", commands)
            argv = hub_command(lab.paths, ("sh", "-c", WRITE_UNTIL, "sh", end, *client))
            writers.append(subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
        return sum(writer.communicate()[0].count(b"\n") for writer in writers)


def alarms(home: Path) -> list[Event]:
    """Leave out the CPU alert, which is true: the nodes share the processors that the clients saturate."""
    segments = (segment for folder in home.glob("*/timeline/*") for segment in read_segments(folder))
    events = (event for segment in segments for event in segment.events if event.severity >= Severity.WARN)
    return [event for event in events if ": CPU is at " not in event.title]


def time_until_shown(lab: Lab, home: Path) -> Figure:
    """Hang smbd, which keeps its port open and its floating address."""
    lab.exec(2, "systemctl", "kill", "--signal=STOP", "--kill-who=main", "smbd")
    hung_at = time.time()

    def later_alarms() -> list[Event]:
        return [event for event in alarms(home) if event.at >= hung_at and event.severity is Severity.CRITICAL]

    if not wait_until(later_alarms, 4 * SHOWN_WITHIN, pause=0.5):
        raise RuntimeError("the window did not report the hung smbd")
    first = min(later_alarms(), key=lambda event: event.at)
    seconds = first.at - hung_at
    goal = f"≤ {SHOWN_WITHIN} s"
    return Figure("Time until a hung smbd is shown", f"{seconds:.0f} s", goal, seconds <= SHOWN_WITHIN, first.title)
