"""The part of the metadata servers and the object gateways in a rolling maintenance."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.cephfs.health import SLOW_TAKEOVER_CHECKS
from nasclustergui.subsystems.ceph.cephfs.server_plans import TAKEOVER_TIMEOUT, is_available
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways, has_setup_name
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, ServiceDaemon
from nasclustergui.subsystems.ceph.service_impact import file_system_effects
from nasclustergui.subsystems.ceph.steps import ceph_step

_REPORTS_STANDBY = """timeout 20 "$@" | grep -q '"state": *"up:standby'"""


def slow_takeover_effects(state: CephState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    for server in state.daemons_of(DaemonKind.METADATA_SERVER):
        if server.node not in nodes or server.status != "active":
            continue
        for check in state.checks:
            is_named = not check.details or any(line.startswith(f"{server.full_name}(") for line in check.details)
            if check.code in SLOW_TAKEOVER_CHECKS and is_named:
                title = _("A standby may take very long to take over from {name}").format(name=server.full_name)
                advice = _("Wait until Ceph no longer reports {check}.").format(check=check.code)
                yield FailureEffect(Harm.UNKNOWN, title, check.summary, advice=advice, temporary=True)


def switchover_steps(state: CephState, node: str) -> LifecycleSteps:
    """Hand the rank of the node's metadata server to a standby, so that clients need not wait for a missed beacon.

    Ceph chooses the standby, so a node with several servers is left alone: another of its own could be chosen.
    """
    servers = [server for server in state.daemons_of(DaemonKind.METADATA_SERVER) if server.node == node]
    if len(servers) != 1 or servers[0].status != "active":
        return LifecycleSteps()
    if any(effect.harm >= Harm.UNKNOWN for effect in file_system_effects(state, FailureScenario(frozenset({node})))):
        return LifecycleSteps()
    (server,) = servers
    title = _("Let a standby take over from {name}").format(name=server.full_name)
    step = ceph_step(state, title, ("mds", "fail", server.name), risk=Risk.CAUTION)
    step = step.with_postconditions(_is_standby(state, server), is_available(server.file_system_or_zone))
    note = Consequence(
        Severity.INFO,
        _("A standby takes over CephFS {name} from {node} first").format(name=server.file_system_or_zone, node=node),
        _("Clients wait until they have reconnected, and stay mounted."),
    )
    return LifecycleSteps((step,), (note,))


def _is_standby(state: CephState, server: ServiceDaemon) -> Postcondition:
    """A failed server restarts by itself. The maintenance waits only for what Ceph lists when the node goes down."""
    status = commands.ceph(state.profile, "tell", server.full_name, "status")
    description = _("{name} is a standby").format(name=server.full_name)
    return command_succeeds(description, shell(_REPORTS_STANDBY, *status.argv), timeout=TAKEOVER_TIMEOUT)


def pending_services(
    before: CephState | None, state: CephState, manager: CephManager, node: str, job: Job
) -> Iterator[str]:
    """Yield the daemons and file systems that are not back yet. After an interruption, the enabled ones count."""
    listed = {daemon.full_name for daemon in state.daemons if daemon.node == node and daemon.status != "laggy"}
    if before is not None:
        services = (daemon for daemon in before.daemons if daemon.kind is not DaemonKind.MANAGER)
        expected = {daemon.full_name for daemon in services if daemon.node == node and daemon.status != "laggy"}
        file_systems = {file_system.name for file_system in before.file_systems if file_system.is_available}
    else:
        gateways = (each for each in all_gateways(state) if each.is_managed or not has_setup_name(each.name))
        expected = {gateway.full_name for gateway in gateways if gateway.node == node}
        if state.file_systems:
            expected.update(f"mds.{name}" for name in manager.read_metadata_host(node, job).enabled_servers)
        file_systems = {each.name for each in state.file_systems if each.is_joinable and not each.damaged_ranks}
    yield from sorted(expected - listed)
    for file_system in state.file_systems:
        if file_system.name in file_systems and not file_system.is_available:
            yield f"CephFS {file_system.name}"
