"""Problems with the disks, arrays and clocks of the nodes."""

from collections.abc import Iterator

from nasclustergui.cluster.disks.alerts import disk_problem_key, fault_title
from nasclustergui.cluster.nodes.machine.status_text import findings_text, skew_description
from nasclustergui.core.disks import find_mount_point
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import short_time
from nasclustergui.machines.details.compare import WORKSTATION, ClockSkew, clock_skews
from nasclustergui.machines.details.model import MachineDetails, MachineFacts, RaidArray
from nasclustergui.machines.details.smart import DiskFault, SmartData
from nasclustergui.machines.joining.model import ClockOffset
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeComponent


def machine_problems(state: ClusterState) -> tuple[Problem, ...]:
    """Return failing disks, degraded arrays and wrong clocks. Nodes that were never read are skipped."""
    problems: list[Problem] = []
    for name, reading in state.machine_details.items():
        for smart in reading.smart or ():
            problems.extend(_disk_problems(state, name, reading, smart))
        for array in reading.facts.raid_arrays if reading.facts is not None else ():
            problems.extend(_array_problems(name, array))
        if reading.facts is not None:
            problems.extend(_file_system_problems(state, name, reading.facts))
    return (*problems, *_clock_problems(state))


def machine_facts_by_node(state: ClusterState) -> dict[str, MachineFacts]:
    return {name: reading.facts for name, reading in state.machine_details.items() if reading.facts is not None}


def clock_offsets_by_node(state: ClusterState) -> dict[str, ClockOffset]:
    """Return the clocks of the online nodes."""
    online = {node.name for node in state.nodes.nodes if node.online}
    return {
        name: reading.clock
        for name, reading in state.machine_details.items()
        if reading.clock is not None and name in online
    }


def components_on_disk(
    state: ClusterState, node: str, facts: MachineFacts | None, device: str
) -> tuple[NodeComponent, ...]:
    """Return the node's components, such as bricks, whose data directory is on this disk."""
    disk = next((item for item in (facts.devices or () if facts else ()) if item.path == device), None)
    if facts is None or disk is None:
        return ()
    known = {item.mount for item in facts.filesystems or ()} | {
        mount for device in facts.devices or () for mount in device.mounts
    }
    return tuple(
        component
        for component in state.components_on(node)
        if component.path and find_mount_point(component.path, known) in disk.mounts
    )


def disk_errors(state: ClusterState, node: str) -> tuple[str, ...]:
    """Return the faults of the node's disks that the subsystems have noticed, each as a sentence."""
    return tuple(dict.fromkeys(component.disk_error for component in state.components_on(node) if component.disk_error))


def _file_system_problems(state: ClusterState, node: str, facts: MachineFacts) -> Iterator[Problem]:
    """Report the file systems that return errors, except those whose subsystem reports that itself."""
    failed = [item for item in facts.filesystems or () if item.has_io_errors]
    if not failed:
        return
    mounts = [item.mount for item in facts.filesystems or ()]
    reported = {find_mount_point(part.path, mounts) for part in state.components_on(node) if part.disk_error}
    for item in failed:
        if item.mount not in reported:
            yield Problem(
                key=f"nodes/{node}/file-system/{item.mount}",
                severity=Severity.WARN,
                title=_("{mount} on {node} returns I/O errors").format(mount=item.mount, node=node),
                text=_("The file system on {device} can be neither read nor written.").format(device=item.source),
                advice=(_("Read the kernel log, then repair the file system or replace the disk."),),
                action=_show_disks_action(node),
                subject=node,
                hidden_by_outage_of=node,
            )


def _disk_problems(state: ClusterState, node: str, reading: MachineDetails, smart: SmartData) -> Iterator[Problem]:
    fault = smart.fault
    if fault is None or smart.is_retired:
        return
    components = components_on_disk(state, node, reading.facts, smart.device)
    findings = findings_text(smart)
    identity = " ".join(filter(None, (smart.model, smart.serial)))
    text = join_sentences(
        findings[:1].upper() + findings[1:],
        _bricks_text(components),
        identity and _("Model and serial number: {disk}.").format(disk=identity),
    )
    if (node_state := state.nodes.node(node)) is not None and not node_state.online:
        text = join_sentences(text, _("Last read at {time}.").format(time=short_time(reading.smart_at)))
    yield Problem(
        key=disk_problem_key(node, smart.device),
        severity=Severity.CRITICAL if fault.is_critical else Severity.WARN,
        title=fault_title(fault, node, smart.device),
        text=text,
        advice=_missing_disk_advice(node, smart) if fault is DiskFault.MISSING else _disk_advice(components),
        action=_disk_action(node, components),
        subject=node,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS if components else Urgency.NORMAL,
    )


def _bricks_text(components: tuple[NodeComponent, ...]) -> str:
    if not components:
        return ""
    names = ", ".join(f"{component.path} ({component.belongs_to})" for component in components)
    return _("Bricks on this disk: {names}.").format(names=names)


def _missing_disk_advice(node: str, smart: SmartData) -> tuple[str, ...]:
    forget = _("If it was removed on purpose, forget it (“node disk forget {node} {serial}”).")
    return _("Check its cable and the kernel log, or replace it."), forget.format(node=node, serial=smart.serial)


def _disk_advice(components: tuple[NodeComponent, ...]) -> tuple[str, ...]:
    if components:
        return (_("Move its bricks to another disk while the other replicas are healthy."), _("Then replace the disk."))
    return (_("Replace the disk."),)


def _disk_action(node: str, components: tuple[NodeComponent, ...]) -> Action:
    """Return the repair action of an offline brick, else of the first movable one, else a link to the disks."""
    repairable = sorted(
        (component for component in components if component.repair_action),
        key=lambda component: component.row_severity != "critical",
    )
    return (repairable[0].repair_action if repairable else None) or _show_disks_action(node)


def _show_disks_action(node: str) -> Action:
    return Action("nodes.disks", node, _("Show disks"))


def _array_problems(node: str, array: RaidArray) -> Iterator[Problem]:
    is_faulty_zfs_pool = array.level == "zfs" and array.state not in ("ONLINE", "")
    is_failed_zfs_pool = is_faulty_zfs_pool and array.state != "DEGRADED"
    if is_failed_zfs_pool or array.state.startswith("inactive"):
        title = _("Array {array} on {node} is unavailable")
        advice = _("Check that all its disks are connected, and read the kernel log before you replace any.")
    elif array.missing_members or is_faulty_zfs_pool:
        title = _("Array {array} on {node} is degraded")
        advice = _("Find and replace the failed disk before another one fails.")
    else:
        return
    rebuild = _("Rebuild in progress: {progress}.").format(progress=array.progress) if array.progress else ""
    members = _("Member disks: {names}.").format(names=", ".join(array.members)) if array.members else ""
    key = f"nodes/{node}/array/{array.name}"
    yield Problem(
        key=key,
        severity=Severity.CRITICAL if is_failed_zfs_pool else Severity.WARN,  # An inactive MD array may be unused
        title=title.format(array=array.name, node=node),
        text=join_sentences(rebuild, members),
        advice=(advice,),
        action=_show_disks_action(node),
        subject=node,
    )


def _clock_problems(state: ClusterState) -> Iterator[Problem]:
    """Compare each clock with the majority, so that a wrong workstation clock does not flag every node."""
    clocks = clock_offsets_by_node(state)
    for skew in clock_skews(clocks) if clocks else ():
        if skew.is_excessive:
            yield _clock_problem(skew)


def _clock_problem(skew: ClockSkew) -> Problem:
    offset = skew_description(skew)
    if skew.name == WORKSTATION:
        title = _("The clock of this workstation is {offset}").format(offset=offset)
        text = _("The timestamps and elapsed times shown for the nodes are off by the same amount.")
    else:
        title = _("The clock of {node} is {offset}").format(node=skew.name, offset=offset)
        text = _("File and log timestamps are misleading, and leases and locks may expire too early or too late.")
    action = Action("nodes.software", skew.name, _("Show clock")) if skew.name != WORKSTATION else None
    advice = (_("Check that chrony or systemd-timesyncd is running and can reach its time server."),)
    return Problem(
        key=f"nodes/{skew.name or '@here'}/clock",
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=advice,
        action=action,
        subject=skew.name,
    )
