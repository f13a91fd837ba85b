"""The card of a volume, onto which disks are dropped."""

from collections.abc import Mapping
from functools import partial

from PySide6.QtCore import Signal
from PySide6.QtGui import QDragEnterEvent, QDragLeaveEvent, QDropEvent
from PySide6.QtWidgets import QRadioButton

from nasclustergui.cluster.storage.add_space.model import GrowingVolume, SpaceEstimate
from nasclustergui.core.disks import Disk
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.dialogs.slot_paint import dragged_disk_key
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.widgets.parts import (
    Button,
    ElidedLabel,
    Icon,
    Label,
    Panel,
    as_widget,
    clear_layout,
    col,
    row,
    stretched,
)


class VolumeCard(Panel):
    """A volume with the disks that were chosen for it, and what they gain.

    Signals:
        disk_dropped: Carries a `Disk` that the volume can take.
        disk_removed: Carries a `Disk` that is no longer wanted.
    """

    disk_dropped = Signal(object)
    disk_removed = Signal(object)

    def __init__(self, volume: GrowingVolume) -> None:
        self.volume = volume
        self.candidates = volume.candidates()
        self.choice = QRadioButton(volume.name)
        self.remove_buttons: dict[str, Button] = {}
        self._details = col(gap=6)
        title = row(stretched(self.choice), Label(format_size(volume.size or None), "body", "text_secondary"))
        super().__init__(col(title, self._details, gap=8, margins=(14, 10, 14, 12)))
        self.setAcceptDrops(True)
        self.setAccessibleName(volume.name)

    def show_choice(self, disks: Mapping[Disk, str], estimate: SpaceEstimate | None) -> None:
        """`disks` have their descriptions. Without an estimate, another volume is selected."""
        clear_layout(self._details)
        self.remove_buttons = {}
        self._show_drop_target(is_active=False)
        if estimate is None:
            return
        for disk, description in disks.items():
            on_click = partial(self.disk_removed.emit, disk)
            remove = Button("", "quiet", "x", small=True, tip=_("Remove this disk"), on_click=on_click)
            self.remove_buttons[disk.key] = remove
            parts = (Icon("hard-drive", "text_secondary"), Label(disk.node, "strong"))
            self._details.addWidget(as_widget(row(*parts, stretched(ElidedLabel(description)), remove, gap=8)))
        if not disks:
            has_free_disks = any(disk.usable for disk in self.candidates)
            text = _("Drop a disk here") if has_free_disks else _("No blank disks")
            hint = row(Icon("plus", "text_muted"), stretched(Label(text, "body", "text_secondary")), margins=(12,) * 4)
            self._details.addWidget(Panel(hint, fill="inset", radius=6))
        if disks or estimate.gain:
            headline = estimate.headline if disks else _("Without new disks: {space}.").format(space=estimate.headline)
            severity = Severity.OK if estimate.gain else Severity.WARN
            self._details.addWidget(message_row(severity, headline.removesuffix("."), estimate.sizes_text))
        for note in (*estimate.notes, estimate.tolerance):
            self._details.addWidget(message_row(Severity.INFO, note, "", style="body"))

    def _show_drop_target(self, *, is_active: bool) -> None:
        border = "accent" if is_active or self.choice.isChecked() else "line"
        self.set_colors(fill="selected" if is_active else "surface", border=border)

    def _dragged_disk(self, event: QDropEvent) -> Disk | None:
        key = dragged_disk_key(event.mimeData())
        return next((disk for disk in self.candidates if disk.key == key and disk.usable), None)

    def dragEnterEvent(self, event: QDragEnterEvent) -> None:
        if self._dragged_disk(event):
            event.acceptProposedAction()
            self._show_drop_target(is_active=True)

    def dragLeaveEvent(self, _event: QDragLeaveEvent) -> None:
        self._show_drop_target(is_active=False)

    def dropEvent(self, event: QDropEvent) -> None:
        if disk := self._dragged_disk(event):
            event.acceptProposedAction()
            self.disk_dropped.emit(disk)
