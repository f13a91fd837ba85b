"""The snapshot that precedes the replacement of a tree's permissions."""

from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subvolumes.plans import plan_create_snapshot

SNAPSHOT_LABEL = "before-permissions"


class Precaution(NamedTuple):
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    locked_resources: tuple[str, ...] = ()


def read_volume_snapshots(cluster: Cluster, share: SmbShare, job: Job) -> VolumeSnapshots | None:
    """Return what `plan_precaution` needs besides the shares' state. An unreadable volume must not keep access open."""
    if share.share_volume.supports(VolumeFeature.SUBVOLUMES):
        return None
    try:
        return cluster.read_volume_snapshots(share.volume, job)
    except NasError:
        return None


def plan_precaution(state: ShareState, share: SmbShare, snapshots: VolumeSnapshots | None, cluster: str) -> Precaution:
    """If the volume cannot take a snapshot now, there are no steps, and a consequence says why."""
    try:
        if share.share_volume.supports(VolumeFeature.SUBVOLUMES):
            plan = plan_create_snapshot(state, share.name, SNAPSHOT_LABEL, cluster)
        elif snapshots:
            plan = snapshots.precaution_plan(SNAPSHOT_LABEL)
        else:
            return _without_snapshot(_("The snapshots on {volume} cannot be read").format(volume=share.volume) + ".")
    except InvalidInput as error:
        return _without_snapshot(str(error))
    return Precaution(plan.steps, plan.consequences, plan.locked_resources)


def _without_snapshot(reason: str) -> Precaution:
    return Precaution(consequences=(Consequence(Severity.WARN, _("No snapshot is taken"), reason),))
