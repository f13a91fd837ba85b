"""The dialog that removes bricks: whole sets after migrating their files, or one replica from every set."""

from collections.abc import Iterable
from dataclasses import dataclass

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QCheckBox, QRadioButton, QScrollArea, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import DASH, format_count, format_percent, format_size, format_size_pair
from nasclustergui.subsystems.gluster.bricks.removal import assess_space, validated_set_indices, without_sets
from nasclustergui.subsystems.gluster.bricks.replica_count import (
    replication_text,
    suggest_bricks_to_remove,
    why_not_reduce_replicas,
    with_reduced_replicas,
)
from nasclustergui.subsystems.gluster.dialogs.assessment import LayoutNote
from nasclustergui.subsystems.gluster.dialogs.base import FooterPlanDialog, PlanFactory
from nasclustergui.subsystems.gluster.dialogs.layout_summary import NoteList, SummaryTile
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.safety import Availability, worst_availability
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    ElidedLabel,
    Label,
    Panel,
    as_widget,
    button,
    col,
    row,
    stretched,
)

MARGINS = (12, 8, 12, 8)
SIZE = QSize(860, 680)


class SetRow(Panel):
    """The row of one set. Emits `toggled` when a check box changes.

    Attributes:
        check_boxes: The check boxes, keyed by the names of the bricks that each one selects.
    """

    toggled = Signal()

    def __init__(self, volume: Volume, set_index: int, per_brick: bool) -> None:
        """Create the row, with one check box per brick if `per_brick` is set and otherwise one for the set."""
        brick_set = volume.brick_sets[set_index]
        title = _("Set {n}").format(n=set_index + 1)
        self._space = Label("", "caption", "text_secondary")
        self._badge = Badge(DisplayState.OK, label="")
        if per_brick:
            self.check_boxes: dict[tuple[str, ...], QCheckBox] = {
                (brick.name,): _create_check_box(_brick_label(brick), brick.name) for brick in brick_set
            }
            head = row(Label(title, "strong"), self._badge, FLEXIBLE_SPACE, self._space, gap=8)
            body = col(head, row(*self.check_boxes.values(), FLEXIBLE_SPACE, gap=12), gap=4, margins=MARGINS)
        else:
            names = tuple(brick.name for brick in brick_set)
            set_check = _create_check_box(title, ", ".join(names))
            brick_labels = ElidedLabel(", ".join(map(_brick_label, brick_set)), "caption", "text_secondary")
            if volume.set_size == 1:
                set_check = _create_check_box(_brick_label(brick_set[0]), brick_set[0].name)
                brick_labels = ElidedLabel(brick_set[0].path, "mono", "text_muted", elide_middle=True)
            self.check_boxes = {names: set_check}
            body = col(
                row(set_check, self._badge, stretched(brick_labels, factor=100), FLEXIBLE_SPACE, self._space, gap=8),
                margins=MARGINS,
            )
        super().__init__(body, fill="inset", radius=8)
        for check in self.check_boxes.values():
            check.toggled.connect(self.toggled)
        self.show_volume(volume, set_index)

    def selected_bricks(self) -> tuple[str, ...]:
        return tuple(name for names, check in self.check_boxes.items() if check.isChecked() for name in names)

    def select_bricks(self, names: Iterable[str]) -> None:
        wanted = set(names)
        for brick_names, check in self.check_boxes.items():
            check.setChecked(not wanted.isdisjoint(brick_names))

    def show_volume(self, volume: Volume, set_index: int) -> None:
        """Show the set's current usage and status."""
        brick_set = volume.brick_sets[set_index]
        known = [
            (brick.used, brick.size)
            for brick in brick_set
            if brick.used is not None and brick.size is not None and not brick.arbiter
        ]
        text = _("usage unknown")
        if known:  # the usage of the fullest brick and the size of the smallest, scaled to the whole set
            most_used = max(used for used, _size in known)
            smallest = min(brick_size for _used, brick_size in known)
            part, total = format_size_pair(
                volume.data_bricks_per_set * most_used, volume.data_bricks_per_set * smallest
            )
            text = _("{used} of {total} used").format(used=part, total=total)
        self._space.set_text(text)
        state, status_text = _brick_set_badge(volume, brick_set)
        self._badge.set_state(state, status_text)
        self._badge.setVisible(bool(status_text))


class SetSelector(QScrollArea):
    """The list of set rows. Emits `changed` when the selection changes."""

    changed = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.setWidgetResizable(True)
        self.setFrameShape(QScrollArea.Shape.NoFrame)
        self.setAccessibleName(_("Volume sets"))
        self.rows: list[SetRow] = []
        self._rows_key: tuple[object, ...] = ()

    def show_volume(self, volume: Volume, per_brick: bool) -> None:
        """Update the rows. They are rebuilt only if the bricks or the mode changed, so the selection is kept."""
        shape = (per_brick, tuple(brick.name for brick in volume.bricks))
        if shape != self._rows_key:
            self._rows_key = shape
            self.rows = [SetRow(volume, n, per_brick) for n in range(len(volume.brick_sets))]
            for set_row in self.rows:
                set_row.toggled.connect(self.changed)
            self.setWidget(as_widget(col(*self.rows, FLEXIBLE_SPACE, gap=6)))
            self.viewport().setAutoFillBackground(False)
        for set_index, set_row in enumerate(self.rows):
            set_row.show_volume(volume, set_index)

    def selected_bricks(self) -> tuple[str, ...]:
        return tuple(name for set_row in self.rows for name in set_row.selected_bricks())

    def select_bricks(self, names: Iterable[str]) -> None:
        for set_row in self.rows:
            set_row.select_bricks(names)

    def restyle(self) -> None:
        self.updateGeometry()


def _create_check_box(text: str, tip: str) -> QCheckBox:
    check = QCheckBox(text)
    check.setToolTip(tip)
    check.setAccessibleDescription(tip)
    return check


def _brick_label(brick: Brick) -> str:
    parts = [part for part in brick.path.split("/") if part]
    disk = parts[-2] if len(parts) > 1 else "/".join(parts)
    text = f"{brick.node_or_host}  {disk}"
    return _("{brick} (arbiter)").format(brick=text) if brick.arbiter else text


def _brick_set_badge(volume: Volume, brick_set: tuple[Brick, ...]) -> tuple[str, str]:
    if volume.status is not VolumeStatus.STARTED:
        return DisplayState.STOPPED, _("Stopped")
    if offline := sum(brick.online is False for brick in brick_set):
        return DisplayState.CRITICAL, ngettext("Brick offline", "{n} bricks offline", offline).format(n=offline)
    if any(brick.online is None for brick in brick_set):
        return DisplayState.UNKNOWN, _("Unknown")
    waiting = max((brick.heal_pending or 0 for brick in brick_set), default=0)
    if waiting:
        return DisplayState.BUSY, ngettext("{n} pending heal", "{n} pending heal", waiting).format(
            n=format_count(waiting)
        )
    return "ok", ""


@dataclass(frozen=True)
class RemovalSpec:
    """The removal selected in the dialog.

    Attributes:
        bricks: The names of the bricks.
        reduces_replica_count: Whether replicas are removed from every set, rather than whole sets.
        force: Remove sets without migrating their files, or replicas even if they hold the only good copy.
    """

    volume: Volume
    bricks: tuple[str, ...]
    reduces_replica_count: bool = False
    force: bool = False


class RemoveBricksDialog(FooterPlanDialog):
    """Selects bricks to remove. `plan_factory` builds the plan and may raise NasError.

    Attributes:
        refusal: Why the selection can't be removed; "" if it can.
    """

    def __init__(self, volume: Volume, plan_factory: PlanFactory, profile: Profile | None, parent: QWidget) -> None:
        subtitle = _("Select the bricks to remove. You will see the exact commands before anything runs")
        super().__init__(
            title=_("Remove bricks from {name}").format(name=volume.name),
            description=subtitle,
            profile=profile,
            size=SIZE,
            parent=parent,
        )
        self.volume = volume
        self._plan_builder = plan_factory
        self._current_plan: Plan | None = None
        self._comparing = False
        self.refusal = ""
        self.sets_radio = QRadioButton(_("Whole sets: less capacity. Their files are first migrated to the other sets"))
        self.replicas_radio = QRadioButton(
            _("Replicas: less redundancy, same capacity. Bricks are removed from every set; nothing is migrated")
        )
        has_one_set = len(volume.brick_sets) < 2
        replica_blocker = why_not_reduce_replicas(volume)
        single_set_reason = _("The volume has only one set, so its files cannot be migrated.") if has_one_set else ""
        for radio, reason in ((self.sets_radio, single_set_reason), (self.replicas_radio, replica_blocker)):
            radio.setEnabled(not reason)
            radio.setToolTip(reason)
        (self.replicas_radio if has_one_set and not replica_blocker else self.sets_radio).setChecked(True)
        self.set_selector = SetSelector()
        self.suggest_button = button(_("Suggest bricks"), icon="combine", small=True)
        self.force_box = QCheckBox()
        self.usable_tile = SummaryTile(_("Usable afterwards"))
        self.migration_tile = SummaryTile(_("To migrate"))
        self.tolerance_tile = SummaryTile(_("Tolerates 1 node failure"))
        self.notes = NoteList()
        self._refusal_label = Label("", "body", "critical", wrap=True)
        heading = row(stretched(Label(_("Bricks to remove"), "heading")), self.suggest_button)
        tiles = row(stretched(self.usable_tile), stretched(self.migration_tile), stretched(self.tolerance_tile), gap=10)
        radios = col(self.sets_radio, self.replicas_radio, gap=6)
        parts = (radios, heading, stretched(self.set_selector), tiles, self.notes, self._refusal_label, self.force_box)
        self.set_body_and_footer(col(*parts, gap=12, margins=(24, 14, 24, 14)), self.create_footer())
        self.set_selector.changed.connect(self._on_selection_changed)
        self.suggest_button.clicked.connect(
            lambda: self.set_selector.select_bricks(suggest_bricks_to_remove(self.volume))
        )
        self.sets_radio.toggled.connect(self._on_mode_changed)
        self.force_box.toggled.connect(lambda _on: self.refresh())
        self.set_volume(volume)

    # ---- Called by the page

    def set_volume(self, volume: Volume) -> None:
        """Update the volume, keeping the selection."""
        self.volume = volume
        self.set_selector.show_volume(volume, self.replicas_radio.isChecked())
        self.suggest_button.setVisible(self.replicas_radio.isChecked())
        self.refresh()

    def set_checking_pending_heals(self, comparing: bool) -> None:
        """Set whether pending heals are being compared. No replica can be removed until that is finished."""
        self._comparing = comparing
        self.refresh()

    def spec(self, force: bool | None = None) -> RemovalSpec:
        forced = self.force_box.isChecked() if force is None else force
        return RemovalSpec(self.volume, self.set_selector.selected_bricks(), self.replicas_radio.isChecked(), forced)

    # ---- Display

    def _on_mode_changed(self) -> None:
        self.force_box.setChecked(False)
        self.set_volume(self.volume)

    def _on_selection_changed(self) -> None:
        if self.replicas_radio.isChecked():
            self.force_box.setChecked(False)
        self.refresh()

    def refresh(self) -> None:
        selected = self.set_selector.selected_bricks()
        waiting = self._comparing and self.replicas_radio.isChecked()
        self._current_plan, refusal_reason = self._try_plan(self.spec())
        self._show_force(refusal_reason)
        self._show_tiles()
        plan = self._current_plan
        self.notes.show_notes(
            [
                _consequence_note(consequence.severity, consequence.title, consequence.text)
                for consequence in plan.consequences
            ]
            if plan
            else ()
        )
        self.notes.setVisible(plan is not None)
        self.review_button.set_enabled(plan is not None, refusal_reason)
        self.refusal = refusal_reason if selected and plan is None else ""
        self._refusal_label.set_text(self.refusal)
        self._refusal_label.setVisible(bool(self.refusal))
        if not selected:
            self.show_hint(
                _("Select a set") if self.sets_radio.isChecked() else _("Select a brick in every set"), "info"
            )
        elif plan is None:
            self.show_hint(
                refusal_reason if waiting else _("This selection cannot be removed"), "info" if waiting else "critical"
            )
        else:
            self.show_hint(self.ready_text(), "ok")

    def _try_plan(self, spec: RemovalSpec) -> tuple[Plan | None, str]:
        if not spec.bricks:
            return None, _("Nothing is selected")
        if spec.reduces_replica_count and self._comparing:
            return None, _("Comparing the pending heals on all bricks…")
        try:
            return self._plan_builder(spec), ""
        except NasError as error:
            return None, join_sentences(str(error), error.hint)

    def _show_force(self, refusal_reason: str) -> None:
        """Show the force option: always for whole sets, and for replicas only if the plan is refused because a brick
        holds the only good copy of a file.
        """
        self.force_box.setText(_("Do not migrate the files (“force”): clients lose them"))
        force_helps = True
        if self.replicas_radio.isChecked():
            self.force_box.setText(_("Remove them anyway: data without another good copy is lost"))
            force_helps = bool(refusal_reason) and self._try_plan(self.spec(force=True))[0] is not None
        self.force_box.setVisible(force_helps or self.force_box.isChecked())

    def _show_tiles(self) -> None:
        after = self._volume_after()
        if after is None:
            for tile in (self.usable_tile, self.migration_tile, self.tolerance_tile):
                tile.set_content(DASH, unit="", footer="")
            return
        self._show_usable(after)
        self._show_migration()
        availability = worst_availability(after, failed_node_count=1)
        if availability is Availability.FULL:
            self.tolerance_tile.set_content(_("Yes"), unit="", footer=_("reads and writes continue"), state="ok")
        else:
            lost = (
                _("access depends on one node")
                if availability is Availability.NONE
                else _("some files become inaccessible")
            )
            self.tolerance_tile.set_content(_("No"), unit="", footer=lost, state="warn")

    def _volume_after(self) -> Volume | None:
        """Return the volume as it would be after the removal, or None if the selection is invalid."""
        spec = self.spec()
        try:
            if spec.reduces_replica_count:
                return with_reduced_replicas(self.volume, spec.bricks)
            return without_sets(self.volume, validated_set_indices(self.volume, spec.bricks))
        except NasError:
            return None

    def _show_usable(self, after: Volume) -> None:
        before = self.volume.usable_bytes
        usable = after.usable_bytes
        free = self.volume.available_bytes
        if usable is None:
            self.usable_tile.set_content(DASH, unit="", footer=_("sizes unknown"))
            return
        unit = (
            _("instead of {size}").format(size=format_size(before)) if before is not None and before != usable else ""
        )
        foot = ""
        state = ""
        if before is not None and free is not None and usable:
            used_fraction = (before - free) / usable
            foot = _("{percent} used").format(percent=format_percent(100 * used_fraction))
            if used_fraction > 1:
                state = DisplayState.CRITICAL
            elif used_fraction > 0.9:
                state = DisplayState.WARNING
            else:
                state = DisplayState.OK
        self.usable_tile.set_content(format_size(usable), unit, foot, state)

    def _show_migration(self) -> None:
        spec = self.spec()
        if spec.reduces_replica_count or spec.force:
            text = _("the files are not migrated")
            if spec.reduces_replica_count:
                text = _("every file keeps {kind}").format(
                    kind=replication_text(with_reduced_replicas(self.volume, spec.bricks))
                )
            self.migration_tile.set_content(
                _("Nothing"), unit="", footer=text, state="" if spec.reduces_replica_count else "critical"
            )
            return
        space = assess_space(self.volume, validated_set_indices(self.volume, spec.bricks))
        if space.needed_bytes is None or space.free_bytes is None:
            self.migration_tile.set_content(DASH, unit="", footer=_("sizes unknown"))
            return
        foot = _("the other sets can take {size}").format(size=format_size(space.free_bytes))
        self.migration_tile.set_content(
            format_size(space.needed_bytes), unit="", footer=foot, state="ok" if space.fits else "critical"
        )

    def make_plan(self) -> Plan:
        assert self._current_plan is not None
        return self._current_plan


def _consequence_note(severity: Severity, title: str, text: str) -> LayoutNote:
    """Convert a consequence to a short note. The plan dialog shows the full text."""
    state = {Severity.CRITICAL: "critical", Severity.WARN: "warn"}.get(severity, "info")
    return LayoutNote(state, join_sentences(title, text) if text and state != "info" else title)
