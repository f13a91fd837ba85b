"""Describe SMART data, clocks, updates and kernels, for the window and the command line.

A "theme state" is a name such as "ok" or "warn" that selects the icon and colour of a text.
"""

from typing import NamedTuple

from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import DASH, format_count, format_decimal, format_duration
from nasclustergui.machines.details.compare import KERNEL, SYSTEM, ClockSkew, newer_kernel
from nasclustergui.machines.details.model import AvailableUpdates, Hardware, MachineFacts, TimeSync
from nasclustergui.machines.details.smart import DiskFault, DiskHealth, SmartData, SmartUnavailableReason
from nasclustergui.machines.joining.model import ClockOffset

MAX_PACKAGE_LIST_AGE = 3 * 86400.0  # seconds; with older package lists, "no updates" is not reliable


class HealthLabel(NamedTuple):
    theme_state: str
    text: str


def health_label(smart: SmartData) -> HealthLabel:
    if smart.fault is DiskFault.MISSING:
        return HealthLabel("critical", _("Missing"))
    if smart.fault is DiskFault.SELF_TEST:
        return HealthLabel("critical", _("Self-test failed"))
    if smart.unavailable_reason is SmartUnavailableReason.NO_ANSWER and smart.health is not DiskHealth.FAILING:
        return HealthLabel("warn", _("Not responding"))
    return {
        DiskHealth.GOOD: HealthLabel("ok", _("Healthy")),
        DiskHealth.WARNING: HealthLabel("warn", _("Warning")),
        DiskHealth.FAILING: HealthLabel("critical", _("Failing")),
        DiskHealth.UNKNOWN: HealthLabel("unknown", _("Unknown")),
    }[smart.health]


def smart_unavailable_text(reason: SmartUnavailableReason) -> str:
    """Return why there is no SMART data, or "" if there is."""
    return {
        SmartUnavailableReason.NONE: "",
        SmartUnavailableReason.NOT_INSTALLED: _(
            "smartctl is not installed on this node, so its disks are not monitored."
        ),
        SmartUnavailableReason.TOO_OLD: _("smartctl is too old. Version 7.0 or later is required."),
        SmartUnavailableReason.NO_PERMISSION: _("Reading SMART data requires root access."),
        SmartUnavailableReason.VIRTUAL: _("Virtual disks have no SMART data. Check the host's disks instead."),
        SmartUnavailableReason.USB_BRIDGE: _("The USB adapter does not pass SMART data through."),
        SmartUnavailableReason.UNSUPPORTED: _("The disk does not report its health."),
        SmartUnavailableReason.OFF: _("SMART is disabled on this disk."),
        SmartUnavailableReason.ASLEEP: _("The disk is in standby and was not woken up."),
        SmartUnavailableReason.NO_ANSWER: _("The disk does not respond and may be failing."),
        SmartUnavailableReason.MISSING: _("The disk has dropped off the bus, or was removed."),
        SmartUnavailableReason.UNREADABLE: _("The output of smartctl could not be parsed."),
    }[reason]


def warning_signs(smart: SmartData) -> list[str]:
    """Return the warning signs with their counts, most serious first."""
    messages = []
    if smart.passed is False:
        messages.append(_("SMART self-assessment failed"))
    if smart.self_test_failed:
        messages.append(_("a self-test has failed, and no long one has passed since"))
    if n := smart.uncorrectable:
        text = ngettext("{n} unreadable sector", "{n} unreadable sectors", n)
        if smart.reports_error_totals:
            text = ngettext("{n} uncorrected error", "{n} uncorrected errors", n)
        messages.append(text.format(n=format_count(n)))
    if n := smart.pending:
        text = ngettext("{n} sector pending reallocation", "{n} sectors pending reallocation", n)
        messages.append(text.format(n=format_count(n)))
    if n := smart.media_errors:
        messages.append(ngettext("{n} media error", "{n} media errors", n).format(n=format_count(n)))
    if n := smart.reallocated:
        messages.append(ngettext("{n} reallocated sector", "{n} reallocated sectors", n).format(n=format_count(n)))
    if smart.at_limit:
        messages.append(_("{names} reached the vendor's threshold").format(names=", ".join(smart.at_limit)))
    if smart.uncertain_counters:
        text = _("{names} may be misinterpreted because smartctl does not know this model")
        messages.append(text.format(names=", ".join(smart.uncertain_counters)))
    if smart.wear is not None and smart.wear >= 90:
        messages.append(_("{n} percent of its rated endurance is used").format(n=smart.wear))
    if smart.spare is not None and smart.spare_limit is not None and smart.spare <= smart.spare_limit:
        messages.append(_("only {n} percent of its spare blocks remain").format(n=smart.spare))
    return messages


def findings_text(smart: SmartData) -> str:
    """Return why there is no current SMART data, and the last known warning signs."""
    reason = smart_unavailable_text(smart.unavailable_reason)
    signs = ", ".join(warning_signs(smart))
    if reason and signs:
        return join_sentences(reason, _("Last known: {findings}.").format(findings=signs))
    return reason or signs


def offset_text(value: float, uncertainty: float) -> str:
    """Format an offset as "+2.1 s ± 0.03 s", with only as many digits as its uncertainty allows."""
    digits = next((n for n, limit in enumerate((0.5, 0.05, 0.005)) if uncertainty >= limit), 3)
    rounded = format_decimal(abs(value), digits)
    sign = "+" if value > 0 else "\N{MINUS SIGN}"
    if float(f"{value:.{digits}f}") == 0:
        sign = ""
    return f"{sign}{rounded}\u00a0s ± {format_decimal(max(uncertainty, 10**-digits / 2), max(digits, 1))}\u00a0s"


def clock_offset_text(clock: ClockOffset | None) -> str:
    """Format a clock's offset from this workstation."""
    return DASH if clock is None else offset_text(clock.seconds_ahead, clock.uncertainty)


def skew_description(skew: ClockSkew) -> str:
    """Format a clock skew as "2.1 s ± 0.1 s ahead" or "… behind"."""
    text = _("{seconds} ahead") if skew.seconds_ahead > 0 else _("{seconds} behind")
    offset = offset_text(abs(skew.seconds_ahead), skew.uncertainty).lstrip("+")
    return text.format(seconds=offset)


def time_service_text(time: TimeSync) -> str:
    service = time.service or _("No time service running")
    if time.synchronised is None:
        return service
    return f"{service}, " + (_("synchronized") if time.synchronised else _("not synchronized"))


def updates_text_and_state(updates: AvailableUpdates | None) -> tuple[str, str]:
    """Return a summary of the pending updates and its theme state.

    With outdated package lists, it never claims that no updates are pending.
    """
    if updates is None:
        return DASH, "unknown"
    if updates.updates is None:
        return _("Unknown: {reason}").format(reason=updates.error or _("apt returned no result")), "unknown"
    if updates.package_lists_age is None:
        return _("Unknown: this node has no package lists"), "unknown"
    n = len(updates.updates)
    security = updates.security_count or 0
    lists_outdated = updates.package_lists_age > MAX_PACKAGE_LIST_AGE
    if n:
        text = ngettext("{n} update", "{n} updates", n).format(n=format_count(n))
        text += ", " + ngettext("including {n} security update", "including {n} security updates", security).format(
            n=security
        )
        return (
            _("At least {updates}").format(updates=text) if lists_outdated else text
        ), "warn" if security else "busy"
    if lists_outdated:
        return _("Unknown: the package lists are outdated"), "unknown"
    return _("None pending"), "ok"


def package_lists_text(updates: AvailableUpdates | None) -> str:
    age = updates.package_lists_age if updates is not None else None
    return DASH if age is None else _("Updated {age} ago").format(age=format_duration(round(age)))


def reboot_text_and_state(facts: MachineFacts) -> tuple[str, str]:
    """Return whether and why a reboot is required, and the theme state."""
    software = facts.software
    reasons = []
    if newer := newer_kernel(software):
        reasons.append(_("kernel {release} is installed").format(release=newer))
    if software.reboot_required:
        packages = ", ".join(software.reboot_required_by[:4])
        reasons.append(
            _("requested by {packages}").format(packages=packages) if packages else _("requested by the system")
        )
    if reasons:
        return _("Required: {reasons}").format(reasons=", ".join(reasons)), "warn"
    if not software.kernel:
        return DASH, "unknown"
    return _("Not requested"), "ok"


def machine_type_text(hardware: Hardware) -> str:
    if not hardware.virtualization:
        return DASH
    if hardware.virtualization == "none":
        return _("Bare metal")
    containers = ("lxc", "docker", "podman", "container-other", "systemd-nspawn", "openvz", "wsl")
    if hardware.virtualization in containers:
        return _("Container ({kind})").format(kind=hardware.virtualization)
    return _("Virtual machine ({kind})").format(kind=hardware.virtualization)


def program_label(name: str) -> str:
    return {SYSTEM: _("System"), KERNEL: _("Running kernel")}.get(name, name)
