"""The area that shows the volume table or its loading, empty or error state, and the stale data banner."""

from __future__ import annotations

from collections.abc import Callable

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QStackedWidget, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.parts import button
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder, ErrorPlaceholder, LoadingPlaceholder


class VolumeStack(QStackedWidget):
    """Shows the volume tree or a placeholder for it.

    Signals:
        create_requested: The button of the empty state was clicked.
        retry_requested: The user asked to read the volumes again.
    """

    create_requested = Signal()
    retry_requested = Signal()

    def __init__(self, tree: QWidget) -> None:
        super().__init__()
        self._tree = tree
        self.loading = LoadingPlaceholder(_("Reading volumes…"))
        self.create_button = button(_("Create volume…"), "primary", "plus", on_click=self.create_requested.emit)
        self.empty = EmptyPlaceholder("database", _("No volumes yet"), text="", buttons=[self.create_button])
        self.failed = ErrorPlaceholder()
        self.failed.retry_requested.connect(self.retry_requested)
        for page in (tree, self.loading, self.empty, self.failed):
            self.addWidget(page)
        self.setCurrentWidget(self.loading)

    def current_view_name(self) -> str:
        """Return the current state: "rows", "loading", "empty" or "failed"."""
        names = ("rows", "loading", "empty", "failed")
        return names[self.currentIndex()]

    def show_rows(self) -> None:
        self._show(self._tree)

    def show_empty(self, free_disks: int | None) -> None:
        """Show that there are no volumes. `free_disks` is the number of available disks, or None if unknown."""
        text = _("A volume combines disks on several nodes into one shared file system.")
        if free_disks is not None:
            free = ngettext("{n} disk is free.", "{n} disks are free.", free_disks).format(n=free_disks)
            text = f"{text}\n{free}"
        self.empty.set_message("database", "text_muted", _("No volumes yet"), text)
        self._show(self.empty)

    def show_failed(self, error: NasError) -> None:
        """Show that the volumes cannot be read and that there is no earlier data."""
        reason = error.message_with_hint
        self.failed.set_error(NasError(_("Cannot read the volumes"), hint=reason, details=error.details))
        self._show(self.failed)

    def show_loading(self, text: str) -> None:
        """Show that the first reading is running, with a text such as "Reading volumes from 4 nodes…"."""
        if self.current_view_name() == "failed":
            self.setCurrentWidget(self.loading)
        if self.current_view_name() == "loading":
            self.loading.start(text)

    def _show(self, page: QWidget) -> None:
        self.loading.finish()
        if self.currentWidget() is not page:
            self.setCurrentWidget(page)


class StaleVolumesBanner(Banner):
    """A banner above the table that explains why its data is stale."""

    def __init__(self, refresh: Callable[[], object]) -> None:
        self._error: NasError | None = None
        self._details_button = button(_("Details"), "quiet", small=True, on_click=self._show_error)
        super().__init__(
            "critical",
            title="",
            text="",
            buttons=[self._details_button, button(_("Try again"), small=True, on_click=refresh)],
        )
        self.hide()

    def update_state(self, state: GlusterState | None, error: NasError | None) -> None:
        """Show or hide the banner.

        `error` is why the pool cannot be read; None if at most the brick status is stale.
        """
        self._error = error
        if state is None or not (error or state.status_error):
            self.hide()
            return
        if error:
            severity = "critical"
            title = _("Cannot read the volumes")
            reason = str(error)
            hint = error.hint
            read_at = state.status_read_at or state.read_at  # the brick status may be older than the volumes
        else:
            blocking_nodes = ", ".join(state.blocking_nodes)
            reason = state.status_error
            hint = state.status_hint
            read_at = state.status_read_at
            severity = "warn"
            title = _("Brick status is unavailable")
            if blocking_nodes:
                title = _("GlusterFS is waiting for {nodes}").format(nodes=blocking_nodes)
        since = _("Values below are from {time}.").format(time=short_time(read_at)) if read_at else ""
        self._details_button.setVisible(error is not None and bool(error.details))
        self.set_message(severity, title, join_sentences(reason, hint, since))
        self.show()

    def _show_error(self) -> None:
        if self._error is not None:
            show_error(self.window(), self._error)
