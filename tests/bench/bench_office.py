"""What watching costs an office of ordinary size, and how long its everyday changes take.

The environment variable NAS_BENCH_SCENES selects among "changes", "idle" and "heal".
"""

import json
import math
import os
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from itertools import count
from pathlib import Path
from typing import NamedTuple

from nasclustergui.core.events import Severity
from nasclustergui.recording.event_stream import EVENT_STREAM, read_batch
from nasclustergui.recording.file import RecordingFile
from tests.bench.bench_journal import GOAL_MB, Growth, used_bytes
from tests.bench.bench_recording import MAX_MEGABYTES
from tests.bench.large_office import (
    ROOM_FOR_CEPH,
    OfficeSize,
    add_failover_volume,
    add_people_and_shares,
    open_files,
    pending_heals,
    slowest_save,
    start_heal,
)
from tests.bench.measure import Figure, multiple
from tests.bench.watched_lab import ROOT, checkout_of, measure_cpu
from tests.bench.watched_office import NO_KEYRING, office_window, set_up_office
from tests.faults.life.office import Office
from tests.lab.inside import hub_command
from tests.lab.paths import node_name
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD, SMB_USER, VOLUME

BASELINE = "b60f2ad01"
SCENES = ("changes", "idle", "heal")
SIZE = OfficeSize()
RUNS = 3
WARM_UP_SECONDS = 75  # By then, the probes are spread over their interval.
IDLE_SECONDS = 600
HEAL_SECONDS = 30
HEAL_TURNS = 4
STATUS_INTERVAL = 30
TIMERS = ("nascluster-probes.timer", "nascluster-split-brain.timer")
LAB = True
TIMEOUT = 5400
TINY = {"SIZE": OfficeSize(2, 2, 0, 1, 1, 10), "RUNS": 1, "WARM_UP_SECONDS": 5, "IDLE_SECONDS": 2, "HEAL_SECONDS": 1}
_numbers = count()


class IdleCost(NamedTuple):
    """`load` is the average share of a core for each node, and `slowest_save` is in seconds."""

    load: float
    journal_mb_per_day: dict[int, float]
    slowest_save: float


def run() -> Iterator[Figure]:
    scenes = os.environ.get("NAS_BENCH_SCENES", "").replace(",", " ").split() or SCENES
    with set_up_office(**ROOM_FOR_CEPH if SIZE.failover_shares else {}) as office:
        if "changes" in scenes:
            yield from baseline_figures(office, time_commands(office, ROOT))  # It knows no failover volumes.
            yield from window_figures(office)
        if SIZE.failover_shares:
            add_failover_volume(office)
        small = time_commands(office, ROOT) if "changes" in scenes else {}
        add_people_and_shares(office, SIZE)
        for name, seconds in time_commands(office, ROOT).items() if small else ():
            title = f"{name}: {SIZE.shares} shares / small cluster"
            yield multiple(title, seconds, small[name], 2, f"{seconds:.1f} s / {small[name]:.1f} s")
        if "idle" in scenes:
            with open_files(office, SIZE):
                yield from idle_figures(office)
        if "heal" in scenes:
            yield heal_figure(office)


def run_command(office: Office, source: Path, line: str) -> float:
    """Return the seconds that it took. A change must succeed.

    The baseline refuses its closing steps, which would replace newer probes. Its time is therefore a little too short.
    """
    argv = office.first_workstation.command(f"PYTHONPATH={source}", sys.executable, "-m", "nasclustergui")
    started_at = time.monotonic()
    result = subprocess.run(
        hub_command(office.lab.paths, (*argv, *line.split())), cwd=source, capture_output=True, check=False
    )
    is_baseline_done = source != ROOT and b"Install the probes" in result.stdout
    if result.returncode and line != "status" and not is_baseline_done:
        raise RuntimeError(f"{line}: {result.stdout + result.stderr!r}")
    return time.monotonic() - started_at


def time_commands(office: Office, source: Path) -> dict[str, float]:
    password = f"--password-file={office.secret_file(SMB_PASSWORD)}"
    lines = {
        "Password reset": f"share user passwd {SMB_USER} {password} --yes",
        "New user": f"share user create new{{number}} {password} --yes",
        "New share": f"share create new{{number}} {VOLUME} --user=@sales --yes",
        "status": "status",
    }
    return {
        name: statistics.median(run_command(office, source, line.format(number=next(_numbers))) for _run in range(RUNS))
        for name, line in lines.items()
    }


def baseline_figures(office: Office, ours: dict[str, float]) -> Iterator[Figure]:
    with checkout_of(BASELINE) as checkout:
        for name, earlier in time_commands(office, checkout).items() if checkout else ():
            figure = multiple(
                f"{name} / {BASELINE}", ours[name], earlier, 0.33, f"{ours[name]:.1f} s / {earlier:.1f} s"
            )
            yield figure.without_goal() if name == "status" else figure


def time_typed_commands(office: Office, name: str) -> dict[str, float]:
    """Each is one login, as with `ssh NODE COMMAND`."""
    set_password = f"(echo {SMB_PASSWORD}; echo {SMB_PASSWORD}) | smbpasswd -s -a"
    add_account = f"useradd --no-create-home --shell /usr/sbin/nologin --uid {9000 + next(_numbers)} {name}"
    add_share = f"install -d -m 2770 -g users {MOUNT_POINT}/{name} && net conf addshare {name} {MOUNT_POINT}/{name}"
    first, *others = office.machines
    scripts = {
        "Password reset": {first: f"{set_password} {SMB_USER}"},
        "New user": {**dict.fromkeys(others, add_account), first: f"{add_account} && {set_password} {name}"},
        "New share": {first: f"{add_share} writeable=y && net conf setparm {name} 'valid users' @sales"},
    }
    key = office.first_workstation.folder / ".ssh" / "id_ed25519"
    ssh = ("ssh", "-F", str(office.lab.paths.ssh_config), "-i", str(key))
    seconds = {}
    for title, by_machine in scripts.items():
        started_at = time.monotonic()
        for machine, script in by_machine.items():
            office.lab.hub(*ssh, node_name(machine), script)
        seconds[title] = time.monotonic() - started_at
    office.lab.exec(first, "net", "conf", "delshare", name)
    return seconds


def window_figures(office: Office) -> Iterator[Figure]:
    argv = office.first_workstation.command(NO_KEYRING, sys.executable, "-m", "tests.bench.office_changes", str(RUNS))
    ours = json.loads(subprocess.check_output(hub_command(office.lab.paths, argv), cwd=ROOT))
    typed_runs = [time_typed_commands(office, f"typed{run}") for run in range(RUNS)]
    for name, seconds in ours.items():
        typed = statistics.median(run[name] for run in typed_runs)
        yield multiple(f"{name} in the window / typed", seconds, typed, 3, f"{seconds:.1f} s / {typed:.2f} s")


@contextmanager
def without_timers(office: Office) -> Iterator[None]:
    for machine in office.machines:
        office.lab.exec(machine, "systemctl", "stop", *TIMERS)
    try:
        yield
    finally:
        for machine in office.machines:
            office.lab.exec(machine, "systemctl", "start", *TIMERS)


def measure_idle(office: Office) -> IdleCost:
    lab = office.lab
    before = {machine: used_bytes(lab, machine) for machine in office.machines}
    with ThreadPoolExecutor() as pool:
        saving = pool.submit(slowest_save, office, SIZE, IDLE_SECONDS)
        load = measure_cpu(lab, IDLE_SECONDS).node
    growths = {machine: Growth(IDLE_SECONDS, used_bytes(lab, machine) - size, []) for machine, size in before.items()}
    return IdleCost(load, {machine: growth.mb_per_day for machine, growth in growths.items()}, saving.result())


def recording_figures(recording: Path, mb_per_day: float) -> Iterator[Figure]:
    with closing(RecordingFile(recording)) as file:
        batches = map(read_batch, file.read_stream(EVENT_STREAM, 0.0, math.inf))
        alarms = [event.title for batch in batches for event in batch.events if event.severity >= Severity.WARN]
        largest = sorted(file.sizes("answers"), key=lambda part: -part[1])[:4]
    yield Figure("Problems raised while idle", str(len(alarms)), "0", not alarms, "; ".join(dict.fromkeys(alarms)))
    detail = "kB in the file: " + ", ".join(f"{name} {size // 1000}" for name, size in largest)
    yield Figure(
        "A day's recording", f"{mb_per_day:.0f} MB", f"≤ {MAX_MEGABYTES:g} MB", mb_per_day <= MAX_MEGABYTES, detail
    )


def idle_figures(office: Office) -> Iterator[Figure]:
    with office_window(office.first_workstation):
        time.sleep(WARM_UP_SECONDS)
        folder = office.first_workstation.folder
        if not wait_until(lambda: any(folder.rglob("*.nasrec")), 180, pause=1):
            raise RuntimeError("the window does not record")
        recording = max(folder.rglob("*.nasrec"))
        size_before = recording.stat().st_size
        watched = measure_idle(office)
        grown = recording.stat().st_size - size_before
    yield from recording_figures(recording, Growth(IDLE_SECONDS, grown, []).mb_per_day)
    closed = measure_idle(office)
    with without_timers(office):
        quiet_save = slowest_save(office, SIZE, IDLE_SECONDS)
    added = watched.load - closed.load
    detail = f"{added:.1%} / {closed.load:.1%} of a core"
    yield multiple("Load that the window adds / the node's own", added, closed.load, 0.33, detail)
    journal = max(size - closed.journal_mb_per_day[machine] for machine, size in watched.journal_mb_per_day.items())
    yield Figure("Journal added by a day of watching", f"{journal:.1f} MB", f"≤ {GOAL_MB} MB", journal <= GOAL_MB)
    detail = f"{watched.slowest_save:.2f} s / {quiet_save:.2f} s"
    yield multiple("Slowest save: watched / without window and probes", watched.slowest_save, quiet_save, 2, detail)


def heal_rate(office: Office, *, calls_status: bool) -> float:
    before = pending_heals(office)
    started_at = time.monotonic()
    while (remaining := started_at + HEAL_SECONDS - time.monotonic()) > 0:
        spent = run_command(office, ROOT, "status") if calls_status else 0.0
        time.sleep(max(0.0, min(remaining, STATUS_INTERVAL) - spent))
    return (before - pending_heals(office)) / (time.monotonic() - started_at)


def heal_figure(office: Office) -> Figure:
    """The rate changes during a heal, so the measurements take turns."""
    undisturbed = watched = 0.0
    with office_window(office.first_workstation) as window:
        time.sleep(WARM_UP_SECONDS / 2)
        start_heal(office, SIZE)
        for _turn in range(HEAL_TURNS):
            window.send_signal(signal.SIGSTOP)
            with without_timers(office):
                undisturbed += heal_rate(office, calls_status=False) / HEAL_TURNS
            window.send_signal(signal.SIGCONT)
            watched += heal_rate(office, calls_status=True) / HEAL_TURNS
    title = "Heal rate: watched / undisturbed"
    if not pending_heals(office) or undisturbed <= 0:
        return Figure(title, "not measured", detail="the heal did not last for all measurements")
    detail = f"{watched:.1f} / {undisturbed:.1f} entries a second"
    return Figure(title, f"{watched / undisturbed:.2f} ×", "≥ 0.9 ×", watched >= 0.9 * undisturbed, detail)
