"""Handlers that get, list, put, delete and find keys."""

import base64
import sys
from argparse import Namespace
from pathlib import Path
from typing import Any
from uuid import UUID

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr, write_bytes
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.command import KeyCommandContext
from nasclustergui.keyvalue.keys import plans, read, schema
from nasclustergui.keyvalue.keys.values import MAX_VALUE_BYTES
from nasclustergui.keyvalue.keyspace import KeySpace, ReadableRanges
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.types import KeyValue, printable, to_bytes


def get(command: KeyCommandContext, options: Namespace) -> Exit:
    """Print the raw value without a trailing newline or, with --json, the key with its metadata."""
    details = command.run_query("read", read.read_key, command.location.full_key(options.key))
    if details.kv is None:
        raise read.no_such_key_error(details.key)
    if options.json:
        lease = {} if command.location.is_consul else {"lease_seconds_left": details.remaining_ttl}
        print_json(key_data(details.kv, command.location, with_value=True) | lease)
        return Exit.OK
    write_bytes(details.kv.value)
    return Exit.OK


def list_keys(command: KeyCommandContext, options: Namespace) -> Exit:
    if options.limit < 0:
        raise InvalidInput(_("The limit must not be negative."), field="limit")
    items, has_more, readable = command.run_query(
        "read", _list_prefix, command.location.full_key(options.prefix), options.values, options.limit
    )
    restriction = _report_restriction(readable, is_empty=not items)
    if options.json:
        print_json(
            {"keys": [key_data(kv, command.location, options.values) for kv in items], "more": has_more, **restriction}
        )
        return Exit.OK
    if options.values:
        header = (_("Key"), _("Size"), _("Value"))
        print_table(
            [header, *((printable(kv.key), format_size(len(kv.value)), plans.excerpt(kv.value)) for kv in items)]
        )
    else:
        for kv in items:
            print_line(printable(kv.key))
    if has_more:
        print_stderr(_("More keys exist beyond the limit of {n}.").format(n=format_count(options.limit)))
    return Exit.OK


def put(command: KeyCommandContext, options: Namespace) -> Exit:
    key = command.location.full_key(options.key)
    value = _value_from_options(options)
    schema.require_valid_value(key, value)
    details = command.run_query("read", read.read_key, key)
    return command.run(
        plans.plan_save(
            key,
            before=details.kv,
            value=value,
            cluster=command.cluster_name,
            remaining_ttl=details.remaining_ttl,
            store=command.location,
            flags=getattr(options, "flags", None),
        )
    )


def delete(command: KeyCommandContext, options: Namespace) -> Exit:
    details = command.run_query("read", read.read_key, command.location.full_key(options.key))
    if details.kv is None:
        raise read.no_such_key_error(details.key)
    return command.run(plans.plan_delete(details.kv, command.cluster_name, store=command.location))


def find(command: KeyCommandContext, options: Namespace) -> Exit:
    """Search the keys. Like grep, exit with status 1 if nothing was found."""
    result, readable = command.run_query(_("Search"), _search, options.text, options.values)
    restriction = _report_restriction(readable, is_empty=not result.hits)
    if options.json:
        hits = [key_data(hit.kv, command.location, with_value=False) | {"excerpt": hit.excerpt} for hit in result.hits]
        print_json(
            {
                "hits": hits,
                "looked_at": result.scanned,
                "keys": result.total,
                "limit": result.exceeded_limit or None,
                **restriction,
            }
        )
    else:
        for hit in result.hits:
            print_line(printable(hit.kv.key) + (f"  {hit.excerpt}" if hit.excerpt else ""))
        if result.exceeded_limit == "bytes":
            text = _("Stopped after {size} of values: {searched} of {total} keys were searched.")
            print_stderr(
                text.format(
                    size=format_size(read.MAX_SEARCH_BYTES),
                    searched=format_count(result.scanned),
                    total=format_count(result.total),
                )
            )
        elif result.exceeded_limit:
            print_stderr(_("Stopped after {n} matches.").format(n=format_count(len(result.hits))))
    return Exit.OK if result.hits else Exit.FAILED


def key_data(kv: KeyValue, store: StoreIdentity, with_value: bool) -> dict[str, Any]:
    """Return a key as JSON data. Non-UTF-8 content is base64, as indicated by `encoding` and `key_encoding`."""
    key, key_encoding = _encode_for_json(kv.key)
    data = {"key": key, "key_encoding": key_encoding, **pick_by_json_names(kv, "create_revision mod_revision")}
    if store.is_consul:
        data |= {"flags": kv.flags, "session": str(UUID(int=kv.lease)) if kv.lease else None}
    else:
        data |= {"version": kv.version, "lease": f"{kv.lease:x}" if kv.lease else None}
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


def _list_prefix(
    store: KeySpace, prefix: bytes, values: bool, limit: int, job: Job
) -> tuple[list[KeyValue], bool, ReadableRanges]:
    readable = store.readable_ranges(job, prefix)
    items, has_more = read.list_keys(store, readable.ranges, job, with_values=values, limit=limit)
    return items, has_more, readable


def _report_restriction(readable: ReadableRanges, *, is_empty: bool) -> dict[str, bool]:
    """Say so if keys may be hidden, and return the JSON field for it. An empty result is then an error."""
    if not readable.may_hide_keys:
        return {}
    if is_empty:
        raise StoreError(_("No readable key was found."), hint=readable.restriction_text(), permission_denied=True)
    print_stderr(readable.restriction_text())
    return {"incomplete": True}


def _search(store: KeySpace, text: str, values: bool, job: Job) -> tuple[read.SearchProgress, ReadableRanges]:
    def report(progress: read.SearchProgress) -> None:
        text = _("{searched} of {total} keys").format(
            searched=format_count(progress.scanned), total=format_count(progress.total)
        )
        job.report_progress(text, progress.scanned / progress.total if progress.total else None)

    readable = store.readable_ranges(job)
    return read.search_keys(store, text, readable.ranges, job, in_values=values, on_progress=report), readable
