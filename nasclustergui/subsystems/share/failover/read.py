"""Read what the plans for failover volumes are made from. Nothing is changed."""

from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.ctdb.read import CtdbAddresses, read_ctdb_addresses
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.holders.read import read_pool_facts
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.setup.model import SmbSetupFacts
from nasclustergui.subsystems.share.setup.read import read_smb_facts


@dataclass(frozen=True)
class FailoverFacts:
    """`addresses` is empty until clustered SMB is set up."""

    smb: SmbSetupFacts
    pool: PoolFacts
    addresses: tuple[CtdbAddresses, ...] = ()

    @property
    def state(self) -> ShareState:
        return self.smb.share_state or ShareState()

    @property
    def shared_addresses(self) -> list[str]:
        """The floating addresses that a further volume may follow. Without GlusterFS, those are all."""
        addresses = [volume.address for volume in self.state.failover_volumes.values()]
        if self.state.has_lock_in_ceph:
            addresses += (entry.address for entry in self.state.public_addresses)
        return addresses


def read_failover_facts(cluster: Cluster, job: Job) -> FailoverFacts:
    """Raises NasError."""
    return with_ceph_facts(read_smb_facts(cluster, job), cluster, job)


def with_ceph_facts(smb: SmbSetupFacts, cluster: Cluster, job: Job) -> FailoverFacts:
    admin = next((name for name, node in smb.nodes.items() if node.holder.is_ceph_admin), None)
    if admin is None:
        hint = _("Add Ceph and its OSDs first, with Add service… or “add-service ceph”.")
        raise InvalidInput(_("Failover volumes are stored in Ceph, which no responding node has."), hint=hint)
    addresses = read_ctdb_addresses(cluster, job) if smb.ctdb_members else ()
    return FailoverFacts(smb, read_pool_facts(cluster.nodes[admin], job), addresses)
