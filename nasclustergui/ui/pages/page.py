"""Base classes for the pages of the window."""

from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, Any

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QVBoxLayout, QWidget

if TYPE_CHECKING:
    from PySide6.QtGui import QShowEvent

    from nasclustergui.core.cluster_lock import LockStatus
    from nasclustergui.core.disks import Disk
    from nasclustergui.core.errors import NasError
    from nasclustergui.core.events import Event, Problem, Severity
    from nasclustergui.core.series import SeriesStore
    from nasclustergui.ui.pages.layout import PageLayout
    from nasclustergui.ui.pages.section import Section
    from nasclustergui.ui.widgets.content_stack import ContentStack


class Page(QWidget):
    """A page of the window. The window provides its header, its sidebar entry and the plan dialog.

    Attributes:
        page_id: Such as "overview", "nodes" or "gluster"; also the key of its badge.
        subtitle: The summary line below the title.
        page_layout: The common layout, once `set_page_layout` has been called.

    Signals:
        subtitle_changed: Carries the new subtitle.
        badge_changed: Carries the count and state of the sidebar badge; a count of 0 removes it.
        plan_proposed: Carries a Plan, which the window shows and runs if the user confirms.
        command_requested: Carries an action ID for another page or the window, such as "gluster.heal:data".
        toast_requested: Carries the state and text of a toast.
    """

    subtitle_changed = Signal(str)
    badge_changed = Signal(int, str)
    plan_proposed = Signal(object)
    command_requested = Signal(str)
    toast_requested = Signal(str, str)

    page_id = ""
    page_layout: PageLayout

    def __init__(self, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self.subtitle = ""
        self._deferred_update: Callable[[], None] | None = None

    def update_when_shown(self, update: Callable[[], None]) -> None:
        """Call `update` now or, while another page covers this one, once it is shown. Only the latest call is kept.

        Use it for expensive work that nothing outside the page depends on; the badge must always be current.
        """
        self._deferred_update = update
        if self.isVisible() or not self.window().isVisible():
            self._run_deferred_update()

    def showEvent(self, event: QShowEvent) -> None:
        self._run_deferred_update()
        super().showEvent(event)

    def _run_deferred_update(self) -> None:
        update = self._deferred_update
        self._deferred_update = None
        if update is not None:
            update()

    def set_page_layout(self, page_layout: PageLayout) -> None:
        """Fill the page with the layout that all pages share."""
        self.page_layout = page_layout
        column = QVBoxLayout(self)
        column.setContentsMargins(0, 0, 0, 0)
        column.addWidget(page_layout)

    def forward_requests(self, section: Section) -> None:
        """Pass the section's plans, commands and toasts on to the window."""
        section.plan_proposed.connect(self.plan_proposed)
        section.command_requested.connect(self.command_requested)
        section.toast_requested.connect(self.toast_requested)

    def header_actions(self) -> list[QWidget]:
        """Return the buttons for the right side of the page header, the primary one last."""
        return []

    def set_subtitle(self, text: str) -> None:
        if text != self.subtitle:
            self.subtitle = text
            self.subtitle_changed.emit(text)

    def embed_page(self, page: Page, title: str) -> None:
        """Add a page whose registry entry names this one as its parent, usually as a tab."""
        raise NotImplementedError

    def show_embedded_page(self, page: Page) -> None:
        """Bring a page that was passed to `embed_page` to the front."""
        raise NotImplementedError

    def focus_filter(self) -> None:
        """Focus the page's filter field, if it has one (Ctrl+F)."""
        if hasattr(self, "page_layout"):
            self.page_layout.visible_tabs().focus_filter()

    def run_action(self, action: str) -> bool:
        """Run an action such as "gluster.heal:data". Return False if this page does not handle it."""
        return False

    def show_table_of(self, row_key: str) -> None:
        """Show the table that has this row, if one action ID stands for several. A link is about to open the row."""

    def create_new(self) -> None:
        """Start the page's primary action, if it has one (Ctrl+N)."""

    def refresh_now(self) -> None:
        """Refresh the page's data (F5)."""

    def on_playback_seek(self) -> None:
        """Discard cached data, because playback has jumped to another time."""
        self.refresh_now()

    def shut_down(self) -> None:
        """Stop all activity, because the cluster is being closed."""


class ServicePage(Page):
    """The page of a subsystem, with the additional updates that the window sends to it."""

    def connect_sections(self, *sections: Section) -> None:
        """Forward the plans, commands and toasts of these sections, and the retry requests of action tables."""
        for section in sections:
            self.forward_requests(section)
            stack: ContentStack | None = getattr(section, "stack", None)
            if stack is not None:
                stack.retry_requested.connect(lambda: self.command_requested.emit(f"{self.page_id}.read"))

    def set_state(self, state: Any, error: NasError | None = None) -> None:
        """Receive the latest state (None before the first reading) and any error that prevents a newer one."""

    def set_problems(self, problems: Sequence[Problem]) -> None:
        """Receive the subsystem's problems. Warnings and critical ones are counted in the sidebar badge."""
        self.badge_changed.emit(*badge_for(problem.severity for problem in problems))

    def set_disks(self, disks: tuple[Disk, ...]) -> None:
        """Receive the nodes' disks and what is stored on them."""

    def set_cluster(self, nodes: Any, series_store: SeriesStore, events: Sequence[Event]) -> None:
        """Receive the `NodesState`, the metrics sampled since the window opened, and the events."""

    def set_lock_status(self, view: LockStatus) -> None:
        """Receive the state of the cluster lock, which lets only one administrator make a change at a time."""

    def reload_data(self) -> None:
        """Reload cached data, which may be out of date because a plan has finished."""

    def on_playback_seek(self) -> None:
        self.reload_data()


def badge_for(severities: Iterable[Severity]) -> tuple[int, str]:
    """Return the number of warnings and critical problems, and the state that colours the badge."""
    from nasclustergui.core.events import Severity  # Imported late for a fast first paint

    urgent = [severity for severity in severities if severity >= Severity.WARN]
    return len(urgent), max(urgent, default=Severity.OK).name.lower()
