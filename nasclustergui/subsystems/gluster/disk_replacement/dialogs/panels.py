"""The wizard's panels for a brick: its diagnosis, the stages of its replacement, and warnings about the
destination.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import IntEnum

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QGridLayout, QWidget

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count, format_percent, format_size
from nasclustergui.subsystems.gluster.dialogs.assessment import LayoutNote
from nasclustergui.subsystems.gluster.disk_replacement.meter import healed_fraction
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    BrickDiagnosis,
    BrickFault,
    BrickStorageState,
    DirectoryState,
)
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from nasclustergui.subsystems.gluster.disk_replacement.remedy import BrickRemedy
from nasclustergui.subsystems.gluster.disk_replacement.text import disk_status_label, disk_to_pull_text
from nasclustergui.subsystems.gluster.disk_replacement.validation import required_bytes
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Icon,
    Label,
    Meter,
    as_widget,
    col,
    row,
    state_icon,
    stretched,
)

# faults for which kernel messages are relevant
DISK_FAULTS = (BrickFault.DISK_ERRORS, BrickFault.READ_ONLY, BrickFault.NOT_MOUNTED)


class Stage(IntEnum):
    """The stages of a replacement, in order. FINISHED is not displayed."""

    DIAGNOSE = 0
    SELECT_LOCATION = 1
    REPLACE = 2
    HEAL = 3
    VERIFY = 4
    FINISHED = 5


def _current_stage(remedy: BrickRemedy, blocker: str) -> Stage:
    """Return the stage of a brick that has been diagnosed. `blocker` is what prevents a plan, or ""."""
    if remedy is BrickRemedy.NOTHING:
        return Stage.FINISHED
    if remedy is BrickRemedy.HEAL_AND_VERIFY:
        return Stage.HEAL
    return Stage.SELECT_LOCATION if blocker or remedy is BrickRemedy.UNMOUNT else Stage.REPLACE


def _diagnose_stage_text(findings: VolumeDiagnosis | None, diagnosis: BrickDiagnosis | None) -> str:
    if diagnosis:
        return diagnosis.brick
    return _("Select a brick.") if findings else _("Querying GlusterFS and the nodes.")


def _destination_text(remedy: BrickRemedy) -> str:
    return {
        BrickRemedy.RESTART: _("The old disk, with its existing data."),
        BrickRemedy.RESET_BRICK: _("The same path, on the new disk."),
        BrickRemedy.REPLACE_BRICK: _("Another disk."),
        BrickRemedy.HEAL_AND_VERIFY: _("The new brick is in place."),
        BrickRemedy.UNMOUNT: _("Swap the disk after this plan, then open this wizard again."),
        BrickRemedy.NOTHING: "",
    }[remedy]


def _replace_stage_text(remedy: BrickRemedy) -> str:
    if remedy is BrickRemedy.HEAL_AND_VERIFY:
        return ""
    if remedy is BrickRemedy.RESTART:
        return _("The plan starts the brick.")
    return _("The plan creates an empty directory and replaces the brick with it.")


def _heal_stage(volume: Volume, diagnosis: BrickDiagnosis) -> tuple[str, float | None]:
    """Return a description of the pending heals, and the fraction of its set's files that the brick holds."""
    known = [brick.heal_pending for brick in volume.brick_set_of(diagnosis.brick) if brick.heal_pending is not None]
    fraction = healed_fraction(volume, diagnosis.brick, volume.peak_heal_backlog)
    if not known:
        return _("The number of pending heals is unknown."), fraction
    n = max(known)
    text = ngettext("{n} entry is pending heal.", "{n} entries are pending heal.", n).format(n=format_count(n))
    if fraction is not None:
        text = _("{text} The disk holds {share} of its set's files.").format(
            text=text, share=format_percent(100 * fraction)
        )
    return text, fraction


def failing_disk_warning(diagnosis: BrickDiagnosis) -> str:
    """Return a warning if GlusterFS still reports a faulty brick as online, otherwise ""."""
    if not diagnosis.may_be_failing or diagnosis.fault is BrickFault.NODE_OFFLINE:
        return ""
    return _(
        "The disk may be failing. GlusterFS still reports the brick as online, but takes about 50 s to "
        "notice a dead disk."
    )


class ReplacementStages(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.setAccessibleName(_("Replacement progress"))
        self._lines: list[tuple[Icon, Label, Label, Meter]] = []
        rows = []
        for _stage in range(Stage.FINISHED):
            icon = Icon("circle", "text_muted", 18)
            title = Label("", "strong")
            text = Label("", "caption", "text_secondary", wrap=True)
            meter = Meter(0.0, "busy", 6)
            self._lines.append((icon, title, text, meter))
            rows.append(row(col(icon, FLEXIBLE_SPACE, gap=0), stretched(col(title, text, meter, gap=3)), gap=10))
        self.setLayout(col(*rows, FLEXIBLE_SPACE, gap=16))

    def show_stages(
        self,
        findings: VolumeDiagnosis | None,
        diagnosis: BrickDiagnosis | None,
        remedy: BrickRemedy,
        blocker: str,
        volume: Volume,
        diagnosis_error: str,
    ) -> None:
        """Update the stages. `blocker` is what prevents a plan, and `diagnosis_error` is why the diagnosis failed."""
        reached = _current_stage(remedy, blocker) if findings and diagnosis else Stage.DIAGNOSE
        heal_text = ""
        fraction = None
        if diagnosis is not None and reached is Stage.HEAL:
            heal_text, fraction = _heal_stage(volume, diagnosis)
        texts = (
            diagnosis_error or _diagnose_stage_text(findings, diagnosis),
            blocker or _destination_text(remedy),
            _replace_stage_text(remedy),
            heal_text,
            _("No heals are pending, and the brick has as many files as the others in its set."),
        )
        titles = (_("Diagnose"), _("Select location"), _("Replace"), _("Heal"), _("Verify"))
        done = ("circle-check", "ok", _("done"))
        current = ("circle-dot", "accent", _("now"))
        upcoming = ("circle", "text_muted", _("not started"))
        descriptions = []
        for stage, (title, text, (icon, head, line, meter)) in enumerate(zip(titles, texts, self._lines, strict=True)):
            if stage < reached:
                icon_name, colour, status = done
            elif stage == reached:
                icon_name, colour, status = current
            else:
                icon_name, colour, status = upcoming
            icon.set_icon(icon_name, colour)
            head.set_text(f"{stage + 1}  {title}")
            head.set_color_role("text_muted" if stage > reached else "text")
            line.set_text(text if stage <= reached or stage == Stage.VERIFY else "")
            line.setVisible(bool(line.text()))
            meter.setVisible(stage == Stage.HEAL and fraction is not None)
            if stage == Stage.HEAL and fraction is not None:
                meter.set_value(fraction)
            descriptions.append(f"{title}: {status}")
        self.setAccessibleDescription("; ".join(descriptions))


@dataclass(frozen=True)
class DestinationWarnings:
    """Warnings about a destination, and which risks must be accepted to use it (see `AcceptedRisks`)."""

    notes: tuple[LayoutNote, ...] = ()
    risky_placement: bool = False
    needs_rename: bool = False


def destination_warnings(
    volume: Volume,
    diagnosis: BrickDiagnosis,
    storage: BrickStorageState | None,
    disk: Disk | None = None,
    disks: Sequence[Disk] = (),
) -> DestinationWarnings:
    """Return the warnings for the brick's own path, or for `disk` if given. `storage` is None until it is
    inspected.
    """
    brick = next(brick for brick in volume.bricks if brick.name == diagnosis.brick)
    notes: list[LayoutNote] = []
    risky = False
    if disk is not None:
        others = [member for member in volume.brick_set_of(diagnosis.brick) if member is not brick]
        risky = disk.node in {brick.node_or_host for brick in others}
        notes += _sharing_notes(diagnosis.set_number, disk, others, disks, same_node=risky)
    need = required_bytes(volume, brick)
    if need is not None and storage is not None and storage.free is not None and storage.free < need:
        risky = True
        text = _("The disk has {free} free, but {required} may be needed")
        notes.append(LayoutNote("warn", text.format(free=format_size(storage.free), required=format_size(need))))
    needs_rename = storage is not None and storage.has_old_content
    if storage is not None and needs_rename:
        notes.append(LayoutNote("warn", _("{path} is not empty").format(path=storage.path)))
    return DestinationWarnings(tuple(notes), risky, needs_rename)


def _sharing_notes(
    number: int, disk: Disk, others: Sequence[Brick], disks: Sequence[Disk], same_node: bool
) -> Iterator[LayoutNote]:
    """Yield notes about shared nodes and racks within the set, and about other uses of the disk."""
    racks = {disk.node: disk.rack for disk in disks if disk.rack}
    same_rack = [brick.node for brick in others if disk.rack and racks.get(brick.node) == disk.rack]
    if same_node:
        yield LayoutNote("warn", _("Set {set} would have two bricks on {node}").format(set=number, node=disk.node))
    elif same_rack and len(set(racks.values())) > 1:
        text = _("{node} is in the same rack as {others}: {rack}")
        yield LayoutNote("info", text.format(node=disk.node, others=", ".join(same_rack), rack=disk.rack))
    if disk.warning:
        yield LayoutNote("warn", _("{disk}: {warning}").format(disk=disk.label, warning=disk.warning))
    if disk.used_by_volumes:
        text = _("Space and throughput are shared with {volumes}")
        yield LayoutNote("info", text.format(volumes=", ".join(disk.used_by_volumes)))


def disk_badge(diagnosis: BrickDiagnosis) -> tuple[str, str]:
    """Return the disk's status badge: a theme state and a label of at most 16 characters."""
    states = {
        BrickFault.NONE: DisplayState.OK,
        BrickFault.PROCESS_DOWN: DisplayState.OK,
        BrickFault.FULL: DisplayState.WARNING,
        BrickFault.EMPTY_DIRECTORY: DisplayState.INFO,
        BrickFault.DIRECTORY_MISSING: DisplayState.WARNING,
        BrickFault.FOREIGN_CONTENT: DisplayState.WARNING,
        BrickFault.READ_ONLY: DisplayState.CRITICAL,
        BrickFault.NOT_MOUNTED: DisplayState.CRITICAL,
        BrickFault.DISK_ERRORS: DisplayState.CRITICAL,
        BrickFault.NODE_OFFLINE: DisplayState.UNKNOWN,
        BrickFault.UNKNOWN: DisplayState.UNKNOWN,
    }
    return states[diagnosis.fault], disk_status_label(diagnosis.fault)


def _directory_text(storage: BrickStorageState, volume_id: str) -> str:
    if storage.directory_state is not DirectoryState.PRESENT:
        return {
            DirectoryState.ABSENT: _("missing"),
            DirectoryState.FILE: _("exists, but is not a directory"),
            DirectoryState.UNREADABLE: _("unreadable: {error}").format(error=storage.error),
        }.get(storage.directory_state, _("unknown"))
    if storage.volume_id:
        own = storage.volume_id == volume_id
        return (
            _("exists, marked as a brick of this volume") if own else _("exists, marked as a brick of another volume")
        )
    return _("exists, contains other files") if storage.entry_count else _("exists, empty")


class BrickDiagnosisPanel(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._icon = state_icon(DisplayState.INFO, 18)
        roles = ("warn", "text_secondary", "critical")  # for the warning, the advice and the only-copy note
        self.message_labels = [Label("", "strong", wrap=True), *(Label("", "body", role, wrap=True) for role in roles)]
        grid = QGridLayout()
        grid.setContentsMargins(0, 0, 0, 0)
        grid.setHorizontalSpacing(12)
        grid.setVerticalSpacing(4)
        grid.setColumnMinimumWidth(0, theme.px(84))
        grid.setColumnStretch(1, 1)
        names = (_("Directory"), _("Mount"), _("Disk space"), _("Old content"))
        self._values = [Label("", wrap=True) for _name in names]
        for n, name in enumerate(names):
            grid.addWidget(Label(name, "label", "text_secondary"), n, 0, Qt.AlignmentFlag.AlignTop)
            grid.addWidget(self._values[n], n, 1)
        title = _("Kernel messages about the disk")
        self.kernel_log = Label("", "mono", "text_secondary", wrap=True, selectable=True)
        self._kernel_box = as_widget(col(Label(title, "label", "text_secondary"), self.kernel_log, gap=4))
        head = row(col(self._icon, FLEXIBLE_SPACE, gap=0), stretched(col(*self.message_labels, gap=6)))
        self.setLayout(col(head, grid, self._kernel_box, FLEXIBLE_SPACE, gap=14))

    def show_brick(self, diagnosis: BrickDiagnosis, volume_id: str, only_copy_reason: str) -> None:
        """Show a brick. `only_copy_reason` is why it must not be removed, or ""."""
        storage = diagnosis.storage
        down = diagnosis.fault in (BrickFault.PROCESS_DOWN, BrickFault.FULL) and diagnosis.online is False
        self._icon.set_state(DisplayState.CRITICAL if down else disk_badge(diagnosis)[0])
        description = f"{diagnosis.description} {disk_to_pull_text(diagnosis)}".strip()
        texts = (description, failing_disk_warning(diagnosis), diagnosis.advice, only_copy_reason)
        for line, text in zip(self.message_labels, texts, strict=True):
            line.set_text(text)
            line.setVisible(bool(text))
        free = _("{free} of {size} free").format(free=format_size(storage.free), size=format_size(storage.size))
        known = storage.size is not None and not storage.error and diagnosis.fault is not BrickFault.NOT_MOUNTED
        kept = storage.has_old_content and diagnosis.fault is not BrickFault.NONE
        values = (
            f"{storage.path}: {_directory_text(storage, volume_id)}",
            _mount_text(storage),
            free if known else DASH,
            _("kept; nothing is deleted") if kept else DASH,
        )
        for value, text in zip(self._values, values, strict=True):
            value.set_text(text)
        lines = storage.kernel_messages if diagnosis.fault in DISK_FAULTS else ()
        self._kernel_box.setVisible(bool(lines))
        self.kernel_log.set_text("\n".join(lines))


def _mount_text(storage: BrickStorageState) -> str:
    mount = storage.mount
    if mount is None:
        return DASH
    text = _("{device} at {mount_point}, {filesystem}")
    text = text.format(device=mount.device, mount_point=mount.mount_point, filesystem=mount.filesystem)
    return _("{text}, read-only").format(text=text) if storage.read_only else text
