"""Parse a node's daemons and mounts, and its view of CTDB."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from nasclustergui.core.command import Result
from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbFlag, CtdbMember, FailedCheck, PublicAddress
from nasclustergui.subsystems.share.model.failover import VolumeAgent, failover_mount_point
from nasclustergui.subsystems.share.model.volumes import MountOrigin, VolumeMount
from nasclustergui.subsystems.share.mounts import CACHE_OPTIONS, mount_point, volume_of_mount
from nasclustergui.subsystems.share.parse.failover import parse_agents
from nasclustergui.subsystems.share.parse.failure import failure_text

_MEMBER = re.compile(r"^pnn:(\d+) +(\S+) +(\S+)( \(THIS NODE\))?", re.MULTILINE)
_VALUE_SYNONYMS = {"0.0": "0", "on": "enable", "yes": "enable", "true": "enable"}
_LEADER = re.compile(r"^(?:Leader|Recovery master):(\d+)", re.MULTILINE)
_FAILED_CHECK = re.compile(r"^(\S+) +(ERROR|TIMEDOUT|SIGNAL) .*\n?((?s:.*))", re.MULTILINE)


@dataclass(frozen=True)
class NodeStatus:
    """`ctdb` names the nodes by their private addresses, of which `private_address` is this node's."""

    daemons: tuple[str, ...] = ()
    mounts: tuple[VolumeMount, ...] = ()
    ctdb: Ctdb | None = None
    ctdb_error: str = ""
    private_address: str = ""
    failed_checks: tuple[FailedCheck, ...] = ()
    bound_addresses: tuple[str, ...] = ()
    long_mount_caches: Mapping[str, str] = field(default_factory=dict)
    volume_agents: tuple[VolumeAgent, ...] = ()
    smbd_processes: int = 0

    @property
    def is_active_member(self) -> bool:
        member = self.ctdb.member(self.private_address) if self.ctdb else None
        return member is not None and member.is_active


def parse_status(data: Mapping[str, Any]) -> NodeStatus:
    agents = tuple(parse_agents(data.get("failover", {})))
    mounts = (*_merge_mounts(data), *map(_failover_mount, agents))
    status = NodeStatus(
        tuple(data["daemons"]), mounts, volume_agents=agents, smbd_processes=data.get("smbd_processes", 0)
    )
    if "ctdb" not in data:
        return replace(status, bound_addresses=_parse_bound_addresses(data.get("listeners", "")))
    status = replace(status, long_mount_caches=dict(_long_caches(data.get("fuse_clients", {}))))
    results = {name: Result(**result) for name, result in data["ctdb"].items()}
    if error := failure_text(results["status"], results["addresses"], results["lock"]):
        return replace(status, ctdb_error=error)
    (own_address,) = (match[2] for match in _MEMBER.finditer(results["status"].stdout) if match[4])
    checks = tuple(
        FailedCheck(script, " ".join(output.replace("OUTPUT:", "").split()) or outcome)
        for script, outcome, output in _FAILED_CHECK.findall(results["checks"].stdout)
    )
    return replace(
        status,
        ctdb=_parse_ctdb(results),
        private_address=own_address,
        failed_checks=checks,
        bound_addresses=_parse_bound_addresses(results["listeners"].stdout) if "listeners" in results else (),
    )


def _failover_mount(agent: VolumeAgent) -> VolumeMount:
    name = agent.definition.name
    return VolumeMount(name, failover_mount_point(name), is_mounted=agent.is_serving, origin=MountOrigin.FAILOVER)


def _merge_mounts(data: Mapping[str, Any]) -> tuple[VolumeMount, ...]:
    """Combine the configured mounts with the active ones."""
    mounts = {}
    for unit in data["mount_units"]:
        name = unit.partition("@")[2].removesuffix(".service")
        path = mount_point(name)
        mounts[path] = VolumeMount(volume_of_mount(name), path, is_mounted=False, origin=MountOrigin.SERVICE)
    for mount in _parse_mounts(data["fstab"], is_mounted=False):
        mounts[mount.path] = replace(mount, origin=MountOrigin.FSTAB)
    for mount in _parse_mounts(data["mounts"], is_mounted=True):
        mounts[mount.path] = replace(mount, origin=mounts.get(mount.path, mount).origin)
    return tuple(mounts.values())


def _parse_bound_addresses(listeners: str) -> tuple[str, ...]:
    """Parse the output of `ss`. Return no address if Samba listens on all."""
    addresses = {line.split()[3].rpartition(":")[0].partition("%")[0].strip("[]") for line in listeners.splitlines()}
    return () if addresses & {"*", "0.0.0.0", "::"} else tuple(sorted(addresses))


def _parse_ctdb(results: Mapping[str, Result]) -> Ctdb:
    """Parse the plain `ctdb status`, because the machine-readable one lacks the leader and the recovery mode."""
    text = results["status"].stdout
    members = tuple(
        CtdbMember(int(number), address, node=address, flags=tuple(flag for flag in CtdbFlag if flag.name in flags))
        for number, address, flags, _is_this_node in _MEMBER.findall(text)
    )
    nodes = {str(member.number): member.node for member in members}
    rows = (line.split("|") for line in results["addresses"].stdout.splitlines()[1:])
    leader = _LEADER.search(text)
    return Ctdb(
        members=members,
        addresses=tuple(PublicAddress(row[1], node=nodes.get(row[2], ""), interface=row[3]) for row in rows),
        leader=nodes.get(leader[1], "") if leader else "",
        in_recovery="Recovery mode:NORMAL" not in text,
        cluster_lock=results["lock"].stdout.strip(),
        is_takeover_disabled="takeover" in results and bool(re.search(r"= [1-9]", results["takeover"].stdout)),
    )


def _long_caches(clients: Mapping[str, Mapping[str, str]]) -> Iterator[tuple[str, str]]:
    for path, given in clients.items():
        values = {option: given.get(option.name, option.default) for option in CACHE_OPTIONS}
        caching = [
            f"{option.name.rpartition('.')[2]}={value}"
            for option, value in values.items()
            if _VALUE_SYNONYMS.get(value, value) != option.uncached
        ]
        if caching:
            yield path, ", ".join(caching)


def _parse_mounts(lines: Iterable[str], *, is_mounted: bool) -> Iterator[VolumeMount]:
    for line in lines:
        source, path = (re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), word) for word in line.split()[:2])
        if not source.startswith("#") and not path.startswith("/run/nascluster-versions-"):  # Those last a moment.
            volume, _slash, directory = source.rpartition(":")[2].strip("/").partition("/")
            yield VolumeMount(volume, path.rstrip("/"), is_mounted=is_mounted, directory=directory)
