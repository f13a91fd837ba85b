"""Live checks for a reboot: queries that find out what the regularly polled state lacks. Runs in worker threads.

Their results feed into the answer GO, WAIT or NO. A reservation keeps others from getting a GO until the reserved
reboot has happened. An effect's `seconds_left_range` is an estimate as (low, likely, high).
"""

import uuid
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.probes.reboot import partner_nodes, probe_effects
from nasclustergui.cluster.reboot.boot_readiness import (
    boot_readiness_effects,
    daemon_units,
    login_address_effects,
    without_dismissed_services,
)
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision, decide_reboot
from nasclustergui.cluster.reboot.next_start import check_next_start
from nasclustergui.cluster.reboot.probe import NodeProbe, probe_node
from nasclustergui.cluster.reboot.reservation import Reservation, delete_reservation, write_reservation
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.probes import PROBES_UNAVAILABLE, ProbesState
from nasclustergui.core.units import format_duration
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.session.probes.prober import PROBES_ID
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Subsystem

OVERLAP_WINDOW = 3600.0  # seconds; another node's reboot scheduled within this time may overlap with this one


@dataclass(frozen=True)
class LiveCheckResults:
    """The results of the live checks.

    Attributes:
        reasons: The reasons for or against the reboot.
        probes: The probe of each node that responded.
        endpoints: What clients experience now.
    """

    reasons: tuple[SubsystemEffect, ...] = ()
    probes: Mapping[str, NodeProbe] = field(default_factory=dict)
    endpoints: ProbesState = PROBES_UNAVAILABLE

    @property
    def boot_ids(self) -> dict[str, str]:
        return {node: probe.boot_id for node, probe in self.probes.items()}

    @property
    def reservations(self) -> list[Reservation]:
        """The distinct reservations that are still in force."""
        by_token = {probe.reservation.token: probe.reservation for probe in self.probes.values() if probe.reservation}
        boot_ids = self.boot_ids
        return [item for item in by_token.values() if not item.all_nodes_rebooted(boot_ids)]


def run_live_checks(
    session: Session,
    state: ClusterState,
    nodes: Collection[str],
    job: Job,
    *,
    will_reboot: bool = True,
    exclusive: bool = False,
) -> LiveCheckResults:
    """Check liveness, boot readiness, scheduled reboots and reservations. A check that fails to run is a reason too.

    Args:
        will_reboot: False if the nodes are not rebooted but only get work that may restart services.
        exclusive: Treat the user's own reservation of these nodes like anyone else's.
    """
    if session.playback is not None:
        title = _("A recording does not show whether the services respond and would start at boot")
        return LiveCheckResults((SubsystemEffect("nodes", FailureEffect(Harm.NONE, title)),))
    online = [node.name for node in state.nodes.nodes if node.online]
    tasks: dict[str, Callable[[Job], Any]] = {}
    for name in online:
        tasks[f"node {name}"] = partial(_probe, session, state, name, will_reboot and name in nodes)
    for subsystem, reading in state.fresh_subsystem_states:
        tasks[subsystem.id] = partial(_check_subsystem, session, subsystem, reading, frozenset(nodes))
    tasks[PROBES_ID] = partial(session.prober.probe_once, state, with_standby=True)
    # A check that was cancelled, such as at a password prompt, has no result.
    cancelled = NasError(_("The check was cancelled."))
    results: dict[str, Any] = dict.fromkeys(tasks, cancelled) | gather_outcomes(tasks, job)

    reasons: list[SubsystemEffect] = []
    for subsystem, _reading in state.fresh_subsystem_states:
        found = results[subsystem.id]
        found = [not_checked_effect(subsystem.name, found)] if isinstance(found, NasError) else found
        reasons += (SubsystemEffect(subsystem.id, effect) for effect in found)
    probes = {}
    effects: list[FailureEffect] = []
    endpoints = results[PROBES_ID]
    if isinstance(endpoints, NasError):
        effects.append(not_checked_effect(_("Client access"), endpoints))
        endpoints = PROBES_UNAVAILABLE
    problems: list[Problem] = []
    if any(status.failed_results for status in endpoints.endpoints):
        for subsystem, reading in state.fresh_subsystem_states:
            problems += subsystem.problems(reading, ())
    reasons += probe_effects(endpoints, nodes, problems)
    partners = partner_nodes(endpoints, nodes)
    for name in online:
        answer = results[f"node {name}"]
        if isinstance(answer, NasError):
            effects.append(not_checked_effect(name, answer))
            continue
        probes[name], readiness_effects = answer
        effects += readiness_effects
        if node_profile := session.profile.node(name):
            effects += login_address_effects(name, node_profile.host, probes[name])
        effects += _shutdown_effects(name, probes[name], is_rebooting=name in nodes)
        effects += _package_manager_effects(name, probes[name])
        if name in partners or (will_reboot and name in nodes):
            effects += _state_disk_effects(name, probes[name], is_rebooting=name in nodes)
    for reservation in LiveCheckResults(probes=probes).reservations:
        is_own = reservation.user == session.user and set(nodes) <= set(reservation.boot_ids)
        if exclusive or not is_own:
            effects.append(_reservation_effect(reservation))
    return LiveCheckResults((*reasons, *(SubsystemEffect("nodes", effect) for effect in effects)), probes, endpoints)


def _probe(
    session: Session, state: ClusterState, name: str, will_reboot: bool, job: Job
) -> tuple[NodeProbe, list[FailureEffect]]:
    """Return the node's probe, and what would not start again if it reboots."""
    node = session.nodes[name]
    scan = without_dismissed_services(read_daemons(node, job), name, state) if will_reboot else NodeDaemons()
    units = daemon_units(scan)
    probe = probe_node(node, units, job, check_next_boot=will_reboot)
    effects = list(boot_readiness_effects(name, scan, probe, session.profile.name))
    if will_reboot and not probe.package_process:  # While dpkg runs, files are in flux and the answer is WAIT.
        try:
            effects += check_next_start(node, units, job)
        except NasError as error:
            effects.append(not_checked_effect(name, error))
    return probe, effects


def _check_subsystem(
    session: Session, subsystem: Subsystem[Any, Any], reading: object, nodes: frozenset[str], job: Job
) -> list[FailureEffect]:
    effects: list[FailureEffect] = []
    try:
        effects.extend(subsystem.check_reboot(reading, session.manager(subsystem), session, nodes, job))
    except NasError as error:  # keep what was found before the error
        effects.append(not_checked_effect(subsystem.name, error))
    return effects


def not_checked_effect(name: str, error: NasError) -> FailureEffect:
    return FailureEffect(Harm.UNKNOWN, _("{name} could not be checked").format(name=name), str(error), error.hint)


def _state_disk_effects(node: str, probe: NodeProbe, *, is_rebooting: bool) -> Iterator[FailureEffect]:
    """Report a node whose services keep running, but fail when they must write. A reboot may cure a read-only disk."""
    if is_rebooting:
        text = _("Its services may not start again.")
    else:
        text = _("Its services must write there in order to take over.")
    if probe.is_state_disk_full:
        title = _("/var/lib on {node} has no space or no inodes left").format(node=node)
        yield FailureEffect(Harm.OUTAGE, title, text, _("Fix this first, then repeat the check."))
    elif probe.is_state_disk_read_only and not is_rebooting:
        title = _("/var/lib on {node} is read-only").format(node=node)
        yield FailureEffect(Harm.OUTAGE, title, text, _("Fix this first, then repeat the check."))


def _package_manager_effects(node: str, probe: NodeProbe) -> Iterator[FailureEffect]:
    """Report a running apt or dpkg, such as the upgrade that a cancelled maintenance leaves behind."""
    if probe.package_process:
        title = _("The package manager is running on {node}").format(node=node)
        text = _("Process {process} may restart services, and must not be interrupted.")
        yield FailureEffect(Harm.DEGRADED, title, text.format(process=probe.package_process), temporary=True)


def _shutdown_effects(node: str, probe: NodeProbe, *, is_rebooting: bool) -> Iterator[FailureEffect]:
    if probe.system_state == "stopping":
        yield FailureEffect(Harm.DEGRADED, _("{node} is shutting down").format(node=node), temporary=True)
    for shutdown in probe.shutdowns:
        title = _("{node} is scheduled to shut down in {time}").format(
            node=node, time=format_duration(round(shutdown.starts_in_seconds))
        )
        text = _("Scheduled by {source}.").format(source=shutdown.source)
        if is_rebooting or shutdown.starts_in_seconds > OVERLAP_WINDOW:
            yield FailureEffect(Harm.NONE, title, text)
        else:
            advice = _("Wait until it is back, or cancel the shutdown.")
            yield FailureEffect(
                Harm.DEGRADED, title, text, advice, temporary=True, seconds_left_range=(shutdown.starts_in_seconds,) * 3
            )


def _reservation_effect(reservation: Reservation) -> FailureEffect:
    title = _("{who} has reserved the reboot of {nodes}")
    text = _("The reservation ends with that reboot, or expires in {time}.")
    return FailureEffect(
        Harm.DEGRADED,
        title.format(who=reservation.user, nodes=summarize_names(reservation.boot_ids) or _("a node")),
        text.format(time=format_duration(round(reservation.ttl))),
        _("If that reboot has been cancelled, run “node may-reboot --release” with the same node names."),
        temporary=True,
        seconds_left_range=(min(60.0, reservation.ttl), min(300.0, reservation.ttl), reservation.ttl),
    )


def check_reboot_live(
    session: Session, state: ClusterState, nodes: Collection[str], job: Job, *, exclusive: bool = False
) -> tuple[RebootDecision, LiveCheckResults]:
    """Decide with live checks. If several nodes cannot reboot together, also decide for each one alone."""
    names = tuple(sorted(set(nodes)))
    lock = session.cluster_lock.lock_status
    checks = run_live_checks(session, state, names, job, exclusive=exclusive)
    checked = {names: checks.reasons}
    if len(names) > 1 and decide_reboot(state, names, lock, checked).answer is not RebootAnswer.GO:
        for name in names:
            if decide_reboot(state, (name,), LockStatus()).answer is not RebootAnswer.NO:
                checked[(name,)] = run_live_checks(session, state, (name,), job, exclusive=exclusive).reasons
    return decide_reboot(state, names, lock, checked), checks


def reserve_reboot(
    session: Session, checks: LiveCheckResults, nodes: Collection[str], seconds: float, job: Job
) -> bool:
    """Reserve the reboot after a GO. Return False if someone else reserved first. Raises NasError."""
    boot_ids = checks.boot_ids
    reservation = Reservation(uuid.uuid4().hex, session.user, {name: boot_ids[name] for name in nodes}, seconds)
    replaces = {}
    # sorted by boot id, so that the order does not depend on a profile's node names
    for name in sorted(boot_ids, key=boot_ids.__getitem__):
        fulfilled_reservation = checks.probes[name].reservation
        replaces[name] = fulfilled_reservation.token if fulfilled_reservation else ""
    return write_reservation(session.nodes, reservation, replaces, job)


def release_reboot(session: Session, nodes: Collection[str], job: Job) -> list[Reservation]:
    """Release and return the reservations of these nodes, whoever made them. Raises NasError."""
    session.nodes.connect_all()
    results = gather_outcomes({name: partial(probe_node, session.nodes[name], ()) for name in session.nodes}, job)
    probes = {name: answer for name, answer in results.items() if isinstance(answer, NodeProbe)}
    if not probes:
        raise next(answer for answer in results.values() if isinstance(answer, NasError))
    reservations = LiveCheckResults(probes=probes).reservations
    matching = [item for item in reservations if not item.boot_ids or set(nodes) & set(item.boot_ids)]
    for reservation in matching:
        delete_reservation(session.nodes, tuple(probes), reservation.token, job)
    return matching
