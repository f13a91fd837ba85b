"""What can happen to failover volumes. An event lasts for its `with` block, and gets the holder's number."""

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import NamedTuple

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import RECOVERY_SECONDS, agent_phases, possible_holders
from tests.lab.paths import LabError
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import run_app, smbclient

CEPH_PORTS = ("3300", "6789", "6800-7568")
STALL_SECONDS = 50  # Longer than any wait of an agent


class Event(NamedTuple):
    """`keeps_service`: clients must get through while it lasts."""

    apply: Callable[[Lab, int], AbstractContextManager[None]]
    keeps_service: bool


EVENTS: dict[str, Event] = {}


def event(*, keeps_service: bool = True):
    def register(function: Callable[[Lab, int], Iterator[None]]):
        manager = contextmanager(function)
        EVENTS[function.__name__.replace("_", "-")] = Event(manager, keeps_service)
        return manager

    return register


def others(lab: Lab, holder: int) -> list[int]:
    return [n for n in possible_holders(lab) if n != holder]


@contextmanager
def without_power(lab: Lab, *nodes: int) -> Iterator[None]:
    for n in nodes:
        lab.unplug(n)  # First, or the kernel would close the node's connections.
    for n in nodes:
        lab.poweroff(n)
    try:
        yield
    finally:
        for n in nodes:
            lab.plug(n)
            lab.poweron(n, wait=False)


@contextmanager
def stopped(lab: Lab, nodes: list[int], unit: str) -> Iterator[None]:
    for n in nodes:
        lab.exec(n, "systemctl", "stop", unit, timeout=200)
    try:
        yield
    finally:
        for n in nodes:
            lab.exec(n, "systemctl", "start", *(["--all"] if "*" in unit else []), unit, timeout=200)


def wait_for_takeover(lab: Lab, nodes: list[int]) -> int:
    """Return the node that has begun to take a volume."""
    taking: list[int] = []

    def has_begun() -> bool:
        taking[:] = [n for n in nodes if {"waiting", "mounting", "mounted"} & set(agent_phases(lab, n))]
        return bool(taking)

    if not wait_until(has_begun, RECOVERY_SECONDS, pause=0.1):
        raise LabError("no node takes over")
    return taking[0]


def move_address(lab: Lab, n: int) -> None:
    lab.exec(n, "ctdb", "moveip", ADDRESS, str(n - 1), timeout=120)


@event()
def power_cut(lab: Lab, holder: int) -> Iterator[None]:
    with without_power(lab, holder):
        yield


@event()
def power_cut_of_standby(lab: Lab, holder: int) -> Iterator[None]:
    with without_power(lab, others(lab, holder)[0]):
        yield


@event(keeps_service=False)
def power_cut_of_all(lab: Lab, holder: int) -> Iterator[None]:
    with without_power(lab, *lab.spec.numbers):
        yield


@event(keeps_service=False)
def power_cut_during_takeover(lab: Lab, holder: int) -> Iterator[None]:
    with without_power(lab, holder), without_power(lab, wait_for_takeover(lab, others(lab, holder))):
        yield


@event()
def unplug(lab: Lab, holder: int) -> Iterator[None]:
    lab.unplug(holder)
    try:
        yield
    finally:
        lab.plug(holder)


@event()
def partition(lab: Lab, holder: int) -> Iterator[None]:
    """Clients still reach the holder, but its own packets to the other nodes are lost."""
    routes = [f"blackhole {lab.address(n)}" for n in others(lab, holder)]
    lab.sh(holder, " && ".join(f"ip route add {route}" for route in routes))
    try:
        yield
        time.sleep(STALL_SECONDS)
    finally:
        lab.sh(holder, " && ".join(f"ip route del {route}" for route in routes))


@contextmanager
def without_ceph(lab: Lab, n: int) -> Iterator[None]:
    """Clients and CTDB still reach the node."""
    rules = [f"ipproto tcp {end} {ports} blackhole" for end in ("sport", "dport") for ports in CEPH_PORTS]
    lab.sh(n, " && ".join(f"ip rule add {rule}" for rule in rules))
    try:
        yield
    finally:
        lab.sh(n, " && ".join(f"ip rule del {rule}" for rule in rules))


@event()
def cut_off_from_ceph(lab: Lab, holder: int) -> Iterator[None]:
    with without_ceph(lab, holder):
        yield


@event(keeps_service=False)
def cut_off_and_fenced(lab: Lab, holder: int) -> Iterator[None]:
    """The clients are still waiting for the holder when it learns of its fence, and its flushes fail."""
    mappings = lab.sh(holder, "cat /sys/bus/rbd/devices/*/client_addr").stdout.split()
    with without_ceph(lab, holder):
        time.sleep(2)
        for mapping in mappings:
            lab.exec(others(lab, holder)[0], "ceph", "osd", "blocklist", "add", mapping, timeout=200)
        yield
    is_mapped = f"grep -qxF {mappings[0]} /sys/bus/rbd/devices/*/client_addr"
    if not wait_until(lambda: lab.sh(holder, is_mapped, check=False).returncode != 0, RECOVERY_SECONDS, pause=1):
        raise LabError("the holder keeps its fenced mapping")


@event()
def freeze(lab: Lab, holder: int) -> Iterator[None]:
    lab.freeze(holder)
    try:
        yield
    finally:
        lab.thaw(holder)


@event()
def freeze_during_takeover(lab: Lab, holder: int) -> Iterator[None]:
    successor = others(lab, holder)[0]
    lab.sh(holder, f"systemd-run --quiet ctdb moveip {ADDRESS} {successor - 1}")
    with freeze(lab, wait_for_takeover(lab, [successor])):
        yield


@event()
def hung_device(lab: Lab, holder: int) -> Iterator[None]:
    """The holder is alive, but its file systems hang."""
    lab.exec(holder, "pkill", "-STOP", "-f", "^[^ ]*stand-in-rbd-file")
    try:
        yield
    finally:
        lab.exec(holder, "pkill", "-CONT", "-f", "^[^ ]*stand-in-rbd-file", check=False)


@event()
def killed_ctdb(lab: Lab, holder: int) -> Iterator[None]:
    lab.exec(holder, "pkill", "-KILL", "-x", "ctdbd")
    yield


@event()
def killed_samba(lab: Lab, holder: int) -> Iterator[None]:
    lab.exec(holder, "systemctl", "kill", "--signal=KILL", "smbd")
    try:
        yield
    finally:
        lab.exec(holder, "systemctl", "restart", "smbd")


@event()
def killed_agent(lab: Lab, holder: int) -> Iterator[None]:
    lab.exec(holder, "systemctl", "kill", "--signal=KILL", "nascluster-volume@*")
    yield


@event()
def stopped_agent(lab: Lab, holder: int) -> Iterator[None]:
    with stopped(lab, [holder], f"nascluster-volume@{VOLUME}"):
        wait_for_takeover(lab, others(lab, holder))
        yield


@event(keeps_service=False)
def no_quorum(lab: Lab, holder: int) -> Iterator[None]:
    with stopped(lab, others(lab, holder), "ceph-mon.target"):
        yield
        time.sleep(STALL_SECONDS)


@event(keeps_service=False)
def no_osds(lab: Lab, holder: int) -> Iterator[None]:
    with stopped(lab, others(lab, holder), "ceph-osd.target"):
        yield
        time.sleep(STALL_SECONDS)


@event(keeps_service=False)
def move_without_osds(lab: Lab, holder: int) -> Iterator[None]:
    """CTDB moves the address whatever Ceph's state. The next holder must wait for the unmount."""
    with no_osds(lab, holder):
        time.sleep(2)
        move_address(lab, others(lab, holder)[0])
        yield


@event()
def move(lab: Lab, holder: int) -> Iterator[None]:
    run_app(lab, "failover-volume", "move", VOLUME, "--yes")
    yield


@event()
def move_during_takeover(lab: Lab, holder: int) -> Iterator[None]:
    for n in others(lab, holder):
        move_address(lab, n)
    yield


@event()
def reboot(lab: Lab, holder: int) -> Iterator[None]:
    boot_id = ("cat", "/proc/sys/kernel/random/boot_id")
    before = lab.exec(holder, *boot_id).stdout
    lab.exec(holder, "systemctl", "reboot", check=False)

    def has_rebooted() -> bool:
        try:
            return lab.exec(holder, *boot_id).stdout != before
        except LabError:
            return False

    if not wait_until(has_rebooted, 100, pause=1):
        raise LabError("the shutdown hangs")
    yield


@event(keeps_service=False)
def full_volume(lab: Lab, holder: int) -> Iterator[None]:
    filler = f"{MOUNT_POINT}/filler"
    reserve = f"for n in $(seq 30); do fallocate -l $((1 << (30 - n / 2))) {filler}$n; done"
    lab.sh(holder, f"{reserve}; dd if=/dev/zero of={filler} bs=4k", check=False, timeout=300)
    try:
        source = lab.paths.root / "large-file"
        source.write_bytes(bytes(32 << 20))
        result = smbclient(lab, ADDRESS, f"put {source} large-file", share=VOLUME)
        if "NT_STATUS_DISK_FULL" not in result.stdout + result.stderr:
            raise LabError(f"a client is not told that the volume is full: {result.stdout}{result.stderr}")
        yield
    finally:
        lab.sh(holder, f"rm -f {filler}* {MOUNT_POINT}/{VOLUME}/large-file && sync -f {MOUNT_POINT}", timeout=300)
