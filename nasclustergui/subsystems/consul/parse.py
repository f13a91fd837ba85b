"""Turn the responses of Consul's API into the model. Unknown fields are ignored, and any list may be null."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.subsystems.consul.model import (
    DEFAULT_GOSSIP_PORT,
    NODE_MAINTENANCE_CHECK,
    SERF_CHECK,
    SERVICE_MAINTENANCE_PREFIX,
    CheckStatus,
    ConsulCheck,
    ConsulInstance,
    ConsulNode,
    ConsulServer,
    ConsulSession,
    Datacenter,
    MemberStatus,
    combined_status,
)

JsonObject = Mapping[str, Any]
_MEMBER_STATUSES = {1: MemberStatus.ALIVE, 2: MemberStatus.LEAVING, 3: MemberStatus.LEFT, 4: MemberStatus.FAILED}
# The output of an HTTP check quotes its URL.
_URL_LOGIN = re.compile(r"(?<=://)[^/\s]+(?=@)")
_URL_PARAMETER = re.compile(r"([?&][\w.-]+=)[^&\s\"]*[^&\s\":]")


class Catalog(NamedTuple):
    nodes: tuple[ConsulNode, ...] = ()
    instances: tuple[ConsulInstance, ...] = ()


def parse_check(entry: JsonObject, *, is_current: bool = True) -> ConsulCheck:
    check_id = entry["CheckID"]
    status = CheckStatus(entry["Status"]) if entry["Status"] in tuple(CheckStatus) else CheckStatus.UNKNOWN
    if check_id == NODE_MAINTENANCE_CHECK or check_id.startswith(SERVICE_MAINTENANCE_PREFIX):
        status = CheckStatus.MAINTENANCE
    elif status is CheckStatus.PASSING and not is_current:
        status = CheckStatus.UNKNOWN
    return ConsulCheck(
        node=entry["Node"],
        id=check_id,
        name=entry.get("Name") or check_id,
        status=status,
        output=_URL_PARAMETER.sub(r"\1***", _URL_LOGIN.sub("***", entry.get("Output", ""))).strip(),
        notes=entry.get("Notes", ""),
        type=entry.get("Type", ""),
        service_id=entry.get("ServiceID", ""),
        service_name=entry.get("ServiceName", ""),
    )


def parse_catalog(entries: Sequence[JsonObject] | None, *, is_current: bool) -> Catalog:
    """Parse the nodes with their services and checks. Without a leader, the catalog calls even a dead node passing."""
    nodes = []
    instances = []
    for entry in entries or ():
        if entry.get("PeerName"):  # Imported from another cluster.
            continue
        checks: dict[str, list[ConsulCheck]] = {}
        check_entries = entry.get("Checks") or ()
        # A failed agent's checks keep their last status.
        has_failed = any(check["CheckID"] == SERF_CHECK and check["Status"] == "critical" for check in check_entries)
        for check_entry in check_entries:
            check = parse_check(check_entry, is_current=is_current and not has_failed)
            checks.setdefault(check.service_id, []).append(check)
        node = ConsulNode(entry["Node"], entry["Address"], checks=tuple(checks.get("", ())))
        nodes.append(node)
        services = entry.get("Services") or ()
        instances += [_parse_instance(service, node, checks.get(service["ID"], ())) for service in services]
    return Catalog(tuple(nodes), tuple(instances))


def _parse_instance(entry: JsonObject, node: ConsulNode, checks: Sequence[ConsulCheck]) -> ConsulInstance:
    return ConsulInstance(
        node=node.name,
        id=entry["ID"],
        name=entry["Service"],
        address=entry.get("Address") or node.address,
        port=int(entry.get("Port") or 0),
        tags=tuple(entry.get("Tags") or ()),
        status=combined_status((*checks, *node.checks)),
        checks=tuple(checks),
    )


def parse_member(entry: JsonObject) -> ConsulNode:
    return ConsulNode(
        name=entry["Name"],
        address=entry["Addr"],
        status=_MEMBER_STATUSES.get(entry["Status"], MemberStatus.UNKNOWN),
        is_server=entry["Tags"].get("role") == "consul",
        version=entry["Tags"].get("build", "").partition(":")[0],
    )


def members_of_datacenter(wan_members: Sequence[JsonObject], datacenter: str) -> list[JsonObject]:
    """Select one datacenter's servers from the WAN pool, where they are called NODE.DATACENTER."""
    return [
        {**member, "Name": member["Name"].removesuffix(f".{datacenter}")}
        for member in wan_members
        if member["Tags"].get("dc") == datacenter
    ]


def parse_datacenter(name: str, wan_members: Sequence[JsonObject]) -> Datacenter:
    servers = [parse_member(member) for member in members_of_datacenter(wan_members, name)]
    servers = [server for server in servers if server.status is not MemberStatus.LEFT]
    return Datacenter(name, server_count=len(servers), alive_server_count=sum(server.is_alive for server in servers))


def parse_bootstrap_expect(members: Sequence[JsonObject]) -> int:
    return max((int(member["Tags"].get("expect", 0)) for member in members if parse_member(member).is_alive), default=0)


def merge_nodes(members: Sequence[JsonObject], catalog: Catalog) -> tuple[ConsulNode, ...]:
    nodes = {node.name: node for node in catalog.nodes}
    for member in map(parse_member, members):
        nodes[member.name] = replace(member, checks=nodes.get(member.name, member).checks)
    return tuple(nodes[name] for name in sorted(nodes))


def parse_servers(
    *, members: Sequence[JsonObject], raft_peers: Sequence[JsonObject], autopilot: Sequence[JsonObject], leader: str
) -> list[ConsulServer]:
    """Combine the gossip pool, which remembers removed servers, with the Raft configuration and autopilot's health."""
    servers: dict[str, ConsulServer] = {}
    # A server that replaced another one at the same address comes last, and wins.
    for member in sorted(members, key=lambda member: parse_member(member).is_alive):
        node = parse_member(member)
        if node.is_server:
            address = join_host_port(node.address, member["Tags"]["port"])
            node_id = member["Tags"].get("id", "")
            gossip_port = int(member.get("Port", DEFAULT_GOSSIP_PORT))
            servers[address] = ConsulServer(
                node.name, address, id=node_id, status=node.status, version=node.version, gossip_port=gossip_port
            )
    health = {entry["Address"]: entry for entry in autopilot}
    for peer in raft_peers:
        address = peer["Address"]
        report = health.get(address, {})
        servers[address] = replace(
            servers.get(address) or ConsulServer(report.get("Name") or address, address, id=peer.get("ID", "")),
            in_raft=True,
            is_voter=peer["Voter"],
            is_leader=address == leader,
            autopilot_healthy=report.get("Healthy"),
        )
    return sorted(servers.values(), key=lambda server: server.name)


def parse_session(entry: JsonObject) -> ConsulSession:
    service_checks = (check["ID"] for check in entry.get("ServiceChecks") or ())
    return ConsulSession(
        id=entry["ID"],
        name=entry.get("Name", ""),
        node=entry["Node"],
        ttl=entry.get("TTL", ""),
        behavior=entry.get("Behavior", ""),
        lock_delay_seconds=entry.get("LockDelay", 0) / 1e9,
        checks=(*(entry.get("NodeChecks") or entry.get("Checks") or ()), *service_checks),
    )
