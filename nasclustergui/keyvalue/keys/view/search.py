"""The results of a key search, updated while it runs."""

from collections.abc import Sequence

from PySide6.QtCore import QPoint, QTimer, Signal, SignalInstance
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.masking import SECRET_MASK
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.keys.read import MAX_SEARCH_BYTES, MAX_SEARCH_HITS, SearchHit, SearchProgress, search_keys
from nasclustergui.keyvalue.keys.view.preview_cache import PreviewCache
from nasclustergui.keyvalue.keyspace import KeyRange, KeySpace
from nasclustergui.keyvalue.section import AnyKeyReader, KeyValueSection
from nasclustergui.remote.keyvalue.types import printable
from nasclustergui.ui.pages.section import build_table, tool_button
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import Banner, Cell, ElidedLabel, Row, Separator, as_widget, col, row, stretched

_DEBOUNCE_MS = 350  # delay after the last keystroke
_PROGRESS_INTERVAL_MS = 120
_PREVIEW_DELAY_MS = 60  # delay after scrolling


class KeySearchView(KeyValueSection):
    """Searches as soon as a text is set. `key_selected` and `key_activated` carry the row's key as bytes."""

    key_selected = Signal(object)
    key_activated = Signal(object)

    def __init__(self, reader: AnyKeyReader, previews: PreviewCache) -> None:
        super().__init__(reader)
        self._previews = previews
        self._rows: dict[SearchHit, Row] = {}
        self.text = ""
        self.progress = SearchProgress(done=True)
        self._ranges: tuple[KeyRange, ...] = ()
        self._latest_progress: list[SearchProgress] = []  # the latest progress, written by the search thread
        self.values_box = QCheckBox(_("Search values too"))
        self.values_box.setToolTip(_("Reads at most {size} of values.").format(size=format_size(MAX_SEARCH_BYTES)))
        self.values_box.toggled.connect(lambda _on: self.start())
        self.status_label = ElidedLabel("", "caption", "text_secondary")
        self.stop_button = tool_button(_("Stop"), "x", self.stop, "quiet")
        self.stop_button.hide()
        self.tree = build_table(_("Search results"), self._columns(), flat=True)
        self.banner = Banner(DisplayState.CRITICAL, title="")
        self._banner_row = as_widget(row(stretched(self.banner), margins=(8, 4, 8, 4)))
        self._banner_row.hide()
        tools = row(self.values_box, stretched(self.status_label), self.stop_button, gap=10, margins=(12, 4, 8, 4))
        self.setLayout(col(tools, Separator(), self._banner_row, stretched(self.tree), gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._emit_current_key(self.key_selected))
        self.tree.row_activated.connect(lambda _key: self._emit_current_key(self.key_activated))
        self._debounce = single_shot_timer(self, _DEBOUNCE_MS, self.start)
        self._preview_timer = single_shot_timer(self, _PREVIEW_DELAY_MS, self._show_previews)
        previews.changed.connect(self._preview_timer.start)
        scroll_bar = self.tree.verticalScrollBar()
        for signal in (scroll_bar.valueChanged, scroll_bar.rangeChanged, self.tree.tree_model.layoutChanged):
            signal.connect(lambda *_args: self._preview_timer.start())
        self._progress_timer = QTimer(self)
        self._progress_timer.setInterval(_PROGRESS_INTERVAL_MS)
        self._progress_timer.timeout.connect(self._show_progress)

    def set_text(self, text: str, ranges: tuple[KeyRange, ...]) -> None:
        """Search for the text; "" ends the search."""
        self._ranges = ranges
        if text != self.text:
            self.text = text
            self.stop()
            if text:
                self._debounce.start()
            else:
                self._debounce.stop()

    def start(self) -> None:
        self.stop()
        if not self.text:
            return
        self._banner_row.hide()
        self._show(SearchProgress())
        shared: list[SearchProgress] = []
        self._latest_progress = shared
        text = self.text
        ranges = self._ranges
        in_values = self.values_box.isChecked()

        def on_progress(progress: SearchProgress) -> None:
            shared[:] = [progress]

        def work(store: KeySpace, job: Job) -> SearchProgress:
            return search_keys(store, text, ranges, job, in_values=in_values, on_progress=on_progress)

        self.stop_button.show()
        self._progress_timer.start()
        self.run_query(work, self._on_done, self._on_failed)

    def stop(self) -> None:
        """Stop the search, keeping its results."""
        if self.query_job is not None:
            self.cancel_query()
            self._show_progress()
            self._end()
            self.status_label.set_text(_("Stopped: {reason}").format(reason=self.status_label.text()))

    def _end(self) -> None:
        self._progress_timer.stop()
        self.stop_button.hide()

    def _show_progress(self) -> None:
        if self._latest_progress:
            self._show(self._latest_progress[-1])

    def _on_done(self, progress: SearchProgress) -> None:
        self._end()
        self._show(progress)

    def _on_failed(self, error: NasError) -> None:
        self._end()
        self.banner.set_message(DisplayState.CRITICAL, str(error), error.hint)
        self._banner_row.show()

    def _show(self, progress: SearchProgress) -> None:
        self.progress = progress
        self.status_label.set_text(_progress_text(progress))
        rows = self._build_rows(progress.hits)
        self._rows = dict(zip(progress.hits, rows, strict=True))
        self.tree.update_rows(rows)
        self._preview_timer.start()

    def _build_rows(self, hits: Sequence[SearchHit]) -> list[Row]:
        return build_rows(self._columns(), hits, lambda hit: repr(hit.kv.key))

    def _show_previews(self) -> None:
        """Show the previews that have arrived for the visible hits, and request the missing ones."""
        if not self.text:
            return
        hits = self._visible_hits()
        self._rows.update(zip(hits, self._build_rows(hits), strict=True))
        self.tree.update_rows(list(self._rows.values()))
        self._previews.request(hit.kv for hit in hits if not hit.excerpt)

    def _visible_hits(self) -> list[SearchHit]:
        positions = range(0, self.tree.viewport().height() + theme.size("row"), theme.size("row"))
        rows = (self.tree.tree_model.row(self.tree.indexAt(QPoint(1, y))) for y in positions)
        return [row.data for row in rows if row is not None and row.data in self._rows]

    def _columns(self) -> list[Column[SearchHit]]:
        def value(hit: SearchHit) -> Cell:
            return Cell(SECRET_MASK if hit.is_secret else hit.excerpt or self._previews.text(hit.kv), CellKind.MONO)

        def revision(hit: SearchHit) -> Cell:
            return Cell(format_count(hit.kv.mod_revision), CellKind.NUMBER, color_role="text_muted")

        return [
            Column(_("Key"), lambda hit: Cell(printable(hit.kv.key), CellKind.NAME, "key-round"), width=STRETCH),
            Column(_("Value"), value, width=240),
            Column(title=_("Revision"), value=revision, kind=ColumnKind.NUMBER, width=96, hide_below_width=760),
        ]

    def _emit_current_key(self, signal: SignalInstance) -> None:
        if (hit := self.selected_item(SearchHit)) is not None:
            signal.emit(hit.kv.key)


def _progress_text(progress: SearchProgress) -> str:
    n = len(progress.hits)
    hits = ngettext("{n} key found", "{n} keys found", n).format(n=format_count(n))
    if progress.exceeded_limit == "hits":
        return _("Showing the first {n} keys; refine the search").format(n=format_count(MAX_SEARCH_HITS))
    if progress.exceeded_limit == "bytes":
        text = _("{hits}; stopped after {size} of values, {searched} of {total} keys")
        return text.format(
            hits=hits,
            size=format_size(MAX_SEARCH_BYTES),
            searched=format_count(progress.scanned),
            total=format_count(progress.total),
        )
    if progress.done:
        return hits
    text = _("{hits}, {searched} of {total} searched")
    return text.format(hits=hits, searched=format_count(progress.scanned), total=format_count(progress.total))
