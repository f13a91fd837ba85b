"""Wait for the address, and fetch it if the volume is stuck on the node that has it."""

from __future__ import annotations

import time

from nascluster_node.commands import CommandError

from nascluster_volume import ctdb
from nascluster_volume.context import TICK_SECONDS, Context, Interval
from nascluster_volume.record import Record, own_name
from nascluster_volume.release import clear_claim
from nascluster_volume.stall import RESCUE_SECONDS, SUSPECT_SECONDS
from nascluster_volume.status import Phase, log

_POLL_SECONDS = 4


def stand_by(context: Context) -> None:
    """Return when this node gets the address, or when the agent stops."""
    context.reporter.enter(Phase.STANDBY)
    polls = Interval(_POLL_SECONDS)
    watched_node: int | None = None
    while not context.is_wanted and not context.is_stopping:
        if polls.is_due() and (record := clear_claim(context)):
            watched_node = _watch(context, record, watched_node)
            if not context.is_wanted:
                context.keep_house(record)
        time.sleep(TICK_SECONDS)


def _watch(context: Context, record: Record, watched_node: int | None) -> int | None:
    """Return the node on which the volume is suspected to be stuck."""
    if record.is_given_up:
        return None
    stalled_seconds = context.stall.observe(record)
    if stalled_seconds < SUSPECT_SECONDS:
        return None
    view = ctdb.read_ctdb(context.volume.address)
    if view and view.is_holder:
        return None
    if view is None or view.holder is None or watched_node not in (None, view.holder):
        context.stall.restart()
        return None
    if stalled_seconds >= RESCUE_SECONDS and view.is_healthy and view.own_number not in record.failed_nodes:
        _rescue(context, record, view, view.holder)
    return view.holder


def _rescue(context: Context, stalled: Record, view: ctdb.CtdbView, failed_node: int) -> None:
    def entered(record: Record) -> Record:
        """Only the first node that finds the stall acts on it."""
        seen = (stalled.generation, stalled.progress, stalled.failed_nodes)
        if (record.generation, record.progress, record.failed_nodes) != seen:
            return record
        if failed_node in record.failed_nodes and record.rescuer:
            return record
        return record._replace(failed_nodes=tuple({*record.failed_nodes, failed_node}), rescuer=own_name())

    record = context.try_update(entered)
    if record is None or record.rescuer != own_name() or record.progress != stalled.progress:
        return
    if record.is_given_up:
        log("the volume has failed on two nodes, so its address stays where it is")
        return
    log(f"the volume is stuck on CTDB's node {failed_node} although Ceph works; fetching its address")
    try:
        ctdb.fetch_address(context.volume.address, view)
    except CommandError as error:
        log(str(error))
