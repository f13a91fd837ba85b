"""Scan a node's /proc for cluster daemons and listening ports."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.addresses import (
    NODE_INTERFACES_SCRIPT,
    parse_interface_addresses,
)
from nasclustergui.machines.daemons.catalog import KNOWN_SERVICES, PROCESS_ALIASES, ClusterService, service_of
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.machines.scripts import shell, unexpected_output_error
from nasclustergui.remote.node import Node

TIMEOUT = 15.0  # seconds
_HIDDEN = "@hidden"
_KTHREADD = 2  # the parent of all kernel threads

MISSING_MOUNTS_SCRIPT = load_compact_script("machine", "missing_mounts.sh")
_SCRIPT = (
    load_script("machine", "daemons.sh")
    .with_constants(OWN_INTERFACES=NODE_INTERFACES_SCRIPT)
    .with_prelude(MISSING_MOUNTS_SCRIPT)
)
_PROCESS_LINE = re.compile(r"/proc/(\d+)/(status|cgroup):([^:]*):\s*(.*)")
_REBUILD_LINE = re.compile(r"@rebuilt-from ([\w.-]+)")
_NODE_LIST_LINE = re.compile(r"@node-list ([0-9]{1,9})")
_UNMOUNTED_LINE = re.compile(r"@unmounted (.+)")
_PORT_LINE = re.compile(r"@port ([0-9A-F]{4})")
_CONTAINER_BRIDGES = ("docker", "br-", "veth", "cni", "podman", "virbr", "lxcbr", "lxdbr")
_CONTAINER_ID = re.compile(r"[/:-]([0-9a-f]{64})(?:\.scope)?(?:/|$)")
_CONTAINER_GROUP = re.compile(r"/(kubepods|lxc\.payload|lxc/|machine\.slice/)")
_SESSION_UNITS = re.compile(r"(user@.*|sshd?(@.*)?|crond?|atd|rc-local|.*getty@.*)\.service")


@dataclass
class _Process:
    """The status and cgroup entries of one process."""

    status: dict[str, str] = field(default_factory=dict)
    cgroups: dict[str, str] = field(default_factory=dict)  # controllers → path; "" is the cgroup v2 hierarchy

    @property
    def name(self) -> str:
        name = self.status.get("Name", "")
        return PROCESS_ALIASES.get(name, name)

    @property
    def parent(self) -> int:
        text = self.status.get("PPid", "")
        return int(text) if text.isdecimal() else 0

    @property
    def pid_namespaces(self) -> int:
        return len(self.status.get("NSpid", "").split())


def scan_command(services: Sequence[ClusterService] = KNOWN_SERVICES) -> Command:
    """Return the command that lists the processes of these services. It needs no root unless /proc hides them."""
    names = [process for service in services for process in service.processes]
    names += [alias for alias, name in PROCESS_ALIASES.items() if name in names]
    pattern = "|".join(name.replace(".", "[.]").replace("*", ".*") for name in names)
    return replace(
        shell(_SCRIPT, pattern, timeout=TIMEOUT),
        needs_root=False,
        include_in_recording=False,
        read_only=True,
    )


def read_daemons(node: Node, job: Job, services: Sequence[ClusterService] = KNOWN_SERVICES) -> NodeDaemons:
    """Scan one node. Raises NodeError, UnexpectedOutput or Cancelled."""
    command = scan_command(services)
    result = node.run(command, job)
    if result.stdout.strip() == _HIDDEN:  # /proc is mounted with hidepid
        result = node.run(replace(command, needs_root=True), job)
    return _parse_scan_cached(node.name, result, tuple(services))


def parse_scan(node: str, result: Result, services: Sequence[ClusterService] = KNOWN_SERVICES) -> NodeDaemons:
    """Parse the output of `scan_command`. Raises UnexpectedOutput if it is incomplete."""
    lines = result.stdout.splitlines()
    processes: dict[int, _Process] = {}
    ports: set[int] = set()
    for line in lines:
        if match := _PROCESS_LINE.fullmatch(line):
            pid, file, key, value = match.groups()
            process = processes.setdefault(int(pid), _Process())
            if file == "status":
                process.status[key] = value
            else:
                controllers, _colon, path = value.partition(":")
                process.cgroups[controllers] = path
        elif match := _PORT_LINE.fullmatch(line):
            ports.add(int(match[1], 16))
    entries = parse_interface_addresses(lines)
    addresses = [entry.address for entry in entries if not entry.interface.startswith(_CONTAINER_BRIDGES)]
    # PID 1 is always listed. If it is missing, grep failed and an empty list would be meaningless.
    if result.status or lines[-1:] != ["@end"] or 1 not in processes:
        raise unexpected_output_error(node, result)
    return NodeDaemons(
        daemons=_find_daemons(processes, services),
        listening_ports=tuple(sorted(ports)),
        addresses=tuple(addresses),
        is_unconfigured="@unconfigured" in lines,
        rebuilt_from=next((match[1] for line in lines if (match := _REBUILD_LINE.fullmatch(line))), ""),
        awaits_start="@shutdown" in lines,
        has_no_gluster_peers="@no-peers" in lines,
        has_nut="@nut" in lines,
        has_storage_service="@storage" in lines,
        missing_mounts=tuple(match[1] for line in lines if (match := _UNMOUNTED_LINE.fullmatch(line))),
        node_list_revision=next((int(match[1]) for line in lines if (match := _NODE_LIST_LINE.fullmatch(line))), 0),
    )


_parse_scan_cached = lru_cache(64)(parse_scan)  # a node's scan rarely differs from its previous one


def _find_daemons(processes: dict[int, _Process], services: Sequence[ClusterService]) -> tuple[Daemon, ...]:
    daemons: list[Daemon] = []
    for pid, process in sorted(processes.items()):
        name = process.name
        service = service_of(name, services)
        ended = process.status.get("State", "").startswith(("Z", "X"))
        is_worker = processes.get(process.parent, _Process()).name == name
        if service is None or ended or is_worker:
            continue
        paths = _relative_cgroups(process, processes[1])
        container_id = next((match[1] for path in paths if (match := _CONTAINER_ID.search(path))), "")
        own_namespace = process.pid_namespaces > max(processes[1].pid_namespaces, 1)
        in_container = own_namespace or bool(container_id) or any(map(_CONTAINER_GROUP.search, paths))
        unit = "" if in_container else _systemd_unit(process)
        daemon = Daemon(
            service_id=service.id,
            process_name=name,
            pid=pid,
            unit=unit,
            in_container=in_container,
            container_id=container_id,
            kernel_thread=process.parent == _KTHREADD and not unit,
        )
        daemons.append(daemon)
    return _without_passing_commands(daemons, processes)


def _without_passing_commands(daemons: list[Daemon], processes: dict[int, _Process]) -> tuple[Daemon, ...]:
    """Leave out a command such as `keepalived --config-test`, which has just been started beside the service's unit."""
    services_with_units = {daemon.service_id for daemon in daemons if daemon.unit}

    def is_passing(daemon: Daemon) -> bool:
        is_manual = not (daemon.unit or daemon.in_container or daemon.kernel_thread)
        return is_manual and daemon.service_id in services_with_units and "New" in processes[daemon.pid].status

    return tuple(daemon for daemon in daemons if not is_passing(daemon))


def _relative_cgroups(process: _Process, init: _Process) -> list[str]:
    """Return the process's control groups relative to those of PID 1, since the node itself may be a container."""
    roots = {name: path.removesuffix("/init.scope").rstrip("/") for name, path in init.cgroups.items()}
    return [path.removeprefix(roots.get(name, "")) for name, path in process.cgroups.items()]


def _systemd_unit(process: _Process) -> str:
    """Return the systemd service in the process's control group, or "" if it is only a login session or cron."""
    # A systemd that uses only cgroup v2 leaves all processes at the root of the v1 hierarchy, if that exists.
    path = process.cgroups.get("name=systemd", "").rstrip("/") or process.cgroups.get("", "")
    units = [part for part in path.split("/") if part.endswith(".service")]
    if not units or any(_SESSION_UNITS.fullmatch(unit) for unit in units):
        return ""
    return units[-1]
