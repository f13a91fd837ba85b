"""Answer the requests for one local brick."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Generator
from contextlib import ExitStack, closing

from nascluster_verify.changes import ChangeReader
from nascluster_verify.channel import Channel
from nascluster_verify.editor import BrickEditor
from nascluster_verify.heal_index import HealIndex
from nascluster_verify.model import VerifyError
from nascluster_verify.reader import BrickReader
from nascluster_verify.records import BrickRecords
from nascluster_verify.throttle import HEARTBEAT_SECONDS, Throttle
from nascluster_verify.volumes import BrickSet

_ROWS_PER_MESSAGE = 250


def serve(channel: Channel, brick_set: BrickSet, position: int) -> None:
    """Answer until the connection ends, which also releases the brick's lock."""
    brick = brick_set.bricks[position]
    throttle = Throttle(channel.send_heartbeat)
    records = BrickRecords(brick_set, brick)
    with ExitStack() as resources, ExitStack() as lock:
        root = os.open(brick.path, os.O_RDONLY | os.O_DIRECTORY)
        resources.callback(os.close, root)
        reader = BrickReader(brick_set, brick, root, throttle)
        changes = ChangeReader(brick_set, root, reader, throttle)
        heal_index = HealIndex(brick)
        editor = BrickEditor(brick_set, brick, root, reader, channel.send_heartbeat)

        def acquire_lock() -> None:
            lock.enter_context(records.lock())

        def set_rate(rate: int) -> None:
            throttle.rate = rate

        operations: dict[str, Callable[..., object]] = {
            "lock": acquire_lock,
            "unlock": lock.close,
            "set_rate": set_rate,
            "read_report": lambda: records.read_report().to_text(),
            "write_report": records.write_report,
            "read_mark": records.read_mark,
            "clear_mark": records.clear_mark,
            "manifest": lambda *arguments: _send_rows(channel, reader.manifest(*arguments)),
            "describe": reader.describe,
            "read_move_time": reader.read_move_time,
            "read_ranges": reader.read_ranges,
            "read_heal_index": heal_index.read,
            "cover_heal_index": heal_index.cover,
            "changed_paths": lambda *arguments: _send_rows(channel, changes.changed_paths(*arguments)),
            "describe_changes": changes.describe,
            "list_entries": changes.list_entries,
            "request_recount": changes.request_recount,
            "keep": editor.keep,
            "list_kept": editor.list_kept,
            "remove": editor.remove,
            "prepare_name": editor.prepare_name,
            "blame": editor.blame,
            "join_twins": editor.join_twins,
            "sync": editor.sync,
        }
        while True:
            try:
                operation, *arguments = channel.receive()
            except VerifyError:
                return
            try:
                channel.send(operations[operation](*arguments))
            except (OSError, VerifyError, RecursionError) as error:
                channel.send_error(error)


def _send_rows(channel: Channel, rows: Generator[object, None, None]) -> None:
    batch = []
    sent_at = time.monotonic()
    with closing(rows):
        for row in rows:
            batch.append(row)
            if len(batch) >= _ROWS_PER_MESSAGE or time.monotonic() - sent_at > HEARTBEAT_SECONDS:
                channel.send(batch)
                batch.clear()
                sent_at = time.monotonic()
    channel.send(batch)
