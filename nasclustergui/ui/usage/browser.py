"""A table and a treemap of what fills a volume."""

import posixpath
from typing import Any
from urllib.parse import quote

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.actions import unavailable_in_recordings
from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.core.usage import EntryKind, UsageEntry, UsageReport, UsageTarget, normalize_directory
from nasclustergui.ui.charts.treemap import Treemap, TreemapTile
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.pages.section import build_splitter, build_table, tool_button
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.usage import text
from nasclustergui.ui.widgets.parts import ContentStack, Label, as_widget, col, combo, stretched

_MAX_ROWS = 200
_PROGRESS_INTERVAL_MS = 300


class UsageBrowser(QWidget):
    """Shows the last scan of one directory, and within that the folder that the user has opened.

    Attributes:
        controls: The widgets for the owner's action bar.

    Signals:
        status_changed: Carries the open folder and the scan's progress.
        filter_reset_requested: The filter may hide a row that is to be selected.
    """

    status_changed = Signal(str)
    filter_reset_requested = Signal()

    def __init__(self, reader: BackgroundReader[Any], scans: dict[str, Job]) -> None:
        """`scans` outlives the widget. It has those whose results have not been shown yet."""
        super().__init__()
        self.report: UsageReport | None = None
        self._reader = reader
        self._scans = scans
        self._target: UsageTarget[Any] | None = None
        self._directory = "/"
        self._folder = "/"
        self._query = LatestQuery(reader, self)
        self._progress_timer = repeating_timer(self, _PROGRESS_INTERVAL_MS, self._follow_scan)
        columns = text.usage_columns(_("Name"), UsageEntry(EntryKind.FOLDER, "/", size=0, file_count=0))
        self.tree = build_table(_("Usage"), columns, flat=True, sort_by_severity=False)
        self.tree.set_placeholder(_("No entries."))
        self.treemap = Treemap(_("Usage"))
        self.list_selector = combo(((title, None) for title in text.list_titles()), _("Show"))
        self.up_button = tool_button(_("Parent folder"), "arrow-up", self._open_parent)
        self.controls = (self.list_selector, self.up_button)
        self.summary = Label("", "body", "text_secondary", wrap=True)
        views = build_splitter({self.tree: 5, self.treemap: 5}, horizontal=True)
        content = col(col(self.summary, margins=(12, 6, 12, 6)), stretched(views), gap=0)
        self.stack = ContentStack(as_widget(content), loading_text="")
        self.setLayout(col(stretched(self.stack), gap=0))
        self.stack.retry_requested.connect(self.start_scan)
        self.list_selector.currentIndexChanged.connect(lambda _index: self._show_entries())
        self.tree.row_activated.connect(self._open_row)
        self.tree.current_row_changed.connect(self.treemap.set_current)
        self.treemap.tile_clicked.connect(self._open_row)

    @property
    def scan(self) -> Job | None:
        return self._scans.get(self._target.volume_id + self._directory) if self._target else None

    def set_target(self, target: UsageTarget[Any] | None) -> None:
        self._target = target
        self._show_status()

    def open_directory(self, directory: str) -> None:
        """Show a directory, such as that of a share, and scan it if that has never been done."""
        self.load(normalize_directory(directory), scans_if_missing=not is_playback())

    def load(self, directory: str, *, scans_if_missing: bool = False) -> None:
        def show(report: UsageReport | None) -> None:
            self._show_report(report)
            if self.scan is not None:
                self._progress_timer.start()
            elif report is None and scans_if_missing:
                self.start_scan()

        self._directory = self._folder = directory
        self._show_report(None)
        if target := self._target:
            self._query.start(lambda handle, _job: target.find_last(handle, directory), show, self.stack.show_failed)

    def start_scan(self) -> None:
        target = self._target
        jobs, get_handle = self._reader.jobs_and_handle_getter
        if target is None or jobs is None or get_handle is None or self.scan is not None:
            return
        directory = self._directory = self._folder
        title = _("Scan the usage of {path}").format(path=printable(target.volume + directory.rstrip("/")))
        self._scans[target.volume_id + directory] = jobs.submit(
            self._reader, Job(title, icon="scan-search"), lambda job: target.scan(get_handle(), directory, job)
        )
        self._progress_timer.start()
        self._show_report(self.report)

    def _follow_scan(self) -> None:
        scan = self.scan
        if scan is None or self._target is None:
            self._progress_timer.stop()
        elif scan.state not in (JobState.WAITING, JobState.RUNNING):
            del self._scans[self._target.volume_id + self._directory]
            self._show_report(scan.result if isinstance(scan.result, UsageReport) else self.report)
            if scan.state is JobState.FAILED and scan.error is not None:
                self.stack.show_failed(scan.error, self.report.scanned_at if self.report else None)
        self._show_status()

    def _show_report(self, report: UsageReport | None) -> None:
        self.report = report
        if report is None:
            title = _("Scanning…") if self.scan else _("Not scanned yet")
            message = _("A scan finds the largest folders, owners and files. It runs on the nodes at low priority.")
            self.stack.show_empty("scan-search", title, join_sentences(message, unavailable_in_recordings(None, None)))
        else:
            self.stack.show_content()
        self._show_entries()

    def _show_entries(self) -> None:
        if report := self.report:
            index = self.list_selector.currentIndex()
            folder = report.total if index else report.folder(self._folder)
            self._folder = folder.name
            entries = text.entry_lists(report, folder, _MAX_ROWS)[index]
            self.tree.update_rows(build_rows(text.usage_columns("", folder), entries, _row_key))
            self.treemap.set_tiles([_tile(entry, folder) for entry in entries])
        self._show_status()

    def _show_status(self) -> None:
        self.up_button.set_enabled(self._folder != "/", _("This is the top of the volume."))
        progress = self.scan.activity_text if self.scan else ""
        self.status_changed.emit(" · ".join(filter(None, (printable(self._folder), progress))))
        if self.report and self._target:
            self.summary.set_text(" ".join(text.summary_sentences(self.report, self._target.snapshot_note)))

    def _open_row(self, key: str) -> None:
        self.filter_reset_requested.emit()
        self.tree.select_key(key)
        entry = self.tree.current_item(UsageEntry)
        if entry is not None and entry.kind is EntryKind.FOLDER:
            self._folder = entry.name
            self.list_selector.setCurrentIndex(0)
            self._show_entries()

    def _open_parent(self) -> None:
        if self.report is None or self._folder == self.report.total.name:
            self.load("/")
        else:
            self._folder = posixpath.dirname(self._folder)
            self._show_entries()


def _row_key(entry: UsageEntry) -> str:
    return f"{entry.kind}:{quote(entry.name, errors='surrogateescape')}"


def _tile(entry: UsageEntry, folder: UsageEntry) -> TreemapTile:
    label = text.entry_label(entry, folder)
    return TreemapTile(
        _row_key(entry), label, entry.size, format_size(entry.size), can_open=entry.kind is EntryKind.FOLDER
    )
