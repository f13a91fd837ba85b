"""Ceph's live checks before a reboot, and what a rolling maintenance waits for afterwards."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial

from nasclustergui.core.command import Result
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.availability import is_clean, osd_ids_on
from nasclustergui.subsystems.ceph.model import CephState

LIVENESS_TIMEOUT = 15.0  # Seconds
_ANSWERING_OSD = re.compile(r"^(osd\.\d+): \{", re.MULTILINE)


def check_reboot(
    state: CephState, _manager: object, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Check that the daemons which have to take over respond. Ceph lists a frozen one as up for a while."""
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
    targets = ["osd.*"] if has_osds else []
    voting = [monitor for monitor in state.monitors if monitor.in_quorum]
    if any(monitor.node in nodes for monitor in voting):
        targets += [f"mon.{monitor.name}" for monitor in voting if monitor.node not in nodes]
    if unresponsive := _unresponsive_targets(state, cluster, targets, job):
        title = _("Not all Ceph daemons respond: {daemons}").format(daemons=summarize_names(unresponsive))
        yield FailureEffect(Harm.UNKNOWN, title, _("Ceph has not marked them down yet."), temporary=True)


def pending_recovery(
    before: CephState | None, state: CephState, _manager: object, _cluster: Cluster, node: str, _job: Job
) -> Iterator[str]:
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
