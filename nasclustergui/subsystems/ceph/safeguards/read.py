"""Read who uses Ceph's ports, before they are closed to anybody."""

from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.addresses import ip_of
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors
from nasclustergui.subsystems.ceph.safeguards.parse import OTHER_PORTS_SCRIPT, parse_other_ports
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts, guarded_hosts


def read_access_facts(nodes: Nodes, state: CephState, job: Job) -> CephAccessFacts:
    """Raises NasError."""
    hosts = guarded_hosts(state.hosts)
    if not hosts:
        return CephAccessFacts(state)
    read_ports = {host.node: partial(_read_other_ports, nodes[host.node]) for host in hosts}
    read_peers = {each.name: partial(_read_peers, nodes, state, each.name) for each in state.monitors if each.in_quorum}
    return CephAccessFacts(
        state,
        connected=frozenset().union(*gather_or_raise(read_peers, job).values()),
        other_ports=frozenset().union(*gather_or_raise(read_ports, job).values()),
    )


def _read_other_ports(node: Node, job: Job) -> tuple[int, ...]:
    return parse_other_ports(run_tagged_script(node, job, f"{OTHER_PORTS_SCRIPT}echo @end"))


def _read_peers(nodes: Nodes, state: CephState, monitor: str, job: Job) -> set[str]:
    """Every client keeps a session with one monitor. Unlike a connection, that proves that it has a key."""
    command = commands.ceph(state.profile, "tell", f"mon.{monitor}", "sessions", *commands.JSON_FORMAT)
    result = run_checked(nodes[state.admin_node], replace(command, include_in_recording=False, read_only=True), job)
    with translate_parse_errors():
        return parse_sessions(parse_document(result.stdout))


def parse_sessions(sessions: Any) -> set[str]:
    """Return the IP addresses of the authenticated sessions in the output of `ceph tell mon.NAME sessions`."""
    addresses = (ip_of(session["socket_addr"]["addr"]) for session in sessions if session["authenticated"])
    return {address for address in addresses if is_ip_address(address) and not is_loopback(address)}
