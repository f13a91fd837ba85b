"""A panel that follows a stream of log lines, with filter, copy and save."""

import itertools
import time
from collections import deque
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, Protocol

from PySide6.QtCore import Signal
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QFileDialog

from nasclustergui.core.clock import is_playback
from nasclustergui.core.errors import NasError, NotRecorded, Unreachable
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, to_local_time
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.console import MAX_LINES
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ContentStack,
    ElidedLabel,
    OutputView,
    Panel,
    SearchField,
    Separator,
    button,
    col,
    row,
    stretched,
)

TICK_MS = 100
MAX_LINES_PER_TICK = 200
BATCH_PAUSE = 0.01  # Seconds to sleep after each batch, so that a noisy service does not starve the GUI thread


class StreamedLine(Protocol):
    """A log line. `at` is a Unix time, or 0 if unknown; `position` names its source, such as a task or node."""

    @property
    def at(self) -> float: ...

    @property
    def position(self) -> str: ...

    @property
    def text(self) -> str: ...


LineSink = Callable[[Sequence[StreamedLine]], None]


def _ignore_result(_result: object) -> None:
    pass


class LogFollowPanel(Panel):
    """Shows the newest lines of a log. Hidden until `follow` is called.

    Signals:
        visibility_changed: The panel was opened or closed.
    """

    visibility_changed = Signal()

    def __init__(
        self, reader: BackgroundReader[Any], write: Callable[[Path, str], None], embedded: bool = False
    ) -> None:
        """`write` saves a text to a file, or raises NasError.

        An `embedded` panel fills a tab, so it shows no outline, filter or close button of its own.
        """
        self._reader = reader
        self._write_file = write
        self._job = Job("lines")
        self._read_log: Callable[[Any, LineSink, Job], object] = lambda _handle, _sink, _job: None
        self._pending_lines: deque[tuple[StreamedLine, int]] = deque()  # Numbered lines, appended by the worker
        self._lines: deque[str] = deque(maxlen=MAX_LINES)
        self._next_number = self._source_width = 0
        self.title = ElidedLabel("", "strong")
        self._count_label = ElidedLabel("", "caption", "text_muted")
        self.console = OutputView(_("Logs"))
        self.filter_field = SearchField(_("Filter lines"), 200)
        self.pause = tool_button(_("Pause"), "pause", callback=lambda: None)  # Its `toggled` signal does the work
        self.stack = ContentStack(self.console, loading_text="")
        self.pause.setCheckable(True)
        self.copy = tool_button(
            _("Copy"), "copy", lambda: QGuiApplication.clipboard().setText(self.console.toPlainText())
        )
        save = tool_button(_("Save…"), "download", self.save)
        close = button("", "quiet", "x", small=True, tip=_("Close logs"), on_click=self.shut_down)
        buttons = (self.filter_field, self.pause, self.copy, save, close)
        tools = row(self.title, self._count_label, FLEXIBLE_SPACE, *buttons, gap=8, margins=(14, 8, 8, 8))
        super().__init__(col(tools, Separator(), stretched(self.stack), gap=0, margins=(1, 1, 1, 8)))
        if embedded:
            self.set_colors(border="")
            self.filter_field.hide()
            close.hide()
        self._timer = repeating_timer(self, TICK_MS, self._tick)
        self.pause.toggled.connect(lambda paused: (self._timer.stop if paused else self._timer.start)())
        self.filter_field.textChanged.connect(
            lambda _text: self.console.set_text("\n".join(filter(self._matches_filter, self._lines)))
        )
        self.stack.retry_requested.connect(lambda: self.follow(self.title.text(), self._read_log))
        self.hide()

    def follow(self, title: str, read: Callable[[Any, LineSink, Job], object]) -> None:
        """Follow a new log in place of the current one.

        `read(handle, sink, job)` runs in a worker and passes batches of lines to `sink` until the log ends.
        `handle` comes from the panel's reader and is usually a subsystem's manager.
        """
        self._job.cancel()
        self._clear()
        line_numbers = itertools.count()
        pending = deque[tuple[StreamedLine, int]](maxlen=MAX_LINES)
        self._read_log = read
        self._pending_lines = pending
        self._next_number = 0
        self._source_width = 0

        def sink(lines: Sequence[StreamedLine]) -> None:
            pending.extend(zip(lines, line_numbers, strict=False))
            time.sleep(BATCH_PAUSE)

        self.title.set_text(title)
        self.stack.show_content()
        self.pause.setChecked(False)
        self._timer.start()
        self.show()
        self.visibility_changed.emit()
        self._job = self._reader.read(
            self, lambda handle, job: read(handle, sink, job), on_done=_ignore_result, on_failed=self._on_failed
        )

    def _on_failed(self, error: NasError) -> None:
        if is_playback() and isinstance(error, Unreachable | NotRecorded):
            self.stack.show_empty(
                "history", _("This log is not in the recording"), _("Connect to the cluster to read this log.")
            )
        else:
            self.stack.show_failed(error)

    def stop(self) -> None:
        """Stop following the log."""
        self._job.cancel()
        self._timer.stop()

    def shut_down(self) -> None:
        self.stop()
        self.hide()
        self.visibility_changed.emit()

    def _clear(self) -> None:
        self._lines.clear()
        self.console.clear()

    def _matches_filter(self, line: str) -> bool:
        return self.filter_field.text().strip().casefold() in line.casefold()

    def _tick(self) -> None:
        new: list[str] = []
        for _turn in range(min(len(self._pending_lines), MAX_LINES_PER_TICK)):
            line, number = self._pending_lines.popleft()
            if number != self._next_number:  # Lines were dropped, so clear the older ones instead of hiding the gap
                new.clear()
                self._clear()
            self._next_number = number + 1
            self._source_width = max(self._source_width, len(line.position))
            at = time.strftime("%H:%M:%S", to_local_time(line.at)) if line.at else "—"
            new.append(f"{at:8} {line.position:{self._source_width}}  {printable(line.text)}")
        self._lines.extend(new)
        self.console.write(filter(self._matches_filter, new))
        text = ngettext("{n} line", "{n} lines", self._next_number)
        text = text if self._next_number <= MAX_LINES else _("latest {n} of {total} lines")
        self._count_label.set_text(text.format(n=format_count(len(self._lines)), total=format_count(self._next_number)))

    def save(self) -> None:
        name, _filter = QFileDialog.getSaveFileName(self, _("Save logs"), f"{self.title.text()}.log", "*.log")
        text = self.console.toPlainText() + "\n"
        if name:
            write = lambda _handle, _job: self._write_file(Path(name), text)  # noqa: E731
            self._reader.read(self, write, on_done=_ignore_result, on_failed=lambda error: show_error(self, error))
