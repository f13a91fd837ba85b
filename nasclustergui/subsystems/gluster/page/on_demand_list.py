"""Per-volume lists that are loaded only on request, because reading them is slow or takes a lock."""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, Unpack

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import TableOptions, build_table, tool_button
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ContentStack,
    ElidedLabel,
    as_widget,
    button,
    col,
    row,
    stretched,
)


class ListSpec[T](NamedTuple):
    """The definition of an on-demand list.

    Attributes:
        name: The table's accessible name.
        build_rows: Converts the loaded data to table rows.
        load_button: The icon and text of the button that loads the list for the first time.
        refresh_text: The text of the button that reloads it.
        read: Loads the data in a worker thread.
        loading_text: Shown while loading.
        format_summary: Returns the text above the table.
        format_empty_message: Returns the title and text for an empty table. It gets None before the first load.
        slow_loading_text: Shown if loading takes long.
    """

    name: str
    columns: Sequence[Column[Any]]
    build_rows: Callable[[T, Volume], list[Row]]
    load_button: tuple[str, str]
    refresh_text: str
    read: Callable[[Pool, Volume, Job], T]
    loading_text: str
    format_summary: Callable[[T, Volume], str]
    format_empty_message: Callable[[T | None, Volume | None], tuple[str, str]]
    slow_loading_text: str = ""


class OnDemandList[T](QWidget):
    """Shows an on-demand list for one volume.

    Attributes:
        loaded_data: The data loaded last, or None.

    Signals:
        loaded: New data has been loaded.
    """

    loaded = Signal(object)

    def __init__(self, context: StorageContext, spec: ListSpec[T], **table_options: Unpack[TableOptions]) -> None:
        super().__init__()
        self.loaded_data: T | None = None
        self._context = context
        self._spec = spec
        self._volume: Volume | None = None
        self._job: Job | None = None
        self._busy = False
        self._summary = ""
        self._loaded_at = 0.0
        table_options["flat"] = True
        self.tree = build_table(spec.name, spec.columns, **table_options)
        self.row_details = RowDetails(self.tree)
        self._summary_label = ElidedLabel("", "caption", "text_muted")
        self.refresh_button = tool_button(spec.refresh_text, "refresh-cw", self.start_loading)
        load_icon, load_text = spec.load_button
        self.load_button = button(load_text, icon=load_icon, on_click=self.start_loading)
        head = row(self._summary_label, FLEXIBLE_SPACE, self.refresh_button, gap=8, margins=(12, 6, 12, 6))
        self.stack = ContentStack(as_widget(col(head, stretched(self.tree), gap=0)), spec.loading_text, self.cancel)
        self.stack.retry_requested.connect(self.start_loading)
        self.setLayout(col(stretched(self.stack), gap=0))
        self._show_empty()

    def set_volume(self, volume: Volume) -> None:
        self._volume = volume
        if self.loaded_data is None and not self._busy and self.stack.current_view_name() == "empty":
            self._show_empty()

    def start_loading(self) -> None:
        """Load the list, unless it is already loading."""
        volume = self._volume
        read = self._spec.read
        if volume is None or self._busy:
            return
        self._busy = True
        self.refresh_button.set_enabled(False, _("The list is loading."))
        self.stack.show_loading(self._spec.slow_loading_text)
        if self.loaded_data is not None:
            self._summary_label.set_text(f"{self._summary} · {_('refreshing…')}")
        self._job = self._context.read(
            self, lambda pool, job: read(pool, volume, job), self._on_loaded, self._on_failed
        )

    def cancel(self) -> None:
        if self._job is not None:
            self._job.cancel()
        self._finish_loading()
        if self.loaded_data is None:
            self._show_empty()

    def _finish_loading(self) -> None:
        self._busy = False
        self.refresh_button.set_enabled(True)
        self._summary_label.set_text(self._summary)

    def _on_loaded(self, listed: T) -> None:
        assert self._volume is not None
        self.loaded_data = listed
        self._loaded_at = wall_time()
        self._summary = self._spec.format_summary(listed, self._volume)
        self._finish_loading()
        rows = self._spec.build_rows(listed, self._volume)
        self.tree.update_rows(rows)
        if rows:
            self.stack.show_content()
        else:
            self._show_empty()
        self.loaded.emit(listed)

    def _on_failed(self, error: NasError) -> None:
        self._finish_loading()
        self.stack.show_failed(error, self._loaded_at or None)

    def _show_empty(self) -> None:
        title, text = self._spec.format_empty_message(self.loaded_data, self._volume)
        self.stack.show_empty(icon="", title=title, text=text, buttons=[self.load_button])
