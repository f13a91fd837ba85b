"""Checks of a machine's distribution, services, clock and size. No I/O."""

from collections.abc import Iterator, Sequence
from statistics import mode

from nasclustergui.cluster.membership.join.checks import CLOCK_SKEW_CRITICAL_SECONDS, CLOCK_SKEW_WARNING_SECONDS
from nasclustergui.cluster.setup.checks.failover import check_holder, check_osd_memory
from nasclustergui.cluster.setup.checks.model import CheckResult, MachineSurvey
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.units import format_decimal, format_size
from nasclustergui.machines.heartbeat.files import UNIT as HEARTBEAT_UNIT

TESTED_RELEASE = ("debian", "13")
RECOMMENDED_CORES = 4
RECOMMENDED_MEMORY = 7 << 30  # What the kernel and the firmware leave of 8 GB.
RECOMMENDED_FREE_SPACE = 10 << 30
REQUIRED_FREE_SPACE = 400 << 20  # For the packages and etcd's write-ahead log.
_INSPECTED_UNITS = ("glusterd", "etcd", HEARTBEAT_UNIT)


def check_distribution(
    description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    name = machine.inspection.os_name or _("Unknown")
    if not machine.tools >= {"systemd", "apt-get"}:
        text = _("{system} is not supported: the setup needs systemd and apt").format(system=name)
        yield CheckResult(Severity.CRITICAL, text, _("Install Debian 13."))
    elif _release(machine) != TESTED_RELEASE:
        text = _("The setup has not been tested on {system}").format(system=name)
        yield CheckResult(
            Severity.WARN, text, _("Make sure that its repositories have GlusterFS and etcd, or install Debian 13.")
        )
    if not machine.tools >= {"ip", "ss"}:
        yield CheckResult(
            Severity.CRITICAL, _("The commands ip and ss are missing"), _("Install the iproute2 package.")
        )
    if _release(machine) != mode(map(_release, (machine, *others))):
        text = _("The machine runs {system}, unlike most others").format(system=name)
        yield CheckResult(
            Severity.WARN,
            text,
            _("Install the same release everywhere, so that GlusterFS and etcd have the same version."),
        )
    yield from check_holder(description, machine)
    yield from _check_units(description, machine)
    yield CheckResult(Severity.OK, name)


def _check_units(description: ClusterDescription, machine: MachineSurvey) -> Iterator[CheckResult]:
    """Warn of services that the setup could not start, and of stopped ones that it will not start again."""
    role = description.machine(machine.name).role
    has_balancer = bool(description.services.virtual_ip) and role is NodeRole.MANAGER
    uses_gluster = description.uses_gluster and not machine.has_failover_volume
    is_needed = {
        "glusterd": uses_gluster and role is not NodeRole.COMPUTE_ONLY,
        "etcd": role is NodeRole.MANAGER,
        HEARTBEAT_UNIT: True,
        "systemd-timesyncd": "ntp" not in machine.tools,
        "haproxy": has_balancer,
        "keepalived": has_balancer,
        "docker": description.services.swarm,
    }
    for unit in filter(is_needed.get, is_needed):
        if unit in machine.masked_units:
            text = _("{unit} is masked, so it cannot be started").format(unit=unit)
            yield CheckResult(Severity.WARN, text, _("Run: systemctl unmask {unit}").format(unit=unit))
        elif machine.is_set_up and unit in _INSPECTED_UNITS and not machine.inspection.is_unit_active(unit):
            remedy = _("The setup does not start it again. See “systemctl status {unit}”.").format(unit=unit)
            yield CheckResult(Severity.WARN, _("{unit} is not running").format(unit=unit), remedy)


def _release(machine: MachineSurvey) -> tuple[str, str]:
    return machine.distribution, machine.inspection.os_version


def check_clock(
    _description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    """Compare the clock with that of this workstation, which dates the certificates."""
    offset = machine.clock_offset.seconds_ahead
    skew = abs(offset) - machine.clock_offset.uncertainty
    if skew < CLOCK_SKEW_WARNING_SECONDS:
        seconds = format_decimal(max(abs(offset), machine.clock_offset.uncertainty, 0.01), 2)
        yield CheckResult(Severity.OK, _("The clock is within {seconds} s of this workstation").format(seconds=seconds))
        return
    text = (
        _("The clock is {seconds} s ahead of this workstation")
        if offset > 0
        else _("The clock is {seconds} s behind this workstation")
    )
    if others and all(abs(other.clock_offset.seconds_ahead - offset) < skew / 2 for other in others):
        remedy = _("The machines agree with each other, so check the clock of this workstation.")
    elif skew >= CLOCK_SKEW_CRITICAL_SECONDS:
        remedy = _("Certificates and package lists may be rejected. Set the clock with “date --set” or enable NTP.")
    else:
        remedy = _("The setup enables time synchronization. Make sure that the machine can reach a time server.")
    severity = Severity.CRITICAL if skew >= CLOCK_SKEW_CRITICAL_SECONDS else Severity.WARN
    yield CheckResult(severity, text.format(seconds=format_decimal(abs(offset), 1)), remedy)


def describe_hardware(machine: MachineSurvey) -> str:
    text = ngettext("{n} core, {memory} of memory", "{n} cores, {memory} of memory", machine.cores)
    return text.format(n=machine.cores, memory=format_size(machine.memory_bytes))


def check_sizing(
    description: ClusterDescription, machine: MachineSurvey, _others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    if machine.cores < RECOMMENDED_CORES or machine.memory_bytes < RECOMMENDED_MEMORY:
        yield CheckResult(
            Severity.WARN,
            describe_hardware(machine),
            _("For production, give each machine 4 cores and 8 GB of memory."),
        )
    yield from check_osd_memory(description, machine)
    for mount_point, free in machine.free_bytes_by_mount.items():
        values = {"free": format_size(free), "path": mount_point}
        remedy = _("Free up space. Packages, etcd and logs should have 10 GiB.")
        if free < REQUIRED_FREE_SPACE:
            severity = Severity.WARN if machine.is_member else Severity.CRITICAL
            yield CheckResult(severity, _("The system disk is full: {free} is free on {path}").format(**values), remedy)
        elif free < RECOMMENDED_FREE_SPACE:
            yield CheckResult(Severity.WARN, _("Only {free} is free on {path}").format(**values), remedy)
    yield CheckResult(Severity.OK, describe_hardware(machine))
