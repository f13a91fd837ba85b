"""Quorum in the failure simulation and the reboot check."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.subsystems.drbd.model import DiskState, PeerVolume, Replication, Resource, slowest_progress
from nasclustergui.subsystems.drbd.quorum.forecast import QuorumForecast, ResourceChange


def quorum_advice() -> str:
    return _("Get all nodes connected and up to date. If they are, add a node or relax the quorum options.")


def quorum_effects(resource: Resource, change: ResourceChange) -> Iterator[FailureEffect]:
    if not any(replica.quorum_policy for replica in resource.replicas):
        return
    forecast = QuorumForecast(resource, change)
    if unread := [primary.node for primary in forecast.remaining_primaries if not primary.is_state_known]:
        title = _("The state of DRBD resource {resource} on {node} is unknown")
        text = _("Whether the primary would keep quorum depends on its own connections.")
        yield FailureEffect(Harm.UNKNOWN, title.format(resource=resource.name, node=summarize_names(unread)), text)
    if blocked := forecast.blocked_nodes():
        text = join_sentences(_("Writing to the resource would not be possible."), blocked[min(blocked)])
        effect = FailureEffect(
            Harm.OUTAGE,
            _("DRBD resource {resource} would lose quorum").format(resource=resource.name),
            text,
            advice=quorum_advice(),
            surviving_nodes=frozenset(blocked),
        )
        yield _with_resync_wait(effect, resource, change)


def _with_resync_wait(effect: FailureEffect, resource: Resource, change: ResourceChange) -> FailureEffect:
    """Make the effect temporary if quorum would hold once the running resyncs have finished."""
    resyncs = {
        (target.node, volume.number): volume
        for target in resource.replicas
        for volume in resource.resyncs_to(target)
        if _is_advancing(volume)
    }
    disk_states = {**dict.fromkeys(resyncs, DiskState.UP_TO_DATE), **change.disk_states}
    if QuorumForecast(resource, replace(change, disk_states=disk_states)).blocked_nodes():
        return effect
    progress = slowest_progress(resyncs.values())
    return replace(
        effect,
        advice=_("Wait until the resync has finished."),
        temporary=True,
        seconds_left_range=progress.seconds_left_range if progress else None,
    )


def _is_advancing(volume: PeerVolume) -> bool:
    is_stalled = volume.progress is not None and volume.progress.is_stalled
    return volume.replication in (Replication.SYNC_SOURCE, Replication.SYNC_TARGET) and not is_stalled
