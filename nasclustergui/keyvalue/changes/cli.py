"""The handler for `watch`."""

import json
import queue
import time
from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.terminal import print_line, print_stderr
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import short_time
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.changes.feed import ChangeFeed, ChangeKind, KeyChange, feed_limitations_note, gap_text
from nasclustergui.keyvalue.command import KeyCommandContext
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import encode_field
from nasclustergui.remote.keyvalue.types import WatchEvent, WatchState, WatchStateKind

_POLL_INTERVAL = 0.2  # seconds


def watch(command: KeyCommandContext, options: Namespace) -> Exit:
    """Print one line per change until --count, --seconds or Ctrl-C ends the watch."""
    if options.count < 0 or options.seconds < 0:
        raise InvalidInput(_("The number must not be negative."))
    if note := feed_limitations_note(command.location):
        print_stderr(note)
    command.run_query(_("Watch"), _watch, options)
    return Exit.OK


def _watch(store: KeySpace, options: Namespace, job: Job) -> None:
    feed = ChangeFeed(capacity=1, has_history=store.location.kind.has_history)
    messages = queue.SimpleQueue[WatchState | tuple[WatchEvent, ...]]()
    client = store.client
    prefix = store.location.full_key(options.prefix)
    store.require_readable(prefix, job)  # fail early: a denied watch would retry forever
    active_watch = client.watch_prefix(
        prefix, messages.put, messages.put, options.from_revision or None, with_previous=True
    )
    deadline = time.monotonic() + options.seconds if options.seconds else None
    shown = 0
    try:
        while deadline is None or time.monotonic() < deadline:
            job.raise_if_cancelled()
            for change in _next_changes(feed, messages, options, store.location):
                _print_change(change, store.location, options.json)
                shown += 1
                if options.count and shown >= options.count:
                    return
    finally:
        active_watch.stop()
        if (omitted := sum(feed.heartbeat_counts().values())) and not options.heartbeats:
            text = ngettext("{n} heartbeat was omitted.", "{n} heartbeats were omitted.", omitted)
            print_stderr(text.format(n=omitted))


def _next_changes(
    feed: ChangeFeed,
    messages: queue.SimpleQueue[WatchState | tuple[WatchEvent, ...]],
    options: Namespace,
    store: StoreIdentity,
) -> list[KeyChange]:
    """Wait briefly for the next message of the watch and return the changes to print."""
    try:
        item = messages.get(timeout=_POLL_INTERVAL)
    except queue.Empty:
        return []
    changes: list[KeyChange] = []
    if isinstance(item, WatchState):
        before = feed.last_sequence_number
        feed.on_state(item)
        _print_watch_state(item, store)
        return [change for change in feed.changes() if change.sequence_number > before]
    for event in item:
        before = feed.last_sequence_number
        feed.on_events((event,))
        changes += [change for change in feed.changes(options.heartbeats) if change.sequence_number > before]
    return changes


def _print_watch_state(state: WatchState, store: StoreIdentity) -> None:
    if state.kind is WatchStateKind.CONNECTED:
        print_stderr(_("Watching from revision {n} at {endpoint}.").format(n=state.revision, endpoint=state.endpoint))
    elif state.kind is WatchStateKind.LOST:
        text = store.choose_text(
            etcd=_("Connection lost at {time}: {reason}. The watch will resume without a gap."),
            consul=_("{time}: {reason}. Keys that differ afterwards will be listed."),
        )
        print_stderr(text.format(time=short_time(wall_time()), reason=state.error.rstrip(".")))


def _print_change(change: KeyChange, store: StoreIdentity, as_json: bool) -> None:
    if as_json:
        print_line(json.dumps(_change_data(change)))
        return
    if change.kind is ChangeKind.GAP:
        print_line(gap_text(change, store))
        return
    old = summarize_value(change.old_value, change.is_old_value_known, change.untruncated_sizes[0])
    values = summarize_value(change.new_value, full_size=change.untruncated_sizes[1])
    if change.kind is ChangeKind.CHANGED:
        values = f"{old} → {values}"
    elif change.kind is ChangeKind.DELETED:
        values = f"{old} →"
    print_line("  ".join((short_time(change.at), str(change.revision), change.kind.value, change.name, values)))


def _change_data(change: KeyChange) -> dict[str, Any]:
    if change.kind is ChangeKind.GAP:
        return {
            "at": change.at,
            "what": "gap",
            "from_revision": change.gap_start_revision,
            "to_revision": change.revision,
        }
    data = {"at": change.at, "what": change.kind.value, "revision": change.revision, **encode_field("key", change.key)}
    data |= encode_field("value", change.new_value) | encode_field("old", change.old_value)
    return data | {"old_known": change.is_old_value_known, "lease": f"{change.lease:x}"}
