"""Probe name resolution, ports and etcd access between a joining machine and the nodes. Runs in worker threads."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.cluster.membership.join.firewall import add_firewall_changes
from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.join.network_checks import (
    required_inbound_ports,
    required_outbound_ports,
)
from nasclustergui.cluster.membership.join.read import ReadTask
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.firewall.facts import read_firewalls, read_source_addresses
from nasclustergui.machines.heartbeat.commands import probe_login_error
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.machines.joining import read
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.registration import read_users_and_roles
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.allow_lists import inherited_allow_list

_MACHINE_TASK = ""  # among tasks that are named after nodes, the one that runs on the joining machine
_FIREWALLS_TASK = "all firewalls"


def add_resolved_names(session: Session, facts: JoinFacts, target: Node, job: Job) -> JoinFacts:
    """Return `facts` with the addresses to which the machine and the nodes resolve each other."""
    peer_names = list(
        dict.fromkeys([*(_cluster_name(facts, name) for name in facts.other_nodes), *_unlisted_peers(facts)])
    )
    all_names = [*peer_names, facts.name]
    tasks: dict[str, ReadTask] = {
        name: partial(read.resolve_names, session.nodes[name], all_names) for name in facts.other_machines
    }
    tasks[_MACHINE_TASK] = partial(read.resolve_names, target, peer_names)
    results = gather_outcomes(tasks, job)
    resolved: dict[str, Any] = {node: result for node, result in results.items() if isinstance(result, dict)}
    resolved_by_machine = resolved.pop(_MACHINE_TASK, {})
    hosts = {name: _node_address(session, facts, name, resolved) for name in peer_names}
    resolved_by_nodes = {node: result.get(facts.name, ()) for node, result in resolved.items()}
    facts = replace(
        facts, node_addresses=hosts, resolved_by_machine=resolved_by_machine, resolved_by_nodes=resolved_by_nodes
    )
    return replace(facts, address=_machine_address(facts))


def _cluster_name(facts: JoinFacts, member: str) -> str:
    """Return the name that the pool uses for a node, or else its name in the profile."""
    for peer in facts.gluster.peers if facts.gluster else ():
        if peer.node == member:
            return next((name for name in peer.hostnames if not is_ip_address(name)), member)
    return member


def _unlisted_peers(facts: JoinFacts) -> list[str]:
    """Return the peers that are not in the profile. The machine must resolve them too."""
    peers = facts.gluster.peers if facts.gluster else ()
    return [name for peer in peers if not peer.node for name in peer.hostnames[:1] if not is_ip_address(name)]


def _node_address(
    session: Session, facts: JoinFacts, name: str, resolved_by_node: Mapping[str, Mapping[str, tuple[str, ...]]]
) -> str:
    """Return the address that most nodes resolve `name` to, else the one in the profile, else the node's first."""
    address_counts = Counter(
        address
        for result in resolved_by_node.values()
        for address in result.get(name, ())
        if not is_loopback(address) and ":" not in address
    )
    address_counts = address_counts or Counter(
        address for result in resolved_by_node.values() for address in result.get(name, ()) if not is_loopback(address)
    )
    if address_counts:
        return address_counts.most_common(1)[0][0]
    node = next((item for item in session.profile.nodes if _cluster_name(facts, item.name) == name), None)
    if node is None:
        return ""
    if is_ip_address(node.host):
        return node.host
    own_addresses = facts.other_machines[node.name].addresses if node.name in facts.other_machines else ()
    return own_addresses[0] if own_addresses else ""


def _machine_address(facts: JoinFacts) -> str:
    """Return the address at which the other nodes should reach the machine."""
    if is_ip_address(facts.node.host):
        return facts.node.host
    own_addresses = [address for address in (facts.machine.addresses if facts.machine else ()) if ":" not in address]
    address_counts = Counter(
        address for result in facts.resolved_by_nodes.values() for address in result if address in own_addresses
    )
    if address_counts:
        return address_counts.most_common(1)[0][0]
    subnets = {address.rpartition(".")[0] for address in facts.node_addresses.values()}
    return next(
        (address for address in own_addresses if address.rpartition(".")[0] in subnets),
        own_addresses[0] if own_addresses else "",
    )


def add_connection_results(session: Session, facts: JoinFacts, target: Node, job: Job) -> JoinFacts:
    """Test the ports in both directions and the etcd login, and read the firewalls."""
    pairs = [(facts.address, port) for port in required_inbound_ports(facts)]
    others = facts.other_machines if facts.address else ()
    tasks: dict[str, ReadTask] = {name: partial(read.probe_ports, session.nodes[name], pairs) for name in others}
    tasks[_MACHINE_TASK] = partial(read.probe_ports, target, required_outbound_ports(facts))
    tasks[_FIREWALLS_TASK] = partial(
        read_firewalls, {facts.name: target} | {name: session.nodes[name] for name in others}
    )
    if session.has_subsystem(ETCD) and facts.etcd is not None:
        tasks["users"] = lambda inner: read_users_and_roles(session.require_manager(ETCD).store(), inner) or False
    if facts.store is StoreKind.ETCD and _can_test_login(facts):
        tasks["login"] = lambda inner: probe_login_error(
            node=target,
            endpoints=facts.etcd_endpoints,
            login=_without_unknown_user(facts.heartbeat_login),
            name=facts.name,
            job=inner,
        )
    results = gather_outcomes(tasks, job)
    login_error = results.get("login")
    facts = replace(
        facts,
        outbound_ports=result if isinstance(result := results[_MACHINE_TASK], dict) else {},
        inbound_ports={name: result for name in facts.other_machines if isinstance(result := results.get(name), dict)},
        heartbeat_login_error=login_error if isinstance(login_error, str) else None,
        etcd_users_and_roles=users if isinstance(users := results.get("users"), tuple) else None,
    )
    if facts.gluster is not None and inherited_allow_list(facts.gluster):
        facts = replace(facts, source_addresses=read_source_addresses({facts.name: target}, job).get(facts.name, ()))
    firewalls = results[_FIREWALLS_TASK]
    if not firewalls or not isinstance(firewalls, dict):
        return facts
    nodes = {facts.name: target} | {name: session.nodes[name] for name in facts.other_nodes}
    return add_firewall_changes(facts, firewalls, read_source_addresses(nodes, job))


def _can_test_login(facts: JoinFacts) -> bool:
    has_etcdctl = facts.machine is not None and bool(facts.machine.versions.get("etcdctl"))
    lacks_certificate = facts.certificate_required and not facts.heartbeat_login.cert
    return bool(facts.etcd_endpoints) and has_etcdctl and not facts.needs_ca_certificate and not lacks_certificate


def _without_unknown_user(login: HeartbeatLogin) -> HeartbeatLogin:
    """Return the login without its user, unless the password is already stored on the node."""
    return login if login.keep_password else replace(login, user="", password=None)
