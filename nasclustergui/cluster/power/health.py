"""The problems of a cluster that has not fully started, and those of its UPS. No I/O."""

from collections.abc import Iterator

from nasclustergui.cluster.power.ups.report import battery_text, distinct_devices, unprotected_reason
from nasclustergui.cluster.power.ups.timetable import shutdown_seconds
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_duration
from nasclustergui.machines.ups import NutState, UpsReading
from nasclustergui.machines.ups_faults import UpsFault
from nasclustergui.session.state import ClusterState


def power_problems(state: ClusterState) -> Iterator[Problem]:
    if waiting := sorted(name for name, scan in state.discovery.scans.items() if scan.awaits_start):
        is_down = bool(state.read_errors) or any(status.is_down for status in state.probes.endpoints)
        text = _("Services, mounts or flags on {nodes} may still be as the shutdown left them.")
        yield Problem(
            key="power/start",
            severity=Severity.CRITICAL if is_down else Severity.WARN,
            title=_("The cluster was shut down"),
            text=text.format(nodes=summarize_names(waiting)),
            advice=(_("Start the cluster (“cluster start”)."),),
            action=Action("power.start", subject="", label=_("Start cluster…")),
            urgency=Urgency.NODE_BLOCKED,
        )
    yield from missing_mount_problems(state)
    yield from ups_problems(state)


def missing_mount_problems(state: ClusterState) -> Iterator[Problem]:
    for node, scan in state.discovery.scans.items():
        if scan.missing_mounts and not scan.awaits_start and node not in state.offline_nodes:
            yield Problem(
                key=f"power/mounts/{node}",
                severity=Severity.WARN,
                title=_("Not mounted on {node}: {paths}").format(node=node, paths=summarize_names(scan.missing_mounts)),
                text=_("/etc/fstab mounts cluster storage there at boot. Programs now use the local disk instead."),
                advice=(
                    _("Mount it with “mount -a” on the node, or start the cluster (“cluster start”)."),
                    _("If it is not needed, add the option noauto in /etc/fstab."),
                ),
                action=Action("power.start", subject="", label=_("Start cluster…")),
            )


def ups_problems(state: ClusterState) -> Iterator[Problem]:
    nodes = state.discovery.ups
    devices = distinct_devices(nodes)
    stage_seconds = max((nut.stage_seconds for nut in nodes.values() if nut.is_managed), default=0)
    for device in devices:
        yield from _device_problems(device)
        if stage_seconds and device.is_on_mains and "LB" not in device.flags:
            yield from _runtime_problems(device, shutdown_seconds(stage_seconds))
    is_in_use = bool(devices) or any(nut.managed_files for nut in nodes.values())
    stale = {device.address for device in devices if not device.has_data}
    for node in state.nodes.nodes if nodes else ():
        nut = nodes.get(node.name, NutState())
        scan = state.discovery.scans.get(node.name)
        if not node.online or scan is None or scan.error or (scan.has_nut and node.name not in nodes):
            continue
        is_explained = nut.is_monitoring and any(device.address in stale for device in nut.devices)
        if nut.error:
            title = _("The UPS status of {node} is unavailable").format(node=node.name)
            yield _ups_problem(f"{node.name}/read", Severity.WARN, title, nut.error)
        elif is_in_use and not is_explained and (reason := unprotected_reason(nut)):
            title = _("{node} is not protected by the UPS").format(node=node.name)
            text = join_sentences(reason, _("It may not shut down before the battery is empty."))
            yield _ups_problem(f"{node.name}/unprotected", Severity.WARN, title, text)


def _device_problems(device: UpsReading) -> Iterator[Problem]:
    def problem(fault: UpsFault, severity: Severity, title: str, text: str) -> Problem:
        details = join_sentences(device.error, battery_text(device), text)
        return _ups_problem(f"{device.address}/{fault.value}", severity, title.format(ups=device.address), details)

    faults = device.faults
    unnoticed = _("A power failure would go unnoticed. Check the UPS's cable, its driver and the NUT server.")
    shutting_down = _("The protected nodes are shutting down.")
    may_not_last = _("It may not last for a shutdown if the power fails now.")
    if UpsFault.NO_DATA in faults:
        yield problem(UpsFault.NO_DATA, Severity.WARN, _("UPS {ups} delivers no current data"), unnoticed)
    elif UpsFault.ON_BATTERY in faults and UpsFault.LOW_BATTERY in faults:
        yield problem(UpsFault.LOW_BATTERY, Severity.CRITICAL, _("The battery of UPS {ups} is low"), shutting_down)
    elif UpsFault.FORCED_SHUTDOWN in faults:
        title = _("UPS {ups} reports a forced shutdown")
        yield problem(UpsFault.FORCED_SHUTDOWN, Severity.CRITICAL, title, shutting_down)
    elif UpsFault.DISCHARGING in faults:
        text = _(
            "The power may have failed, but the UPS does not say so, and the nodes will not shut down by themselves. "
            "If this model always does so, give usbhid-ups the option “onlinedischarge_onbattery” "
            "(“onlinedischarge” before NUT 2.8.2)."
        )
        yield problem(UpsFault.DISCHARGING, Severity.CRITICAL, _("The battery of UPS {ups} is discharging"), text)
    elif UpsFault.LOW_BATTERY in faults:
        yield problem(UpsFault.LOW_BATTERY, Severity.WARN, _("The battery of UPS {ups} is low"), may_not_last)
    elif UpsFault.ON_BATTERY in faults:
        text = _("The protected nodes shut down when the battery is low.")
        yield problem(UpsFault.ON_BATTERY, Severity.CRITICAL, _("UPS {ups} is on battery"), text)
    warnings = {
        UpsFault.CALIBRATING: (_("UPS {ups} is calibrating its battery"), may_not_last),
        UpsFault.UNKNOWN_SOURCE: (_("UPS {ups} does not report whether it has mains power"), unnoticed),
        UpsFault.WORN_BATTERY: (_("The battery of UPS {ups} must be replaced"), may_not_last),
        UpsFault.OUTPUT: (_("UPS {ups} is overloaded, bypassed or off"), may_not_last),
        UpsFault.ALARM: (_("UPS {ups} reports an alarm"), printable(device.alarm)),
        UpsFault.FAILED_TEST: (_("UPS {ups} did not pass its self-test"), printable(device.test_result)),
    }
    for fault in faults:
        if fault in warnings:
            yield problem(fault, Severity.WARN, *warnings[fault])


def _runtime_problems(device: UpsReading, needed_seconds: int) -> Iterator[Problem]:
    """Some models report a runtime of 0 while they are on mains power, which says nothing."""
    if (seconds := device.runtime_seconds) and seconds < needed_seconds:
        kind = "runtime"
        title = _("The battery of UPS {ups} would not last for a shutdown")
        advice = _("Reduce the load, or charge or replace the battery.")
    elif (seconds := device.seconds_after_low_battery) and seconds < needed_seconds:
        kind = "threshold"
        title = _("UPS {ups} would report a low battery too late")
        options = f"ignorelb override.battery.runtime.low={2 * needed_seconds}"
        advice = _("Raise the threshold on the UPS, or give its driver the options “{options}”.").format(
            options=options
        )
    else:
        return
    text = _("The shutdown takes up to {needed}, and would have about {available}.")
    text = text.format(needed=format_duration(needed_seconds), available=format_duration(seconds))
    title = title.format(ups=device.address)
    yield _ups_problem(f"{device.address}/{kind}", Severity.WARN, title, join_sentences(text, advice))


def _ups_problem(key: str, severity: Severity, title: str, text: str) -> Problem:
    action = Action("power.ups", subject="", label=_("Show UPS…"))
    return Problem(key=f"power/ups/{key}", severity=severity, title=title, text=text, action=action)
