"""An import of small files over SMB onto a failover volume against `smbclient`'s recursive `mget`, and its memory.

The RBD client is a stand-in. Unlike the import, `mget` does not wait until the files are on the volume's disks.
"""

import json
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from nasclustergui.machines.packages import install_step
from nasclustergui.subsystems.share.file_import.commands import import_directory, program_command, start_command
from nasclustergui.subsystems.share.file_import.model import ImportPermissions, ImportRunKind
from tests.bench.bench_share_import import create_files, measure_memory
from tests.bench.measure import Figure, multiple
from tests.lab.cluster import Lab
from tests.lab.delay import delayed_addresses
from tests.lab.failover_cluster import move_volume
from tests.lab.requirements import unavailable_reason
from tests.lab.services.failover_volume import MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.smb_cluster import run_app
from tests.lab.standalone_nas import COPY_PROGRAMS, StandaloneNas, running_nas
from tests.tools.stale_labs import process_lab_name

FILES = 20_000
ROUNDS = 3
LAB = True
TIMEOUT = 3600
TINY = {"FILES": 10, "ROUNDS": 1}
SHARE = "projects"
FOLDER = f"{MOUNT_POINT}/{SHARE}/copy"
TITLES = {ImportPermissions.SHARE: "the share's permissions", ImportPermissions.SOURCE: "the source's ACLs"}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    name = process_lab_name("bench")
    with (
        Lab.up(nodes=3, name=name, disks=1, etcd=False, shares=True, failover_volume=True, memory_mb=3072) as lab,
        tempfile.TemporaryDirectory() as directory,
        running_nas(Path(directory), "10.77.0.50", first_id=5001, network=lab.paths.hub_netns_file) as old,
    ):
        move_volume(lab, 1)
        COPY_PROGRAMS.add_to(lab, 1)
        lab.exec(1, *install_step("node1", ["smbclient"]).command.argv, timeout=TIMEOUT)
        run_app(lab, "share", "create", SHARE, VOLUME, "--purpose=windows", "--admin=alice", "--yes")
        create_files(old, FILES, size=4096)
        yield from measure_speed(lab, old, "no delay", ROUNDS)
        ends = {lab.address(1): lab.paths.node_netns(1), old.address: lab.paths.hub_netns}
        with delayed_addresses(ends, round_trip_seconds=0.0005):
            yield from measure_speed(lab, old, "0.5 ms away", rounds=1)
    yield measure_memory(10 * FILES, over_smb=True)


def measure_speed(lab: Lab, old: StandaloneNas, distance: str, rounds: int) -> Iterator[Figure]:
    mget_times = []
    import_times = {permissions: [] for permissions in TITLES}
    for _round in range(rounds):
        mget_times.append(_time_mget(lab, old))
        for permissions, times in import_times.items():
            times.append(_time_import(lab, old, permissions))
    peer = statistics.median(mget_times)
    for permissions, times in import_times.items():
        ours = statistics.median(times)
        title = f"Import with {TITLES[permissions]} / mget, {distance}"
        yield multiple(title, ours, peer, 1, f"{ours:.1f} s / {peer:.1f} s for {FILES:,} files")


def _time_into_new_folder(lab: Lab, copy: Callable[[], object]) -> float:
    """Return the seconds that it takes to fill `FOLDER`, and remove that."""
    lab.exec(1, "sync", "--file-system", MOUNT_POINT, timeout=TIMEOUT)
    began = time.perf_counter()
    copy()
    seconds = time.perf_counter() - began
    assert len(lab.exec(1, "find", FOLDER, "-type", "f", "-size", "4096c", "-printf", ".").stdout) == FILES
    lab.exec(1, "rm", "-r", FOLDER, timeout=TIMEOUT)
    return seconds


def _time_mget(lab: Lab, old: StandaloneNas) -> float:
    lab.exec(1, "mkdir", FOLDER)
    client = ("smbclient", "-s/dev/null", f"//{old.address}/office", f"--user=alice%{SMB_PASSWORD}")
    argv = (*client, f"--command=lcd {FOLDER}; recurse; prompt; mget *")
    return _time_into_new_folder(
        lab, lambda: lab.exec(1, "sh", "-c", '"$@" >/dev/null 2>&1', "sh", *argv, timeout=TIMEOUT)
    )


def _time_import(lab: Lab, old: StandaloneNas, permissions: ImportPermissions) -> float:
    source = (f"smb://alice@{old.address}/office", f"--password-file={old.directory}/password")
    options = (f"--permissions={permissions}", "--folder=copy", "--node=node1", "--yes")
    run_app(lab, "share", "import", "create", SHARE, *source, *options)
    state = import_directory(SHARE)

    def run_pass() -> None:
        lab.exec(1, *start_command(SHARE, ImportRunKind.COPY).argv)
        lab.exec(1, "flock", "--shared", state, "true", timeout=TIMEOUT)

    seconds = _time_into_new_folder(lab, run_pass)
    result = json.loads(lab.exec(1, "cat", f"{state}/copy.json").stdout)
    assert (result["state"], result["files"]) == ("ended", FILES), result
    lab.exec(1, *program_command("finish", SHARE).argv)
    return seconds
