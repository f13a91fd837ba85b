"""An import of small files over SSH compared with one `rsync -aAXH` into the shares' mount, and the import's memory.

The volume has three replicas, with 1 ms between the nodes. For the memory, ten times as many files go into a plain
folder, so the figure is that of the import program without its GlusterFS client.
"""

from __future__ import annotations

import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from nasclustergui.subsystems.share.file_import.commands import import_directory
from tests.bench.measure import Figure, fraction
from tests.lab.cluster import Lab
from tests.lab.delay import delayed_links
from tests.lab.docker_cli import CommandLine
from tests.lab.import_program import ImportProgram
from tests.lab.requirements import unavailable_reason
from tests.lab.services.shares import MOUNT_POINT, SHARE
from tests.lab.standalone_nas import COPY_PROGRAMS, StandaloneNas, running_nas
from tests.tools.stale_labs import process_lab_name

FILES = 20_000
FILES_PER_FOLDER = 50
LAB = True
TIMEOUT = 7200
TINY = {"FILES": 10}
_PRINT_PEAK_KIB = "import atexit, resource; atexit.register(lambda: print(resource.getrusage(0).ru_maxrss))"


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=process_lab_name("bench"), disks=1, etcd=False, shares=True) as lab:
        yield measure_speed(lab)
    yield measure_memory()


def _create_files(nas: StandaloneNas, count: int, size: int) -> None:
    for number in range(count):
        folder = number // FILES_PER_FOLDER
        file = nas.files / f"project{folder // 20}" / f"folder{folder}" / f"file{number}.txt"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(b"x" * size)
    nas.sh("chown -R alice:users .")


def measure_speed(lab: Lab) -> Figure:
    command_line = CommandLine(lab)
    COPY_PROGRAMS.add_to(lab, 1)
    network = lab.paths.hub_netns_file
    with (
        tempfile.TemporaryDirectory() as directory,
        running_nas(Path(directory), "10.77.0.50", first_id=5001, network=network) as old,
    ):
        _create_files(old, FILES, size=4096)
        source = f"root@{old.address}:/srv/data/office/"
        keys = f"--ssh-key {directory}/key --known-hosts {directory}/known_hosts"
        command_line(f"share import create {SHARE} {source} {keys} --node node1 --yes")
        credentials = f"{import_directory(SHARE)}/credentials"
        ssh = f"ssh -i {credentials}/ssh_key -oUserKnownHostsFile={credentials}/known_hosts"
        with delayed_links(lab, round_trip_seconds=0.001):
            command_line(f"share import copy {SHARE} --yes --no-wait")
            lab.exec(1, "flock", "--shared", import_directory(SHARE), "true", timeout=TIMEOUT)
            began = time.perf_counter()
            lab.exec(1, "rsync", "-aAXH", "--rsh", ssh, source, f"{MOUNT_POINT}/plain", timeout=TIMEOUT)
            theirs = time.perf_counter() - began
    result = command_line.data(f"share import show {SHARE}")["runs"][-1]
    assert (result["state"], result["files"]) == ("ended", FILES), result
    ours = result["ended_at"] - result["started_at"]
    return fraction(f"Import / rsync -aAXH, {FILES:,} files", ours, theirs, 2, f"{ours:.0f} s / {theirs:.0f} s")


def measure_memory() -> Figure:
    count = 10 * FILES
    with (
        tempfile.TemporaryDirectory() as directory,
        running_nas(Path(directory, "old"), "10.77.0.50", first_id=5001, network=None) as old,
        running_nas(Path(directory, "new"), "10.77.0.51", first_id=2001, network=old.network) as new,
    ):
        _create_files(old, count, size=0)
        program = ImportProgram(old, new)
        peak_kib = int(program.call("copy", before=_PRINT_PEAK_KIB))
        assert program.status().runs[-1].files == count
    return Figure(f"Peak memory of the import program, {count:,} files", f"{peak_kib / 1024:.0f} MiB")
