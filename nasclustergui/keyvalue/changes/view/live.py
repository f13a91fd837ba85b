"""The live feed of changes, with its connection status and the diff of the selected change."""

from PySide6.QtCore import QTimer, Signal
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, short_time
from nasclustergui.keyvalue.actions import change_actions
from nasclustergui.keyvalue.changes.feed import (
    ChangeFeed,
    ChangeKind,
    KeyChange,
    feed_limitations_note,
    gap_text,
)
from nasclustergui.keyvalue.changes.view import widgets
from nasclustergui.keyvalue.changes.view.widgets import DiffView, input_field
from nasclustergui.keyvalue.keys.plans import plan_save
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.section import AnyKeyReader, KeyValueSection
from nasclustergui.remote.keyvalue.store import Watch
from nasclustergui.remote.keyvalue.types import to_bytes
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.section import build_splitter, build_table, tool_button
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Banner,
    ContentStack,
    ElidedLabel,
    Row,
    as_widget,
    button,
    col,
    row,
    stretched,
)

DEFAULT_PREFIX = "/cluster/"
UPDATE_INTERVAL_MS = 250  # while the view is visible
HIDDEN_INTERVAL_MS = 2_000  # while it is hidden; only checks that the watch is still running


class LiveFeedView(KeyValueSection):
    """The live feed. Its watch starts when the view is first shown and runs until `shut_down`, even while hidden.

    Signals:
        compare_requested: (prefix, revision)
        restore_requested: (key, revision to restore)
    """

    filter_placeholder = N_("Filter changes")

    history_requested = Signal(object)
    compare_requested = Signal(object, int)
    restore_requested = Signal(object, int)

    def __init__(self, reader: AnyKeyReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.feed = ChangeFeed(has_history=self.location.kind.has_history)
        self.prefix = DEFAULT_PREFIX
        self.paused = False
        self._watch: Watch | None = None
        self._open_job: Job | None = None
        self._closed = False
        self._shown = (-1, False)  # (newest change in the list, heartbeats included)
        self._count_when_paused = self._gaps_seen = 0
        self._rows: dict[int, Row] = {}
        self._create_widgets()
        self._timer = QTimer(self)
        self._timer.timeout.connect(self._on_tick)

    def _create_widgets(self) -> None:
        self.prefix_edit = input_field(_("Prefix to watch"), 200, self._on_prefix, DEFAULT_PREFIX)
        self.badge = Badge(DisplayState.BUSY, _("Connecting"))
        self.status_label = ElidedLabel("", "caption", "text_secondary")
        self.heartbeats_checkbox = QCheckBox(_("Heartbeats"))
        self.heartbeats_checkbox.setToolTip(_("Also list the heartbeats that the nodes write every few seconds"))
        self.heartbeats_checkbox.toggled.connect(lambda _on: self._show())
        self.pause_button = tool_button(_("Pause"), "pause", self.toggle_pause, "quiet")
        clear = tool_button(_("Clear"), "x", self.clear, "quiet")
        self.banner = Banner(
            DisplayState.WARNING,
            title="",
            text="",
            buttons=[button(_("Dismiss"), small=True, on_click=self._dismiss_gap_banner)],
        )
        self.banner.hide()
        self.tree = build_table(_("Changes"), widgets.change_columns(self.location), flat=True, sort_by_severity=False)
        self.tree.current_row_changed.connect(lambda _key: self._show_detail())
        self.tree.row_activated.connect(lambda _key: self.action_set.button("history").click())
        self.summary_label = ElidedLabel("", "caption", "text_muted")
        handlers = {"history": self._on_history, "restore": self._on_restore, "compare": self._on_compare}
        self.action_set: ActionSet = ActionSet(self, change_actions(), self.tree, handlers=handlers)
        self.diff = DiffView(with_title=True)
        self.diff.hide()
        listed = as_widget(
            col(
                stretched(self.tree),
                row(stretched(self.summary_label, factor=100), FLEXIBLE_SPACE, margins=(12, 4, 12, 4)),
                gap=0,
            )
        )
        body = as_widget(
            col(row(self.banner, margins=(12, 0, 12, 6)), stretched(build_splitter({listed: 3, self.diff: 1})), gap=0)
        )
        watch_button = tool_button(_("Watch"), "eye", self._on_prefix)
        self.action_bar = ActionBar(
            [self.pause_button, *self.action_set.bar_buttons()],
            menu=lambda: [*self.action_set.menu_groups(), [self.pause_button, clear]],
            left_widgets=[self.prefix_edit, watch_button, self.heartbeats_checkbox, self.badge, self.status_label],
        )
        self.stack = ContentStack(body, _("Connecting to {store}…").format(store=self.location.label))
        self.stack.retry_requested.connect(self.open)
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self._show_detail()
        self.setFocusProxy(self.tree)

    # ---- Called by the page

    def on_shown(self) -> None:
        if self._watch is None and self._open_job is None and not self._closed:
            self.open()
        self._timer.start(UPDATE_INTERVAL_MS)
        self._on_tick()

    def on_hidden(self) -> None:
        """Stop updating the list while hidden. The watch keeps running."""
        self._timer.start(HIDDEN_INTERVAL_MS)

    def shut_down(self) -> None:
        """Stop the watch permanently, without waiting."""
        self._closed = True
        self._timer.stop()
        if self._open_job is not None:
            self._open_job.cancel()
        if self._watch is not None:
            self._watch.stop()

    def watch_prefix(self, prefix: str) -> None:
        """Watch another prefix, starting with an empty list."""
        self.prefix_edit.setText(prefix)
        self._on_prefix()

    # ---- The watch

    def open(self) -> None:
        """Start the watch, or resume it where the feed ended."""
        if self._open_job is not None or self._closed:
            return
        feed = self.feed
        prefix = self.location.full_key(self.prefix)
        start = feed.prepare_restart() or None
        if start is None:
            self.stack.show_loading(_("Waiting for {store}").format(store=self.location.label))

        def begin(store: KeySpace, job: Job) -> Watch:
            if store.location.is_consul:
                store.require_readable(prefix, job)  # Consul would silently leave out what the token may not read
            return store.client.watch_prefix(prefix, feed.on_events, feed.on_state, start, with_previous=True)

        job = self.reader.read(self, begin, lambda watch: self._on_open(watch, feed), self._on_failed)
        if self.reader.connected:
            self._open_job = job

    def _on_open(self, watch: Watch, feed: ChangeFeed) -> None:
        self._open_job = None
        if self._closed or feed is not self.feed:
            watch.stop()
            if not self._closed:
                self.open()
            return
        self._watch = watch
        self.stack.show_content()
        self._on_tick()

    def _on_failed(self, error: NasError) -> None:
        self._open_job = None
        self.badge.set_state(DisplayState.WARNING, _("No connection"))
        self.status_label.set_text(str(error))
        self.stack.show_failed(error, self.feed.status.since or None)

    def _on_prefix(self) -> None:
        if self._watch is not None:
            self._watch.stop()
            self._watch = None
        self.prefix = self.prefix_edit.text().strip()
        self.feed = ChangeFeed(has_history=self.location.kind.has_history)
        self._gaps_seen = 0
        self._reset_rows()
        if self._open_job is None:
            self.open()
        self._on_tick()

    # ---- Display

    def _on_tick(self) -> None:
        if self._watch is not None and self._watch.ended and not self._closed:
            self.feed.mark_ended()
            self._watch = None
            self.open()
        if not self.isVisible():
            return
        self._show_status()
        if not self.paused:
            self._show()
        notes = (feed_limitations_note(self.location), widgets.feed_summary(self.feed))
        self.summary_label.set_text(" ".join(filter(None, notes)))

    def _show_status(self) -> None:
        if self._watch is None and self._open_job is None:
            return  # keep showing why the watch failed to start
        state, badge_text, text = widgets.feed_status_texts(self.feed.status, self.location)
        if self.paused:
            waiting = self.feed.change_count - self._count_when_paused
            state = "stopped"
            badge_text = _("Paused")
            pending_text = ngettext("{n} new change.", "{n} new changes.", waiting).format(n=format_count(waiting))
            text = f"{pending_text} {text}"
        self.badge.set_state(state, badge_text)
        self.status_label.set_text(text)

    def _show(self) -> None:
        position = (self.feed.last_sequence_number, self.heartbeats_checkbox.isChecked())
        if position == self._shown:
            return
        self._shown = position
        changes = self.feed.changes(include_heartbeats=position[1])
        cached = self._rows
        new = build_rows(
            widgets.change_columns(self.location),
            [c for c in changes if c.sequence_number not in cached],
            lambda c: str(c.sequence_number),
        )
        cached = cached | {int(new_row.key): new_row for new_row in new}
        self._rows = {c.sequence_number: cached[c.sequence_number] for c in changes}
        self.tree.update_rows([self._rows[c.sequence_number] for c in reversed(changes)])
        self._show_gap(changes)
        self._show_detail()

    def _show_gap(self, changes: list[KeyChange]) -> None:
        gaps = self.feed.gap_count
        last = next((change for change in reversed(changes) if change.kind is ChangeKind.GAP), None)
        if last is None or gaps <= self._gaps_seen:
            return
        text = _(
            "Compare revision {last} with the current state to see later changes. "
            "Earlier changes can no longer be shown."
        )
        advice = text.format(last=last.revision) if self.location.kind.has_history else ""
        self.banner.set_message(DisplayState.WARNING, gap_text(last, self.location), advice)
        self.banner.show()

    def _dismiss_gap_banner(self) -> None:
        self._gaps_seen = self.feed.gap_count
        self.banner.hide()

    def _reset_rows(self) -> None:
        self._rows = {}
        self._shown = (-1, False)
        self.paused = False
        self._count_when_paused = 0
        self._show_pause()
        self.banner.hide()
        self.tree.update_rows([])

    def clear(self) -> None:
        """Clear the list and the counters. The watch keeps running."""
        self.feed.clear()
        self._gaps_seen = 0
        self._reset_rows()
        self._on_tick()

    def toggle_pause(self) -> None:
        """Pause or resume the list. Changes that arrived during the pause appear on resuming."""
        self.paused = not self.paused
        self._count_when_paused = self.feed.change_count
        self._show_pause()
        self._on_tick()

    def _show_pause(self) -> None:
        self.pause_button.set_text(_("Resume") if self.paused else _("Pause"))
        self.pause_button.set_icon("play" if self.paused else "pause")

    # ---- The selected change

    def _selected_change(self) -> KeyChange | None:
        """Return the selected change, or None if there is none or it is a gap."""
        change = self.selected_item(KeyChange)
        return change if change is not None and change.kind is not ChangeKind.GAP else None

    def _show_detail(self) -> None:
        change = self._selected_change()
        self.action_set.update()
        self.diff.setVisible(change is not None)
        if change is None:
            return
        self.diff.title.set_text(f"{change.name} · {short_time(change.at)}")
        n = change.revision
        headings = (_("Before revision {n}").format(n=n), _("As of revision {n}").format(n=n))
        unknown = _("No longer available: the history was compacted.")
        before = _("The key did not exist.") if change.is_old_value_known else unknown
        self.diff.show_values(change.old_value, change.new_value, headings, (before, _("The key was deleted.")))

    def _on_history(self, change: KeyChange) -> None:
        self.history_requested.emit(change.key)

    def _on_restore(self, change: KeyChange) -> None:
        if self.location.kind.has_history:
            self.restore_requested.emit(change.key, change.revision - 1)
        elif change.old_value is not None:
            self._propose_value(change.key, change.old_value, change.old_flags)

    def _propose_value(self, key: bytes, value: bytes, flags: int) -> None:
        """Propose writing back a value that only this feed remembers."""
        cluster = self.reader.cluster_name
        self.run_query(
            lambda store, job: plan_save(
                key, store.client.get(key, job=job), value, cluster, store=store.location, flags=flags
            ),
            self.plan_proposed.emit,
            self.report_error,
        )

    def _on_compare(self, change: KeyChange) -> None:
        self.compare_requested.emit(to_bytes(self.prefix), change.revision - 1)
