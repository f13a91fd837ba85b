"""The commands `node show`, `node versions` and `node clock`."""

from argparse import Namespace
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Any

from nasclustergui.cluster.disks.objects import disk_status
from nasclustergui.cluster.nodes.cli.common import report_node_errors, require_known_nodes
from nasclustergui.cluster.nodes.machine import status_text
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.units import DASH, format_count, format_duration, format_percent, format_size
from nasclustergui.machines.details.compare import WORKSTATION, clock_skews, compare_versions, newer_kernel
from nasclustergui.machines.details.model import AvailableUpdates, BlockDevice, MachineDetails, MachineFacts
from nasclustergui.machines.details.network import mtu_differences
from nasclustergui.machines.details.smart import DiskHealth, SmartData
from nasclustergui.session.session import Session

CONNECT_TIMEOUT = 8.0
TableRows = list[tuple[str, ...]]  # table rows, starting with the header


def show(session: Session, options: Namespace) -> Exit:
    """Print the details of one node. Return FAILED if one of its disks is failing, missing or returns I/O errors."""
    name = options.name
    require_known_nodes(session, [name], field="name")
    machines = session.nodes_manager.inspector

    def read(job: Job) -> MachineDetails:
        session.nodes.connect_all(wait=CONNECT_TIMEOUT)
        machines.read_facts(name, job)
        machines.read_smart(name, job)
        machines.read_updates(name, job)
        return machines.cached_details(name) or MachineDetails()

    reading = run_without_progress("show", read)
    if options.json:
        print_json(_reading_data(name, reading))
    else:
        _print_reading(reading)
    is_failing = any(smart.health is DiskHealth.FAILING for smart in reading.smart or ())
    has_io_errors = any(item.has_io_errors for item in (reading.facts or MachineFacts()).filesystems or ())
    return Exit.FAILED if is_failing or has_io_errors else Exit.OK


def versions(session: Session, options: Namespace) -> Exit:
    """Print one line per program and version, mismatches first."""
    readings, errors = _read_all_nodes(session, session.nodes_manager.inspector.read_facts)
    facts = {name: reading.facts for name, reading in readings.items() if reading.facts is not None}
    programs = sorted(compare_versions(facts), key=lambda item: not item.differs)
    if options.json:
        data = [
            {"program": item.name, "differs": item.differs, "versions": _as_json_lists(item.nodes_by_version)}
            for item in programs
        ]
        print_json({"versions": data, "mtu": _mtu_data(facts), "errors": errors})
    else:
        lines: TableRows = [(_("Program"), _("Version"), _("Nodes"), "")]
        for item in programs:
            for version, nodes in item.nodes_by_version.items():
                text = _("mismatch") if item.differs else ""
                lines.append(
                    (status_text.program_label(item.name), version or _("not installed"), ", ".join(nodes), text)
                )
        print_table(lines)
    return report_node_errors(errors, options)


def clocks(session: Session, options: Namespace) -> Exit:
    """Print one line per clock. Return FAILED if one is certainly off by more than half a second."""
    readings, errors = _read_all_nodes(session, session.nodes_manager.inspector.read_clock)
    by_node = {name: reading.clock for name, reading in readings.items() if reading.clock is not None}
    offsets = clock_skews(by_node)
    if options.json:
        rows = [
            {
                "clock": item.name or None,
                "seconds": item.seconds_ahead,
                "uncertainty": item.uncertainty,
                "wrong": item.is_excessive,
            }
            for item in offsets
        ]
        workstation_offsets = {
            name: {"seconds": clock.seconds_ahead, "uncertainty": clock.uncertainty} for name, clock in by_node.items()
        }
        print_json({"against_most": rows, "against_workstation": workstation_offsets, "errors": errors})
    else:
        lines: TableRows = [(_("Clock"), _("Offset from this workstation"), _("Offset from the majority"), "")]
        for item in offsets:
            local_offset = DASH if item.name == WORKSTATION else status_text.clock_offset_text(by_node[item.name])
            name = item.name or _("this workstation")
            lines.append(
                (
                    name,
                    local_offset,
                    status_text.offset_text(item.seconds_ahead, item.uncertainty),
                    _("skewed") if item.is_excessive else "",
                )
            )
        print_table(lines)
    any_skewed = any(item.is_excessive for item in offsets)
    return Exit.FAILED if any_skewed else report_node_errors(errors, options)


def _as_json_lists(nodes_by_value: Mapping[Any, Iterable[str]]) -> dict[str, list[str]]:
    return {str(value): list(nodes) for value, nodes in nodes_by_value.items()}


def _read_all_nodes(
    session: Session, read_node: Callable[[str, Job], None]
) -> tuple[dict[str, MachineDetails], dict[str, str]]:
    """Return the details of all nodes, and the errors of those that could not be read."""
    machines = session.nodes_manager.inspector

    def read(job: Job) -> dict[str, str]:
        session.nodes.connect_all(wait=CONNECT_TIMEOUT)
        answers = gather_outcomes({name: partial(read_node, name) for name in session.nodes}, job)
        return {name: str(answer) for name, answer in answers.items() if isinstance(answer, NasError)}

    errors = run_without_progress("machines", read)
    latest = {name: machines.cached_details(name) for name in session.nodes if name not in errors}
    return {name: reading for name, reading in latest.items() if reading is not None}, errors


def _mtu_data(facts: dict[str, MachineFacts]) -> dict[str, dict[str, list[str]]]:
    known = {name: node_facts.interfaces for name, node_facts in facts.items() if node_facts.interfaces is not None}
    differences = mtu_differences(known)
    return {network: _as_json_lists(nodes_by_value) for network, nodes_by_value in differences.items()}


def _reading_data(name: str, reading: MachineDetails) -> dict[str, Any]:
    facts = reading.facts or MachineFacts()
    updates = reading.updates or AvailableUpdates()
    return {
        "name": name,
        "read_at": reading.facts_at,
        **{key: value for key, value in to_json_data(facts).items() if key != "missing"},
        "not_read": list(facts.unreadable_sections),
        "newer_kernel": newer_kernel(facts.software) or None,
        "smart": [to_json_data(smart) | {"health": smart.health.value} for smart in reading.smart or ()],
        "updates": to_json_data(updates) | {"security": updates.security_count, "lists_age": updates.package_lists_age},
        "clock": None
        if reading.clock is None
        else {
            "seconds": reading.clock.seconds_ahead,
            "uncertainty": reading.clock.uncertainty,
            "read_at": reading.clock_at,
        },
        "asked_at": wall_time(),
    }


def _print_reading(reading: MachineDetails) -> None:
    facts = reading.facts or MachineFacts()
    print_table(_overview_rows(facts, reading))
    if facts.devices or any(smart.device for smart in reading.smart or ()):
        print_line()
        print_table(_disk_rows(facts, reading.smart or ()))
    if facts.filesystems:
        print_line()
        print_table(_filesystem_rows(facts))
    for array in facts.raid_arrays:
        missing_members = DASH if array.missing_members is None else str(array.missing_members)
        text = _("Array {name}: {level} {state}, disks missing: {missing} {progress}").format(
            name=array.name, level=array.level, state=array.state, missing=missing_members, progress=array.progress
        )
        print_line(text.rstrip())
    if facts.interfaces:
        print_line()
        print_table(_interface_rows(facts))
    if facts.unreadable_sections:
        print_stderr(_("Not reported by the node: {parts}").format(parts=", ".join(facts.unreadable_sections)))


def _overview_rows(facts: MachineFacts, reading: MachineDetails) -> TableRows:
    hardware = facts.hardware
    software = facts.software
    model = " ".join(part for part in (hardware.vendor, hardware.product) if part)
    units = DASH if software.failed_units is None else ", ".join(software.failed_units) or _("None")
    hottest = max((sensor.celsius for sensor in hardware.sensors), default=None)
    return [
        (_("Machine"), f"{model or DASH}, {status_text.machine_type_text(hardware)}"),
        (_("Serial number"), hardware.serial or DASH),
        (_("CPU model"), hardware.cpu or DASH),
        (_("Memory"), format_size(hardware.memory)),
        (_("Hottest sensor"), DASH if hottest is None else f"{hottest:.0f} °C"),
        (_("System"), software.os_name or DASH),
        (_("Kernel"), software.kernel or DASH),
        (_("Reboot"), status_text.reboot_text_and_state(facts)[0]),
        (_("Updates"), status_text.updates_text_and_state(reading.updates)[0]),
        (_("Package lists"), status_text.package_lists_text(reading.updates)),
        (_("Outdated processes"), ", ".join(software.outdated_programs) or _("None found")),
        (_("Failed units"), units),
        (_("Clock"), status_text.clock_offset_text(reading.clock)),
        (_("Time service"), status_text.time_service_text(facts.time_sync)),
    ]


def _disk_rows(facts: MachineFacts, smart: tuple[SmartData, ...]) -> TableRows:
    by_device = {item.device: item for item in smart}
    first = (_("Disk"), _("Model"), _("Serial number"), _("Size"), _("Status"), _("Wear"), _("Power-on"), _("Note"))
    lines: TableRows = [first]
    for device in facts.devices or ():
        disk_smart = by_device.pop(device.path, by_device.get("", SmartData(device.path)))
        lines.append(_disk_row(device, facts, disk_smart))
    lines += [_disk_row(BlockDevice(name), facts, item) for name, item in by_device.items() if name]
    return lines


def _disk_row(device: BlockDevice, facts: MachineFacts, smart: SmartData) -> tuple[str, ...]:
    hours = DASH if smart.hours is None else format_duration(smart.hours * 3600)
    wear = DASH if smart.wear is None else format_percent(smart.wear)
    _theme_state, status = disk_status(device, facts, smart)
    model = device.model or smart.model or DASH
    serial = device.serial or smart.serial or DASH
    return device.path, model, serial, format_size(device.size), status, wear, hours, status_text.findings_text(smart)


def _filesystem_rows(facts: MachineFacts) -> TableRows:
    lines: TableRows = [(_("File system"), _("Type"), _("Size"), _("Used"), _("Inodes used"), _("Note"))]
    for item in facts.filesystems or ():
        remark = _("read-only") if item.read_only else ""
        if item.has_io_errors:
            remark = _("I/O errors")
        used = format_percent(item.used_percent)
        inodes = format_percent(item.inodes_percent)
        lines.append((item.mount, item.type, format_size(item.size), used, inodes, remark))
    return lines


def _interface_rows(facts: MachineFacts) -> TableRows:
    lines: TableRows = [(_("Interface"), _("Status"), _("MTU"), _("Speed"), _("Addresses"), _("Errors"), _("Dropped"))]
    for item in facts.interfaces or ():
        state = {True: _("Up"), False: _("Down"), None: DASH}[item.up]
        mtu = DASH if item.mtu is None else str(item.mtu)
        speed = DASH if item.speed_mbps is None else f"{item.speed_mbps} Mbit/s"
        addresses = ", ".join(item.addresses) or DASH
        lines.append((item.name, state, mtu, speed, addresses, format_count(item.errors), format_count(item.dropped)))
    return lines
