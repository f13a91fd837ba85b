"""The banner that explains why the volumes are stale."""

from collections.abc import Callable

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.parts import button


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
