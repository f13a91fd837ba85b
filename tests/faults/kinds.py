"""The generic kinds of faults, and the targets that each one fits."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import combinations
from pathlib import PurePosixPath

from tests.faults.inventory import Inventory, Listener
from tests.lab.paths import HUB_ADDRESS, node_address, node_name

LARGE_PACKETS = ("--match", "length", "--length", "1200:65535")
SHARED_DIRECTORY = "/srv/gluster/"  # what is below it is the same on all nodes


class Kind(StrEnum):
    NONE = "none"
    STOP = "stop"
    HANG = "hang"
    KILL = "kill"
    DROP_CLIENTS = "drop-clients"
    DROP_BETWEEN = "drop-between"
    LARGE_PACKETS = "large-packets"
    FILL_SPACE = "fill-space"
    FILL_INODES = "fill-inodes"
    FREEZE = "freeze"
    REMOUNT = "remount"
    REMOVE = "remove"
    EMPTY = "empty"
    CHOWN = "chown"
    OPTION = "option"

    @property
    def survives_reboot(self) -> bool:
        return self in (Kind.FILL_SPACE, Kind.FILL_INODES, Kind.REMOVE, Kind.EMPTY, Kind.CHOWN, Kind.OPTION)


@dataclass(frozen=True)
class Option:
    """A setting of the whole cluster, with the shell commands that flip and restore it on the first node."""

    name: str
    flip: str
    restore: str
    cause_words: tuple[str, ...] = ()


@dataclass(frozen=True)
class Fault:
    """One kind of fault, applied to one target.

    Attributes:
        place: A node, a pair such as "node1+node2", "all" or "cluster".
        actions: The arguments of inject.sh, by node number.
        cause_words: A problem that contains one of them names the cause.
    """

    kind: Kind
    place: str
    target: str
    actions: Mapping[int, tuple[str, ...]]
    cause_words: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return f"{self.kind}:{self.place}:{self.target}"

    @property
    def node_sets(self) -> list[list[int]]:
        """The right answers to the question which nodes are at fault."""
        if self.place == "cluster":
            return []
        return [list(self.actions)] if self.place == "all" else [[n] for n in self.actions]


NO_FAULT = Fault(Kind.NONE, "cluster", "-", {})


def possible_faults(inventories: Mapping[int, Inventory], options: Sequence[Option]) -> list[Fault]:
    """Return every fault that fits a target: on one node, on all that have the target, or between two."""
    local = [fault for n, inventory in inventories.items() for fault in _faults_of_node(n, inventory)]
    shared = [fault for fault in local if _is_shared(fault)]
    local = [fault for fault in local if not _is_shared(fault)]
    flips = [
        Fault(Kind.OPTION, "cluster", option.name, {1: ("option", option.flip, option.restore)}, option.cause_words)
        for option in options
    ]
    return [
        NO_FAULT,
        *local,
        *_on_all_nodes(local),
        *(replace(fault, place="cluster") for fault in shared if 1 in fault.actions),
        *_between_nodes(inventories),
        *flips,
    ]


def _is_shared(fault: Fault) -> bool:
    return fault.kind is not Kind.REMOUNT and fault.target.startswith(SHARED_DIRECTORY)


def _faults_of_node(n: int, inventory: Inventory) -> Iterator[Fault]:
    def fault(kind: Kind, target: str, action: Sequence[str], *cause_words: str) -> Fault:
        return Fault(kind, node_name(n), target, {n: tuple(action)}, cause_words)

    for unit in sorted({daemon.unit for daemon in inventory.daemons.values()} - {""}):
        service = unit.removesuffix(".service").partition("@")[0]
        yield fault(Kind.STOP, service, ("stop", unit), service)
    for program, daemon in inventory.daemons.items():
        yield fault(Kind.HANG, program, ("hang", *map(str, daemon.pids)), program)
        yield fault(Kind.KILL, program, ("kill", *map(str, daemon.pids)), program)
    if inventory.has_iptables:
        for name, listener in inventory.listeners.items():
            source = ("--in-interface", "lo") if listener.is_local else ("--source", HUB_ADDRESS)
            yield fault(Kind.DROP_CLIENTS, name, ("drop", *source, *_port_match(listener)), *_port_words(listener))
        for sender, match in {
            "from-clients": ("--source", HUB_ADDRESS, "--protocol", "tcp", "!", "--dport", "22"),
            "from-nodes": ("--in-interface", "eth0", "!", "--source", HUB_ADDRESS),
        }.items():
            yield fault(Kind.LARGE_PACKETS, sender, ("drop", *match, *LARGE_PACKETS), "MTU", "large packets")
    for mount_point, file_system in inventory.file_system_types.items():
        if not file_system.startswith("fuse"):
            yield fault(Kind.FILL_SPACE, mount_point, ("fill_space", mount_point), "full", "no space")
        if mount_point != "/" and not file_system.startswith("fuse"):
            yield fault(Kind.FILL_INODES, mount_point, ("fill_inodes", mount_point), "inode", "inodes")
            yield fault(Kind.FREEZE, mount_point, ("freeze", mount_point), "frozen")
    for path in sorted({*inventory.file_system_types, *inventory.directories} - {"/"}):
        yield fault(Kind.REMOUNT, path, ("remount", path), "read-only")
    for path in (*inventory.files, *inventory.directories):
        name = PurePosixPath(path).name if path in inventory.files else path
        missing = ("does not exist", "not found", "missing") if path.startswith(SHARED_DIRECTORY) else ()
        yield fault(Kind.REMOVE, path, ("remove", path), name, *missing)
        yield fault(Kind.CHOWN, path, ("chown", path), name, "permission", "permissions", "owner")
        if path in inventory.files:
            yield fault(Kind.EMPTY, path, ("empty", path), name)


def _on_all_nodes(faults: Sequence[Fault]) -> Iterator[Fault]:
    groups = defaultdict(list)
    for fault in faults:
        groups[fault.kind, fault.target].append(fault)
    for group in groups.values():
        if len(group) > 1:
            actions = {n: action for fault in group for n, action in fault.actions.items()}
            cause_words = tuple(sorted({word for fault in group for word in fault.cause_words}))
            yield replace(group[0], place="all", actions=actions, cause_words=cause_words)


def _between_nodes(inventories: Mapping[int, Inventory]) -> Iterator[Fault]:
    for first, second in combinations(inventories, 2):
        for name in inventories[first].listeners | inventories[second].listeners:
            actions = {}
            cause_words: list[str] = []
            for n, peer in ((first, second), (second, first)):
                listener = inventories[n].listeners.get(name)
                if listener is None or listener.is_local:
                    continue
                cause_words += _port_words(listener)
                if inventories[n].has_iptables:
                    actions[n] = ("drop", "--source", node_address(peer), *_port_match(listener))
                else:
                    actions[n] = ("blackhole", node_address(peer), str(min(listener.ports)))
            if actions:
                place = f"{node_name(first)}+{node_name(second)}"
                yield Fault(Kind.DROP_BETWEEN, place, name, actions, tuple(cause_words))


def _port_match(listener: Listener) -> tuple[str, ...]:
    ports = ",".join(map(str, sorted(listener.ports)))
    return ("--protocol", listener.protocol, "--match", "multiport", "--dports", ports)


def _port_words(listener: Listener) -> list[str]:
    return [str(port) for port in sorted(listener.ports)]
