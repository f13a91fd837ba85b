"""The snapshot that precedes the replacement of a tree's permissions."""

from __future__ import annotations

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots
from nasclustergui.subsystems.share.model import ShareState, SmbShare
from nasclustergui.subsystems.share.subvolumes.plans import plan_create_snapshot

SNAPSHOT_LABEL = "before-permissions"


def read_volume_snapshots(cluster: Cluster, share: SmbShare, job: Job) -> VolumeSnapshots | None:
    """Return what `plan_precaution` needs besides the shares' state. An unreadable volume must not keep access open."""
    if share.is_on_failover_volume:
        return None
    try:
        return cluster.read_volume_snapshots(share.volume, job)
    except NasError:
        return None


def plan_precaution(state: ShareState, share: SmbShare, snapshots: VolumeSnapshots | None, cluster: str) -> Plan:
    """If the volume cannot take a snapshot now, return a plan without steps that says why."""
    reason = _("The snapshots on {volume} cannot be read").format(volume=share.volume) + "."
    try:
        if share.is_on_failover_volume:
            return plan_create_snapshot(state, share.name, SNAPSHOT_LABEL, cluster)
        if snapshots:
            return snapshots.precaution_plan(SNAPSHOT_LABEL)
    except InvalidInput as error:
        reason = str(error)
    return Plan("", cluster, steps=(), consequences=(Consequence(Severity.WARN, _("No snapshot is taken"), reason),))
