"""Print the entries that the log commands follow."""

import json
import time
from argparse import Namespace
from collections.abc import Callable, Iterable, Sequence

from nasclustergui.console.terminal import print_line, print_stderr
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.subsystems.logs.manager import LogPhase, LogQuerySession, LogUpdate
from nasclustergui.subsystems.logs.model import LogEntry, describe_clock_skew
from nasclustergui.subsystems.logs.read.formatting import entry_json, format_entry
from nasclustergui.subsystems.logs.read.timeline import LogTimeline

POLL_INTERVAL = 0.2  # seconds
# seconds that a followed entry is held back, so that older ones from other nodes can be printed first
REORDER_WINDOW = 1.0
EntryFilter = Callable[[LogEntry], bool]


def last_entries(entries: Sequence[LogEntry], number: int) -> Sequence[LogEntry]:
    """Return the last `number` entries; none for 0, like `tail -n 0 --follow`."""
    return entries[-number:] if number else ()


def follow_and_print(reader: LogQuerySession, options: Namespace, match: EntryFilter, job: Job) -> None:
    """Print entries as they arrive, until the job is cancelled."""
    printer = _EntryPrinter(reader, options, match)
    reader.start()
    try:
        while True:
            printer.poll()
            job.sleep(POLL_INTERVAL)
    finally:
        reader.close()


class _EntryPrinter:
    """Prints entries as they arrive, sorted across nodes within a one-second window."""

    def __init__(self, reader: LogQuerySession, options: Namespace, match: EntryFilter) -> None:
        self._reader = reader
        self._options = options
        self._match = match
        self._timeline = LogTimeline()
        self._backlog_printed = False
        self._reorder_buffer: list[tuple[float, LogEntry]] = []
        self._last_notes: dict[str, str] = {}

    def poll(self) -> None:
        first_pages_loaded = self._reader.first_pages_loaded  # before the update, which then contains those pages
        update: LogUpdate = self._reader.take_update()
        now = time.monotonic()
        for logs in update.inventories:
            if (text := describe_clock_skew(logs)) or not logs.as_root:
                print_stderr(
                    text
                    or _("{node}: the logs were read as the login user, who may see less than root.").format(
                        node=logs.node
                    )
                )
            if self._options.corrected:  # sort as if the node's clock matched ours
                self._timeline.set_skew(logs.node, logs.clock_skew)
        for page in update.pages:
            self._timeline.add_page(page)
        self._reorder_buffer += [(now, entry) for entry in update.new_entries if self._match(entry)]
        if first_pages_loaded and not self._backlog_printed:
            self._backlog_printed = True
            shown = self._timeline.entries[self._timeline.first_visible_index :]
            self._print_entries(last_entries([entry for entry in shown if self._match(entry)], self._options.number))
        if self._backlog_printed:
            due = sorted(
                (entry for received_at, entry in self._reorder_buffer if now - received_at >= REORDER_WINDOW),
                key=self._timeline.sort_time,
            )
            self._reorder_buffer = [
                (received_at, entry)
                for received_at, entry in self._reorder_buffer
                if now - received_at < REORDER_WINDOW
            ]
            self._print_entries(due)
        self._print_status_changes()

    def _print_entries(self, entries: Iterable[LogEntry]) -> None:
        for entry in entries:
            print_line(json.dumps(entry_json(entry)) if self._options.json else format_entry(entry), keep_nbsp=True)

    def _print_status_changes(self) -> None:
        for status in self._reader.node_statuses():
            text = "\n".join(str(error) for error in status.errors_by_source.values())
            if status.phase is LogPhase.UNREACHABLE and status.error is not None:
                text = str(status.error)
            elif status.missing_entries_error is not None:
                text = status.missing_entries_error.message_with_hint
            elif status.dropped_count:
                text = ngettext("{node}: {n} line skipped", "{node}: {n} lines skipped", status.dropped_count)
                text = text.format(node=status.node, n=status.dropped_count)
            if text != self._last_notes.get(status.node, ""):
                self._last_notes[status.node] = text
                print_stderr(text or _("{node}: log stream resumed").format(node=status.node))
