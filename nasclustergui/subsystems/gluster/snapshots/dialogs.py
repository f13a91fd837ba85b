"""Dialogs for creating, cloning and restoring snapshots, and for their limits."""

import re
from collections.abc import Callable, Sequence
from datetime import datetime

from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.dialogs.base import CompactPlanDialog
from nasclustergui.subsystems.gluster.snapshots.model import MAX_SNAPSHOTS, Snapshot, SnapshotConfig
from nasclustergui.subsystems.gluster.snapshots.plans import SnapshotConfigSpec
from nasclustergui.ui.widgets.parts import Field, Label, as_widget, col

TIMESTAMP_FORMAT = "%Y%m%d-%H%M"


def default_snapshot_name(volume: str, now: datetime | None = None) -> str:
    """Return a default name such as "data-20261123-1412": unique, sortable, and valid for gluster."""
    return f"{re.sub('[^A-Za-z0-9_-]', '-', volume)}-{(now or datetime.now()).strftime(TIMESTAMP_FORMAT)}"


class TakeSnapshotDialog(CompactPlanDialog):
    def __init__(
        self,
        volume: str,
        other_volumes: Sequence[str],
        plan_factory: Callable[[str, str, tuple[str, ...]], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`plan_factory` receives the name, the description and the volumes."""
        subtitle = _("A point-in-time copy of the volume's files. Nothing is interrupted.")
        super().__init__(_("Take a snapshot of {volume}").format(volume=volume), subtitle, profile, parent)
        self._volume = volume
        self.name = QLineEdit(default_snapshot_name(volume))
        self.description = QLineEdit(placeholderText=_("Purpose of this snapshot"))
        self.other_volume_boxes = {other: QCheckBox(other) for other in other_volumes}
        name = Field(_("Name"), self.name, _("Letters, digits, - and _. Must be unique in the pool."))
        self.fields = {"snapshot": name, "description": Field(_("Description (optional)"), self.description)}
        items: list[QWidget] = list(self.fields.values())
        if other_volumes:
            hint = _(
                "Each volume gets its own snapshot, one after another. The volume name is appended to the name above."
            )
            head = Label(_("Also snapshot these volumes"), "label", "text_secondary")
            items.append(
                as_widget(
                    col(head, *self.other_volume_boxes.values(), Label(hint, "caption", "text_muted", wrap=True), gap=4)
                )
            )
        self.set_form(
            items, lambda: plan_factory(self.name.text().strip(), self.description.text().strip(), self.volumes())
        )
        self.name.selectAll()
        self.name.setFocus()

    def volumes(self) -> tuple[str, ...]:
        return (self._volume, *(other for other, check in self.other_volume_boxes.items() if check.isChecked()))


class CloneSnapshotDialog(CompactPlanDialog):
    def __init__(
        self, snapshot: Snapshot, plan_factory: Callable[[str], Plan], profile: Profile | None, parent: QWidget
    ) -> None:
        subtitle = _("Creates a new, writable volume from the snapshot. The snapshot is kept.")
        super().__init__(_("Clone {snapshot}").format(snapshot=snapshot.name), subtitle, profile, parent)
        self.name = QLineEdit(f"{snapshot.volume}-clone")
        field = Field(_("Name of the new volume"), self.name, _("Letters, digits, - and _."))
        self.fields = {"name": field, "volume": field}
        self.set_form([field], lambda: plan_factory(self.name.text().strip()))
        self.name.selectAll()
        self.name.setFocus()


class RestoreSnapshotDialog(CompactPlanDialog):
    """Asks whether the current state should be saved as a snapshot before the restore."""

    def __init__(
        self,
        snapshot: Snapshot,
        backup_disabled_reason: str,
        plan_factory: Callable[[str], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`backup_disabled_reason` says why the current state cannot be saved, if so.

        `plan_factory` receives the new snapshot's name or "".
        """
        title = _("Restore {volume} from {snapshot}").format(volume=snapshot.volume, snapshot=snapshot.name)
        taken = short_time(snapshot.created_at) if snapshot.created_at is not None else _("an unknown time")
        subtitle = _("The volume is reverted to its state at {time}.").format(time=taken)
        super().__init__(title, subtitle, profile, parent)
        self.snapshot_first = QCheckBox(_("Take a snapshot of the current state first"))
        self.snapshot_first.setChecked(not backup_disabled_reason)
        self.snapshot_first.setEnabled(not backup_disabled_reason)
        self.name = QLineEdit(f"before-restore-{datetime.now().strftime(TIMESTAMP_FORMAT)}")
        field = Field(_("Snapshot name"), self.name, _("This snapshot lets you undo the restore."))
        self.fields = {"snapshot": field}
        self.snapshot_first.toggled.connect(field.setEnabled)
        field.setEnabled(not backup_disabled_reason)
        lost = _("The volume is stopped during the restore. Everything written to it since the snapshot is lost.")
        items: list[QWidget] = [Label(lost, wrap=True), self.snapshot_first, field]
        if backup_disabled_reason:
            text = _("The current state cannot be saved: {reason}").format(reason=backup_disabled_reason)
            items.append(Label(text, "body", "warn", wrap=True))
        self.set_form(items, lambda: plan_factory(self.name.text().strip() if self.snapshot_first.isChecked() else ""))


class SnapshotLimitsDialog(CompactPlanDialog):
    """Edits the snapshot limit of a volume, or the pool's settings if `volume` is ""."""

    def __init__(
        self,
        volume: str,
        config: SnapshotConfig,
        plan_factory: Callable[[SnapshotConfigSpec], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        title = _("Change snapshot limits of the pool")
        subtitle = _("These settings apply to all volumes. A volume can have its own, lower hard limit.")
        if volume:
            title = _("Change snapshot limits of {volume}").format(volume=volume)
            subtitle = _("The lower of this limit and the pool's limit applies.")
        super().__init__(title, subtitle, profile, parent)
        hard_limit = config.limits_by_volume[volume].hard if volume in config.limits_by_volume else config.hard_limit
        self.hard_limit = QSpinBox(minimum=1, maximum=MAX_SNAPSHOTS, value=hard_limit)
        self.soft_limit = QSpinBox(minimum=1, maximum=100, value=config.soft_percent, suffix="\u00a0%")
        self.auto_delete = QCheckBox(_("Delete the oldest snapshot when the soft limit is exceeded"))
        self.auto_delete.setChecked(config.auto_delete)
        self.activate_on_create = QCheckBox(_("Activate new snapshots immediately"))
        self.activate_on_create.setChecked(config.activate_on_create)
        hint = _("The pool allows {n}.").format(n=config.hard_limit) if volume else _("Gluster allows at most 256.")
        self.fields = {"hard_limit": Field(_("Hard limit (snapshots per volume)"), self.hard_limit, hint)}
        extra_widgets: list[QWidget] = []
        if not volume:
            hint = _("Above this level, gluster logs a warning.")
            self.fields["soft_percent"] = Field(_("Soft limit (share of the hard limit)"), self.soft_limit, hint)
            text = _("This applies to every volume and includes manually created snapshots.")
            warning = Label(text, "caption", "text_muted", wrap=True)
            extra_widgets = [as_widget(col(self.auto_delete, warning, gap=4)), self.activate_on_create]
        self.set_form([*self.fields.values(), *extra_widgets], lambda: plan_factory(self.spec(volume)))

    def spec(self, volume: str) -> SnapshotConfigSpec:
        if volume:
            return SnapshotConfigSpec(self.hard_limit.value())
        return SnapshotConfigSpec(
            self.hard_limit.value(),
            self.soft_limit.value(),
            self.auto_delete.isChecked(),
            self.activate_on_create.isChecked(),
        )
