"""Clusters that the application has set up, with and without their safeguards."""

from dataclasses import replace
from typing import Any

from nasclustergui.machines.lvm_filter import LvmFilterState
from nasclustergui.subsystems.ceph.model import CephState, Listener
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards, PortFilter
from tests.recorded.ceph_states import NODES, healthy

FILTER = PortFilter(nodes=("10.0.0.1", "10.0.0.2", "10.0.0.3"), clients=("10.5.0.0/24",), other_ports=(7443, 7480))


def with_safeguards(state: CephState, *nodes: str, **changes: Any) -> CephState:
    hosts = (
        replace(host, safeguards=replace(host.safeguards, **changes)) if host.node in nodes else host
        for host in state.hosts
    )
    return replace(state, hosts=tuple(hosts))


def unguarded() -> CephState:
    """As an earlier release has left it."""
    state = healthy()
    hosts = (
        replace(host, safeguards=NodeSafeguards(is_own_cluster=True, source_addresses=host.addresses, has_nft=True))
        for host in state.hosts
    )
    monitors = (replace(monitor, listeners=(Listener(monitor.address, 3300),)) for monitor in state.monitors)
    return replace(state, hosts=tuple(hosts), monitors=tuple(monitors))


def guarded() -> CephState:
    return with_safeguards(unguarded(), *NODES, port_filter=FILTER, is_filter_loaded=True, has_crash_key=True)


TROUBLES = {
    "Ceph's ports are open to all": unguarded(),
    "a node has a new address": with_safeguards(guarded(), "node2", source_addresses=("10.0.0.2", "10.9.0.2")),
    "ceph-crash has no key": with_safeguards(guarded(), "node1", has_crash_key=False, needs_crash_key=True),
    "LVM reads RBD devices": with_safeguards(guarded(), "node1", lvm_filter=LvmFilterState.MISSING),
    "LVM's filters are both taken": with_safeguards(guarded(), "node1", lvm_filter=LvmFilterState.TAKEN),
}
