"""Ceph's live checks before a reboot, and what a rolling maintenance waits for afterwards."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial

from nasclustergui.core.command import Result
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.probes import ProbeOutcome
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.availability import is_clean, osd_ids_on
from nasclustergui.subsystems.ceph.boot_readiness import restart_effects, start_effects, takeover_effects
from nasclustergui.subsystems.ceph.diagnosis import CONTACT_TIMEOUT
from nasclustergui.subsystems.ceph.gateways.liveness import gateway_liveness_effects, last_gateway_effects
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.messenger import messenger_probes
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, Listener
from nasclustergui.subsystems.ceph.service_maintenance import pending_services, slow_takeover_effects

LIVENESS_TIMEOUT = 15.0  # Seconds
_DAEMON_PREFIXES = {"ceph-osd": "osd.", "ceph-mds": "mds.", "ceph-radosgw": ""}  # By unit template
_ANSWERING_OSD = re.compile(r"^(osd\.\d+): \{", re.MULTILINE)


def check_reboot(
    state: CephState, manager: CephManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Check that the nodes' daemons could start again, and that those which have to take over respond."""
    yield from _flag_effects(state, nodes)
    yield from slow_takeover_effects(state, nodes)
    tasks: dict[str, Callable[[Job], list[FailureEffect]]] = {
        f"start on {node}": partial(start_effects, state, manager.client, cluster.nodes, node)
        for node in sorted(nodes.intersection(cluster.nodes.online_names()))
    }
    tasks["liveness"] = partial(_liveness_effects, state, cluster, nodes)
    tasks["standbys"] = partial(takeover_effects, state, cluster.nodes, nodes)
    tasks["gateways"] = partial(gateway_liveness_effects, state, cluster.nodes, nodes)
    results = gather_outcomes(tasks, job).values()
    yield from (effect for result in results if not isinstance(result, NasError) for effect in result)
    if error := next((result for result in results if isinstance(result, NasError)), None):
        raise error


def check_daemon_stop(
    manager: CephManager, cluster: Cluster, node: str, stop: DaemonStop, job: Job
) -> Iterator[FailureEffect]:
    template, _at, instance = stop.unit.partition("@")
    if template not in _DAEMON_PREFIXES:
        return
    daemon = _DAEMON_PREFIXES[template] + instance
    state = manager.read(job)
    if stop.restarts:
        yield from restart_effects(state, manager.client, cluster.nodes, node, daemon, job)
    if not stop.promises_takeover:
        return
    if template == "ceph-mds":
        yield from slow_takeover_effects(state, frozenset({node}))
        yield from takeover_effects(state, cluster.nodes, {node}, job)
        servers = state.daemons_of(DaemonKind.METADATA_SERVER)
        standbys = {each.full_name: each.listeners for each in servers if each.is_standby and each.node != node}
        yield from _unresponsive_effects(_silent_daemons(state, cluster, standbys, job))
    elif template == "ceph-osd":
        others = {osd.name: osd.listeners for osd in state.osds if osd.is_up and osd.name != daemon}
        yield from _unresponsive_effects(_silent_daemons(state, cluster, others, job))
    else:
        yield from last_gateway_effects(state, cluster.nodes, daemon, job)


def _flag_effects(state: CephState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    has_osds = bool(osd_ids_on(state, nodes) & state.running_osd_ids)
    if has_osds and _has_flag(state, nodes, "noup"):
        yield FailureEffect(
            Harm.UNKNOWN, _("The OSDs would stay down after the reboot"), advice=_("Clear the flag “noup”.")
        )
    if has_osds and _has_flag(state, nodes, "nodown"):
        title = _("Clients would keep waiting for the stopped OSDs")
        yield FailureEffect(Harm.OUTAGE, title, advice=_("Clear the flag “nodown”."))
    if has_osds and _has_flag(state, nodes, "norecover"):
        title = _("The OSDs would not catch up after the reboot")
        yield FailureEffect(Harm.DEGRADED, title, _("Recovery stays suspended until you clear the flag “norecover”."))


def _liveness_effects(state: CephState, cluster: Cluster, nodes: frozenset[str], job: Job) -> list[FailureEffect]:
    """Find daemons that are frozen or cut off, which Ceph lists as up for a while.

    `ceph tell` would wait for such a daemon until its timeout, so it is asked only if all of them send their banner.
    """
    osds = [osd for osd in state.osds if osd.is_up] if osd_ids_on(state, nodes) & state.running_osd_ids else []
    voting = [monitor for monitor in state.monitors if monitor.in_quorum]
    loses_monitor = any(monitor.node in nodes for monitor in voting)
    monitors = {f"mon.{each.name}": each for each in voting if loses_monitor and each.node not in nodes}
    listeners = {osd.name: osd.listeners for osd in osds} | {name: each.listeners for name, each in monitors.items()}
    targets = ["osd.*", *monitors] if osds else list(monitors)
    unresponsive = _silent_daemons(state, cluster, listeners, job) or _unresponsive_targets(
        state, cluster, targets, job
    )
    return _unresponsive_effects(unresponsive)


def _unresponsive_effects(unresponsive: Sequence[str]) -> list[FailureEffect]:
    if not unresponsive:
        return []
    title = _("Not all Ceph daemons respond: {daemons}").format(daemons=summarize_names(unresponsive))
    return [FailureEffect(Harm.UNKNOWN, title, _("Ceph has not marked them down yet."), temporary=True)]


def _silent_daemons(
    state: CephState, cluster: Cluster, listeners: Mapping[str, Sequence[Listener]], job: Job
) -> list[str]:
    # Only the first address, which is the one that `ceph tell` uses.
    probes = {name: probe for name, each in listeners.items() for probe in messenger_probes(name, "", each[:1])}
    if not probes:
        return []
    observations = probe_from_node(cluster.nodes[state.admin_node], list(probes.values()), CONTACT_TIMEOUT, job)
    return [name for name, seen in zip(probes, observations, strict=True) if seen.outcome is ProbeOutcome.FAILED]


def pending_recovery(
    before: CephState | None, state: CephState, manager: CephManager, _cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    yield from _pending_placement_groups(before, state, node)
    yield from pending_services(before, state, manager, node, job)


def _pending_placement_groups(before: CephState | None, state: CephState, node: str) -> Iterator[str]:
    """Wait for clean placement groups, except for as many as were not clean before and are not recovering."""
    if not osd_ids_on(state, frozenset({node})):
        return
    if state.statistics_error or (state.pools and not state.placement_groups):
        yield "ceph-mgr"
        return
    unclean = _unclean_count(state)
    tolerated = _unclean_count(before) if before is not None else 0
    if unclean > tolerated or any(groups.is_recovering for groups in state.placement_groups):
        # The number of objects shows the maintenance that a long recovery is making progress.
        text = ngettext(
            "{n} placement group (objects to recover: {objects})",
            "{n} placement groups (objects to recover: {objects})",
            unclean,
        )
        yield text.format(n=unclean, objects=state.recovery.pending_objects)


def _unclean_count(state: CephState) -> int:
    return sum(groups.count for groups in state.placement_groups if not is_clean(state, groups))


def _has_flag(state: CephState, nodes: frozenset[str], flag: str) -> bool:
    return any(flag in state.flags_of(osd) for osd in state.osds if osd.node in nodes)


def _unresponsive_targets(state: CephState, cluster: Cluster, targets: list[str], job: Job) -> list[str]:
    run = cluster.nodes[state.admin_node].run
    tell = partial(commands.ceph, state.profile, "tell", timeout=LIVENESS_TIMEOUT)
    unresponsive = []
    for target, result in gather_outcomes(
        {target: partial(run, tell(target, "version")) for target in targets}, job
    ).items():
        if isinstance(result, Result) and target == "osd.*" and len(state.osds) > 1:
            answering = set(_ANSWERING_OSD.findall(result.stdout))
            unresponsive += [osd.name for osd in state.osds if osd.is_up and osd.name not in answering]
        elif not isinstance(result, Result) or result.status:
            unresponsive.append(target)
    return unresponsive
