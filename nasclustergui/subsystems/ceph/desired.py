"""The safeguards that Ceph's nodes must have."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.lvm_filter import LvmFilterState, lvm_filter_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter, guarded_hosts, updated_filter
from nasclustergui.subsystems.ceph.safeguards.steps import crash_report_steps, port_filter_steps


def read_node_needs(state: CephState, manager: CephManager, _cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    return node_needs(manager.with_current_hosts(state, job))


def node_needs(state: CephState) -> Iterator[NodeNeed]:
    """The first port filter of a cluster is a correction instead, since it could lock out clients."""
    saved = cluster_filter(state)
    for host in guarded_hosts(state.hosts):
        node = host.node
        if saved and (steps := port_filter_steps({node: host.safeguards}, updated_filter(state, saved))):
            yield NodeNeed(f"ceph/port-filter/{node}", _("Access to Ceph"), node, NeedCause.MEMBERS, steps)
        if host.safeguards.needs_crash_key:
            note = Consequence(Severity.INFO, _("Ceph will warn about any crashes of the last two weeks"))
            steps = tuple(crash_report_steps(node))
            yield NodeNeed(
                f"ceph/crash-key/{node}", "ceph-crash", node, NeedCause.NEW_NODE, steps, consequences=(note,)
            )
    for host in state.hosts:
        if host.safeguards.lvm_filter is LvmFilterState.MISSING and not host.error:
            steps = (lvm_filter_step(host.node),)
            yield NodeNeed(f"ceph/lvm-filter/{host.node}", "LVM", host.node, NeedCause.NEW_NODE, steps)
