"""Handlers for `etcd history`, `compare` and `restore`."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.prefixes.archive import encode_field
from nasclustergui.keyvalue.prefixes.model import DifferenceKind, KeyDifference
from nasclustergui.remote.keyvalue.types import printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.changes.model import KeyHistory
from nasclustergui.subsystems.etcd.changes.plans import plan_restore
from nasclustergui.subsystems.etcd.changes.read import DEFAULT_VERSION_LIMIT, read_comparison, read_history
from nasclustergui.subsystems.etcd.cli.helpers import read_etcd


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
        cells = (format_size(len(value)), summarize_value(value)) if value is not None else ("", "")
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
        data = pick_by_json_names(version, "revision deleted life")  # "life" is the JSON name of `generation`
        if version.value is not None:
            data |= {**encode_field("value", version.value), "version": version.number, "lease": f"{version.lease:x}"}
        versions.append(data)
    return (
        encode_field("key", key_history.key)
        | pick_by_json_names(key_history, "exists revision compacted more")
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
