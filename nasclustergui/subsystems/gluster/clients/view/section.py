"""The Clients section of a volume: connected hosts and processes and their traffic. Read on demand only."""

from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.clock import collect_response_timestamps, oldest_response_timestamp, wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.clients.model import ClientList
from nasclustergui.subsystems.gluster.clients.read import read_clients
from nasclustergui.subsystems.gluster.clients.view.rows import client_rows, clients_tree, summary, warnings
from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, ContentStack, as_widget, col, row, stretched

MAX_AGE_SECONDS = 20.0  # seconds after which opening the section reads the clients again, which takes the volume lock


class ClientsSection(GlusterSection):
    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.listing: ClientList | None = None
        self.read_at = 0.0
        self._is_reading = False
        self._changed_during_read = False
        self.tree = clients_tree()
        self.daemons_box = QCheckBox(_("Show GlusterFS daemons"))
        self.daemons_box.toggled.connect(lambda _on: self._show())
        self.refresh_button = tool_button(_("Refresh"), "refresh-cw", self.read, "quiet")
        self.action_bar: ActionBar = ActionBar([self.refresh_button], left_widgets=[self.daemons_box])
        self.banner = Banner(DisplayState.WARNING, title="")
        self.stack = ContentStack(self.tree, _("Querying the bricks…"))
        self.stack.retry_requested.connect(self.read)
        self._banner_row = as_widget(row(stretched(self.banner), margins=(12, 8, 12, 8)))
        self._banner_row.hide()
        self.setLayout(col(self.action_bar, self._banner_row, stretched(self.stack), gap=0))
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Client"))
        context.invalidated.connect(self._on_changed)

    def set_section_data(self, view: SectionData) -> None:
        """Show a new state. Clients are only read again if the volume or its status changed."""
        before = self.volume
        current = view.volume
        super().set_section_data(view)
        if current is not None and (before is None or (before.uuid, before.status) != (current.uuid, current.status)):
            self.listing = None
            self._on_changed()

    def on_shown(self) -> None:
        """Read the clients unless the list is recent."""
        if wall_time() - self.read_at > MAX_AGE_SECONDS:
            self.read()

    def read(self) -> None:
        volume = self.volume
        if volume is None or self._is_reading:
            return
        if volume.status is not VolumeStatus.STARTED:
            self._banner_row.hide()
            self.action_bar.set_status("")
            self.stack.show_empty("users", _("The volume is stopped"), _("A stopped volume has no clients."))
            return
        self._is_reading = True
        self._changed_during_read = False
        self.stack.show_loading()

        def read_with_time(pool: Pool, job: Job) -> tuple[ClientList, float]:
            with collect_response_timestamps():
                return read_clients(pool, volume, job), oldest_response_timestamp()

        self.reader.read(self, read_with_time, self._on_result, self._on_failed)

    def _on_result(self, result: tuple[ClientList, float]) -> None:
        self._is_reading = False
        if self._changed_during_read:
            self._on_changed()
            return
        self.listing, self.read_at = result
        self._show()

    def _on_failed(self, error: NasError) -> None:
        self._is_reading = False
        if self._changed_during_read:
            self._on_changed()
            return
        self.stack.show_failed(error, self.read_at or None)

    def _on_changed(self) -> None:
        """Read again. The result of a read in progress is discarded, since it may be about another volume."""
        self._changed_during_read = self._is_reading
        self.read_at = 0.0
        if self.is_active:
            self.read()

    def _show(self) -> None:
        listing = self.listing
        if listing is None:
            return
        self.tree.update_rows(client_rows(listing, self.daemons_box.isChecked()))
        as_of = _("as of {time}, not refreshed automatically").format(time=short_time(self.read_at))
        self.action_bar.set_status(f"{summary(listing)} · {as_of}")
        messages = list(warnings(listing))
        self._banner_row.setVisible(bool(messages))
        self.banner.setToolTip("\n".join(messages))
        if messages:
            more = ngettext("{n} more note", "{n} more notes", len(messages) - 1).format(n=len(messages) - 1)
            self.banner.set_message(
                DisplayState.WARNING, messages[0], "\n".join(messages[1:3]) if len(messages) <= 3 else more
            )
        if listing.clients and (listing.without_daemons or self.daemons_box.isChecked()):
            self.stack.show_content()
        else:
            text = _("No client currently has the volume mounted. Machines that are powered off are not listed.")
            self.stack.show_empty("users", _("No clients"), text)
