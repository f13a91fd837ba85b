"""The Disks tab: disks with their SMART data and file systems, and arrays."""

from nasclustergui.cluster.disks.objects import (
    disk_row_key,
    has_io_errors,
    mount_row_key,
    storage_path,
)
from nasclustergui.cluster.nodes.machine.health import components_on_disk, disk_errors
from nasclustergui.cluster.nodes.machine.status_text import findings_text, health_label, smart_unavailable_text
from nasclustergui.cluster.nodes.machine.widgets import TableWithNote, as_stale, number_cell
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.units import (
    DASH,
    NBSP,
    format_count,
    format_duration,
    format_percent,
    format_size,
    format_size_pair,
)
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.text import describe_contents, state_label
from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MachineFacts, MountedFileSystem, RaidArray
from nasclustergui.machines.details.smart import SmartData, SmartUnavailableReason
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.row_description import RowDescription
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme.states import DisplayState

HIGH_USAGE_PERCENT = 85.0  # a meter shows a warning from this level
_USED_COLUMN = 3
_EMPTY_SMART_CELLS = (EMPTY_CELL,) * 6


class DisksView(TableWithNote):
    """The table of disks. Its note reports failed disks and SMART problems."""

    def __init__(self) -> None:
        space_columns = [
            (_("Disk or file system"), STRETCH),
            (_("Status"), 204),
            (_("Size"), 88),
            (_("Used"), 120),
            (_("Inodes"), 90),
        ]
        counts = [(_("Reallocated"), 96), (_("Pending"), 76), (_("Unreadable"), 94)]
        smart = [*counts, (_("Wear"), 60), (_("Power-on"), 88), (_("Temp"), 60)]
        hide_below_width = {9: 1040, 4: 980, 8: 900}  # column number → the table width that it is meant for
        name = _("Disks and file systems")
        super().__init__(
            [*space_columns, *smart], right_aligned=(2, 5, 6, 7, 8, 9, 10), hide_below_width=hide_below_width, name=name
        )
        self.tree.columns.reserve_secondary_text_width = True
        self.survey: DiskSurvey | None = None
        self._general_note: tuple[str, str] = ("", "info")
        self.tree.current_row_changed.connect(lambda _key: self._update_note())

    def _update_note(self) -> None:
        """Show the general note, or else the selected disk's full status text, which does not fit in its cell."""
        row = self.tree.current_row()
        if self._general_note[0] or row is None or not row.key.startswith("disk/") or not row.cells[1].secondary_text:
            self.note.show_message(*self._general_note)
            return
        disk, status = row.cells[:2]
        self.note.show_message(
            f"{disk.text}: {status.secondary_text}", status.state if status.state in ("warn", "critical") else "info"
        )

    def describe_row(self, node: str, row: Row) -> RowDescription:
        """Describe a disk, an array or a file system. A file system on a known disk has no links of its own."""
        categories = {"disk": _("Disk"), "array": _("Array"), "mount": _("File system")}
        facts = [(_("Node"), node)]
        if isinstance(device := row.data, BlockDevice):
            facts += [(_("Device"), device.path), (_("Serial number"), device.serial)]
        category = categories[row.key.partition("/")[0]]
        return RowDescription(category, storage_path(node, row.key), facts, children_title=_("File systems"))

    def show_reading(self, state: ClusterState, node: NodeState, reading: MachineDetails, facts: MachineFacts) -> None:
        rows = disk_rows(state, node.name, facts, reading.smart)
        if self.survey is not None:
            rows = [_with_contents(row, self.survey) for row in rows]
        self.tree.update_rows(rows if node.online else list(map(as_stale, rows)))
        errors = disk_errors(state, node.name)
        self._general_note = (join_sentences(*errors), "critical") if errors else _general_note(facts, reading.smart)
        smartmontools = MissingPackages.named("smartmontools", nodes=[node.name])
        self.note.install_button.offer(smartmontools if _lacks_smartctl(reading.smart) and not errors else None)
        self._update_note()


def _with_contents(row: Row, survey: DiskSurvey) -> Row:
    """Return a disk's row with whether the disk is blank or in use. Other rows are returned unchanged."""
    device = survey.device_at_path(row.key.removeprefix("disk/"))
    if device is None:
        return row
    cells = list(row.cells)
    cells[_USED_COLUMN] = Cell(state_label(device.state), color_role="text_secondary", tip=describe_contents(device))
    return row._replace(cells=tuple(cells))


def _lacks_smartctl(smart: tuple[SmartData, ...] | None) -> bool:
    return any(item.unavailable_reason is SmartUnavailableReason.NOT_INSTALLED for item in smart or ())


def _general_note(facts: MachineFacts, smart: tuple[SmartData, ...] | None) -> tuple[str, str]:
    if _lacks_smartctl(smart):
        text = smart_unavailable_text(SmartUnavailableReason.NOT_INSTALLED)
        return text + " " + _("Install the smartmontools package to see disk health."), "warn"
    if "lsblk" in facts.unreadable_sections or "df" in facts.unreadable_sections:
        return _("Some disks or file systems could not be listed."), "warn"
    return "", "info"


def disk_rows(state: ClusterState, node: str, facts: MachineFacts, smart: tuple[SmartData, ...] | None) -> list[Row]:
    """Return the disks with their file systems as children, then arrays, then the remaining file systems."""
    smart_by_device = {item.device: item for item in smart or ()}
    fallback = smart_by_device.get("")  # without smartctl, one entry applies to all disks
    mounted = {item.mount: item for item in facts.filesystems or ()}
    rows = [
        _disk_row(state, node, facts, device=device, smart=smart_by_device.get(device.path, fallback), mounted=mounted)
        for device in facts.devices or ()
    ]
    rows += [_unlisted_disk_row(item) for item in smart or () if not item.is_block_device]
    rows += [_array_row(array) for array in facts.raid_arrays]
    placed = {mount for device in facts.devices or () for mount in device.mounts}
    rows += [_filesystem_row(item) for mount, item in mounted.items() if mount not in placed]
    return rows


def _disk_row(
    state: ClusterState,
    node: str,
    facts: MachineFacts,
    device: BlockDevice,
    smart: SmartData | None,
    mounted: dict[str, MountedFileSystem],
) -> Row:
    name = device.path.removeprefix("/dev/")
    volumes = ", ".join(dict.fromkeys(part.belongs_to for part in components_on_disk(state, node, facts, device.path)))
    model = device.model or (smart.model if smart else "")
    bricks = volumes and _("bricks of {volumes}").format(volumes=volumes)
    secondary_text = " · ".join(filter(None, (model, _disk_type(device), bricks)))
    serial = _("Serial number {serial}").format(serial=device.serial or (smart.serial if smart else "") or DASH)
    tip = "\n".join(filter(None, (device.path, secondary_text, serial)))
    name_cell = Cell(name, CellKind.NAME, "hard-drive", secondary_text, bold=True, tip=tip)
    cells = (
        name_cell,
        _io_errors_cell() if has_io_errors(device, facts) else _health_cell(smart),
        Cell(format_size(device.size), CellKind.NUMBER),
        EMPTY_CELL,
        EMPTY_CELL,
        *_smart_cells(smart),
    )
    children = tuple(_filesystem_row(mounted[mount]) for mount in device.mounts if mount in mounted)
    return Row(
        key=disk_row_key(device.path),
        cells=cells,
        children=children,
        sort_values=(name, None, device.size),
        data=device,
        initially_expanded=True,
    )


def _disk_type(device: BlockDevice) -> str:
    if device.transport == "nvme":
        return "NVMe"
    kind = {True: "HDD", False: "SSD", None: ""}[device.rotating]
    bus = {"sata": "SATA", "sas": "SAS", "usb": "USB", "ata": "ATA"}.get(device.transport, device.transport)
    virtual = device.path.startswith(("/dev/vd", "/dev/xvd"))
    return _("virtual") if virtual else " ".join(part for part in (bus, kind) if part)


def _health_cell(smart: SmartData | None) -> Cell:
    if smart is None:
        return Cell(DASH, color_role="text_muted")
    state, status_label = health_label(smart)
    symptoms = findings_text(smart)
    # already stated in the note above the table
    secondary_text = "" if smart.unavailable_reason is SmartUnavailableReason.NOT_INSTALLED else symptoms
    return Cell(
        status_label,
        CellKind.STATE,
        secondary_text=secondary_text,
        state=state,
        tip="\n".join(filter(None, (symptoms, smart.smartctl_message))),
    )


def _smart_cells(smart: SmartData | None) -> tuple[Cell, ...]:
    if smart is None:
        return _EMPTY_SMART_CELLS
    temperature = DASH if smart.celsius is None else f"{smart.celsius}{NBSP}°C"
    hours = format_duration(None if smart.hours is None else smart.hours * 3600)
    unreadable = smart.uncorrectable if smart.media_errors is None else smart.media_errors
    error_counts = (smart.reallocated, smart.pending, unreadable)
    return (
        *(number_cell(format_count(n), bool(n)) for n in error_counts),
        *map(number_cell, (format_percent(smart.wear), hours, temperature)),
    )


def _unlisted_disk_row(smart: SmartData) -> Row:
    """Return the row of a disk that the kernel does not list: it is behind a RAID controller, or missing."""
    _controller, _option, slot = smart.device.partition(" -d ")
    secondary_text = " · ".join(filter(None, (smart.model, _("behind the RAID controller") if slot else "")))
    text = slot or smart.device.removeprefix("/dev/")
    name = Cell(text, CellKind.NAME, "hard-drive", secondary_text, bold=True, tip=smart.device)
    return Row(
        disk_row_key(smart.device),
        (name, _health_cell(smart), number_cell(DASH), EMPTY_CELL, EMPTY_CELL, *_smart_cells(smart)),
        data=smart,
    )


def _array_row(array: RaidArray) -> Row:
    if array.missing_members:
        text = ngettext("{n} disk is missing", "{n} disks are missing", array.missing_members).format(
            n=array.missing_members
        )
        status = Cell(
            _("Degraded"), CellKind.STATE, secondary_text=array.progress or text, state=DisplayState.WARNING, tip=text
        )
    elif array.missing_members == 0 or array.state == "ONLINE":
        status_label, state = (_("Syncing"), "busy") if array.progress else (_("Healthy"), "ok")
        status = Cell(status_label, CellKind.STATE, secondary_text=array.progress, state=state)
    elif array.level == "zfs":
        status = Cell(array.state.capitalize(), CellKind.STATE, state=DisplayState.CRITICAL)
    else:
        status = Cell(_("Unknown"), CellKind.STATE, secondary_text=array.state, state=DisplayState.UNKNOWN)
    secondary_text = " · ".join(filter(None, (array.level, ", ".join(array.members))))
    cells = (
        Cell(array.name, CellKind.NAME, "layers", secondary_text, bold=True),
        status,
        EMPTY_CELL,
        EMPTY_CELL,
        EMPTY_CELL,
        *_EMPTY_SMART_CELLS,
    )
    return Row(f"array/{array.name}", cells)


def _io_errors_cell() -> Cell:
    return Cell(_("I/O errors"), CellKind.STATE, state=DisplayState.CRITICAL)


def _filesystem_status_cell(item: MountedFileSystem) -> Cell:
    if item.has_io_errors:
        return _io_errors_cell()
    if item.read_only:
        return Cell(_("Read-only"), CellKind.STATE, state=DisplayState.WARNING)
    if item.free == 0 or item.inodes_percent == 100:
        return Cell(_("Full") if item.free == 0 else _("No inodes left"), CellKind.STATE, state=DisplayState.WARNING)
    return Cell(DASH if item.read_only is None else _("Writable"), color_role="text_secondary")


def _filesystem_row(item: MountedFileSystem) -> Row:
    cells = (
        Cell(item.mount, CellKind.NAME, "database", f"{item.type} · {item.source}"),
        _filesystem_status_cell(item),
        Cell(format_size(item.size), CellKind.NUMBER),
        _usage_cell(item.used_percent, _usage_text(item)),
        _usage_cell(item.inodes_percent),
        *_EMPTY_SMART_CELLS,
    )
    return Row(mount_row_key(item.mount), cells, (), (item.mount, None, item.size))


def _usage_text(item: MountedFileSystem) -> str:
    if item.used is None or item.size is None or item.free is None:
        return ""
    used, total = format_size_pair(item.used, item.size)
    return _("{used} of {size}, {free} free").format(used=used, size=total, free=format_size(item.free))


def _usage_cell(value: float | None, tip: str = "") -> Cell:
    if value is None:
        return Cell(DASH, color_role="text_muted")
    text = format_percent(value) if value >= 1 or not value else "<" + NBSP + format_percent(1)
    return Cell(
        text,
        CellKind.METER,
        state="warn" if value >= HIGH_USAGE_PERCENT else "accent",
        bar_fraction=value / 100,
        tip=tip,
    )
