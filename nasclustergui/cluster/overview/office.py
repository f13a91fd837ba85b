"""What the Overview shows differently if Ceph stores only failover volumes. No Qt.

The users of such a cluster know shares, disks and backups. Ceph and etcd serve only the nodes.
"""

from collections.abc import Sequence

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.probes import EndpointStatus
from nasclustergui.core.units import DASH, short_time
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import OverviewTile
from nasclustergui.subsystems.backup.model import RunKind
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.theme.states import DisplayState

_INTERNAL_ENDPOINTS = ("ceph/", "etcd/")  # The beginnings of their keys


def is_failover_office(state: ClusterState) -> bool:
    ceph = state.state_of(CEPH)
    return ceph is not None and stores_only_failover_volumes(ceph)


def client_endpoints(state: ClusterState) -> Sequence[EndpointStatus]:
    """Return the endpoints that clients use. A failure of any other is still a problem, and on the Probes page."""
    statuses = state.probes.endpoints
    if not is_failover_office(state):
        return statuses
    return [status for status in statuses if not status.endpoint.key.startswith(_INTERNAL_ENDPOINTS)]


def last_backup_tile(state: ClusterState) -> OverviewTile:
    """Show the job whose last good backup is the oldest, so that a recent one cannot hide it."""
    tile = OverviewTile("shield-check", _("Last backup"), DASH, open_action_id="page:protection")
    backups = state.state_of(BACKUP)
    if backups is None or not backups.readable_nodes:
        return tile._replace(tooltip_detail=_("no data yet"), display_state=DisplayState.UNKNOWN)
    jobs = [status for status in backups.jobs if status.job.sources]
    times = {status.name: status.last_success(RunKind.BACKUP) for status in jobs}
    lines = (f"{name}: {short_time(time)}" for name, time in times.items())
    tile = tile._replace(tooltip_detail="\n".join(lines), stale=BACKUP.id in state.read_errors)
    if tile.stale:
        tile = tile._replace(display_state=DisplayState.STALE)
    if known := [time for time in times.values() if time is not None]:
        return tile._replace(value=short_time(min(known)))
    if any(status.unread_nodes or not status.ready_nodes for status in jobs):
        return tile._replace(value=_("Unknown"), display_state=DisplayState.UNKNOWN)
    return tile._replace(icon="shield", value=pgettext("backup", "none yet"))
