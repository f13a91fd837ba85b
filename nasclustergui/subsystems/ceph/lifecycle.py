"""Ceph's part of the plans that drain, undrain or remove a node."""

from collections.abc import Sequence
from contextlib import closing
from dataclasses import replace

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.flags.checks import OsdsHaveNoout, noout_text
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways
from nasclustergui.subsystems.ceph.gateways.read import read_gateway_state
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DRIVER, CephState, DaemonKind, Osd
from nasclustergui.subsystems.ceph.node_removal.disks import refill_steps
from nasclustergui.subsystems.ceph.node_removal.plans import removal_steps
from nasclustergui.subsystems.ceph.node_removal.read import read_removal_facts
from nasclustergui.subsystems.ceph.safeguards.plans import naming_advice
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter, guarded_hosts


def lifecycle_steps(state: CephState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Keep `noout` on the OSDs of a drained node. The other nodes' OSDs are still replaced if they fail."""
    osds = [osd for osd in state.osds if osd.node == node]
    if event == LifecycleEvent.DRAIN:
        return _drain(state, node, osds)
    if event == LifecycleEvent.UNDRAIN:
        flags = (_undrain_step(state, osd) for osd in osds if "noout" in osd.flags)
        return LifecycleSteps((*refill_steps(state, node), *flags))
    if event == LifecycleEvent.LEAVE and (daemons := _immovable_daemons_on(state, node)):
        return _refuse_removal(node, daemons)
    if event == LifecycleEvent.LEAVE and cluster_filter(state) and node not in state.profile.nodes:
        title = _("{node} can no longer connect to Ceph").format(node=node)
        return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, naming_advice()),))
    return LifecycleSteps()


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    """Move a leaving node's data, monitor and manager. A stopped gateway is known only to the S3 setup's record."""
    if event != LifecycleEvent.LEAVE:
        return LifecycleSteps()
    with closing(CephManager(cluster)) as manager:
        gateways = managed_gateways(read_gateway_state(manager, job))
        if stopped := [gateway.full_name for gateway in gateways if gateway.node == node and not gateway.is_listed]:
            return _refuse_removal(node, stopped)
        state = manager.read_once(job)
        if not _can_move_daemons(state, node):
            return LifecycleSteps()
        return removal_steps(read_removal_facts(manager, state, node, job))


def _can_move_daemons(state: CephState, node: str) -> bool:
    """Only in a cluster that the application has set up, and on a node that it has set up for Ceph."""
    return node in state.profile.nodes and any(host.node != node for host in guarded_hosts(state.hosts))


def _immovable_daemons_on(state: CephState, node: str) -> list[str]:
    names: list[str] = []
    if not _can_move_daemons(state, node):
        names += (osd.name for osd in state.osds if osd.node == node)
        names += (f"mon.{monitor.name}" for monitor in state.monitors if monitor.node == node)
    services = (daemon for daemon in state.daemons if daemon.kind is not DaemonKind.MANAGER)
    names += dict.fromkeys(daemon.full_name for daemon in services if daemon.node == node and daemon.status != "laggy")
    return names


def _refuse_removal(node: str, daemons: Sequence[str]) -> LifecycleSteps:
    title = _("{node} still has Ceph daemons: {daemons}").format(node=node, daemons=summarize_names(daemons))
    blocker = Problem("ceph/leave", Severity.CRITICAL, title, _("Remove them from Ceph first."))
    return LifecycleSteps(blockers=(blocker,))


def _drain(state: CephState, node: str, osds: Sequence[Osd]) -> LifecycleSteps:
    existing = tuple(_noout_setting(osd) for osd in osds if "noout" in osd.flags)
    unflagged = [osd.name for osd in osds if "noout" not in osd.flags]
    if not unflagged:
        return LifecycleSteps(settings_set_before_drain=existing)
    title = _("Ceph does not rebuild the data of {node} elsewhere while it is down").format(node=node)
    step = _noout_step(state, node, unflagged, enable=True)
    return LifecycleSteps((step,), (Consequence(Severity.INFO, title),), settings_set_before_drain=existing)


def _undrain_step(state: CephState, osd: Osd) -> Step:
    """Each OSD has its own step, so that the plan can omit those that had the flag before the drain."""
    return replace(_noout_step(state, osd.node, [osd.name], enable=False), driver_args={"clears": _noout_setting(osd)})


def _noout_setting(osd: Osd) -> str:
    return f"ceph/{osd.name}/noout"


def _noout_step(state: CephState, node: str, osds: Sequence[str], *, enable: bool) -> Step:
    set_flag = commands.ceph(state.profile, "osd", "set-group", "noout", *osds)
    clear_flag = commands.ceph(state.profile, "osd", "unset-group", "noout", *osds)
    set_title = _("Set noout for {osds}").format(osds=summarize_names(osds))
    clear_title = _("Clear noout for {osds}").format(osds=summarize_names(osds))
    step = Step(
        title=set_title if enable else clear_title,
        undo_title=clear_title if enable else set_title,
        node=_admin_node_other_than(state, node),
        command=set_flag if enable else clear_flag,
        driver=DRIVER,
        undo_command=clear_flag if enable else set_flag,
        undo_text=_("Can be undone"),
    )
    return step.with_postconditions(
        _noout_condition(osds, is_set=enable), after_undo=[_noout_condition(osds, is_set=not enable)]
    )


def _admin_node_other_than(state: CephState, node: str) -> str:
    """Prefer another node, so that the flag can be cleared even if this one does not come back."""
    reachable = (host.node for host in state.hosts if host.node in state.profile.nodes and not host.error)
    return next((other for other in (state.admin_node, *reachable) if other != node), node)


def _noout_condition(osds: Sequence[str], *, is_set: bool) -> Postcondition:
    return OsdsHaveNoout(tuple(osds), is_set).as_postcondition(noout_text(osds, is_set=is_set))
