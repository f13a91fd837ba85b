"""Dialogs that add bricks to an existing volume: whole sets, more replicas or an arbiter."""

from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec, replication_text
from nasclustergui.subsystems.gluster.dialogs.assessment import needs_force
from nasclustergui.subsystems.gluster.dialogs.base import PlanFactory
from nasclustergui.subsystems.gluster.dialogs.blank_disks import preselect_thin_lvm
from nasclustergui.subsystems.gluster.dialogs.brick_layout import BrickLayoutDialog, BrickLocations
from nasclustergui.subsystems.gluster.dialogs.draft import BrickSetShape, LayoutDraft, ReplicaDraft
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.layout import LayoutItem
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, col, combo, fixed_space, row, set_invalid, stretched

MAX_ADDED_REPLICAS = 3  # the largest number of additional replicas that is offered


class _AddBricksBase(BrickLayoutDialog):
    """Base class of the dialogs that add bricks to an existing volume."""

    def _directory_field(self, name: str) -> Field:
        self.field = QLineEdit(name)
        self.field.setFixedWidth(theme.px(220))
        self.field.textChanged.connect(self._on_changed)
        return Field(_("Directory on each disk"), self.field)

    def _build_layout(self, heading: str, *form: LayoutItem) -> None:
        body = row(self._disk_card(), stretched(self._sets_column(heading)), gap=16)
        self.set_body_and_footer(
            col(row(*form, FLEXIBLE_SPACE), stretched(body), gap=12, margins=(24, 14, 24, 14)),
            self.create_footer(self.discard_button),
        )
        self.refresh()
        self.disk_tree.setFocus()

    def refresh(self) -> None:
        set_invalid(self.field, bool(self.path_error()))
        super().refresh()

    def directory(self) -> str:
        return self.field.text().strip()

    def bricks(self) -> BrickLocations:
        """Return the new bricks, with a number appended to a path that is already a brick on that disk."""
        return tuple((disk, self._unused_path(disk.node, path)) for disk, path in super().bricks())

    def _unused_path(self, node: str, path: str) -> str:
        candidate = path
        number = 2
        while f"{node}:{candidate}" in self._existing_bricks:
            candidate = f"{path}-{number}"
            number += 1
        return candidate


class AddBricksDialog(_AddBricksBase):
    """Adds whole sets to a volume. The `rebalance_box` check box starts a rebalance afterwards."""

    def __init__(self, volume: Volume, plan_factory: PlanFactory, profile: Profile | None, parent: QWidget) -> None:
        subtitle = _("Add whole sets of the same type. Existing files stay in place until a rebalance")
        draft = LayoutDraft(BrickSetShape(volume.type, volume.set_size, volume.redundancy), len(volume.brick_sets) + 1)
        title = _("Add bricks to volume {name}").format(name=volume.name)
        super().__init__(
            title=title, description=subtitle, draft=draft, plan_factory=plan_factory, profile=profile, parent=parent
        )
        self.volume = volume
        preselect_thin_lvm(self.thin_box, volume)
        started = volume.status is VolumeStatus.STARTED
        self.rebalance_box = QCheckBox(_("Rebalance afterwards to spread files across the new bricks"))
        self.rebalance_box.setChecked(started)
        self.rebalance_box.setEnabled(started)
        heading = _("New bricks") if volume.type is VolumeType.DISTRIBUTE else _("New sets")
        checks = col(FLEXIBLE_SPACE, self.rebalance_box, self.set_aside_box, self.force_box, gap=4)
        self._build_layout(heading, self._directory_field(volume.name), 16, checks)


def replica_choices(volume: Volume) -> list[tuple[str, ReplicaSpec]]:
    """Return the possible replica layouts with their labels, the recommended one first."""
    n = volume.replica
    specs = [ReplicaSpec(n + added) for added in range(1, MAX_ADDED_REPLICAS + 1)]
    if n == 1:
        specs = [specs[1], specs[0], *specs[2:]]  # offer three replicas before two, which are prone to split-brain
    labelled = [(ngettext("{n} replica", "{n} replicas", spec.replica).format(n=spec.replica), spec) for spec in specs]
    if n == 2 and not volume.arbiter:
        labelled.insert(1, (_("2 replicas and an arbiter"), ReplicaSpec(replica=3, arbiter=1)))
    return labelled


class IncreaseReplicasDialog(_AddBricksBase):
    draft: ReplicaDraft

    def __init__(self, volume: Volume, plan_factory: PlanFactory, profile: Profile | None, parent: QWidget) -> None:
        subtitle = _("All files are copied to the new bricks, which add redundancy once that is done")
        options = replica_choices(volume)
        _label, recommended = options[0]
        draft = ReplicaDraft(volume, recommended)
        title = _("Increase the replica count of volume {name}").format(name=volume.name)
        super().__init__(
            title=title, description=subtitle, draft=draft, plan_factory=plan_factory, profile=profile, parent=parent
        )
        self.volume = volume
        preselect_thin_lvm(self.thin_box, volume)
        self.layout_box = combo(options)
        self.layout_box.currentIndexChanged.connect(self._on_layout_changed)
        kind_field = Field(_("New layout (now: {kind})").format(kind=replication_text(volume)), self.layout_box)
        field = self._directory_field(volume.name)
        self._build_layout(
            _("Volume sets"), kind_field, 16, field, 16, col(FLEXIBLE_SPACE, self.set_aside_box, fixed_space(6))
        )

    def selected_spec(self) -> ReplicaSpec:
        spec = self.layout_box.currentData()
        assert isinstance(spec, ReplicaSpec)
        return spec

    def _on_layout_changed(self) -> None:
        self.draft.set_replica_count(self.selected_spec())
        self._on_changed()

    def is_forced(self) -> bool:
        """Return whether a set has two bricks on one node. Old directories are never reused here."""
        return needs_force(self.draft)
