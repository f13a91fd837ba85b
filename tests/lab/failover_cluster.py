"""A lab with failover volumes: what its nodes really have mounted, and clients that write to it."""

import json
import subprocess
import threading
import time
from collections.abc import Iterable
from contextlib import suppress
from itertools import pairwise, zip_longest
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Self

from nasclustergui.subsystems.share.failover.tuning import SHORT_TIMEOUTS
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.paths import LabError
from tests.lab.procs import wait_until
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS, SIZE, VOLUME
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER, ctdb_is_healthy
from tests.lab.smb_cluster import run_app, smbclient

# Ceph and Samba's programs, but no GlusterFS and no volume yet
CEPH_LAB = {
    "nodes": 3,
    "os": "debian13",
    "ceph": 3,
    "gluster": False,
    "disks": 0,
    "shares_installed": True,
    "rbd_stand_in": True,
    "memory_mb": 2048,
}
RECOVERY_SECONDS = 480
REPOSITORY = Path(__file__).parents[2]
WRITER = REPOSITORY / "tests/lab/scripts/failover_writer.py"


def possible_holders(lab: Lab) -> range:
    return lab.spec.guest_numbers if lab.spec.guest_holders else lab.spec.joined_numbers


def running_nodes(lab: Lab) -> list[int]:
    return [n for n, status in zip(lab.spec.all_numbers, lab.status(), strict=True) if status.on and not status.frozen]


def mounting_nodes(lab: Lab, volume: str) -> list[int]:
    pattern = f" /srv/failover/{volume} btrfs rw"
    return [n for n in running_nodes(lab) if pattern in lab.exec(n, "cat", "/proc/mounts", check=False).stdout]


def holder(lab: Lab, volume: str, address: str = ADDRESS) -> int:
    """Wait until exactly one node has the volume mounted, and it has the address."""
    found: list[int] = []

    def is_settled() -> bool:
        found[:] = mounting_nodes(lab, volume)
        return len(found) == 1 and address in lab.exec(found[0], "hostname", "-I").stdout.split()

    if not wait_until(is_settled, RECOVERY_SECONDS, pause=1):
        raise LabError(f"{volume} is mounted on {found}:\n{agent_logs(lab)}")
    return found[0]


def create_volume_on_first_node(lab: Lab) -> None:
    run_app(lab, "failover-volume", "create", VOLUME, f"--size={SIZE}", f"--address={ADDRESS}", "--yes")
    move_volume(lab, 1)


def move_volume(lab: Lab, n: int) -> None:
    if holder(lab, VOLUME) != n:
        run_app(lab, "failover-volume", "move", VOLUME, f"node{n}", "--yes")


def set_ceph_timeouts(lab: Lab, *, short: bool) -> None:
    """The plan keeps Ceph's own, since the lab's loop devices may claim to be hard disks."""
    changes = (f"set global {name} {value}" if short else f"rm global {name}" for name, value in SHORT_TIMEOUTS.items())
    ceph.run_commands(lab.spec, *(f"config {change}" for change in changes))


def agent_logs(lab: Lab, lines: int = 25) -> str:
    script = f"journalctl -q -o short-precise -n {lines} -u 'nascluster-volume@*'; timeout 5 ctdb status | grep -v hash"
    return "\n".join(lab.sh(n, script, check=False).stdout for n in running_nodes(lab))


def agent_phases(lab: Lab, n: int) -> list[str]:
    """Return "error" for an agent that does not reach Ceph."""
    lines = lab.sh(n, "cat /run/nascluster-volumes/*.json", check=False).stdout.splitlines()
    return ["error" if status["ceph_error"] else status["phase"] for status in map(json.loads, lines)]


def wait_until_recovered(lab: Lab) -> None:
    """Wait until every node could hold the volumes again."""
    nodes = possible_holders(lab)

    def has_recovered() -> bool:
        try:
            volumes = zip_longest(*(agent_phases(lab, n) for n in nodes), fillvalue="")
            expected = ("mounted", *["standby"] * (len(nodes) - 1))
            is_settled = {tuple(sorted(phases)) for phases in volumes} == {expected}
            return is_settled and all(ctdb_is_healthy(lab.spec, n) for n in nodes)
        except LabError:  # A node is still booting.
            return False

    if not wait_until(has_recovered, RECOVERY_SECONDS, pause=2):
        raise LabError(f"the nodes do not recover:\n{agent_logs(lab)}")
    ceph.wait_until_clean(lab.spec)


def file_system_errors(lab: Lab, volume: str) -> str:
    """Run `btrfs check` with all data checksums on the frozen file system, and return its complaints."""
    path = f"/srv/failover/{volume}"
    script = f"""device=$(findmnt -n -o SOURCE {path}) && fsfreeze --freeze {path} || exit
        blockdev --flushbufs $device && btrfs check --readonly --force --check-data-csum $device 2>&1
        status=$?; fsfreeze --unfreeze {path}; exit $status"""
    result = lab.sh(holder(lab, volume), script, check=False, timeout=300)
    return "" if result.returncode == 0 and "no error found" in result.stdout else result.stdout + result.stderr


def unfenced_mappings(lab: Lab, volume: str) -> list[str]:
    """Return the Ceph clients that have the image mapped and are not on the blocklist. Frozen nodes count too."""
    script = f"grep -lx {volume} /sys/bus/rbd/devices/*/name | sed 's/name$/client_addr/' | xargs -r cat"
    nodes = [n for n, status in zip(lab.spec.all_numbers, lab.status(), strict=True) if status.on]
    clients = [client for n in nodes for client in lab.sh(n, script, check=False).stdout.split()]
    if len(clients) < 2:
        return clients
    fenced = blocklist(lab)
    return [client for client in clients if client not in fenced]


def blocklist(lab: Lab) -> list[str]:
    results = (lab.sh(n, "timeout 20 ceph osd blocklist ls", check=False) for n in running_nodes(lab))
    return next((result.stdout for result in results if result.returncode == 0), "").split()


def unblock_mounts(lab: Lab) -> None:
    """If a mount hangs, fail the requests of the mappings that are fenced already.

    The nodes share one kernel, in which a btrfs that hangs while it writes its superblock blocks every btrfs mount.
    """
    has_hung_mount = "ps -C mount -o etimes= | awk '$1 > 5 { found = 1 } END { exit !found }'"
    if lab.spec.guest_holders or all(lab.sh(n, has_hung_mount, check=False).returncode for n in running_nodes(lab)):
        return
    script = """for file in /sys/bus/rbd/devices/*/client_addr; do
            id=$(basename "${file%/*}")
            case " $1 " in *" $(cat "$file") "*) pkill -KILL -f "^[^ ]*stand-in-rbd-file .*/$id/image$";; esac
        done"""
    fenced = " ".join(blocklist(lab))
    for n, status in zip(lab.spec.all_numbers, lab.status(), strict=True):
        if fenced and status.on:
            lab.exec(n, "sh", "-c", script, "sh", fenced, check=False)


class Writer:
    """A client that writes new files into a folder of its own for the duration of a `with` block."""

    def __init__(
        self,
        lab: Lab,
        share: str,
        *,
        flushes: bool,
        interval: float = 0.2,
        repetitions: int = 512,
        address: str = ADDRESS,
        answer_seconds: float = 60,  # as on a desktop
    ) -> None:
        self._lab = lab
        self.address = address
        self._repetitions = repetitions
        self.share = share
        self.flushes = flushes
        self.folder = f"w{time.time_ns():x}"
        self.acknowledged_at: dict[str, float] = {}
        mode = "flush" if flushes else "close"
        arguments = (address, share, SMB_USER, SMB_PASSWORD, self.folder, mode, str(interval), str(repetitions))
        self._argv = ("/usr/bin/python3", "-B", str(WRITER), *arguments, str(answer_seconds))

    def __enter__(self) -> Self:
        argv = hub_command(self._lab.paths, self._argv)
        self._process = subprocess.Popen(argv, stdout=subprocess.PIPE, text=True, cwd=REPOSITORY)
        self._reader = threading.Thread(target=self._record)
        self._reader.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        with self._process:
            self._process.terminate()
            self._reader.join()

    def _record(self) -> None:
        for line in self._process.stdout:
            self.acknowledged_at[line.strip()] = time.monotonic()

    def wait_for_writes(self, count: int = 3) -> None:
        wanted = len(self.acknowledged_at) + count
        deadline = time.monotonic() + RECOVERY_SECONDS
        while not wait_until(lambda: len(self.acknowledged_at) >= wanted, 5, pause=0.1):
            if time.monotonic() > deadline:
                raise LabError(f"the share {self.share} takes no writes:\n{agent_logs(self._lab)}")
            with suppress(LabError):  # A node is still booting.
                unblock_mounts(self._lab)

    def longest_outage(self) -> float:
        return max(later - earlier for earlier, later in pairwise(self.acknowledged_at.values()))

    def lost_files(self) -> list[str]:
        """Return the acknowledged files that smbclient finds missing or different."""
        with TemporaryDirectory() as copies:
            fetch = f"lcd {copies}; cd {self.folder}; prompt; mget *"
            if not wait_until(lambda: self._run(fetch), RECOVERY_SECONDS, pause=2):
                raise LabError(f"{self.folder} cannot be read from the share {self.share}")
            contents = {copy.name: copy.read_bytes() for copy in Path(copies).iterdir()}
        return [name for name in self.acknowledged_at if contents.get(name) != name.encode() * self._repetitions]

    def size_of(self, names: Iterable[str]) -> int:
        return sum(map(len, names)) * self._repetitions

    def _run(self, commands: str) -> bool:
        result = smbclient(self._lab, self.address, commands, share=self.share, seconds=300)
        return result.returncode == 0 and "NT_STATUS" not in result.stdout
