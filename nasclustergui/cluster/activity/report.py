"""Combine a measurement with the cluster's background work, for the window and the command line."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain, zip_longest

from nasclustergui.cluster.activity.model import Activity, ActivityKind, Measurement
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_byte_rate
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.gluster.model import TaskState, Volume
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState

DEFAULT_COUNT = 3  # Of each kind, so that all kinds fit on a small screen
_ICONS = {
    ActivityKind.TASK: "refresh-cw",
    ActivityKind.CPU: "cpu",
    ActivityKind.PROCESS: "activity",
    ActivityKind.DISK: "hard-drive",
    ActivityKind.LINK: "network",
    ActivityKind.CLIENT: "user",
}


def busiest_activities(state: ClusterState, measurement: Measurement, count: int = DEFAULT_COUNT) -> list[Activity]:
    """Return all background work, and of each other kind those that are busiest or move the most data."""
    selected = [Activity(ActivityKind.TASK, name) for name in _background_work(state)]
    for kind in ActivityKind:
        items = [item for item in measurement.activities if item.kind is kind]
        by_load = sorted((item for item in items if item.busy_percent), key=lambda item: -(item.busy_percent or 0))
        by_rate = sorted(
            (item for item in items if item.bytes_per_second), key=lambda item: -(item.bytes_per_second or 0)
        )
        alternating = filter(None, chain.from_iterable(zip_longest(by_load, by_rate)))
        selected += list(dict.fromkeys(alternating))[:count]
    return [_with_client_names(state, item) if item.kind is ActivityKind.CLIENT else item for item in selected]


def _with_client_names(state: ClusterState, client: Activity) -> Activity:
    address = client.name.partition(" ")[0]
    names = [node.name for node in state.nodes.nodes if node.host == address]
    if shares := state.state_of(SHARE):
        names += (session.user for session in shares.sessions if session.client == address)
    return replace(client, name=f"{summarize_names(names)}, {client.name}") if names else client


def _background_work(state: ClusterState) -> Iterator[str]:
    if gluster := state.state_of(GLUSTER):
        yield from (text.format(name=volume.name) for volume in gluster.volumes for text in _volume_work(volume))
    if backups := state.state_of(BACKUP):
        yield from (_("Backup job {name}").format(name=job.name) for job in backups.jobs if job.running)
    if ceph := state.state_of(CEPH):
        if any(groups.is_recovering for groups in ceph.placement_groups):
            yield _("Ceph recovery")
        if any("scrubbing" in groups.states for groups in ceph.placement_groups):
            yield _("Ceph scrub")
    if drbd := state.state_of(DRBD):
        resyncing = (resource for resource in drbd.resources if any(map(resource.resyncs_to, resource.replicas)))
        yield from (_("DRBD resync of {name}").format(name=resource.name) for resource in resyncing)


def _volume_work(volume: Volume) -> Iterator[str]:
    if volume.heal_pending:
        yield _("Pending heals of {name}")
    if any(task.state is TaskState.RUNNING for task in volume.tasks):
        yield _("Rebalance of {name}")
    if volume.verification.is_running:
        yield _("Verification of {name}")


def summary_sentences(state: ClusterState, measurement: Measurement) -> Iterator[str]:
    if saturated := [f"{item.node}: {item.name}" for item in measurement.activities if item.is_saturated]:
        yield _("At their limit: {names}.").format(names=summarize_names(saturated))
    elif measurement.activities:
        yield _("No CPU, disk or link was seen at its limit.")
    if work := list(_background_work(state)):
        yield _("In the background: {names}.").format(names=summarize_names(work))
    if measurement.errors:
        yield _("Not measured: {nodes}.").format(nodes=summarize_names(measurement.errors))
        yield next(iter(measurement.errors.values()))
    if unread := [service.name for service in (GLUSTER, BACKUP, CEPH, DRBD) if service.id in state.read_errors]:
        yield _("The current background work is unknown for: {names}.").format(names=", ".join(unread))


def activity_columns() -> Sequence[Column[Activity]]:
    labels = {
        ActivityKind.TASK: _("Background work"),
        ActivityKind.CPU: _("CPU"),
        ActivityKind.PROCESS: _("Process"),
        ActivityKind.DISK: _("Disk"),
        ActivityKind.LINK: _("Network"),
        ActivityKind.CLIENT: _("Client"),
    }
    return [
        Column(_("Name"), lambda item: item.name, ColumnKind.NAME, width=STRETCH, icon=lambda item: _ICONS[item.kind]),
        Column(_("Type"), lambda item: labels[item.kind], width=160),
        Column(_("Node"), lambda item: item.node or None, width=130),
        Column(_("Load"), _load, ColumnKind.METER, width=160),
        Column(
            _("Throughput"),
            lambda item: format_byte_rate(item.bytes_per_second),
            ColumnKind.NUMBER,
            width=120,
            sort_by=lambda item: item.bytes_per_second,
        ),
    ]


def _load(item: Activity) -> tuple[float, str] | None:
    if item.busy_percent is None:
        return None
    return item.busy_percent / 100, DisplayState.WARNING if item.is_saturated else "accent"
