"""How long Linux's SMB and NFS 4 clients pause during a rolling reboot, compared with the silent death of their node.

Two guests mount with the printed commands. On each, one program appends to an open file and another creates files.
A pause is the longest time between two synced writes, in wall time, and includes the 0.2 s between attempts.
"""

import os
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from uuid import uuid4

from tests.bench.measure import Figure
from tests.lab.cluster import Lab
from tests.lab.guests.kernel_client import KernelClient, printed_nfs_command, printed_smb_command, set_up_shares
from tests.lab.paths import SCRIPTS
from tests.lab.procs import wait_until
from tests.lab.real_shutdown import shut_down_like_real_machines
from tests.lab.requirements import unavailable_reason
from tests.lab.services.shares import MOUNT_POINT, SHARE, wait_for_ctdb
from tests.lab.smb_cluster import floating_addresses_on, revive, run_app
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
REBOOTED_NODES = ("node1", "node2", "node3")
WORKLOADS = {"append": "an open file", "create": "new files"}
LAB = True
TIMEOUT = 2400
TINY = {"REBOOTED_NODES": ("node1",)}


@dataclass(frozen=True)
class WriterResult:
    longest_pause: float
    writes: int
    errors: tuple[str, ...]


class Writer:
    """Runs synced_writer.py on a client."""

    def __init__(self, client: KernelClient, workload: str) -> None:
        self._client = client
        self._name = uuid4().hex
        script = (SCRIPTS / "synced_writer.py").read_text()
        client.run(f"setsid --fork python3 - {self._name} {workload} >/tmp/{self._name} 2>&1 <<'END'\n{script}END")

    def wait_for_writes(self) -> None:
        wanted = len(self._write_times()) + 10
        assert wait_until(lambda: len(self._write_times()) >= wanted, 300, pause=3), self._attempts()[-5:]

    def stop(self) -> None:
        self._client.run(f"touch /tmp/{self._name}.stop", directory="/")

    def result(self, lab: Lab) -> WriterResult:
        """Evaluate the attempts, and check on a node that every acknowledged record is stored."""
        times = self._write_times()
        stored = lab.sh(1, f"cat {MOUNT_POINT}/*/{self._name}/*", timeout=300).stdout.replace("\0", "")
        assert not times.keys() - map(int, stored.split()), "acknowledged records were lost"
        return WriterResult(
            longest_pause=max(later - earlier for earlier, later in pairwise(times.values())),
            writes=len(times),
            errors=tuple(result for _number, _seconds, result in self._attempts() if result != "ok"),
        )

    def _attempts(self) -> list[list[str]]:
        return [line.split() for line in self._client.run(f"cat /tmp/{self._name}", directory="/").splitlines()]

    def _write_times(self) -> dict[int, float]:
        return {int(number): float(seconds) for number, seconds, result in self._attempts() if result == "ok"}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=NAME, disks=1, etcd=False, guests=2, shares_installed=True) as lab:
        set_up_shares(lab)
        shut_down_like_real_machines(lab)
        yield from compare(lab)


def compare(lab: Lab) -> Iterator[Figure]:
    commands = {"SMB": printed_smb_command(lab, SHARE), "NFS 4": printed_nfs_command(lab, "nfs4")}
    clients = {protocol: KernelClient(lab, n) for protocol, n in zip(commands, lab.guests, strict=True)}
    for protocol, client in clients.items():
        client.mount(commands[protocol])
    planned = write_during(lab, clients, partial(reboot, lab))
    load = f"load average {os.getloadavg()[1]:.1f} on {os.cpu_count()} cores"
    for protocol, client in clients.items():
        n = serving_node(lab, commands[protocol])
        silent = write_during(lab, {protocol: client}, partial(kill_silently, lab, n), partial(revive, lab, n))
        for title, death in silent.items():
            result = planned[title]
            errors = ", ".join(result.errors) or "none"
            yield Figure(
                title=f"{title}: pause in a rolling reboot / after a silent death",
                value=f"{result.longest_pause / death.longest_pause:.2f} ×",
                detail=f"{result.longest_pause:.1f} s / {death.longest_pause:.1f} s; {load}; "
                f"none of {result.writes} writes was lost in the reboot; errors: {errors}",
            )


def write_during(
    lab: Lab, clients: Mapping[str, KernelClient], disturb: Callable[[], None], repair: Callable[[], None] | None = None
) -> dict[str, WriterResult]:
    writers = {
        f"{protocol}, {title}": Writer(client, workload)
        for protocol, client in clients.items()
        for workload, title in WORKLOADS.items()
    }
    for writer in writers.values():
        writer.wait_for_writes()
    disturb()
    for writer in writers.values():
        writer.wait_for_writes()
        writer.stop()
    if repair:
        repair()
    return {title: writer.result(lab) for title, writer in writers.items()}


def serving_node(lab: Lab, mount_command: str) -> int:
    return next(n for n in (1, 2, 3) if any(address in mount_command for address in floating_addresses_on(lab, n)))


def reboot(lab: Lab) -> None:
    run_app(lab, "node", "maintain", *REBOOTED_NODES, "--reboot", "--yes")
    wait_for_ctdb(lab.spec)


def kill_silently(lab: Lab, n: int) -> None:
    lab.unplug(n)
    lab.poweroff(n)
