"""What every CTDB member must have."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.packages import install_step, lacks_apt, read_packages
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.changes.desired import change_log_needs
from nasclustergui.subsystems.share.domain.dns_renewal import read_dns_renewal_needs
from nasclustergui.subsystems.share.failover.desired import failover_needs
from nasclustergui.subsystems.share.home_folders.desired import read_user_limit_needs
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.permissions.commands import BINDINGS_PACKAGE
from nasclustergui.subsystems.share.permissions.plans import samba_upgrade_warning
from nasclustergui.subsystems.share.samba.bin_guard import bin_guard_needs
from nasclustergui.subsystems.share.setup.drop_in import read_drop_in_needs
from nasclustergui.subsystems.share.subvolumes.desired import maintenance_needs
from nasclustergui.subsystems.share.versions.desired import version_service_needs


def read_node_needs(state: ShareState, _manager: object, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    yield from failover_needs(state)
    yield from maintenance_needs(state)
    yield from version_service_needs(state)
    yield from change_log_needs(state)
    yield from bin_guard_needs(state)
    yield from _read_bindings_needs(state, cluster, job)
    yield from read_dns_renewal_needs(state, cluster.nodes, job)
    yield from read_user_limit_needs(state, cluster.nodes, job)
    yield from read_drop_in_needs(state, cluster.nodes, job)


def _read_bindings_needs(state: ShareState, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    """Any member may be asked for Windows ACLs, so all need Samba's Python bindings if one has them."""
    members = [node.name for node in state.clustered_nodes if not node.error]
    tasks = {name: partial(read_packages, cluster.nodes[name], [BINDINGS_PACKAGE]) for name in members}
    packages = {name: facts for name, facts in gather_or_raise(tasks, job).items() if not lacks_apt(facts)}
    lacking = [name for name, facts in packages.items() if facts.missing([BINDINGS_PACKAGE])]
    for node in lacking if len(lacking) < len(packages) else ():
        yield NodeNeed(
            key=f"share/bindings/{node}",
            title=BINDINGS_PACKAGE,
            node=node,
            cause=NeedCause.NEW_NODE,
            steps=(install_step(node, [BINDINGS_PACKAGE]),),
            consequences=(samba_upgrade_warning(),),
        )
