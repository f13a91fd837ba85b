"""The bar for selecting the resolution policy, with the buttons that propose a plan."""

from collections.abc import Sequence

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.split_brain.actions import ResolutionCounts
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.widgets.folding_row import FoldingRow
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, combo, row


class PolicyBar(QWidget):
    """Selects how split-brain entries are resolved.

    Signals:
        changed: The policy or the source brick has changed.
    """

    changed = Signal()

    def __init__(self, action_set: ActionSet) -> None:
        super().__init__()
        policies = (
            (_("Select…"), None),
            (_("Larger file"), ResolutionPolicy.BIGGER_FILE),
            (_("Most recently modified"), ResolutionPolicy.LATEST_MTIME),
            (_("Source brick"), ResolutionPolicy.SOURCE_BRICK),
        )
        self.policy_combo = combo(policies, _("Copy to keep"))
        self.bricks = combo((), _("Brick whose copy is kept"))
        self.bricks.hide()
        self.backup_checkbox = QCheckBox(_("Back up losing copies"))
        self.backup_checkbox.setChecked(True)
        self.backup_checkbox.setToolTip(
            _("Before they are overwritten, they are copied to a directory outside the bricks on their nodes.")
        )
        caption = Label(_("Copy to keep"), "label", "text_secondary")
        caption.setBuddy(self.policy_combo)
        self.resolve_selected_button = action_set.create_button("resolve-selected", small=True)
        self.resolve_all_button = action_set.create_button("resolve-all", small=True)
        choice = row(caption, self.policy_combo, self.bricks, FLEXIBLE_SPACE)
        buttons = row(FLEXIBLE_SPACE, self.backup_checkbox, self.resolve_selected_button, self.resolve_all_button)
        self.setLayout(row(FoldingRow(row(choice, buttons)), margins=(12, 4, 12, 8)))
        self.policy_combo.currentIndexChanged.connect(self._on_policy)
        self.bricks.currentIndexChanged.connect(lambda _index: self.changed.emit())

    @property
    def policy(self) -> ResolutionPolicy | None:
        """The selected policy, or None."""
        value = self.policy_combo.currentData()
        return ResolutionPolicy(value) if value else None

    @property
    def source_brick(self) -> str:
        """The selected source brick, or "" for other policies."""
        return str(self.bricks.currentData() or "") if self.policy is ResolutionPolicy.SOURCE_BRICK else ""

    def set_bricks(self, names: Sequence[str]) -> None:
        """Set the volume's bricks, keeping the selection."""
        if [self.bricks.itemData(i) for i in range(self.bricks.count())] == list(names):
            return
        current = self.bricks.currentData()
        self.bricks.blockSignals(True)
        self.bricks.clear()
        for name in names:
            self.bricks.addItem(name, name)
        self.bricks.setCurrentIndex(max(0, self.bricks.findData(current)))
        self.bricks.blockSignals(False)
        self.changed.emit()

    def show_counts(self, counts: ResolutionCounts) -> None:
        """Say on each button how many entries it resolves."""
        selected = counts.resolvable_selected
        text = ngettext("Resolve {n} selected…", "Resolve {n} selected…", selected).format(n=format_count(selected))
        self.resolve_selected_button.set_text(text if selected else _("Resolve selected…"))
        text = _("Resolve all {n}…").format(n=format_count(counts.resolvable_total))
        self.resolve_all_button.set_text(text if counts.resolvable_total else _("Resolve all…"))

    def _on_policy(self) -> None:
        self.bricks.setVisible(self.policy is ResolutionPolicy.SOURCE_BRICK)
        self.changed.emit()
