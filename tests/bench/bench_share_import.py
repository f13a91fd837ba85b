"""An import of small files over SSH compared with one `rsync -aAXH` into the shares' mount, and the import's memory.

The volume has three replicas, with 1 ms between the nodes. For the memory, ten times as many files go into a plain
folder, so the figure is that of the import program without its GlusterFS client.
"""

import json
import os
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from nasclustergui.subsystems.share.file_import.commands import import_directory, program_command, start_command
from nasclustergui.subsystems.share.file_import.model import ImportRunKind
from nasclustergui.subsystems.share.file_import.validation import parse_source
from nasclustergui.subsystems.share.volume_options import volume_options_step
from tests.bench.measure import Figure, fraction
from tests.lab import cgroups
from tests.lab.cluster import Lab
from tests.lab.delay import delayed_links
from tests.lab.docker_cli import CommandLine
from tests.lab.import_program import ImportProgram
from tests.lab.requirements import unavailable_reason
from tests.lab.services.shares import MOUNT_POINT, SHARE, VOLUME
from tests.lab.standalone_nas import COPY_PROGRAMS, StandaloneNas, running_nas
from tests.tools.stale_labs import process_lab_name

FILES = 20_000
FILES_PER_FOLDER = 50
PAIRS = 1
LAB = True
TIMEOUT = 7200
TINY = {"FILES": 10}
# The SMB readers are still running when the program ends.
_PRINT_PEAKS_IN_KIB = """import atexit, resource, subprocess
def print_peaks():
    children = subprocess.run(["pgrep", "--parent", str(os.getpid())], capture_output=True, text=True).stdout.split()
    statuses = (pathlib.Path(f"/proc/{child}/status").read_text() for child in children)
    peaks = [int(line.split()[1]) for status in statuses for line in status.splitlines() if line.startswith("VmHWM")]
    ended = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss
    print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss, max([ended, *peaks]))
atexit.register(print_peaks)"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=process_lab_name("bench"), disks=1, etcd=False, shares=True) as lab:
        lab.exec(1, *volume_options_step(VOLUME, "node1").command.argv, timeout=TIMEOUT)
        COPY_PROGRAMS.add_to(lab, 1)
        yield from measure_speed(lab)
    yield measure_memory(10 * FILES)


def create_files(nas: StandaloneNas, count: int, size: int) -> None:
    for number in range(count):
        folder = number // FILES_PER_FOLDER
        file = nas.files / f"project{folder // 20}" / f"folder{folder}" / f"file{number}.txt"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(b"x" * size)
    nas.sh("chown -R alice:users .")


class Cost(NamedTuple):
    """`cpu_seconds` are those of all nodes, without the source and the relay that delays the packets."""

    seconds: float
    cpu_seconds: float


def _measure(lab: Lab, *commands: Sequence[str]) -> Cost:
    with delayed_links(lab, round_trip_seconds=0.001):
        began = time.perf_counter()
        cpu_before = cgroups.cpu_seconds(lab.paths)
        for argv in commands:
            lab.exec(1, *argv, timeout=TIMEOUT)
        return Cost(time.perf_counter() - began, cgroups.cpu_seconds(lab.paths) - cpu_before)


def _measure_pair(lab: Lab, old: StandaloneNas, number: int) -> tuple[Cost, Cost]:
    """Return the costs of the import and of rsync, which take turns to go first."""
    command_line = CommandLine(lab)
    source = f"root@{old.address}:/srv/data/office/"
    keys = f"--ssh-key {old.directory}/key --known-hosts {old.directory}/known_hosts"
    command_line(f"share import create {SHARE} {source} {keys} --folder import{number} --node node1 --yes")
    state = import_directory(SHARE)
    ssh = f"ssh -i {state}/credentials/ssh_key -oUserKnownHostsFile={state}/credentials/known_hosts"
    commands = {
        "import": [start_command(SHARE, ImportRunKind.COPY).argv, ("flock", "--shared", state, "true")],
        "rsync": [("rsync", "-aAXH", "--rsh", ssh, source, f"{MOUNT_POINT}/{SHARE}/rsync{number}")],
    }
    costs = {name: _measure(lab, *commands[name]) for name in sorted(commands, reverse=number % 2 == 1)}
    result = json.loads(lab.exec(1, "cat", f"{state}/copy.json").stdout)
    assert (result["state"], result["files"]) == ("ended", FILES), result
    lab.exec(1, *program_command("finish", SHARE).argv)
    return costs["import"], costs["rsync"]


def measure_speed(lab: Lab) -> Iterator[Figure]:
    with (
        tempfile.TemporaryDirectory() as directory,
        running_nas(Path(directory), "10.77.0.50", first_id=5001, network=lab.paths.hub_netns_file) as old,
    ):
        create_files(old, FILES, size=4096)
        for number in range(PAIRS):
            ours, theirs = _measure_pair(lab, old, number)
            detail = f"{ours.seconds:.0f} s / {theirs.seconds:.0f} s, load average {os.getloadavg()[0]:.0f}"
            yield fraction(f"Import / rsync -aAXH, {FILES:,} files", ours.seconds, theirs.seconds, 2, detail)
            per_file = (f"{1000 * cost.cpu_seconds / FILES:.1f} ms" for cost in (ours, theirs))
            yield Figure("The nodes' CPU time per file", " / ".join(per_file))


def measure_memory(count: int, *, over_smb: bool = False) -> Figure:
    with (
        tempfile.TemporaryDirectory() as directory,
        running_nas(Path(directory, "old"), "10.77.0.50", first_id=5001, network=None) as old,
        running_nas(Path(directory, "new"), "10.77.0.51", first_id=2001, network=old.network) as new,
    ):
        create_files(old, count, size=0)
        program = ImportProgram(old, new)
        if over_smb:
            program.configure(source=parse_source(f"smb://alice@{old.address}/office"))
        own_mib, tool_mib = (int(kib) / 1024 for kib in program.call("copy", before=_PRINT_PEAKS_IN_KIB).split())
        assert program.status().runs[-1].files == count
    detail = f"The largest process that it started: {tool_mib:.0f} MiB"
    return Figure(f"Peak memory of the import program, {count:,} files", f"{own_mib:.0f} MiB", detail=detail)
