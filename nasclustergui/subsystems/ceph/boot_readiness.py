"""Check that a node's Ceph daemons could start again: their units, configuration, devices and keys."""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.core.text import printable
from nasclustergui.machines.boot_units import read_boot_units
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.client import CephClient
from nasclustergui.subsystems.ceph.client_keys import parse_capabilities
from nasclustergui.subsystems.ceph.daemon_keys import capability_faults
from nasclustergui.subsystems.ceph.gateways.next_listeners import listener_effects
from nasclustergui.subsystems.ceph.gateways.options import read_gateway_option
from nasclustergui.subsystems.ceph.gateways.record import read_gateway_service
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, ServiceDaemon
from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors
from nasclustergui.subsystems.ceph.s3.texts import zone_setting_advice

QUERY_SECONDS = 20
# A reboot check can answer WAIT, but a restart would fail. A gateway's queries take about 3 s of CPU time.
RESTART_QUERY_SECONDS = 60
LOCAL_CHECK_SECONDS = 10
_TEMPORARY_ERROR = re.compile(r"timed? ?out|interrupted", re.IGNORECASE)


def start_effects(state: CephState, client: CephClient, nodes: Nodes, node: str, job: Job) -> list[FailureEffect]:
    """Return a reason for each fault that would keep a daemon of the node down. Raises NasError."""
    daemons = [f"mon.{monitor.name}" for monitor in state.monitors if monitor.node == node and monitor.in_quorum]
    daemons += dict.fromkeys(daemon.full_name for daemon in state.daemons if daemon.node == node)
    daemons += [osd.name for osd in state.osds if osd.node == node and osd.is_up]
    if not daemons:
        return []
    reports = _read_reports(state, nodes[node], daemons, read_boot_units(nodes[node], job), job)
    with translate_parse_errors():
        _add_configured_zones(state, client, reports, job)
        return [*_report_effects(state, client, nodes, node, reports, job), *zone_change_effects(state, node, reports)]


def restart_effects(
    state: CephState, client: CephClient, nodes: Nodes, node: str, daemon: str, job: Job
) -> list[FailureEffect]:
    """Like `start_effects` for one daemon, without what only a boot needs. Raises NasError."""
    reports = _read_reports(state, nodes[node], [daemon], boot_units=None, job=job, seconds=RESTART_QUERY_SECONDS)
    if daemon.startswith("rgw."):  # The same plan may just have changed the port.
        state = replace(state, gateway_service=read_gateway_service(client, job))
    with translate_parse_errors():
        return _report_effects(state, client, nodes, node, reports, job)


def _report_effects(
    state: CephState, client: CephClient, nodes: Nodes, node: str, reports: Sequence[Any], job: Job
) -> list[FailureEffect]:
    _add_key_faults(state, nodes, node, reports, job)
    effects = [*fault_effects(node, reports), *tls_effects(reports)]
    by_daemon = {report["daemon"]: report for report in reports}
    for gateway in state.daemons_of(DaemonKind.GATEWAY):
        if gateway.node == node and gateway.listeners and (report := by_daemon.get(gateway.full_name)):
            frontends = report.get("frontends", "")
            if not report["logged_in"]:  # In a container
                name = gateway.name.removeprefix("rgw.")
                frontends = read_gateway_option(client, [name], "rgw_frontends", job)[name]
            if frontends:
                effects += listener_effects(gateway, frontends, state.gateway_service.settings, nodes[node], job)
    return effects


def _add_key_faults(state: CephState, nodes: Nodes, node: str, reports: Sequence[Any], job: Job) -> None:
    """Look the keys up, since a login proves few capabilities, and cannot be tried for a daemon in a container."""
    with_own_key = [report for report in reports if report["daemon"].startswith(("mgr.", "osd.", "mds.", "rgw."))]
    if not with_own_key:
        return
    listing = nodes[state.admin_node].run(commands.key_capabilities(state.profile), job)
    keys = parse_capabilities(listing.stdout)
    pools = {daemon.full_name: _needed_pools(state, daemon) for daemon in state.daemons if daemon.node == node}
    for report in with_own_key:
        daemon = report["daemon"]
        if entity := next((name for name in _entity_names(daemon) if name in keys), ""):
            faults = capability_faults(state, node, daemon, keys[entity], pools.get(daemon, ()))
            report["faults"] += [fault for fault in faults if fault not in report["faults"]]
        elif keys and not report["logged_in"]:
            report["faults"].append(("key", ""))
        elif not keys and _TEMPORARY_ERROR.search(listing.stderr):  # The profile's user may lack the right to list.
            report.setdefault("unchecked", []).append("mon")


def takeover_effects(state: CephState, nodes: Nodes, stopping: Collection[str], job: Job) -> list[FailureEffect]:
    """Find the standbys whose key could not serve a rank of the stopping nodes. Ceph may choose any of them."""
    servers = state.daemons_of(DaemonKind.METADATA_SERVER)
    names = {server.file_system_or_zone for server in servers if server.node in stopping and not server.is_standby}
    pools = {pool.name for each in state.file_systems if each.name in names for pool in state.pools_of(each)}
    remaining = set(nodes.online_names()).difference(stopping) if pools else ()
    effects: list[FailureEffect] = []
    text, advice = _fault_texts("capability")
    for standby in (server for server in servers if server.is_standby and server.node in remaining):
        reports = _read_reports(state, nodes[standby.node], [standby.full_name], boot_units=None, job=job)
        with translate_parse_errors():
            denied = {evidence for kind, evidence in reports[0]["faults"] if kind == "capability"} & pools
            effects += _unchecked_effects(reports)
        if denied:
            title = _("{name} could not take over").format(name=standby.full_name)
            effects.append(FailureEffect(Harm.OUTAGE, title, text.format(evidence=", ".join(sorted(denied))), advice))
    return effects


def _read_reports(
    state: CephState,
    node: Node,
    daemons: Sequence[str],
    boot_units: Iterable[str] | None,
    job: Job,
    *,
    seconds: int = QUERY_SECONDS,
) -> Any:
    """Check for a start without a reboot if `boot_units` is None."""
    pools = {daemon.full_name: _needed_pools(state, daemon) for daemon in state.daemons if daemon.full_name in daemons}
    event = "restart" if boot_units is None else "reboot"
    script = resource_text("ceph", "check_start.py")
    argv = ("python3", "-ISc", script, event, str(seconds), state.fsid, " ".join(boot_units or ()), *daemons)
    timeout = seconds + LOCAL_CHECK_SECONDS
    command = Command(argv, stdin=json.dumps(pools).encode(), timeout=timeout, include_in_recording=False)
    return parse_document(run_checked(node, command, job).stdout)


def _needed_pools(state: CephState, daemon: ServiceDaemon) -> list[str]:
    """Leave out the pools that would not answer, which are reported by themselves."""
    served = daemon.file_system_or_zone
    pools = []
    if daemon.kind is DaemonKind.METADATA_SERVER:
        pools = [pool for each in state.file_systems if served in ("", each.name) for pool in state.pools_of(each)]
    elif daemon.kind is DaemonKind.GATEWAY:
        pools = [pool for pool in state.pools if "rgw" in pool.applications and pool.name.startswith(f"{served}.rgw.")]
    return [pool.name for pool in pools if not is_blocked(state, pool) and pool.name not in state.unresponsive_pools]


def _unchecked_effects(reports: Sequence[Any]) -> Iterator[FailureEffect]:
    for report in reports:
        if report.get("unchecked"):
            title = _("It is unknown whether {name} has access to {targets}")
            targets = printable(summarize_names(sorted(report["unchecked"])))
            yield FailureEffect(
                Harm.UNKNOWN,
                title.format(name=report["daemon"], targets=targets),
                text=_("Ceph did not answer in time, or not clearly."),
                advice=_("Repeat the check when the node is less busy."),
                temporary=True,
            )


def _add_configured_zones(state: CephState, client: CephClient, reports: Sequence[Any], job: Job) -> None:
    """A gateway in a container cannot be asked. If there are several zones, only its rgw_zone tells the next one."""
    unasked = [report for report in reports if report["daemon"].startswith("rgw.") and "zone" not in report]
    if unasked and state.object_store.other_zones:
        names = [report["daemon"].removeprefix("rgw.") for report in unasked]
        zones = read_gateway_option(client, names, "rgw_zone", job)
        for name, report in zip(names, unasked, strict=True):
            report["zone"] = zones[name]


def zone_change_effects(state: CephState, node: str, reports: Sequence[Any]) -> Iterator[FailureEffect]:
    """Report the gateways that would or might come back in another zone, as after the default zone has changed."""
    with_zone = {report["daemon"]: report for report in reports if "zone" in report}
    for gateway in state.daemons_of(DaemonKind.GATEWAY):
        report = with_zone.get(gateway.full_name)
        old = gateway.file_system_or_zone
        if gateway.node != node or report is None:
            continue
        if not report["zone"]:
            yield _unknown_zone_effect(gateway.full_name, report.get("zone_error", ""))
        elif old and report["zone"] != old:
            title = _("{name} would serve zone {new} instead of {old} after the reboot")
            yield FailureEffect(
                Harm.OUTAGE,
                title.format(name=gateway.full_name, new=report["zone"], old=old),
                _("Its clients would lose access to their buckets. If the change is intended, restart it first."),
                zone_setting_advice(),
            )


def _unknown_zone_effect(name: str, error: str) -> FailureEffect:
    title = _("It is unknown which zone {name} would serve after the reboot").format(name=name)
    if error == "timeout":
        return FailureEffect(Harm.UNKNOWN, title, _("The query for its zone timed out."), temporary=True)
    return FailureEffect(Harm.UNKNOWN, title, join_sentences(printable(error)), zone_setting_advice())


def tls_effects(reports: Sequence[Any]) -> Iterator[FailureEffect]:
    """Report the gateways whose certificate or key file is gone. They would start, but fail each TLS handshake."""
    for report in reports:
        name = report["daemon"]
        paths = report.get("missing_tls_files", ())
        if paths is None:
            title = _("It is unknown which certificate {name} would load at its next start").format(name=name)
            yield FailureEffect(Harm.UNKNOWN, title, _("Its setting rgw_frontends cannot be read."), temporary=True)
            continue
        for path in paths:
            text, advice = _fault_texts("missing")
            title = _("{name} would refuse TLS connections after its next start").format(name=name)
            yield FailureEffect(Harm.OUTAGE, title, text.format(evidence=printable(path)), advice)


def fault_effects(node: str, reports: Sequence[Any]) -> Iterator[FailureEffect]:
    """Turn the reports of `check_start.py` into reasons. Daemons with the same fault share one."""
    daemons_by_fault: dict[tuple[str, str], list[str]] = {}
    for report in reports:
        for kind, evidence in report["faults"]:
            daemons_by_fault.setdefault((kind, evidence), []).append(report["daemon"])
    for (kind, evidence), daemons in daemons_by_fault.items():
        text, advice = _fault_texts(kind)
        title = _("{daemons} would not start again on {node}").format(daemons=summarize_names(daemons), node=node)
        yield FailureEffect(Harm.OUTAGE, title, join_sentences(text.format(evidence=evidence)), advice)
    yield from _unchecked_effects(reports)


def _fault_texts(kind: str) -> tuple[str, str]:
    return {
        "missing": (_("{evidence} is missing or empty."), _("Restore it first.")),
        "autostart": (_("systemd does not start {evidence} at boot."), _("Enable the unit.")),
        "permission": (_("The daemon's user has no access to {evidence}."), _("Correct its owner and mode.")),
        "configuration": (
            _("The node's ceph.conf is missing or unusable: {evidence}"),
            _("Restore it, for example with “ceph config generate-minimal-conf” on another node."),
        ),
        "space": (
            _("{evidence} has too little free space for a monitor to start."),
            _("Free some space, or lower mon_data_avail_crit in the node's ceph.conf."),
        ),
        "key": (
            _("The monitors do not accept the key in the daemon's keyring."),
            _("Compare the keyring with “ceph auth get”. Restore the file, or register its key with “ceph auth add”."),
        ),
        "certificate": (
            _("Ceph's config-key store lacks {evidence}."),
            _("Set up S3 again with a new certificate."),
        ),
        "unusable-certificate": (
            _("{evidence} is not a valid certificate with a matching key."),
            _("Replace the certificate."),
        ),
        "capability": (
            _("The daemon's key lacks a capability for {evidence}."),
            _("Compare it with that of another daemon in “ceph auth ls”, and correct it with “ceph auth caps”."),
        ),
        "monitor-capability": (
            _("The monitor capability of the daemon's key does not let it join. The usual one is “{evidence}”."),
            _("Compare it with that of another daemon in “ceph auth ls”, and correct it with “ceph auth caps”."),
        ),
        "no-monitor": (
            _("No monitor responds at the addresses in the node's ceph.conf."),
            _("Check mon_host in that file, and the network between the node and the monitors."),
        ),
    }[kind]


def _entity_names(daemon: str) -> tuple[str, ...]:
    if daemon.startswith("rgw."):
        return f"client.{daemon}", f"client.{daemon.removeprefix('rgw.')}"
    return (daemon,)
