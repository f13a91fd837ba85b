"""Timeline events derived from two consecutive states of the pool."""

from collections.abc import Iterator
from typing import NamedTuple

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    PeerState,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
)


def events_between(old: GlusterState, new: GlusterState) -> tuple[Event, ...]:
    """Return the events between two states, ordered by subject. An unknown value does not count as a change."""
    return (*_peer_events(old, new), *_volume_events(old, new))


def _peer_events(old: GlusterState, new: GlusterState) -> Iterator[Event]:
    before = {peer.uuid: peer for peer in old.peers}
    after = {peer.uuid: peer for peer in new.peers}
    for uuid, peer in after.items():
        name = peer.name
        previous = before.get(uuid)
        if previous is None:
            yield _event(new, Severity.OK, _("{node} joined the pool").format(node=name), name)
        elif previous.state is not peer.state:
            severity, text = _describe_peer_state(peer.state)
            yield _event(new, severity, text.format(node=name), name)
    for uuid, peer in before.items():
        if uuid not in after:
            name = peer.name
            yield _event(new, Severity.INFO, _("{node} left the pool").format(node=name), name)


def _describe_peer_state(state: PeerState) -> tuple[Severity, str]:
    return {
        PeerState.CONNECTED: (Severity.OK, _("Peer {node} connected")),
        PeerState.DISCONNECTED: (Severity.WARN, _("Peer {node} disconnected")),
        PeerState.REJECTED: (Severity.WARN, _("Peer {node} was rejected by the pool")),
        PeerState.JOINING: (Severity.INFO, _("Peer {node} is joining the pool")),
        PeerState.HALF_ACCEPTED: (Severity.INFO, _("Peer {node} and the pool have not accepted each other yet")),
        PeerState.LEAVING: (Severity.INFO, _("Peer {node} is leaving the pool")),
    }[state]


def _volume_events(old: GlusterState, new: GlusterState) -> Iterator[Event]:
    before = {volume.uuid: volume for volume in old.volumes}
    for volume in new.volumes:
        previous = before.pop(volume.uuid, None)
        if previous is None:
            yield _event(new, Severity.OK, _("Volume {volume} was created").format(volume=volume.name), volume.name)
            continue
        if previous.key_ignoring_free_space == volume.key_ignoring_free_space:
            continue  # at most the free space has changed
        yield from _status_events(previous, volume, new)
        yield from _brick_events(previous, volume, new)
        yield from _task_events(previous, volume, new)
        yield from _heal_events(previous, volume, new)
    for volume in before.values():
        yield _event(new, Severity.INFO, _("Volume {volume} was deleted").format(volume=volume.name), volume.name)


def _status_events(previous: Volume, volume: Volume, new: GlusterState) -> Iterator[Event]:
    if previous.status is volume.status:
        return
    if volume.status is VolumeStatus.STARTED:
        yield _event(new, Severity.OK, _("Volume {volume} was started").format(volume=volume.name), volume.name)
    elif previous.status is VolumeStatus.STARTED:
        yield _event(new, Severity.INFO, _("Volume {volume} was stopped").format(volume=volume.name), volume.name)


def _brick_events(previous: Volume, volume: Volume, new: GlusterState) -> Iterator[Event]:
    """Yield one event per kind of brick change in the volume."""
    before, after = ({brick.name: brick.online for brick in reading.bricks} for reading in (previous, volume))
    # starting or stopping a volume has its own event
    stayed_started = previous.status is volume.status is VolumeStatus.STARTED
    added = [name for name in after if name not in before]
    removed = [name for name in before if name not in after]
    down = [name for name in after if stayed_started and before.get(name) is True and after[name] is False]
    up = [name for name in after if stayed_started and before.get(name) is False and after[name] is True]
    for names, severity, text in (
        (added, Severity.OK, ngettext("{volume}: brick added", "{volume}: {n} bricks added", len(added))),
        (down, Severity.WARN, ngettext("{volume}: brick went offline", "{volume}: {n} bricks went offline", len(down))),
        (up, Severity.OK, ngettext("{volume}: brick is back online", "{volume}: {n} bricks are back online", len(up))),
        (removed, Severity.INFO, ngettext("{volume}: brick removed", "{volume}: {n} bricks removed", len(removed))),
    ):
        if names:
            title = text.format(volume=volume.name, n=len(names))
            yield Event(at=new.read_at, severity=severity, title=title, text=", ".join(names), subject=volume.name)


def _task_events(previous: Volume, volume: Volume, new: GlusterState) -> Iterator[Event]:
    before = {task.id: task for task in previous.tasks}
    for task in volume.tasks:
        old = before.pop(task.id, None)
        if old is None or old.state is not task.state:
            yield from _task_state_events(volume, task, new)
    for task in before.values():
        if task.state is TaskState.RUNNING and volume.status is VolumeStatus.STARTED:
            # GlusterFS drops stopped tasks from its status
            text = _task_titles()[task.kind].stopped.format(volume=volume.name)
            yield _event(new, Severity.INFO, text, volume.name)


class _TaskTitles(NamedTuple):
    started: str
    finished: str
    stopped: str
    failed: str


def _task_titles() -> dict[TaskKind, _TaskTitles]:
    return {
        TaskKind.REBALANCE: _TaskTitles(
            _("Rebalance of {volume} started"),
            _("Rebalance of {volume} finished"),
            _("Rebalance of {volume} was stopped"),
            _("Rebalance of {volume} failed"),
        ),
        TaskKind.FIX_LAYOUT: _TaskTitles(
            _("Fix-layout of {volume} started"),
            _("Fix-layout of {volume} finished"),
            _("Fix-layout of {volume} was stopped"),
            _("Fix-layout of {volume} failed"),
        ),
        TaskKind.REMOVE_BRICK: _TaskTitles(
            _("Removal of bricks from {volume} started"),
            _("The bricks being removed from {volume} are now empty"),
            _("Removal of bricks from {volume} was stopped"),
            _("Removal of bricks from {volume} failed"),
        ),
    }


def _task_state_events(volume: Volume, task: Task, new: GlusterState) -> Iterator[Event]:
    started, finished, stopped, failed = _task_titles()[task.kind]
    titles = {
        TaskState.RUNNING: (Severity.BUSY, started),
        TaskState.COMPLETED: (Severity.OK, finished),
        TaskState.STOPPED: (Severity.INFO, stopped),
        TaskState.FAILED: (Severity.WARN, failed),
        TaskState.STALE: (Severity.WARN, failed),
    }
    if task.kind is TaskKind.REMOVE_BRICK and task.files_not_migrated:
        titles[TaskState.COMPLETED] = (Severity.WARN, _("Volume {volume}: brick removal did not migrate all files"))
    if task.state in titles:
        severity, text = titles[task.state]
        yield _event(new, severity, text.format(volume=volume.name), volume.name)


def _heal_events(previous: Volume, volume: Volume, new: GlusterState) -> Iterator[Event]:
    """Yield an event when a heal backlog appears or clears.

    Offline bricks do not report their backlog, so it counts as cleared only when all bricks are online.
    """
    before = previous.heal_pending
    after = volume.heal_pending
    if before and volume.is_healed:
        healed = max(before, previous.peak_heal_backlog)
        text = ngettext("{volume}: {n} file healed", "{volume}: {n} files healed", healed)
        yield _event(new, Severity.OK, text.format(volume=volume.name, n=format_count(healed)), volume.name)
    elif before == 0 and after:
        text = ngettext("{volume}: {n} file pending heal", "{volume}: {n} files pending heal", after)
        yield _event(new, Severity.BUSY, text.format(volume=volume.name, n=format_count(after)), volume.name)


def _event(new: GlusterState, severity: Severity, title: str, subject: str) -> Event:
    return Event(new.read_at, severity, title, subject=subject)
