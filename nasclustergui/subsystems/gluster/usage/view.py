"""The Usage tab of a volume: a table and a treemap of what fills it."""

from __future__ import annotations

import posixpath
from urllib.parse import quote

from nasclustergui.core.actions import unavailable_in_recordings
from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import N_, _, join_sentences
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.usage import text
from nasclustergui.subsystems.gluster.usage.actions import usage_actions
from nasclustergui.subsystems.gluster.usage.history import find_last_report, scan_and_keep
from nasclustergui.subsystems.gluster.usage.model import EntryKind, UsageEntry, UsageReport, normalize_directory
from nasclustergui.ui.charts.treemap import Treemap, TreemapTile
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.section import build_splitter, build_table, tool_button
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import ContentStack, Label, as_widget, col, combo, stretched

_MAX_ROWS = 200
_PROGRESS_INTERVAL_MS = 300


class UsageSection(GlusterSection):
    """Shows the last scan of one directory, and within that the folder that the user has opened."""

    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.report: UsageReport | None = None
        self._directory = "/"
        self._folder = "/"
        self._query = LatestQuery(context, self)
        self._progress_timer = repeating_timer(self, _PROGRESS_INTERVAL_MS, self._follow_scan)
        columns = text.usage_columns(_("Name"), UsageEntry(EntryKind.FOLDER, "/", size=0, file_count=0))
        self.tree = build_table(_("Usage"), columns, flat=True, sort_by_severity=False)
        self.tree.set_placeholder(_("No entries."))
        self.treemap = Treemap(_("Usage"))
        self.list_selector = combo(((title, None) for title in text.list_titles()), _("Show"))
        self.up_button = tool_button(_("Parent folder"), "arrow-up", self._open_parent)
        self.action_set = ActionSet(self, usage_actions(), self.tree, handlers={"scan": self._start_scan})
        self.action_bar: ActionBar = ActionBar(
            self.action_set.bar_buttons(), left_widgets=[self.list_selector, self.up_button]
        )
        self.summary = Label("", "body", "text_secondary", wrap=True)
        views = build_splitter({self.tree: 5, self.treemap: 5}, horizontal=True)
        content = col(col(self.summary, margins=(12, 6, 12, 6)), stretched(views), gap=0)
        self.stack = ContentStack(as_widget(content), loading_text="")
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.setFocusProxy(self.tree)
        self.stack.retry_requested.connect(self._start_scan)
        self.list_selector.currentIndexChanged.connect(lambda _index: self._show_entries())
        self.tree.row_activated.connect(self._open_row)
        self.tree.current_row_changed.connect(self.treemap.set_current)
        self.treemap.tile_clicked.connect(self._open_row)

    def set_section_data(self, view: SectionData) -> None:
        is_first = self.section_data is None
        super().set_section_data(view)
        if is_first:
            self._load("/")
        self._show_status()

    def select(self, key: str) -> None:
        """Show the directory `key`, such as that of a share, and scan it if that has never been done."""
        self._load(normalize_directory(key), scans_if_missing=not is_playback())

    def action_reading(self) -> bool:
        return self._scan is not None

    @property
    def _scan(self) -> Job | None:
        return self.reader.usage_scans.get(self.volume.uuid + self._directory) if self.volume else None

    def _load(self, directory: str, *, scans_if_missing: bool = False) -> None:
        def show(report: UsageReport | None) -> None:
            self._show_report(report)
            if self._scan is not None:
                self._progress_timer.start()
            elif report is None and scans_if_missing:
                self._start_scan()

        self._directory = self._folder = directory
        self._show_report(None)
        if volume := self.volume:
            self._query.start(
                lambda pool, _job: find_last_report(pool, volume, directory), show, self.stack.show_failed
            )

    def _start_scan(self) -> None:
        volume = self.volume
        jobs, get_pool = self.reader.jobs_and_handle_getter
        if volume is None or jobs is None or get_pool is None or self._scan is not None:
            return
        directory = self._directory = self._folder
        title = _("Scan the usage of {path}").format(path=printable(volume.name + directory.rstrip("/")))
        self.reader.usage_scans[volume.uuid + directory] = jobs.submit(
            self.reader, Job(title, icon="scan-search"), lambda job: scan_and_keep(get_pool(), volume, directory, job)
        )
        self._progress_timer.start()
        self._show_report(self.report)

    def _follow_scan(self) -> None:
        scan = self._scan
        if scan is None or self.volume is None:
            self._progress_timer.stop()
        elif scan.state not in (JobState.WAITING, JobState.RUNNING):
            del self.reader.usage_scans[self.volume.uuid + self._directory]
            self._show_report(scan.result if isinstance(scan.result, UsageReport) else self.report)
            if scan.state is JobState.FAILED and scan.error is not None:
                self.stack.show_failed(scan.error, self.report.scanned_at if self.report else None)
        self._show_status()

    def _show_report(self, report: UsageReport | None) -> None:
        self.report = report
        if report is None:
            title = _("Scanning…") if self._scan else _("Not scanned yet")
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
        self.action_set.update()
        self.up_button.set_enabled(self._folder != "/", _("This is the top of the volume."))
        progress = self._scan.activity_text if self._scan else ""
        self.action_bar.set_status(" · ".join(filter(None, (printable(self._folder), progress))))
        if self.report and self.volume:
            self.summary.set_text(" ".join(text.summary_sentences(self.report, self.volume, self.state)))

    def _open_row(self, key: str) -> None:
        self.filter_reset_requested.emit()
        self.tree.select_key(key)
        entry = self.selected_item(UsageEntry)
        if entry is not None and entry.kind is EntryKind.FOLDER:
            self._folder = entry.name
            self.list_selector.setCurrentIndex(0)
            self._show_entries()

    def _open_parent(self) -> None:
        if self.report is None or self._folder == self.report.total.name:
            self._load("/")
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
