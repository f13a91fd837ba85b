"""Steps that create the failover volume with clustered SMB, or let further machines serve it."""

from dataclasses import replace

from nasclustergui.cluster.setup.description import FailoverVolumeDescription
from nasclustergui.cluster.setup.model import SetupFacts, SetupPart
from nasclustergui.cluster.setup.steps.ceph import expected_pool
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.failover.plans import failover_volume_steps
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.holders.facts import PACKAGES
from nasclustergui.subsystems.share.holders.validation import MIN_SIZE, parse_volume_size
from nasclustergui.subsystems.share.model.failover import FailoverVolumeSpec
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbSetupFacts
from nasclustergui.subsystems.share.setup.plans import smb_setup_steps


def reject_other_storage(facts: SetupFacts) -> None:
    """Refuse to continue or extend a cluster with the other kind of storage."""
    profile = facts.existing_profile
    if profile is None:
        return
    if facts.description.uses_gluster:
        if not (facts.has_failover_volume or (not profile.gluster and not facts.cluster_exists)):
            return
        text = _("Cluster {name} was set up with a failover volume instead of GlusterFS.")
        hint = _("Keep the failover volume in the cluster description.")
    else:
        if facts.has_failover_volume or not profile.gluster:
            return
        text = _("Cluster {name} was set up with GlusterFS.")
        hint = _("To add a failover volume, open the cluster and choose “Add service…”.")
    raise InvalidInput(text.format(name=profile.name), hint=hint, field="failover_volume")


def failover_steps(facts: SetupFacts) -> LifecycleSteps:
    """Plan for the packages, the Ceph cluster and the OSDs that the earlier steps will produce."""
    volume = facts.description.failover_volume
    if volume is None or facts.smb is None:
        return LifecycleSteps()
    smb = with_expected_holders(facts, facts.smb)
    spec = SmbClusterSpec(nodes=tuple(machine.name for machine in facts.machines_needing(SetupPart.FAILOVER_VOLUME)))
    if not smb.ctdb_members:
        name = facts.description.services.server_name
        spec = replace(spec, name=name.upper(), announces_name=bool(name))
        return LifecycleSteps() if facts.has_failover_volume else _creation_steps(facts, volume, smb, spec)
    # CTDB is completed last, so an interrupted setup with a member has created the volume.
    if not (facts.has_failover_volume or (smb.share_state and volume.name in smb.share_state.failover_volumes)):
        text = _("{node} already has clustered SMB.").format(node=smb.ctdb_members[0].name)
        hint = _("To add a failover volume, open the cluster and choose “Add service…”.")
        raise InvalidInput(text, hint=hint, field="failover_volume")
    return smb_setup_steps(smb, spec)


def with_expected_holders(facts: SetupFacts, smb: SmbSetupFacts) -> SmbSetupFacts:
    """Predict the machines as they are once they have the packages and Ceph's keyring."""
    nodes = dict(smb.nodes)
    for machine in facts.machines_needing_ceph:
        node = nodes.get(machine.name)
        if node is not None and not node.is_ctdb_member:
            installed = {**dict.fromkeys(PACKAGES, ""), **node.packages.installed}
            nodes[machine.name] = replace(
                node,
                private_address=machine.address,
                packages=replace(node.packages, installed=installed),
                holder=replace(node.holder, is_ceph_admin=True),
            )
    return replace(smb, nodes=nodes)


def _creation_steps(
    facts: SetupFacts, volume: FailoverVolumeDescription, smb: SmbSetupFacts, cluster: SmbClusterSpec
) -> LifecycleSteps:
    pool = expected_pool(facts)
    default_size = pool.image_sizes.get(volume.name) or max(pool.room_for(volume.name), MIN_SIZE)
    spec = FailoverVolumeSpec(
        volume.name,
        size=parse_volume_size(volume.size) if volume.size else default_size,
        address=volume.address,
        keeps_ceph_timeouts=volume.keep_ceph_timeouts,
    )
    return failover_volume_steps(FailoverFacts(smb, pool), spec, cluster)
