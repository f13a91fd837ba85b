"""Become the holder: wait for the previous one, fence what is left of it, map, claim and mount."""

from __future__ import annotations

import time

from nascluster_volume import ctdb, device, fencing, file_system
from nascluster_volume.context import TICK_SECONDS, Context
from nascluster_volume.ctdb import CtdbView
from nascluster_volume.heartbeat import SILENT_SECONDS, Heartbeat
from nascluster_volume.record import Holder, Record, own_machine, own_name
from nascluster_volume.stall import FENCE_SECONDS
from nascluster_volume.status import Phase, log
from nascluster_volume.volume import VolumeError

_LAST_COMMIT_SECONDS = 3  # For a holder that works but has no agent, after its clients have left


def take_over(context: Context) -> bool:
    """Return False if the address has left again. Raises VolumeError, after which a mapping may be left."""
    decision = _wait_for_turn(context)
    if decision is None:
        return False
    record, view = decision
    volume = context.volume
    context.reporter.enter(Phase.MOUNTING)
    file_system.protect_mount_point(volume)
    fencing.fence(context.pool, volume.name, record)
    if record.size:
        _grow_image(context, record.size)
    context.run(device.map_command(volume.name))
    mapping = device.find_mapping(volume.name)
    if mapping is None:
        raise VolumeError("The kernel does not list the mapped image.")
    holder = Holder(own_name(), own_machine(), view.own_number, mapping.client)
    fencing.claim(context.pool, volume.name, record, holder, time.time())
    heartbeat = Heartbeat(context, mapping, counts_reads=True)
    context.run(file_system.mount_command(volume, mapping), heartbeat.beat)
    try:
        if file_system.read_space(volume, mapping).size < mapping.size:
            context.run(file_system.grow_command(volume), heartbeat.beat)
        context.run(file_system.prepare_probe_command(volume), heartbeat.beat)
    except VolumeError as error:  # A full volume is served all the same.
        log(str(error))
    return True


def _grow_image(context: Context, size: int) -> None:
    """Try once. A volume that cannot grow must not stay unmounted."""
    name = context.volume.name
    try:
        context.pool.grow_image(name, size)
    except VolumeError as error:
        log(f"the image cannot grow: {error}")
    context.pool.update_record(name, lambda record: record._replace(size=0) if record.size == size else record)


def _wait_for_turn(context: Context) -> tuple[Record, CtdbView] | None:
    context.reporter.enter(Phase.WAITING)
    while context.is_wanted and not context.is_stopping:
        started = time.monotonic()
        record = context.try_update()
        stalled_seconds = context.stall.observe(record) if record else 0.0
        view = ctdb.read_ctdb(context.volume.address)  # Last, since Ceph may have taken long.
        if record and view and view.is_holder:
            held_seconds = ctdb.seconds_since_takeover(context.volume.address) or 0.0
            is_stalled = stalled_seconds >= FENCE_SECONDS and held_seconds >= _LAST_COMMIT_SECONDS
            if is_stalled or is_holder_gone(record, view, own_machine(), time.time()):
                return record, view
            if not record.successor and not record.is_releasing:
                context.try_update(lambda current: current._replace(successor=own_name()))
        is_brief = (ctdb.seconds_since_takeover(context.volume.address) or 0.0) < SILENT_SECONDS
        time.sleep(max(0.0, started + (TICK_SECONDS if is_brief else 5 * TICK_SECONDS) - time.monotonic()))
    return None


def is_holder_gone(record: Record, view: CtdbView, machine: str, now: float) -> bool:
    """Return whether nobody is left who could still write out the clients' files. This node has no mapping."""
    holder = record.holder
    if holder is None or holder.machine == machine or holder in record.fenced:
        return True
    is_silent = now - record.seen_at > SILENT_SECONDS
    return view.is_disconnected(holder.ctdb_number) and is_silent and not record.is_releasing
