"""The verdicts that the nodes publish about their disks, as Prometheus's alerts bring them. No I/O."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records
from nasclustergui.subsystems.monitoring.alerts.builtin.disks import DISK_PROBLEMS
from nasclustergui.subsystems.monitoring.model import Alert
from nasclustergui.subsystems.monitoring.subsystem import MONITORING

if TYPE_CHECKING:
    from nasclustergui.machines.details.smart import DiskFault


class SmartFault(NamedTuple):
    device: str
    serial: str
    fault: DiskFault


def disk_problem_key(node: str, device: str) -> str:
    return f"nodes/{node}/smart/{device}"


def fault_title(fault: DiskFault, node: str, device: str) -> str:
    from nasclustergui.machines.details.smart import DiskFault

    titles = {
        DiskFault.MISSING: _("Disk {disk} in {node} is missing"),
        DiskFault.SELF_ASSESSMENT: _("Disk {disk} in {node} is failing"),
        DiskFault.SELF_TEST: _("Disk {disk} in {node} has failed a self-test"),
        DiskFault.UNCORRECTED_ERRORS: _("Disk {disk} in {node} has uncorrectable errors"),
        DiskFault.UNCORRECTABLE_SECTORS: _("Disk {disk} in {node} has unreadable sectors"),
        DiskFault.PENDING_SECTORS: _("Disk {disk} in {node} has unreadable sectors"),
        DiskFault.NO_ANSWER: _("Disk {disk} in {node} is not responding"),
    }
    return titles[fault].format(disk=device.removeprefix("/dev/"), node=node)


def disk_alerts(state: ClusterState) -> list[Alert]:
    """Return the pending and firing alerts about the health of disks."""
    monitoring = state.state_of(MONITORING)
    rules = {name for name, record in builtin_records().items() if DISK_PROBLEMS in record.problems}
    return [alert for alert in (monitoring.alerts if monitoring else ()) if alert.rule in rules]


def unread_disk_problems(state: ClusterState) -> Iterator[Problem]:
    """Yield the faults of the nodes whose SMART data the application has not read itself, as in `status`."""
    read_nodes = {node for node, details in state.machine_details.items() if details.smart is not None}
    alerts = (alert for alert in disk_alerts(state) if alert.firing and alert.subject not in read_nodes)
    problems = sorted(map(_alert_problem, alerts), key=lambda problem: problem.severity)
    yield from {problem.key: problem for problem in problems}.values()


def smart_faults(state: ClusterState, node: str) -> list[SmartFault]:
    """Return the faults of the node's disks that have a serial number, the gravest of each disk last."""
    details = state.machine_details.get(node)
    if details is not None and details.smart is not None:
        in_use = (disk for disk in details.smart if not disk.is_retired)
        faults = [SmartFault(disk.device, disk.serial, disk.fault) for disk in in_use if disk.fault]
    else:
        alerts = (alert for alert in disk_alerts(state) if alert.firing and alert.subject == node)
        faults = sorted(map(_alert_fault, alerts), key=lambda each: each.fault.is_critical)
    return [fault for fault in faults if fault.serial]


def _alert_fault(alert: Alert) -> SmartFault:
    from nasclustergui.machines.details.smart import DiskFault

    labels = dict(alert.labels)
    # The smartd of release 1.1.0 has further causes.
    fault = next((each for each in DiskFault if each.value == labels.get("cause")), DiskFault.SELF_ASSESSMENT)
    return SmartFault(labels.get("device", ""), labels.get("disk", "").partition("S/N:")[2], fault)


def _alert_problem(alert: Alert) -> Problem:
    labels = dict(alert.labels)
    node = alert.subject
    device, _serial, fault = _alert_fault(alert)
    identity = _("Model and serial number: {disk}.").format(disk=labels["disk"]) if "disk" in labels else ""
    return Problem(
        key=disk_problem_key(node, device),
        severity=Severity.CRITICAL if fault.is_critical else Severity.WARN,
        title=fault_title(fault, node, device),
        text=join_sentences(identity, _("Reported by Prometheus.")),
        action=Action("nodes.disks", node, _("Show disks")),
        subject=node,
        since=alert.since,
    )
