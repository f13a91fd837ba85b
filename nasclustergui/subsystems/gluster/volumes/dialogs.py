"""The dialog for creating a volume: its name, type and disks."""

from PySide6.QtCore import QSignalBlocker, Signal
from PySide6.QtWidgets import QComboBox, QLineEdit, QSizePolicy, QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.dialogs.assessment import explain_shape
from nasclustergui.subsystems.gluster.dialogs.base import PlanFactory, validation_error
from nasclustergui.subsystems.gluster.dialogs.brick_layout import BrickLayoutDialog
from nasclustergui.subsystems.gluster.dialogs.draft import BrickSetShape, LayoutDraft
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.gluster.names import check_volume_name
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Field,
    Label,
    col,
    combo,
    fixed_space,
    row,
    set_invalid,
    stretched,
)
from nasclustergui.ui.widgets.wrap_layout import WrapLayout

REPLICA_COUNTS = (2, 3, 4, 5)
DATA_BRICK_COUNTS = tuple(range(2, 17))
DEFAULT_REPLICAS = 3
DEFAULT_DATA_BRICKS = 4
DEFAULT_REDUNDANCY = 2


class _FixedWidthField(Field):
    def __init__(self, title: str, control: QWidget, width: int) -> None:
        super().__init__(title, control)
        self._width = width
        self.restyle()

    def restyle(self) -> None:
        """Scale the width with the text size, and widen a combo box for longer translations."""
        longest = self.editor.minimumSizeHint().width() if isinstance(self.editor, QComboBox) else 0
        self.editor.setFixedWidth(max(theme.px(self._width), longest))


def _fragments_label(n: int) -> str:
    return ngettext("{n} fragment", "{n} fragments", n).format(n=n)


class VolumeForm(QWidget):
    """The form for a new volume's name, type and brick directory.

    Signals:
        shape_changed: Emitted with the new `BrickSetShape`: the volume type and the number of bricks per set.
        text_changed: The name or the directory was edited.
    """

    shape_changed = Signal(object)
    text_changed = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.name = QLineEdit()
        self.directory = QLineEdit()
        self.type = QComboBox()
        self.redundancy = QComboBox()
        self.replicas = combo((ngettext("{n} replica", "{n} replicas", n).format(n=n), n) for n in REPLICA_COUNTS)
        self.data_bricks = combo((_fragments_label(n), n) for n in DATA_BRICK_COUNTS)
        transport = QLineEdit("TCP", readOnly=True)
        transport.setToolTip(_("TCP is the only transport since GlusterFS 8."))
        self._fill_choices()
        self.thin_arbiter = QLineEdit(placeholderText=_("HOST:/PATH (optional)"))
        tip = _("A third machine that records which of the two replicas is up to date. It stores no files.")
        self.thin_arbiter.setToolTip(tip)
        self._replicas_field = _FixedWidthField(_("Replica count"), self.replicas, width=124)
        self._data_field = _FixedWidthField(_("Data"), self.data_bricks, width=96)
        self._redundancy_field = _FixedWidthField(_("Redundancy"), self.redundancy, width=96)
        self._thin_arbiter_field = _FixedWidthField(_("Thin arbiter"), self.thin_arbiter, width=170)
        self._transport_field = _FixedWidthField(_("Transport"), transport, width=84)
        shown = (
            self._replicas_field,
            self._thin_arbiter_field,
            self._data_field,
            self._redundancy_field,
            self._transport_field,
        )
        name = _FixedWidthField(_("Name"), self.name, width=180)
        kind = _FixedWidthField(_("Type"), self.type, width=220)
        directory = _FixedWidthField(_("Directory on each disk"), self.directory, width=170)
        fields = WrapLayout(gap=14)
        for field in (name, kind, *shown, directory):
            fields.addWidget(field)
        self.setLayout(fields)
        self.setSizePolicy(QSizePolicy.Policy.Maximum, QSizePolicy.Policy.Preferred)
        self._directory_follows_name = True
        self._connect_signals()
        self._show_fields()

    def _fill_choices(self) -> None:
        for kind, icon, text in (
            (VolumeType.REPLICATE, "copy", _("Replicated")),
            (VolumeType.ARBITER, "scale", _("Replicated with arbiter")),
            (VolumeType.DISTRIBUTE, "split", _("Distributed, no replicas")),
            (VolumeType.DISPERSE, "boxes", _("Dispersed, with parity")),
        ):
            self.type.addItem(theme.icon(icon), text, kind)
        self.replicas.setCurrentIndex(REPLICA_COUNTS.index(DEFAULT_REPLICAS))
        self.data_bricks.setCurrentIndex(DATA_BRICK_COUNTS.index(DEFAULT_DATA_BRICKS))
        self._fill_redundancy(DEFAULT_REDUNDANCY)

    def _fill_redundancy(self, wanted: int) -> None:
        """Offer the valid redundancy counts. GlusterFS requires fewer redundancy bricks than data bricks."""
        maximum = self.data_bricks.currentData() - 1
        with QSignalBlocker(self.redundancy):
            self.redundancy.clear()
            for n in range(1, maximum + 1):
                self.redundancy.addItem(_fragments_label(n), n)
            self.redundancy.setCurrentIndex(min(wanted, maximum) - 1)

    def _connect_signals(self) -> None:
        for choice in (self.type, self.replicas, self.redundancy):
            choice.currentIndexChanged.connect(self._on_shape_changed)
        self.data_bricks.currentIndexChanged.connect(self._on_data_bricks_changed)
        self.name.textChanged.connect(self._on_name_changed)
        self.thin_arbiter.textChanged.connect(lambda _text: self.shape_changed.emit(self.shape()))
        self.directory.textEdited.connect(self._on_directory_edited)
        self.directory.textChanged.connect(lambda _text: self.text_changed.emit())

    def _on_data_bricks_changed(self) -> None:
        self._fill_redundancy(self.redundancy.currentData() or 1)
        self._on_shape_changed()

    def _on_shape_changed(self) -> None:
        self._show_fields()
        self.shape_changed.emit(self.shape())

    def _on_name_changed(self, text: str) -> None:
        if self._directory_follows_name:
            self.directory.setText(text.strip())
        self.text_changed.emit()

    def _on_directory_edited(self, text: str) -> None:
        self._directory_follows_name = not text

    def _show_fields(self) -> None:
        kind = self.type.currentData()
        replicas = self.replicas.currentData()
        self._replicas_field.setVisible(kind == VolumeType.REPLICATE)
        is_replica_2 = kind == VolumeType.REPLICATE and replicas == 2
        self._thin_arbiter_field.setVisible(is_replica_2)
        self._transport_field.setVisible(not is_replica_2)  # read-only, so it can give way to the thin arbiter field
        self._data_field.setVisible(kind == VolumeType.DISPERSE)
        self._redundancy_field.setVisible(kind == VolumeType.DISPERSE)

    def shape(self) -> BrickSetShape:
        kind = VolumeType(self.type.currentData())  # Qt returns the enum as a plain string
        replicas = self.replicas.currentData()
        redundancy = self.redundancy.currentData()
        if kind is VolumeType.DISPERSE:
            return BrickSetShape(kind, self.data_bricks.currentData() + redundancy, redundancy)
        if kind is VolumeType.REPLICATE:
            return BrickSetShape(kind, replicas, thin_arbiter=self.thin_arbiter.text().strip() if replicas == 2 else "")
        return BrickSetShape(kind, 3 if kind is VolumeType.ARBITER else 1)

    def volume_name(self) -> str:
        return self.name.text().strip()

    def directory_name(self) -> str:
        """Return the brick directory, relative to each disk's mount point."""
        return self.directory.text().strip()


class CreateVolumeDialog(BrickLayoutDialog):
    def __init__(self, plan_factory: PlanFactory, profile: Profile | None, parent: QWidget) -> None:
        self.form = VolumeForm()
        description = _("Nothing is changed until you have reviewed the plan")
        super().__init__(
            _("Create volume"),
            description,
            LayoutDraft(self.form.shape()),
            plan_factory=plan_factory,
            profile=profile,
            parent=parent,
        )
        self._explanation = Label("", "caption", "text_secondary", wrap=True)
        middle = row(self._disk_card(), stretched(self._sets_column("")), gap=16)
        form = row(
            self.form,
            fixed_space(14),
            col(FLEXIBLE_SPACE, self.set_aside_box, self.force_box, fixed_space(6), gap=4),
            FLEXIBLE_SPACE,
            gap=0,
        )
        body = col(form, self._explanation, stretched(middle), gap=10, margins=(24, 14, 24, 14))
        self.set_body_and_footer(body, self.create_footer(self.discard_button))
        self.form.shape_changed.connect(self._on_shape_changed)
        self.form.text_changed.connect(self._on_changed)
        self._on_shape_changed(self.form.shape())
        self.form.name.setFocus()

    def _on_shape_changed(self, shape: BrickSetShape) -> None:
        self.draft.reshape(shape)
        titles = {VolumeType.DISPERSE: _("Disperse sets"), VolumeType.DISTRIBUTE: _("Bricks")}
        self._sets_title.set_text(titles.get(shape.type, _("Replica sets")))
        self._explanation.set_text(explain_shape(shape))
        self._on_changed()

    def refresh(self) -> None:
        """Refresh the dialog and mark invalid fields. An empty field counts as missing rather than invalid."""
        set_invalid(self.form.name, bool(self.form.volume_name()) and bool(self._name_error()))
        set_invalid(self.form.directory, bool(self.form.directory_name()) and bool(self.path_error()))
        super().refresh()

    def missing_input_text(self) -> str:
        return self._name_error() or super().missing_input_text()

    def directory(self) -> str:
        """Return the entered directory. It follows the volume name until it is edited."""
        return self.form.directory_name()

    def _name_error(self) -> str:
        name = self.form.volume_name()
        if not name:
            return _("Enter a name for the volume")
        taken = any(volume.name == name for volume in self.directory_inspector.volumes)
        duplicate = _("A volume named {name} already exists").format(name=name) if taken else ""
        return validation_error(check_volume_name, name) or duplicate

    def has_unsaved_input(self) -> bool:
        """Return whether there is unsaved input, including an entered name."""
        return bool(self.form.volume_name()) or super().has_unsaved_input()
