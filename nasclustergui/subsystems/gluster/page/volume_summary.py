"""The first tab of a volume's page."""

from PySide6.QtGui import QGuiApplication

from nasclustergui.core.i18n import _, pgettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.objects import volume_path
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystems.gluster.actions import MOUNT_ACTION
from nasclustergui.subsystems.gluster.clients.model import ClientList
from nasclustergui.subsystems.gluster.clients.read import read_clients
from nasclustergui.subsystems.gluster.labels import used_fraction
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.objects import open_brick_action_id
from nasclustergui.subsystems.gluster.page import volume_facts
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.page.sets_diagram import SetsDiagram
from nasclustergui.subsystems.gluster.page.volume_details import VolumeProblemBanner
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.space import NEARLY_FULL_FRACTION
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Meter, button, col, row


class VolumeSummary(GlusterSection):
    """Shows the volume's most urgent problem, its sets and bricks, and a card for each topic."""

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.banner = VolumeProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        self.diagram = SetsDiagram()
        self.diagram.brick_activated.connect(self._open_brick)
        self.related = RelatedObjects()
        self._meter = Meter()
        self.mount_command = Label("", "mono", wrap=True, selectable=True)
        copy_button = tool_button(
            _("Copy"), "copy", lambda: QGuiApplication.clipboard().setText(self.mount_command.text())
        )
        mount_hint = Label(_("As root on a client:"), "caption", "text_muted")
        mount_link = button(_("Mount at boot"), "link", small=True, on_click=self._show_mounting)
        self.status_card = SummaryCard(_("Status"))
        self.capacity_card = SummaryCard(_("Capacity"), self._meter)
        self.heal_card = SummaryCard(pgettext("section", "Self-heal"))
        self.clients_card = SummaryCard(_("Clients"))
        self.configuration_card = SummaryCard(_("Configuration"))
        cards = [
            self.status_card,
            self.capacity_card,
            self.heal_card,
            self.clients_card,
            SummaryCard(
                _("How to mount"), mount_hint, self.mount_command, row(copy_button, mount_link, FLEXIBLE_SPACE)
            ),
            self.configuration_card,
        ]
        self.setLayout(col(SummaryCardGrid(cards, above=[self.banner], after=[self.diagram, self.related])))
        # Not refreshed automatically, because listing the clients takes the volume lock
        self.clients = self.add_polled_query(self._read_clients, self._show_clients)

    def set_section_data(self, view: SectionData) -> None:
        before = self.volume
        super().set_section_data(view)
        if before is not None and view.volume is not None and before.status is not view.volume.status:
            self.clients.refresh()
        if self.isVisible():
            self._show()

    def on_shown(self) -> None:
        self._show()

    def _show(self) -> None:
        view = self.section_data
        if view is None or (volume := view.volume) is None:
            return
        is_stale = bool(view.stale_label)
        self.banner.show_volume(view)
        self.diagram.show_volume(volume, view.stale_label, view.state.peers)
        self.related.show_object(volume_path(volume.name))
        self.status_card.show_facts(volume_facts.status_facts(volume, view.state.peers), is_stale)
        self.capacity_card.show_facts(volume_facts.capacity_facts(volume), is_stale)
        self.heal_card.show_facts(volume_facts.heal_facts(volume, view.state), is_stale)
        self.configuration_card.show_facts(volume_facts.configuration_facts(volume), bool(view.read_only_reason))
        self.mount_command.set_text(volume_facts.mount_command(volume, view.state))
        fraction = used_fraction(volume.usable_bytes, volume.available_bytes)
        self._meter.setVisible(fraction is not None)
        if fraction is not None:
            self._meter.set_value(fraction, "warn" if fraction >= NEARLY_FULL_FRACTION else "accent", is_stale)
        self._show_clients()

    def _open_brick(self, brick: Brick) -> None:
        if self.volume is not None:
            self.command_requested.emit(open_brick_action_id(self.volume, brick))

    def _show_mounting(self) -> None:
        if self.volume is not None:
            self.command_requested.emit(f"gluster.{MOUNT_ACTION}:{self.volume.name}")

    # ---- Clients

    def _read_clients(self, pool: Pool, job: Job) -> ClientList | None:
        volume = self.volume
        if volume is None or volume.status is not VolumeStatus.STARTED:
            return None
        return read_clients(pool, volume, job)

    def _show_clients(self) -> None:
        if self.volume is not None:
            self.clients_card.show_facts(self._client_facts(self.volume), stale=self.clients.error is not None)

    def _client_facts(self, volume: Volume) -> list[Fact]:
        name = _("Connected")
        listing = self.clients.value
        error = self.clients.error
        if volume.status is not VolumeStatus.STARTED:
            return [Fact(name, _("A stopped volume has no clients."))]
        if listing is None:
            return [Fact(name, _("Reading…") if error is None else _("unknown"), tip=str(error or ""))]
        clients = listing.without_daemons
        facts = [
            Fact(name, format_count(sum(client.min_process_count for client in clients))),
            Fact(_("Hosts"), summarize_names(dict.fromkeys(client.host for client in clients))),
        ]
        if listing.unreported_bricks:
            facts.append(Fact(_("No data from"), summarize_names(listing.unreported_bricks), "warn"))
        return [*facts, Fact(_("Read at"), short_time(self.clients.read_at), tip=str(error or ""))]
