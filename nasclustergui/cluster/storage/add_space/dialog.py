"""The dialog "Add space": the unused disks on the left, and the volumes that they can be dropped on."""

from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QButtonGroup, QLineEdit, QWidget

from nasclustergui.cluster.storage.add_space.model import SpaceFacts
from nasclustergui.cluster.storage.add_space.purchases import purchase_lines, suggest_purchases
from nasclustergui.cluster.storage.add_space.read import read_space_facts
from nasclustergui.cluster.storage.add_space.view import VolumeCard
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.dialogs.disk_tree import DiskTree
from nasclustergui.subsystems.share.holders.validation import parse_volume_size
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Button,
    Field,
    Label,
    Panel,
    Separator,
    as_widget,
    clear_layout,
    col,
    row,
    side_by_side,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_DISKS_WIDTH = 340


class AddSpaceDialog(FormDialog):
    """Reads the nodes when it opens. One plan enlarges one volume, so the chosen disks follow the selected card."""

    def __init__(self, profile: Profile, reader: BackgroundReader[Session], parent: QWidget, volume: str = "") -> None:
        description = _("Drag blank disks onto a volume. Its files stay available meanwhile.")
        super().__init__(_("Add space"), description, profile, QSize(1000, 680), parent)
        self.cards: dict[str, VolumeCard] = {}
        self.disks: list[Disk] = []
        self._facts = SpaceFacts()
        self._selected = volume
        self._reading_text = ""
        self._query = LatestQuery(reader, self)
        self._choices = QButtonGroup(self)
        self._card_list = col(gap=8)
        self.disk_tree = DiskTree()
        self.disk_tree.disk_activated.connect(self.add_disk)
        self.disk_tree.unassign_requested.connect(self.remove_disk)
        self.add_all_button = Button(_("Use all blank disks"), icon="plus", small=True, on_click=self.add_all)
        self.reread_button = Button(_("Check again"), "quiet", "rotate-cw", small=True, on_click=self.read)
        self.gaps = Label("", "body", "warn", wrap=True)
        self.volume_size = QLineEdit(placeholderText=_("All the room"))
        self.wanted = QLineEdit(placeholderText=_("As much again"))
        self.wanted.textChanged.connect(self._show_purchases)
        self.purchases = Label("", "body", wrap=True)
        self._size_field = self.add_field("size", _("New size of the volume"), self.volume_size)
        volumes = col(self.gaps, self._card_list, side_by_side(self._size_field, QWidget()), FLEXIBLE_SPACE, gap=8)
        right = col(stretched(FormScrollArea(as_widget(volumes))), self._purchases_panel(), gap=12)
        self.build_layout(stretched(row(self._disks_panel(), stretched(right), gap=16)))
        self.finished.connect(lambda _result: self._query.cancel())
        self.disk_tree.setFocus()
        self.read()

    def _disks_panel(self) -> Panel:
        head = row(stretched(Label(_("Disks"), "heading")), self.reread_button, margins=(14, 10, 10, 8))
        tip = Label(_("Drag, or select and press Enter"), "caption", "text_muted")
        foot = col(row(self.add_all_button, FLEXIBLE_SPACE), tip, gap=6, margins=(14, 10, 10, 10))
        panel = Panel(col(head, stretched(self.disk_tree), Separator(), foot, gap=0, margins=(1, 1, 1, 1)))
        panel.setFixedWidth(theme.px(_DISKS_WIDTH))
        return panel

    def _purchases_panel(self) -> Panel:
        self.wanted.setFixedWidth(theme.px(200))
        field = col(Field(_("Further space, such as 4TB"), self.wanted), FLEXIBLE_SPACE)
        answer = col(Label(_("What should I buy?"), "strong"), self.purchases, FLEXIBLE_SPACE, gap=4)
        return Panel(row(stretched(answer), field, gap=16, margins=(14, 10, 14, 12)), fill="inset", radius=8)

    # ---- Reading

    def read(self) -> None:
        self._reading_text = _("Checking the nodes…")
        self.refresh()
        self._query.start(read_space_facts, self.show_facts, self._show_error)

    def _show_error(self, error: NasError) -> None:
        self.show_facts(SpaceFacts(errors=(error.message_with_hint,)))

    def show_facts(self, facts: SpaceFacts) -> None:
        self._facts = facts
        self._reading_text = ""
        self.gaps.set_text(join_sentences(*facts.errors))
        clear_layout(self._card_list)
        self.cards = {volume.name: VolumeCard(volume) for volume in facts.volumes}
        for name, card in self.cards.items():
            self._choices.addButton(card.choice)
            card.choice.clicked.connect(partial(self.select, name))
            card.disk_dropped.connect(partial(self._on_dropped, name))
            card.disk_removed.connect(self.remove_disk)
            self._card_list.addWidget(card)
        self.select(self._selected or next(iter(self.cards), ""))

    # ---- Choosing

    @property
    def _card(self) -> VolumeCard | None:
        return self.cards.get(self._selected)

    def select(self, volume: str, _checked: bool = True) -> None:
        """Keep those of the chosen disks that this volume can take."""
        self._selected = volume
        chosen = {disk.key for disk in self.disks}
        self.disks = []
        if card := self._card:
            card.choice.setChecked(True)
            self.disks = [disk for disk in card.candidates if disk.key in chosen and disk.usable]
        self._show_purchases()
        self.refresh()

    def _on_dropped(self, volume: str, disk: Disk) -> None:
        self.disks.append(disk)
        self.select(volume)

    def add_disk(self, disk: Disk) -> None:
        self._on_dropped(self._selected, disk)

    def add_all(self) -> None:
        self.disks += self._further_blank_disks()
        self.select(self._selected)

    def remove_disk(self, disk: Disk) -> None:
        self.disks = [other for other in self.disks if other.key != disk.key]
        self.refresh()

    def _further_blank_disks(self) -> list[Disk]:
        candidates = self._card.candidates if self._card else ()
        return [disk for disk in candidates if disk.usable and disk.is_blank and disk not in self.disks]

    # ---- The result

    def refresh(self) -> None:
        super().refresh()
        selected = self._card
        self.disk_tree.show_disks(selected.candidates if selected else (), [disk.key for disk in self.disks])
        self.add_all_button.set_enabled(bool(self._further_blank_disks()), _("No blank disks"))
        self.gaps.setVisible(bool(self._facts.errors))
        self._size_field.setVisible(bool(selected and selected.volume.can_choose_size))
        descriptions = {disk: self._describe(disk) for disk in self.disks}
        size = self._chosen_size() if self.plan else 0
        for card in self.cards.values():
            card.show_choice(descriptions, card.volume.estimate(self.disks, size) if card is selected else None)

    def _describe(self, disk: Disk) -> str:
        device = None if disk.mount else self._facts.surveys[disk.node].device_at_path(disk.device)
        return describe_device(device) if device else f"{disk.mount} ({format_size(disk.size)})"

    def _show_purchases(self) -> None:
        text = self.wanted.text().strip()
        try:
            wanted = parse_volume_size(text) if text else 0
            lines = purchase_lines(suggest_purchases(self._card.volume, wanted)) if self._card else []
        except InvalidInput as error:
            lines = [error.message_with_hint]
        self.purchases.set_text("\n".join(lines))

    def _chosen_size(self) -> int:
        text = self.volume_size.text().strip()
        return parse_volume_size(text) if text and self._card and self._card.volume.can_choose_size else 0

    def make_plan(self) -> Plan:
        if self._reading_text:
            raise InvalidInput(self._reading_text)
        if not self.cards:
            raise InvalidInput(_("No volume could be read.") if self._facts.errors else _("Create a volume first."))
        return self._facts.require_volume(self._selected).plan(self.disks, self._chosen_size())
