"""The base of the dialogs that assign disks to sets: disk list, set editor, summary and footer."""

from PySide6.QtCore import QRectF, QSize, Qt
from PySide6.QtWidgets import QCheckBox, QLayout, QScrollArea, QWidget

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPath
from nasclustergui.subsystems.gluster.dialogs.assessment import layout_warnings, needs_force, sort_notes
from nasclustergui.subsystems.gluster.dialogs.base import FooterPlanDialog, PlanFactory, validation_error
from nasclustergui.subsystems.gluster.dialogs.blank_disks import thin_lvm_checkbox, with_disk_preparation_steps
from nasclustergui.subsystems.gluster.dialogs.directory_inspector import DirectoryInspector
from nasclustergui.subsystems.gluster.dialogs.disk_tree import DiskTree
from nasclustergui.subsystems.gluster.dialogs.draft import LayoutDraft, SlotPosition, describe_missing_disks
from nasclustergui.subsystems.gluster.dialogs.layout_summary import LayoutSummary, NoteList
from nasclustergui.subsystems.gluster.dialogs.set_editor import BrickSetEditor
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.names import check_brick_path
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    Icon,
    Label,
    Panel,
    SearchField,
    Separator,
    button,
    col,
    row,
    stretched,
)

DIALOG_SIZE = QSize(1120, 780)
_MIN_SETS_HEIGHT = 100  # Pixels; the title and the first slots of a set
DISKS_WIDTH = 300

BrickLocations = tuple[tuple[Disk, str], ...]  # disk and brick path, in brick order


class BrickLayoutDialog(FooterPlanDialog):
    """A dialog for assigning disks to sets. `plan_factory` builds the plan from it and may raise NasError."""

    def __init__(
        self,
        title: str,
        description: str,
        draft: LayoutDraft,
        plan_factory: PlanFactory,
        profile: Profile | None,
        parent: QWidget | None,
    ) -> None:
        super().__init__(title=title, description=description, profile=profile, size=DIALOG_SIZE, parent=parent)
        self.draft = draft
        self._plan_builder = plan_factory
        self._all_disks: tuple[Disk, ...] = ()
        self._existing_bricks: frozenset[str] = frozenset()
        self.set_editor = BrickSetEditor(draft)
        self.disk_tree = DiskTree()
        self.summary = LayoutSummary(draft)
        self.notes = NoteList()
        self.directory_inspector = DirectoryInspector(self)
        self.force_box = QCheckBox(_("Reuse old bricks"))
        tip = _("Use directories that were previously bricks (“force”). Existing files in them may be damaged.")
        self.force_box.setToolTip(tip)
        self.set_aside_box = QCheckBox(_("Rename old directories"))
        self.set_aside_box.setToolTip(_("Existing brick directories are renamed. Nothing in them is deleted."))
        self.set_aside_box.hide()
        self.thin_box = thin_lvm_checkbox()
        self.thin_box.toggled.connect(self._on_changed)
        self.discard_button = button(_("Discard"), "danger-quiet", "trash-2", on_click=super().reject)
        self.discard_button.hide()
        self._asked_to_discard = False
        self.set_editor.changed.connect(self._on_changed)
        self.set_editor.disk_requested.connect(self._on_disk_requested)
        self.set_editor.disk_rejected.connect(self.show_error)
        self.set_editor.current_slot_changed.connect(self._scroll_to_slot)
        self.directory_inspector.changed.connect(self.refresh)
        self.force_box.toggled.connect(lambda checked: self._on_exclusive_option(self.set_aside_box, checked))
        self.set_aside_box.toggled.connect(lambda checked: self._on_exclusive_option(self.force_box, checked))
        self.disk_tree.disk_activated.connect(self._on_disk_chosen)
        self.disk_tree.unassign_requested.connect(self._on_disk_freed)

    # ---- Layout helpers for subclasses

    def _disk_card(self) -> QWidget:
        self._free_label = Label("", "caption", "text_muted")
        self.filter = SearchField(_("Filter disks"), DISKS_WIDTH - 26)
        self.filter.textChanged.connect(self.disk_tree.set_filter)
        self.filter.down_pressed.connect(self.disk_tree.setFocus)
        head = row(stretched(Label(_("Disks"), "heading")), self._free_label, margins=(14, 10, 14, 8))
        tip = Label(_("Drag, or select and press Enter"), "caption", "text_muted")
        foot = row(Icon("info", "text_muted", 14), stretched(tip), gap=6, margins=(14, 7, 10, 7))
        tools = row(stretched(self.filter), margins=(12, 0, 12, 8))
        card = Panel(col(head, tools, stretched(self.disk_tree), Separator(), foot, gap=0, margins=(1, 1, 1, 1)))
        card.setFixedWidth(theme.px(DISKS_WIDTH))
        return card

    def _sets_column(self, title: str) -> QLayout:
        self._sets_title = Label(title, "heading")
        self.auto_assign_button = button(_("Auto-assign"), icon="combine", small=True, on_click=self.auto_assign)
        self.clear_button = button(_("Clear"), "quiet", small=True, on_click=self.clear)
        self._area = QScrollArea()
        self._area.setWidget(self.set_editor)
        self._area.setWidgetResizable(True)
        self._area.setMinimumHeight(theme.px(_MIN_SETS_HEIGHT))
        self._area.setFrameShape(QScrollArea.Shape.NoFrame)
        self._area.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self._area.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        head = row(stretched(self._sets_title), self.thin_box, self.auto_assign_button, self.clear_button, gap=6)
        return col(head, stretched(self._area), self.summary, self.notes, gap=10)

    # ---- Updates from the page

    def set_pool(self, volumes: tuple[Volume, ...], disks: tuple[Disk, ...]) -> None:
        """Update the existing volumes and disks. Assigned disks stay in their slots and get their current sizes."""
        self.directory_inspector.volumes = volumes
        self._all_disks = disks
        self._existing_bricks = frozenset(
            f"{brick.node_or_host}:{brick.path}" for volume in volumes for brick in volume.bricks
        )
        self.set_editor.set_disks(disks)
        self.draft.update_disks(disks)
        self.refresh()

    # ---- Editing

    def auto_assign(self) -> None:
        if self.draft.auto_assign(self._all_disks):
            self._on_changed()
            return
        size = self.draft.shape.bricks_per_set
        text = _("No free disks")
        if size > 1:
            text = _("Cannot fill a set: free disks on {n} nodes are required")
        self.show_error(text.format(n=size))

    def clear(self) -> None:
        self.draft.clear()
        self._on_changed()

    def _on_changed(self) -> None:
        self._error_text = ""
        self.refresh()

    def _on_disk_chosen(self, disk: Disk) -> None:
        position = self.draft.next_position(disk)
        if position is None:
            text = _("{node} is already in every set; to add a second brick on it, drag the disk to a slot")
            self.show_error(text.format(node=disk.node))
            return
        self.set_editor.assign(disk, position)
        self._scroll_to_slot(self.set_editor.slot_rect(self.set_editor.current_slot))

    def _on_disk_requested(self, position: SlotPosition) -> None:
        disk = self.disk_tree.current_disk()
        if disk is None or self.draft.position_of(disk) is not None:
            self.show_error(_("Select a free disk on the left first"))
        else:
            self.set_editor.assign(disk, position)

    def _on_disk_freed(self, disk: Disk) -> None:
        if (position := self.draft.position_of(disk)) is not None:
            self.set_editor.remove(position)

    def _scroll_to_slot(self, rect: QRectF) -> None:
        centre = rect.center().toPoint()
        half = (rect.size() / 2).toSize()
        self._area.ensureVisible(centre.x(), centre.y(), half.width() + 8, half.height() + 12)

    def _on_exclusive_option(self, other: QCheckBox, checked: bool) -> None:
        """Keep the options to set aside and to reuse old directories mutually exclusive."""
        if checked:
            other.setChecked(False)
        self.refresh()

    # ---- Validation and summary

    def refresh(self) -> None:
        on_mounted_disks = [(disk.node, path) for disk, path in self.bricks() if not disk.is_blank]
        self.directory_inspector.set_paths(() if self.path_error() else on_mounted_disks)
        self.thin_box.setVisible(self._has_blank_disks())
        occupied = bool(self.directory_inspector.occupied_paths())
        self.set_aside_box.setVisible(occupied)
        self.set_editor.refresh()
        self.disk_tree.show_disks(self._all_disks, [disk.key for _position, disk in self.draft.assignments()])
        n = self.disk_tree.free_count()
        self._free_label.set_text(ngettext("{n} free", "{n} free", n).format(n=n))
        self.clear_button.set_enabled(any(self.draft.assignments()))
        self.summary.refresh()
        directory_notes = self.directory_inspector.notes(occupied and self.set_aside_box.isChecked())
        self.notes.show_notes(sort_notes([*directory_notes, *layout_warnings(self.draft)]))
        self.update_footer()

    def missing_input_text(self) -> str:
        directory_error = self.directory_inspector.blocking_reason(self.is_forced(), self.set_aside_box.isChecked())
        return self.path_error() or describe_missing_disks(self.draft) or directory_error

    def directory(self) -> str:
        """Return the brick directory as entered, relative to each disk's mount point."""
        raise NotImplementedError

    def bricks(self) -> BrickLocations:
        directory = self.directory()
        return tuple((disk, disk.path_of(directory)) for disk in self.draft.added_disks())

    def _has_blank_disks(self) -> bool:
        return any(disk.is_blank for disk in self.draft.added_disks())

    def path_error(self) -> str:
        """Return why the brick directory is invalid, or ""."""
        if not self.directory():
            return _("Enter the directory to create on each disk; a mount point itself should not be a brick")
        paths = ("/" + self.directory(), *(path for _disk, path in self.bricks()))
        if error := next(filter(None, (validation_error(check_brick_path, path) for path in paths)), ""):
            return error
        if "/" in self.directory() and self._has_blank_disks():
            return _("A blank disk has no parent directories; enter a directory name without “/”")
        text = _("{path} on {node} is already a brick; choose a different directory")
        for disk, path in self.bricks():
            if f"{disk.node}:{path}" in self._existing_bricks:
                return text.format(path=path, node=disk.node)
        return ""

    def update_footer(self) -> None:
        super().update_footer()
        if self._asked_to_discard:
            self.show_hint(_("Your disk assignment will be lost"), "warn")

    def is_forced(self) -> bool:
        """Return whether "force" is used, because the user asked for it or the layout requires it."""
        return self.force_box.isChecked() or needs_force(self.draft)

    def directories_to_set_aside(self) -> tuple[BrickPath, ...]:
        """Return the old directories to rename first."""
        return tuple(self.directory_inspector.occupied_paths()) if self.set_aside_box.isChecked() else ()

    # ---- Closing

    def make_plan(self) -> Plan:
        plan = self._plan_builder(self)
        return with_disk_preparation_steps(plan, self.draft.added_disks(), thin=self.thin_box.isChecked())

    def has_unsaved_input(self) -> bool:
        """Return whether closing the dialog would discard any input."""
        return bool(self.draft.added_disks())

    def reject(self) -> None:
        """Handle Esc and Cancel. Ask for confirmation if input would be lost; a second Esc resumes editing."""
        if not self.has_unsaved_input():
            super().reject()
            return
        self._asked_to_discard = not self._asked_to_discard
        self.cancel_button.set_text(_("Keep editing") if self._asked_to_discard else _("Cancel"))
        self.discard_button.setVisible(self._asked_to_discard)
        if self._asked_to_discard:
            self.cancel_button.setFocus(Qt.FocusReason.OtherFocusReason)
        self.update_footer()
