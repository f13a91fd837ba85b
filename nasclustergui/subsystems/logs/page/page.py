"""The Logs page: live entries of the selected nodes and sources, merged by time."""

import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from PySide6.QtCore import Qt, QTimer
from PySide6.QtGui import QGuiApplication, QHideEvent, QShowEvent
from PySide6.QtWidgets import QFileDialog, QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count
from nasclustergui.local.files import save_text
from nasclustergui.remote.http import HttpService
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.actions import log_actions
from nasclustergui.subsystems.logs.collect.model import LogCollectionState
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.logs.dialogs.collect import CollectLogsDialog
from nasclustergui.subsystems.logs.loki_session import LokiSession
from nasclustergui.subsystems.logs.manager import LogQuerySession
from nasclustergui.subsystems.logs.model import LOKI_SOURCE_ID, LogEntry
from nasclustergui.subsystems.logs.page.detail import EntryDetail, Fields
from nasclustergui.subsystems.logs.page.filter_bar import LogFilterBar
from nasclustergui.subsystems.logs.page.histogram import LogHistogram
from nasclustergui.subsystems.logs.page.log_model import LogModel
from nasclustergui.subsystems.logs.page.log_table import LogTable
from nasclustergui.subsystems.logs.page.status_line import LogStatusLine, build_status_line, older_entries_text
from nasclustergui.subsystems.logs.read.formatting import format_entry
from nasclustergui.subsystems.logs.read.loki import LineCounts, loki_on_node
from nasclustergui.subsystems.logs.read.timeline import MAX_ENTRIES, LogTimeline
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSection, ActionSet
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab, TabContent
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.tables.tree import no_match_text
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import repeating_timer, single_shot_timer
from nasclustergui.ui.widgets.parts import (
    ContentStack,
    ElidedLabel,
    Label,
    Separator,
    as_widget,
    button,
    col,
    fixed_space,
    row,
    state_icon,
    stretched,
)

MAX_SHOWN_PROBLEMS = 3
RELAYOUT_DELAY_MS = 30
TICK_MS = 200  # how often new entries are fetched from the session
HIDDEN_TICK_MS = 1000
SUSPEND_DELAY_MS = 10_000  # how long a hidden page keeps following, so that a glance at another page interrupts nothing
HISTOGRAM_INTERVAL_MS = 500  # counting 50,000 entries takes about 25 ms
MAX_ENTRIES_PER_TICK = 1500  # a tick with this many takes about 40 ms
OLDER_LABEL_MIN_WIDTH = 200  # a long status is elided before this label wraps into a narrow column
MIN_OLDER_ROWS = 50  # a request for older entries continues until more rows than this have appeared
MAX_OLDER_ROUNDS = 6  # pages read per request for older entries, if too few become visible


class LogsPage(ServicePage):
    """Reads logs while it is shown, and catches up after it was hidden.

    Attributes:
        session: The running query, or None before the first.
        paused_at: The Unix time at which it was paused, or None.
    """

    page_id = "logs"

    def __init__(self, nodes: SshNodes, names: list[str], jobs: JobRunner, loki: HttpService | None = None) -> None:
        """`loki` is the server that the profile names, if any."""
        super().__init__()
        self._nodes = nodes
        self._jobs = jobs
        self._awaits_loki = False  # switch to Loki as soon as a node reports one
        self._loki_services: dict[str, HttpService] = {}
        self.session: LogQuerySession | None = None
        self.paused_at: float | None = None
        self._read_at: float | None = None
        self._rounds_left = 0
        self._line_counts: LineCounts | None = None
        self.set_page_layout(PageLayout(_("Logs"), [Tab("logs", _("Logs"), self._create_tab)]))
        self.filters = LogFilterBar(names, search_field=self.page_layout.tabs.filter_field)
        if loki is not None:
            self._loki_services[loki.name] = loki
            self.filters.add_loki(loki.name)
        self.model = LogModel(self)
        self.table = LogTable(self.model)
        self.detail = EntryDetail(self._read_fields)
        self.histogram = LogHistogram()
        self.older_button = button(_("Load older entries"), "quiet", "arrow-up", small=True, on_click=self.read_older)
        self.older_label = Label("", "caption", "text_muted", wrap=True)
        self.older_label.setAlignment(Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter)
        self.older_label.setMinimumWidth(theme.px(OLDER_LABEL_MIN_WIDTH))
        self._icon = state_icon(DisplayState.BUSY)
        self.status_label = ElidedLabel("", "label", "text_secondary")
        self.count: Label = Label("", "caption", "text_muted")
        self.problems: Label = Label("", "caption", "warn", wrap=True)
        histogram = row(self.histogram, margins=(14, 0, 14, 2))
        self.stack = ContentStack(
            as_widget(col(histogram, Separator(), stretched(self.table), gap=0)), _("Loading logs…")
        )
        self.detail.hide()
        self.page_layout.tabs.show_tab("logs")
        self._timer = repeating_timer(self, 0, self._tick)
        self._suspend_timer = single_shot_timer(self, SUSPEND_DELAY_MS, self._suspend)
        self.filters.query_changed.connect(self.restart)
        self.filters.text_filter_changed.connect(self._on_filtered)
        self.table.current_entry_changed.connect(self._on_entry_selected)
        self.histogram.bar_clicked.connect(self._on_bar_clicked)
        self._histogram_timer = single_shot_timer(self, HISTOGRAM_INTERVAL_MS, self._update_histogram)
        for changed in (self.model.rowsInserted, self.model.rowsRemoved, self.model.modelReset):
            changed.connect(lambda *_rows: self._schedule_histogram())
        self.stack.retry_requested.connect(self.restart)
        self.set_subtitle(_("Logs of all nodes, merged by time"))

    def _create_tab(self) -> TabContent:
        self._problem_box = as_widget(col(self.problems, gap=0, margins=(14, 0, 14, 8)))
        self._problem_box.hide()
        older = (stretched(self.older_label), self.older_button)
        status = row(self._icon, self.status_label, fixed_space(4), self.count, *older, gap=8, margins=(14, 3, 8, 3))
        tab = ActionSection(BackgroundReader())
        self._create_header_buttons(tab)
        tab.filter_placeholder = N_("Filter by text")
        tab.action_bar = ActionBar(left_widgets=[self.filters.main_controls])
        tab.details_pane = self.detail
        tab.table_menu = self.table.table_menu
        tab.setLayout(col(tab.action_bar, self.filters, status, self._problem_box, stretched(self.stack), gap=0))
        tab.setFocusProxy(self.table)
        return tab

    def _create_header_buttons(self, tab: ActionSection) -> None:
        handlers = {
            "loki": self.configure_loki,
            "collect": self.configure_collection,
            "copy": self.copy,
            "save": self.save,
            "pause": self.toggle_pause,
        }
        action_set = ActionSet(tab, log_actions(), handlers=handlers)
        action_set.update()
        self.header_buttons = {action_id: action_set.create_button(action_id) for action_id in handlers}
        self.header_buttons["collect"].setToolTip(
            _("Collect all logs on one node so that they stay available while a node is offline")
        )

    def header_actions(self) -> list[QWidget]:
        return list(self.header_buttons.values())

    # ---- Reading

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._timer.start(TICK_MS)
        self._suspend_timer.stop()
        if self.session is None:
            self.restart()
        else:
            self.session.resume()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        if self._timer.isActive():
            self._timer.start(HIDDEN_TICK_MS)
            self._suspend_timer.start()

    def _suspend(self) -> None:
        self._timer.stop()
        if self.session is not None:
            self.session.suspend()

    def restart(self) -> None:
        if self.session is not None:
            self.session.close()
        query = self.filters.query()
        loki = self.filters.loki_node
        if loki:
            self.session = LokiSession(
                self._nodes, self._loki_services[loki], self.filters.loki_bar.query.text().strip(), query
            )
        else:
            self.session = LogQuerySession(self._nodes, query)
        self._set_paused(None)
        self._read_at = None
        self._rounds_left = 0
        self._line_counts = None
        self.model.restart(LogTimeline(single_source=(loki, LOKI_SOURCE_ID) if loki else None))
        self.detail.hide()
        self.stack.show_loading(", ".join(query.nodes))
        self.session.start()
        self._tick()

    def on_playback_seek(self) -> None:
        """Discard what belongs to the previous playback position."""
        if self.session is not None:
            self.restart()

    def shut_down(self) -> None:
        self._timer.stop()
        if self.session is not None:
            self.session.close()

    def _tick(self) -> None:
        session = self.session
        if session is None:
            return
        if self.paused_at is None:
            update = session.take_update(MAX_ENTRIES_PER_TICK)
            self.filters.add_sources(update.inventories)
            if isinstance(session, LokiSession):
                self._update_from_loki(session)
            for logs in update.inventories:
                if logs.is_loki_listening:
                    self._loki_services[logs.node] = loki_on_node(self._nodes[logs.node], logs.loki_address)
                    self.filters.add_loki(logs.node)
                    if self._awaits_loki:
                        self._awaits_loki = False
                        self.filters.origin_combo.setCurrentIndex(self.filters.origin_combo.findData(logs.node))
                        return
                self.model.timeline.remove_node(logs.node)
                self.model.timeline.end_positions.update(
                    {(logs.node, name): position for name, position in logs.end_positions.items()}
                )
                if self.filters.correct_skew.isChecked() and logs.clock_skew:
                    self.model.timeline.set_skew(logs.node, logs.clock_skew)
            if update.pages:
                self.model.add_pages(update.pages)
            if update.new_entries:
                self.model.add_new_entries(update.new_entries)
            if update.older_loaded:
                self._on_older_loaded()
        if session.first_pages_loaded and self._read_at is None:
            self._read_at = wall_time()
        self._update_status(session)

    def _update_from_loki(self, session: LokiSession) -> None:
        """Apply Loki's labels, which arrive once, and its periodically updated line counts."""
        if session.labels is not None:
            labels = session.labels
            session.labels = None
            self.filters.set_loki_labels(labels, session.logql)
        if session.line_counts is not self._line_counts:
            self._line_counts = session.line_counts
            self._update_histogram()

    def _schedule_histogram(self) -> None:
        if not self._histogram_timer.isActive():
            self._histogram_timer.start()

    def _update_histogram(self) -> None:
        if self.table.isVisible():
            self.table.columns.measure()
        if self._line_counts is not None:
            self.histogram.show_bars(*self._line_counts)
        else:
            self.histogram.show_entries(self.model.sort_keys, self.model.visible_entries)

    def _on_bar_clicked(self, at: int) -> None:
        """Scroll to a bar's time. If Loki counted lines there that are not loaded yet, query that interval."""
        loaded_since = self.model.timeline.complete_since_us
        if self._line_counts is not None and loaded_since is not None and at < loaded_since:
            begin = at // 10**6
            self.filters.show_range(
                begin, begin + self._line_counts.span_us // len(self._line_counts.bars) // 10**6 - 1
            )
        else:
            self.table.scroll_to_time(at)

    def _update_status(self, session: LogQuerySession) -> None:
        statuses = session.node_statuses()
        last_contact = {status.node: session.last_contact(status.node) for status in statuses}
        status_line = build_status_line(
            statuses,
            last_contact,
            follows_new_entries=session.follows_new_entries,
            paused_at=self.paused_at,
            read_at=self._read_at,
            loki_node=self.filters.loki_node,
        )
        self.header_buttons["loki"].setVisible(not session.is_playback)
        self.header_buttons["collect"].setVisible(not session.is_playback)
        if session.is_playback:
            status_line = LogStatusLine("info", _("Recorded logs, not live"))
        self._icon.set_state(status_line.display_state)
        self.status_label.set_text(status_line.text)
        text = "\n".join(status_line.problems[:MAX_SHOWN_PROBLEMS])
        more = len(status_line.problems) - MAX_SHOWN_PROBLEMS
        if more > 0:
            text += "\n" + ngettext("And {n} more.", "And {n} more.", more).format(n=more)
        self.problems.set_text(text)
        self.problems.setToolTip("\n".join(status_line.problems))
        self._problem_box.setVisible(bool(text))
        timeline = self.model.timeline
        n = len(self.model.visible_entries)
        total = len(timeline.entries) - timeline.first_visible_index
        if n == total:
            self.count.set_text(ngettext("{n} entry", "{n} entries", n).format(n=format_count(n)))
        else:
            self.count.set_text(_("{n} of {total} entries").format(n=format_count(n), total=format_count(total)))
        has_older = timeline.has_older()
        self.older_button.set_enabled(has_older and not timeline.is_full() and not self._rounds_left)
        self.older_label.set_text(
            older_entries_text(timeline.complete_since_us, timeline.is_full(), has_older, MAX_ENTRIES)
        )
        self._update_stack(session, bool(total))

    def _update_stack(self, session: LogQuerySession, has_entries: bool) -> None:
        if has_entries:
            self.stack.show_content()
        elif session.first_pages_loaded:
            errors = [status.error for status in session.node_statuses()]
            if errors and all(errors) and errors[0] is not None:
                if session.is_playback:
                    text = _("This recording contains no logs for that time.")
                    self.stack.show_empty("scroll-text", _("No logs"), f"{text} {errors[0].hint}")
                else:
                    self.stack.show_failed(errors[0])
            else:
                text = _("No entries match the selected nodes, sources, time range and severity.")
                if self.filters.loki_node:
                    text = _("Loki has no lines for this query in this time range.")
                self.stack.show_empty("scroll-text", _("No entries"), text)

    # ---- Older entries

    def read_older(self) -> None:
        """Read older pages of the sources that limit how far back the view reaches."""
        self._rounds_left = MAX_OLDER_ROUNDS
        self._rows_before = len(self.model.visible_entries)
        self._read_round()

    def _read_round(self) -> None:
        wanted = self.model.timeline.next_to_read()
        if self.session is None or not wanted or self.model.timeline.is_full():
            self._rounds_left = 0
            return
        self.session.read_older(wanted)

    def _on_older_loaded(self) -> None:
        self._rounds_left -= 1
        if self._rounds_left > 0 and len(self.model.visible_entries) <= self._rows_before + MIN_OLDER_ROWS:
            self._read_round()
        else:
            self._rounds_left = 0

    # ---- Filter, selection and pause

    def _on_filtered(self) -> None:
        match = self.filters.entry_filter()
        if match is not None:
            self.table.placeholder = no_match_text(self.filters.search_field.text())
            self.model.set_filter(match)

    def _on_entry_selected(self, entry: LogEntry | None) -> None:
        if entry is None:
            return
        self.detail.show_entry(entry)
        if not self.detail.isVisible():
            self.detail.show()
            # The table shrinks a moment later
            QTimer.singleShot(RELAYOUT_DELAY_MS, self, lambda: self.table.scrollTo(self.table.currentIndex()))

    def _read_fields(
        self, entry: LogEntry, done: Callable[[Fields], object], failed: Callable[[Exception], object]
    ) -> None:
        session = self.session
        if session is not None:
            self._jobs.submit(
                self, Job("fields", unlisted=True), lambda job: session.read_fields(entry, job), done, failed
            )

    def toggle_pause(self) -> None:
        """Pause or resume. Entries written while paused appear on resuming."""
        self._set_paused(wall_time() if self.paused_at is None else None)
        self._tick()

    def _set_paused(self, since: float | None) -> None:
        self.paused_at = since
        self.header_buttons["pause"].set_text(_("Pause") if since is None else _("Resume"))
        self.header_buttons["pause"].set_icon("pause" if since is None else "play")

    # ---- Log collection

    def configure_collection(self) -> None:
        """Read the current setup, then open the dialog."""
        read = partial(read_log_collection, self._nodes)
        self._jobs.submit(
            self,
            Job(_("Read the log collection setup"), unlisted=True),
            read,
            self._open_collect_dialog,
            self._show_error,
        )

    def _open_collect_dialog(self, state: LogCollectionState) -> None:
        self._open_dialog(CollectLogsDialog(state, self._nodes.profile, self.window()))

    def configure_loki(self) -> None:
        """Read the setup of Loki and Alloy, then open the dialog."""
        from nasclustergui.subsystems.logs.dialogs.loki import LokiSetupDialog
        from nasclustergui.subsystems.logs.loki_setup.read import read_loki_setup

        self._jobs.submit(
            self,
            Job(_("Read the log collection setup"), unlisted=True),
            partial(read_loki_setup, self._nodes, read_all_firewalls=True),
            lambda state: self._open_dialog(LokiSetupDialog(state, self._nodes.profile, self.window())),
            self._show_error,
        )

    def _open_dialog(self, dialog: PlanForm) -> None:
        dialog.plan_ready.connect(self.plan_proposed)
        dialog.refused.connect(self._show_error)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    def _show_error(self, error: Exception) -> None:
        show_error(self.window(), error)

    # ---- Copying and saving

    def copy(self) -> None:
        """Copy the selected entries if there are several, or else all visible ones."""
        selected = self.table.selected_entries()
        entries = selected if len(selected) > 1 else self.model.visible_entries
        QGuiApplication.clipboard().setText("\n".join(format_entry(entry) for entry in entries))
        text = ngettext("{n} entry copied", "{n} entries copied", len(entries)).format(n=format_count(len(entries)))
        self.toast_requested.emit(DisplayState.OK, text)

    def save(self) -> None:
        name = time.strftime("logs-%Y-%m-%d-%H%M.txt")
        path, _filter = QFileDialog.getSaveFileName(self, _("Save entries"), name, _("Text files (*.txt)"))
        if path:
            self.save_to(Path(path))

    def save_to(self, path: Path) -> None:
        entries = list(self.model.visible_entries)

        def work() -> int:
            save_text(path, "".join(format_entry(entry) + "\n" for entry in entries))
            return len(entries)

        def done(n: int) -> None:
            text = ngettext("{n} entry saved to {file}", "{n} entries saved to {file}", n)
            self.toast_requested.emit(DisplayState.OK, text.format(n=format_count(n), file=path.name))

        self._jobs.submit_unlisted(self, work, done, partial(show_error, self.window()))

    def run_action(self, action: str) -> bool:
        """Run "logs.show:NODE" (one node's logs), "logs.loki" or "logs.at:SECONDS:NODE,NODE" (around that time).

        "logs.find:UNIT:TEXT" shows a unit's entries with that text.
        """
        verb, _colon, subject = action.partition(":")
        if verb == "logs.show":
            self.filters.origin_combo.setCurrentIndex(0)
            self.filters.node_selector.select([subject] if subject else [])
        elif verb == "logs.loki":
            self.run_action("logs.show")
            self._awaits_loki = True
            self.restart()
        elif verb == "logs.find":
            unit, _colon, text = subject.partition(":")
            self.filters.show_unit_entries(unit, text)
        elif verb == "logs.at":
            at, _colon, nodes = subject.partition(":")
            self.filters.show_around_time(int(at), nodes.split(",") if nodes else [])
        else:
            return False
        return True
