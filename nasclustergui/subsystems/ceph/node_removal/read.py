"""Read the facts for a node's removal from Ceph. Changes nothing."""

from dataclasses import replace
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.config_copy import read_files
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.service_catalog import CEPH
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.node_removal.model import CephRemovalFacts
from nasclustergui.subsystems.ceph.safeguards.port_filter import guarded_hosts
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE


def read_removal_facts(manager: CephManager, state: CephState, node: str, job: Job) -> CephRemovalFacts:
    """Raises NasError."""
    nodes = {host.node: manager.nodes[host.node] for host in guarded_hosts(state.hosts)}
    files = gather_or_raise(
        {name: partial(read_files, each, [CONFIGURATION_FILE]) for name, each in nodes.items()}, job
    )
    packages = gather_or_raise({name: partial(read_packages, each, CEPH.packages) for name, each in nodes.items()}, job)
    admin_nodes = (name for name in (state.admin_node, *state.profile.nodes) if name != node and name in nodes)
    return CephRemovalFacts(
        node=node,
        state=replace(state, admin_node=next(admin_nodes, state.admin_node)),
        configurations={name: found[CONFIGURATION_FILE].text for name, found in files.items()},
        missing_packages={name: tuple(facts.missing(CEPH.packages)) for name, facts in packages.items()},
    )
