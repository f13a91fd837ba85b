"""Discover the daemons, ports, file systems and files of a running node."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from tests.faults.clients import SCRIPTS
from tests.lab.cluster import Lab

# The lab and the application need these to reach the node at all.
SYSTEM_UNITS = re.compile(r"init\.scope|(ssh|dbus|systemd-.*|.*getty.*|user@.*|nas-agent)\.service|session-.*")
HELPER_PROGRAMS = frozenset({"sh", "bash", "sleep", "timeout", "pause", "ps", "sed", "sshd"})
MIN_DAEMON_SECONDS = 3  # younger processes are mostly the scripts that daemons run
KERNEL_PID = 2
FILE_SYSTEM_TYPES = frozenset({"xfs", "ext4", "fuse.glusterfs"})
DYNAMIC_PORTS = (range(6800, 7301), range(32768, 65536))  # Ceph's and the kernel's


@dataclass
class Daemon:
    """All processes of one program. `unit` is empty in a container."""

    unit: str
    pids: list[int] = field(default_factory=list)


@dataclass
class Listener:
    """A well-known port, or all ports that one program has chosen at random."""

    protocol: str
    ports: set[int] = field(default_factory=set)
    is_local: bool = True


@dataclass
class Inventory:
    """The targets on one node, by names that are the same in every lab."""

    daemons: dict[str, Daemon] = field(default_factory=dict)
    listeners: dict[str, Listener] = field(default_factory=dict)
    file_system_types: dict[str, str] = field(default_factory=dict)
    files: list[str] = field(default_factory=list)
    directories: list[str] = field(default_factory=list)
    has_iptables: bool = False


def discover(lab: Lab, n: int, path_patterns: Sequence[str]) -> Inventory:
    script = (SCRIPTS / "discover.sh").read_text()
    return parse_inventory(lab.exec(n, "sh", "-c", script, "discover", *path_patterns, timeout=120).stdout)


def parse_inventory(output: str) -> Inventory:
    """Parse the output of discover.sh."""
    inventory = Inventory()
    for line in output.splitlines():
        match line.split():
            case ["process", pid, parent, age, unit, program]:
                is_kernel = KERNEL_PID in (int(pid), int(parent))
                is_system = is_kernel or SYSTEM_UNITS.fullmatch(unit) or program in HELPER_PROGRAMS
                if not is_system and int(age) >= MIN_DAEMON_SECONDS:
                    daemon = Daemon(unit if unit.endswith(".service") else "")
                    inventory.daemons.setdefault(program, daemon).pids.append(int(pid))
            case ["socket", protocol, _state, _received, _sent, address, _peer, *users]:
                _add_listener(inventory, protocol, address, "".join(users))
            case ["mount", _device, mount_point, kind, *_options] if kind in FILE_SYSTEM_TYPES or mount_point == "/":
                inventory.file_system_types[mount_point] = kind
            case ["path", "f", path]:
                inventory.files.append(path)
            case ["path", "d", path]:
                inventory.directories.append(path)
            case ["program", "iptables"]:
                inventory.has_iptables = True
    return inventory


def _add_listener(inventory: Inventory, protocol: str, address: str, users: str) -> None:
    host, _colon, number = address.rpartition(":")
    port = int(number)
    program = users.split('"')[1] if users else "kernel"
    if port == 22:
        return
    is_dynamic = any(port in ports for ports in DYNAMIC_PORTS)
    listener = inventory.listeners.setdefault(f"{protocol}/{program if is_dynamic else port}", Listener(protocol))
    listener.ports.add(port)
    listener.is_local &= host.startswith(("127.", "[::1]"))
