"""The base class for the sections of a page, and helpers for building them."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Protocol, TypedDict, Unpack

from PySide6.QtCore import QObject, Qt, Signal, SignalInstance
from PySide6.QtGui import QHideEvent, QShowEvent
from PySide6.QtWidgets import QDialog, QMenu, QSplitter, QStackedWidget, QTabBar, QWidget

from nasclustergui.core.clock import collect_response_timestamps, wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.submission import is_submitted
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.poller import READ_TIMEOUT_MS
from nasclustergui.ui.pages.menus import MenuEntry as MenuEntry
from nasclustergui.ui.pages.menus import MenuItem, build_row_menu
from nasclustergui.ui.pages.tabs import TabContent
from nasclustergui.ui.pages.tabs import tab_bar as tab_bar
from nasclustergui.ui.tables.columns import Column, tree_arguments
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.buttons import Button, button
from nasclustergui.ui.widgets.content_stack import ContentStack

DATED_AFTER = 60.0  # Seconds; during playback, an older result is labelled with its time
# The polling interval for reads that are slow or take locks. It is one day, so in practice they run only when the
# section is shown, after a change, and on request.
ON_DEMAND_INTERVAL_MS = 86_400_000


class PlanProducingDialog(Protocol):
    """A dialog that produces a plan."""

    plan_ready: SignalInstance
    refused: SignalInstance


class Section(TabContent):
    """A part of a page about one subject. It loads any data beyond the state in the background, only while visible.

    Attributes:
        reader: Runs the background queries.
        dialog: The open dialog, or None.
        is_active: Whether it is loading its data; see `set_active`.

    Signals:
        plan_proposed: Carries a Plan.
        toast_requested: Carries the state and text of a toast.
        command_requested: Carries an action ID for the window.
    """

    plan_proposed = Signal(object)
    toast_requested = Signal(str, str)
    command_requested = Signal(str)

    def __init__(self, reader: BackgroundReader[Any], parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self.dialog: Any = None
        self.reader = reader
        self.is_active = False
        self._queries: list[PolledQuery[Any]] = []

    # ---- Called by the page

    def select(self, key: str) -> None:
        """Select the item with this key, if it exists."""

    def create_new(self) -> None:
        """Start the section's primary action (Ctrl+N)."""

    def on_shown(self) -> None:
        """Load missing or stale data, because the section has become visible."""

    def on_hidden(self) -> None:
        """Stop loading, because the section is no longer visible."""

    def shut_down(self) -> None:
        """End all watches and leases, because the cluster is being closed. Must not block."""

    def set_active(self, is_active: bool) -> None:
        """Start or stop loading. A section is active while it, or the detail page of one of its rows, is visible."""
        self.is_active = is_active
        if is_active:
            for query in self._queries:
                query.start()
            self.on_shown()
        else:
            for query in self._queries:
                query.stop()
            self.on_hidden()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self.set_active(True)

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        self.set_active(False)

    # ---- Helpers for subclasses

    def add_polled_query[T](
        self,
        work: Callable[[Any, Job], T],
        on_updated: Callable[[], object],
        stack: ContentStack | None = None,
        interval_ms: int = ON_DEMAND_INTERVAL_MS,
        timeout_ms: int = READ_TIMEOUT_MS,
    ) -> PolledQuery[T]:
        """Run `work` in a worker thread while the section is visible, and after every change to the cluster.

        `on_updated` is called after each attempt. The optional `stack` displays errors and offers a retry. An attempt
        is abandoned after `timeout_ms`.
        """
        query: PolledQuery[T] = PolledQuery(
            section=self,
            reader=self.reader,
            work=work,
            on_updated=on_updated,
            stack=stack,
            interval_ms=interval_ms,
            timeout_ms=timeout_ms,
        )
        self._queries.append(query)
        return query

    def create_refresh_button(self) -> Button:
        """Build the Refresh button, which runs all queries of the section again."""

        def read() -> None:
            for query in self._queries:
                query.refresh()

        return button("", "quiet", "refresh-cw", small=True, tip=_("Refresh"), on_click=read)

    def propose(self, plan_factory: Callable[[], Plan | None]) -> None:
        """Propose the plan that `plan_factory` returns, or show the error that it raises."""
        try:
            plan = plan_factory()
        except NasError as error:
            self.report_error(error)
        else:
            if plan is not None:
                self.plan_proposed.emit(plan)

    @staticmethod
    def planning_error(plan_factory: Callable[[], object]) -> str:
        """Return why `plan_factory` fails now, or "" if it succeeds. Planning is pure, so it is simply tried."""
        try:
            plan_factory()
        except NasError as error:
            return error.message_with_hint
        return ""

    def report_error(self, error: NasError) -> None:
        show_error(self.window(), error)

    def open_plan_dialog(self, dialog: PlanProducingDialog) -> None:
        dialog.plan_ready.connect(self.plan_proposed)
        dialog.refused.connect(self.report_error)
        assert isinstance(dialog, QDialog)
        self.show_dialog(dialog)

    def show_dialog(self, dialog: QDialog) -> None:
        """Open a dialog, replacing any open one. It is deleted once it is closed."""
        if self.dialog is not None and not is_submitted(self.dialog):
            self._forget_dialog(self.dialog)
        self.dialog = dialog
        dialog.finished.connect(lambda _result: self._forget_dialog(dialog))
        dialog.open()

    def _forget_dialog(self, dialog: QDialog) -> None:
        dialog.deleteLater()
        if self.dialog is dialog:
            self.dialog = None

    def row_menu(self, entries: Iterable[MenuItem]) -> QMenu:
        """Build a row's context menu from entries or buttons and "Copy row". Destructive entries come last."""
        return build_row_menu(self.tree, [entries])

    def selected_item[T](self, kind: type[T]) -> T | None:
        """Return the data of the current row, if it is of this type."""
        return self.tree.current_item(kind)


class PolledQuery[T](QObject):
    """A query that a section polls in the background.

    Attributes:
        value: The latest result; None before the first one.
        read_at: The Unix time of that result.
        error: Why there is no newer result.
    """

    def __init__(
        self,
        section: Section,
        reader: BackgroundReader[Any],
        work: Callable[[Any, Job], T],
        on_updated: Callable[[], object],
        stack: ContentStack | None,
        interval_ms: int,
        timeout_ms: int,
    ) -> None:
        super().__init__(section)
        self.value: T | None = None
        self.read_at: float | None = None
        self.error: NasError | None = None
        self._on_updated = on_updated
        self._stack = stack
        self._response_times: Sequence[float] = ()  # Times of the responses that came from a recording

        def work_and_note_times(handle: Any, job: Job) -> T:
            with collect_response_timestamps() as self._response_times:
                return work(handle, job)

        self._poller = reader.create_poller(self, work_and_note_times, interval_ms, type(section).__name__, timeout_ms)
        if stack is not None:
            stack.retry_requested.connect(self.refresh)
        reader.invalidated.connect(self.refresh)
        if self._poller is not None:
            self._poller.result_ready.connect(self._on_value)
            self._poller.failed.connect(self._on_failed)

    def start(self) -> None:
        if self._poller is not None:
            self._poller.start()

    def stop(self) -> None:
        if self._poller is not None:
            self._poller.stop()

    def refresh(self) -> None:
        """Refresh now if the section is visible. If a read is in progress, read once more after it."""
        if self._poller is not None:
            self._poller.poll_now()

    def _on_value(self, value: T) -> None:
        now = wall_time()
        self.value = value
        self.read_at = min(self._response_times, default=now)
        self.error = None
        self._on_updated()
        if self._stack is None:
            return
        if now - self.read_at > DATED_AFTER:
            self._stack.show_age_banner(self.read_at)
        else:
            self._stack.hide_age_banner()

    def _on_failed(self, error: NasError) -> None:
        self.error = error
        self._on_updated()
        if self._stack is not None:
            self._stack.show_failed(error, self.read_at)


def tool_button(text: str, icon: str, callback: Callable[[], object], kind: str = "normal") -> Button:
    return button(text, kind, icon, small=True, on_click=callback)


class TableOptions(TypedDict, total=False):
    """The keyword arguments that `build_table` passes on to `Tree`."""

    flat: bool
    sort_by_severity: bool
    multi_select: bool


def build_table(name: str, columns: Sequence[Column[Any]], **options: Unpack[TableOptions]) -> Tree:
    """Build a `Tree` with these columns. `name` is its accessible name."""
    return Tree(**tree_arguments(columns), accessible_name=name, **options)


def build_tabs(name: str, views: Mapping[str, QWidget]) -> tuple[QTabBar, QStackedWidget]:
    """Build a tab bar and the stack it controls from title → widget.

    The stack forwards the focus to the visible tab.
    """
    bar = tab_bar(name, views)
    pages = QStackedWidget()
    for view in views.values():
        pages.addWidget(view)
    bar.currentChanged.connect(pages.setCurrentIndex)
    shown = tuple(views.values())
    bar.currentChanged.connect(lambda index: pages.setFocusProxy(shown[index]))
    pages.setFocusProxy(shown[0])
    return bar, pages


def build_splitter(parts: Mapping[QWidget, int], *, horizontal: bool = False) -> QSplitter:
    """Build a splitter from widget → stretch factor; vertical unless `horizontal` is set."""
    splitter = QSplitter(Qt.Orientation.Horizontal if horizontal else Qt.Orientation.Vertical)
    splitter.setChildrenCollapsible(False)
    for index, (part, stretch) in enumerate(parts.items()):
        splitter.addWidget(part)
        splitter.setStretchFactor(index, stretch)
    splitter.setSizes([100 * stretch for stretch in parts.values()])
    return splitter
