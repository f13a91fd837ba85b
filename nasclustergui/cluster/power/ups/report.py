"""Describe the UPS and the protection of the nodes. No I/O."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict, replace
from typing import Any

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import format_duration, format_percent
from nasclustergui.machines.ups import NutState, UpsReading
from nasclustergui.session.discovery import DiscoveryState

_OWN_HOST = ("", "localhost", "127.0.0.1", "[::1]")


def nut_by_node(discovery: DiscoveryState, names: Iterable[str]) -> dict[str, NutState]:
    """Return the state of each node, which is empty without NUT, and has an error if it is not known."""
    nodes = {}
    for name in names:
        scan = discovery.scans.get(name)
        error = scan.error if scan and not scan.has_nut else _("{node} is not responding.").format(node=name)
        nodes[name] = discovery.ups.get(name, NutState(error=error))
    return nodes


def distinct_devices(nodes: Mapping[str, NutState]) -> list[UpsReading]:
    """Return each UPS once, as seen by a node that gets data from it if there is one."""
    devices: dict[str, UpsReading] = {}
    for node, nut in nodes.items():
        for device in nut.devices:
            name, _at, host = device.address.partition("@")
            address = f"{name}@{node}" if host.removesuffix(":3493") in _OWN_HOST else device.address
            if address not in devices or not devices[address].has_data:
                devices[address] = replace(device, address=address)
    return list(devices.values())


def unprotected_reason(nut: NutState) -> str:
    """Return why the node cannot be relied on to shut down on low battery, or ""."""
    if nut.error:
        return nut.error
    if not nut.devices:
        return _("upsmon is not configured.")
    if not nut.is_monitoring:
        return _("upsmon is not running.")
    if not any(device.has_data for device in nut.devices):
        return join_sentences(_("The node gets no data from the UPS."), nut.devices[0].error)
    if nut.is_managed and not nut.is_logged_in:
        return _("upsmon is not logged in to the NUT server. Check the user and the password.")
    return ""


def protection_text(nut: NutState) -> str:
    own_files = _("Own NUT configuration: {files}.").format(files=", ".join(nut.foreign_files))
    working = _("Shuts down in order on low battery.") if nut.is_managed else _("upsmon is running.")
    return join_sentences(unprotected_reason(nut) or working, own_files if nut.foreign_files else "")


def battery_text(device: UpsReading) -> str:
    parts = []
    if device.charge_percent is not None:
        parts.append(_("Charge {percent}").format(percent=format_percent(device.charge_percent)))
    if device.runtime_seconds is not None:
        parts.append(_("Runtime {time}").format(time=format_duration(device.runtime_seconds)))
    if device.load_percent is not None:
        parts.append(_("Load {percent}").format(percent=format_percent(device.load_percent)))
    return " · ".join(parts)


def ups_summaries(nodes: Mapping[str, NutState]) -> list[str]:
    """Return one line for each UPS."""
    labels = {"OL": _("On mains power"), "OB": _("On battery"), "LB": _("Low battery"), "RB": _("Replace battery")}
    labels |= {"CHRG": _("Charging"), "DISCHRG": _("Discharging"), "CAL": _("Calibrating")}
    lines = []
    for device in distinct_devices(nodes):
        flags = [flag for flag in device.flags if flag != "OL" or device.is_on_mains]
        status = [labels.get(flag, flag) for flag in flags] if device.has_data else [_("No data")]
        details = " · ".join(filter(None, (*status, battery_text(device), device.model)))
        lines.append(_("UPS {ups}: {details}").format(ups=device.address, details=details))
    return lines


def ups_data(nodes: Mapping[str, NutState]) -> list[dict[str, Any]]:
    return [asdict(device) for device in distinct_devices(nodes)]
