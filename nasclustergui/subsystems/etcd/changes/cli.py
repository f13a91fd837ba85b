"""Handlers for `etcd watch`, `history`, `compare`, `restore`, `export`, `import` and `del-prefix`."""

from __future__ import annotations

import json
import os
import queue
import time
from argparse import Namespace
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_fields, print_table
from nasclustergui.console.terminal import print_json, print_line, print_note
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import count, short_time, size
from nasclustergui.remote.etcd.types import WatchEvent, WatchKind, WatchState, printable, to_bytes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.changes import archive as archive_files
from nasclustergui.subsystems.etcd.changes import read as prefix_queries
from nasclustergui.subsystems.etcd.changes.archive import encode_field
from nasclustergui.subsystems.etcd.changes.diff import summarize_value
from nasclustergui.subsystems.etcd.changes.feed import ChangeFeed, ChangeKind, KeyChange
from nasclustergui.subsystems.etcd.changes.model import DifferenceKind, KeyDifference, KeyHistory, read_import_preview
from nasclustergui.subsystems.etcd.changes.plans import plan_delete_prefix, plan_import, plan_restore
from nasclustergui.subsystems.etcd.changes.read import DEFAULT_VERSION_LIMIT, read_comparison, read_history
from nasclustergui.subsystems.etcd.cli.helpers import read_etcd
from nasclustergui.subsystems.etcd.subsystem import ETCD

_POLL_INTERVAL = 0.2  # seconds


def watch(session: Session, options: Namespace) -> Exit:
    """Print one line per change until --count, --seconds or Ctrl-C ends the watch."""
    if options.count < 0 or options.seconds < 0:
        raise InvalidInput(_("The number must not be negative."))
    run_job(Job(_("Watch"), quiet=True), partial(_watch, session, options))
    return Exit.OK


def _watch(session: Session, options: Namespace, job: Job) -> None:
    feed = ChangeFeed(capacity=1)
    messages = queue.SimpleQueue[WatchState | tuple[WatchEvent, ...]]()
    client = session.of(ETCD).store().client
    client.count(options.prefix, job=job)  # fail early: a denied watch would retry forever
    active_watch = client.watch_prefix(
        options.prefix, messages.put, messages.put, options.from_revision or None, prev=True
    )
    deadline = time.monotonic() + options.seconds if options.seconds else None
    shown = 0
    try:
        while deadline is None or time.monotonic() < deadline:
            job.check()
            for change in _next_changes(feed, messages, options):
                _print_change(change, options.json)
                shown += 1
                if options.count and shown >= options.count:
                    return
    finally:
        active_watch.stop()
        if (omitted := sum(feed.heartbeat_counts().values())) and not options.heartbeats:
            text = ngettext("{n} heartbeat was omitted.", "{n} heartbeats were omitted.", omitted)
            print_note(text.format(n=omitted))


def _next_changes(
    feed: ChangeFeed, messages: queue.SimpleQueue[WatchState | tuple[WatchEvent, ...]], options: Namespace
) -> list[KeyChange]:
    """Wait briefly for the next message of the watch and return the changes to print."""
    try:
        item = messages.get(timeout=_POLL_INTERVAL)
    except queue.Empty:
        return []
    changes: list[KeyChange] = []
    if isinstance(item, WatchState):
        before = feed.last_number
        feed.on_state(item)
        _print_watch_state(item)
        return [change for change in feed.changes() if change.number > before]
    for event in item:
        before = feed.last_number
        feed.on_events((event,))
        changes += [change for change in feed.changes(options.heartbeats) if change.number > before]
    return changes


def _print_watch_state(state: WatchState) -> None:
    if state.kind is WatchKind.CONNECTED:
        print_note(_("Watching from revision {n} at {endpoint}.").format(n=state.revision, endpoint=state.endpoint))
    elif state.kind is WatchKind.LOST:
        text = _("Connection lost at {time}: {reason}. The watch will resume without a gap.")
        print_note(text.format(time=short_time(wall_time()), reason=state.error.rstrip(".")))


def _print_change(change: KeyChange, as_json: bool) -> None:
    if as_json:
        print_line(json.dumps(_change_data(change)))
        return
    if change.kind is ChangeKind.GAP:
        text = _("History was compacted: changes between revision {first} and {last} cannot be shown.")
        print_line(text.format(first=change.gap_start_revision, last=change.revision))
        return
    old = summarize_value(change.old_value, change.old_known, change.full_sizes[0])
    values = summarize_value(change.new_value, full_size=change.full_sizes[1])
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
    return data | {"old_known": change.old_known, "lease": f"{change.lease:x}"}


def history(session: Session, options: Namespace) -> Exit:
    """Print the versions of a key, newest first."""
    key_history = read_etcd(
        session, _("Read the history"), read_history, options.key, limit=max(1, min(options.number, 10_000))
    )
    if options.json:
        print_json(_history_data(key_history))
        return Exit.OK
    if not key_history.versions:
        print_line(
            _("No history for {key}: it never existed, or its history was compacted.").format(key=key_history.name)
        )
        return Exit.OK
    rows = [(_("Revision"), _("Change"), _("Size"), _("Value"))]
    for version in key_history.versions:
        value = version.value
        if version.deleted:
            event = _("deleted")
        elif version.number == 1:
            event = _("created")
        else:
            event = _("changed")
        cells = (size(len(value)), summarize_value(value)) if value is not None else ("", "")
        rows.append((str(version.revision), event, *cells))
    print_table(rows)
    if key_history.compact_revision:
        print_line(
            _("Older versions were compacted: nothing before revision {n} is available.").format(
                n=key_history.compact_revision
            )
        )
    elif key_history.has_older_versions:
        print_line(_("There are older versions. Use -n {n} to show more.").format(n=2 * len(key_history.versions)))
    return Exit.OK


def _history_data(key_history: KeyHistory) -> dict[str, Any]:
    versions = []
    for version in key_history.versions:
        data = pick_fields(version, "revision deleted life")  # "life" is the JSON name of `generation`
        if version.value is not None:
            data |= {**encode_field("value", version.value), "version": version.number, "lease": f"{version.lease:x}"}
        versions.append(data)
    return (
        encode_field("key", key_history.key)
        | pick_fields(key_history, "exists revision compacted more")
        | {"versions": versions}
    )


def compare(session: Session, options: Namespace) -> Exit:
    arguments = (options.prefix, options.from_revision, options.to_revision)
    comparison = read_etcd(session, _("Compare"), read_comparison, *arguments)
    if options.json:
        differences = [_difference_data(difference) for difference in comparison.differences]
        print_json(
            {
                "from": comparison.from_revision,
                "to": comparison.to_revision,
                "same": comparison.unchanged_count,
                "differences": differences,
            }
        )
        return Exit.OK
    labels = {
        DifferenceKind.ADDED: _("added"),
        DifferenceKind.CHANGED: _("changed"),
        DifferenceKind.REMOVED: _("removed"),
    }
    rows = [(_("Change"), _("Key"), _("Before"), _("After"))]
    for entry in comparison.differences:
        before, after = (summarize_value(kv.value if kv else None) for kv in (entry.before, entry.after))
        rows.append((labels[entry.kind], entry.name, before, after))
    if comparison.differences:
        print_table(rows)
    text = _("Between revisions {first} and {last}: {n} different, {unchanged} unchanged.")
    print_line(
        text.format(
            n=len(comparison.differences),
            unchanged=comparison.unchanged_count,
            first=comparison.from_revision,
            last=comparison.to_revision,
        )
    )
    return Exit.OK


def _difference_data(difference: KeyDifference) -> dict[str, Any]:
    before, after = (kv.value if kv is not None else None for kv in (difference.before, difference.after))
    data = {"what": difference.kind.value, **encode_field("key", difference.key)}
    return data | encode_field("before", before) | encode_field("after", after)


def restore(session: Session, options: Namespace) -> Exit:
    key_history = read_etcd(session, _("Read the history"), read_history, options.key, limit=DEFAULT_VERSION_LIMIT * 10)
    version = key_history.version_at(options.revision)
    if options.revision > key_history.revision:
        text = _("etcd is at revision {current} and has not reached {n} yet.")
        raise InvalidInput(text.format(current=key_history.revision, n=options.revision), field="revision")
    if version is None:
        hint = _("See: nasclustergui etcd history {key}").format(key=printable(key_history.key))
        if key_history.compact_revision:
            text = _("The history before revision {n} was compacted.").format(n=key_history.compact_revision)
            raise StoreError(text, hint=hint, request_rejected=True)
        text = _("{key} did not exist at revision {n}.").format(key=key_history.name, n=options.revision)
        raise InvalidInput(text, field="revision", hint=hint)
    return run_plan_command(session, plan_restore(key_history, version, session.profile.name), options)


def export(session: Session, options: Namespace) -> Exit:
    """Export a prefix. An existing file is replaced."""
    path = Path(options.file)
    arguments = (to_bytes(options.prefix), session.profile.name, options.revision)
    archive = read_etcd(session, _("Export"), prefix_queries.export_prefix, *arguments)
    written = archive_files.save_archive(path, archive)
    n = len(archive.keys)
    leased = len(archive.leased)
    if options.json:
        print_json({"file": str(path), "keys": n, "leased": leased, "revision": archive.revision, "bytes": written})
        return Exit.OK
    text = ngettext("{n} key, {size}, in {file}", "{n} keys, {size}, in {file}", n)
    print_line(text.format(n=count(n), size=size(written), file=path))
    if leased:
        text = ngettext(
            "{n} key with a lease is listed in the file but will not be imported.",
            "{n} keys with leases are listed in the file but will not be imported.",
            leased,
        )
        print_note(text.format(n=count(leased)))
    return Exit.OK


def import_file(session: Session, options: Namespace) -> Exit:
    archive = archive_files.load_archive(Path(options.file))
    preview = read_etcd(session, _("Compare the file with etcd"), read_import_preview, archive)
    if not any(preview.edits(options.delete_extra)) and not preview.invalid_values:
        # Not an error, so that an interrupted import can be repeated until it is complete.
        n = preview.unchanged_count
        extra = len(preview.entries_of_kind(DifferenceKind.REMOVED))
        text = ngettext(
            "etcd already contains the key in the file.", "etcd already contains all {n} keys in the file.", n
        )
        return print_unchanged(options, text.format(n=count(n)), same=n, only_in_store=extra)
    name = Path(options.file).name
    backup = _backup_path(session, options, archive.prefix)
    plan = plan_import(preview, name, session.profile.name, delete_extra=options.delete_extra, backup=backup)
    return run_plan_command(session, plan, options)


def _backup_path(session: Session, options: Namespace, prefix: bytes) -> Path:
    if not options.backup:
        return archive_files.backup_folder() / archive_files.suggest_file_name(session.profile.name, prefix)
    path = Path(os.path.abspath(options.backup))
    if path.exists():
        hint = _("A backup never overwrites a file. Choose another name.")
        raise InvalidInput(_("{file} already exists.").format(file=path), field="backup", hint=hint)
    return path


def delete(session: Session, options: Namespace) -> Exit:
    """Back up and delete a prefix, or delete the keys of an existing backup."""
    prefix = to_bytes(options.prefix)
    if options.backed_up:
        return _delete_as_backed_up(session, options, prefix)
    stats = read_etcd(session, _("Count the keys"), prefix_queries.read_prefix_stats, prefix)
    plan = plan_delete_prefix(stats, _backup_path(session, options, prefix), session.profile.name)
    return run_plan_command(session, plan, options)


def _delete_as_backed_up(session: Session, options: Namespace, prefix: bytes) -> Exit:
    path = Path(os.path.abspath(options.backed_up))
    archive = archive_files.load_archive(path)
    if archive.prefix != prefix:
        text = _("The backup {file} is for {other}, not for {prefix}.")
        text = text.format(file=path, other=printable(archive.prefix), prefix=options.prefix)
        raise InvalidInput(text, field="backup")
    plan = plan_delete_prefix(
        prefix_queries.prefix_stats(prefix, archive.all_keys, archive.revision), path, session.profile.name
    )
    without_backup_step = replace(plan, steps=plan.steps[1:])
    return run_plan_command(session, without_backup_step, options)
