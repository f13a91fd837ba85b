"""Handlers for `etcd get`, `list`, `put`, `del` and `find`."""

from __future__ import annotations

import base64
import sys
from argparse import Namespace
from pathlib import Path
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_fields, print_table
from nasclustergui.console.terminal import print_json, print_line, print_note, write_bytes
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import count, size
from nasclustergui.remote.etcd.types import KeyValue, printable, to_bytes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.cli.helpers import read_etcd
from nasclustergui.subsystems.etcd.keys import plans, read, schema
from nasclustergui.subsystems.etcd.keys.read import prefix_range
from nasclustergui.subsystems.etcd.keys.values import MAX_VALUE_BYTES
from nasclustergui.subsystems.etcd.store import Store


def get(session: Session, options: Namespace) -> Exit:
    """Print the raw value without a trailing newline or, with --json, the key with its metadata."""
    details = read_etcd(session, "read", read.read_key, to_bytes(options.key))
    if details.kv is None:
        raise read.no_such_key(details.key)
    if options.json:
        print_json(key_data(details.kv, with_value=True) | {"lease_seconds_left": details.remaining_ttl})
        return Exit.OK
    write_bytes(details.kv.value)
    return Exit.OK


def list_keys(session: Session, options: Namespace) -> Exit:
    if options.limit < 0:
        raise InvalidInput(_("The limit must not be negative."), field="limit")
    items, has_more = read_etcd(session, "read", _list_prefix, to_bytes(options.prefix), options.values, options.limit)
    if options.json:
        print_json({"keys": [key_data(kv, options.values) for kv in items], "more": has_more})
        return Exit.OK
    if options.values:
        header = (_("Key"), _("Size"), _("Value"))
        print_table([header, *((printable(kv.key), size(len(kv.value)), plans.excerpt(kv.value)) for kv in items)])
    else:
        for kv in items:
            print_line(printable(kv.key))
    if has_more:
        print_note(_("More keys exist beyond the limit of {n}.").format(n=count(options.limit)))
    return Exit.OK


def put(session: Session, options: Namespace) -> Exit:
    key = to_bytes(options.key)
    value = _value_from_options(options)
    schema.require_valid_value(key, value)
    details = read_etcd(session, "read", read.read_key, key)
    return run_plan_command(
        session,
        plans.plan_save(
            key, before=details.kv, value=value, cluster=session.profile.name, lease_left=details.remaining_ttl
        ),
        options,
    )


def delete(session: Session, options: Namespace) -> Exit:
    details = read_etcd(session, "read", read.read_key, to_bytes(options.key))
    if details.kv is None:
        raise read.no_such_key(details.key)
    return run_plan_command(session, plans.plan_delete(details.kv, session.profile.name), options)


def find(session: Session, options: Namespace) -> Exit:
    """Search the keys. Like grep, exit with status 1 if nothing was found."""
    result = read_etcd(session, _("Search"), _search, options.text, options.values)
    if options.json:
        hits = [key_data(hit.kv, with_value=False) | {"excerpt": hit.excerpt} for hit in result.hits]
        print_json({"hits": hits, "looked_at": result.scanned, "keys": result.total, "limit": result.limit or None})
    else:
        for hit in result.hits:
            print_line(printable(hit.kv.key) + (f"  {hit.excerpt}" if hit.excerpt else ""))
        if result.limit == "bytes":
            text = _("Stopped after {size} of values: {searched} of {total} keys were searched.")
            print_note(
                text.format(size=size(read.MAX_SEARCH_BYTES), searched=count(result.scanned), total=count(result.total))
            )
        elif result.limit:
            print_note(_("Stopped after {n} matches.").format(n=count(len(result.hits))))
    return Exit.OK if result.hits else Exit.FAILED


def key_data(kv: KeyValue, with_value: bool) -> dict[str, Any]:
    """Return a key as JSON data. Non-UTF-8 content is base64, as indicated by `encoding` and `key_encoding`."""
    key, key_encoding = _encode_for_json(kv.key)
    data = {"key": key, "key_encoding": key_encoding, **pick_fields(kv, "create_revision mod_revision version")}
    data["lease"] = f"{kv.lease:x}" if kv.lease else None
    if with_value:
        value, encoding = _encode_for_json(kv.value)
        data |= {"value": value, "encoding": encoding, "size": len(kv.value)}
    return data


def _encode_for_json(content: bytes) -> tuple[str, str]:
    try:
        return content.decode("utf-8"), "utf-8"
    except UnicodeDecodeError:
        return base64.b64encode(content).decode("ascii"), "base64"


def _value_from_options(options: Namespace) -> bytes:
    """Return the value from the argument, --file or standard input. Raises InvalidInput unless exactly one is
    given.
    """
    if (options.value is None) == (not options.file):
        raise InvalidInput(_("Give a value, a file with --file, or “-” for standard input."), field="value")
    if options.file:
        return read.read_value_file(Path(options.file))
    if options.value == "-":
        return sys.stdin.buffer.read(MAX_VALUE_BYTES + 1)
    return to_bytes(options.value)


def _list_prefix(store: Store, prefix: bytes, values: bool, limit: int, job: Job) -> tuple[list[KeyValue], bool]:
    spans = [
        part
        for span in read.read_readable_ranges(store, job).ranges
        if (part := prefix_range(prefix).intersect(span)) is not None
    ]
    if prefix and not spans:
        spans = [prefix_range(prefix)]  # let etcd report the permission error
    return read.list_keys(store, spans, job, values=values, limit=limit)


def _search(store: Store, text: str, values: bool, job: Job) -> read.SearchProgress:
    def report(progress: read.SearchProgress) -> None:
        text = _("{searched} of {total} keys").format(searched=count(progress.scanned), total=count(progress.total))
        job.report(text, progress.scanned / progress.total if progress.total else None)

    return read.search_keys(
        store, text, read.read_readable_ranges(store, job).ranges, job, in_values=values, on_progress=report
    )
