"""How the load balancers stop when a node or the whole cluster is shut down."""

import shlex
from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.shutdown_hooks import shutdown_hook_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystem.power import PowerOffSteps, PowerStage, PowerTask
from nasclustergui.subsystems.balancer import commands, plans, postconditions
from nasclustergui.subsystems.balancer.model import DRIVER, AdminState, BackendServer, BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.remaining_clients import wait_for_sessions_steps


def node_shutdown_steps(state: BalancerState, node: str) -> LifecycleSteps:
    """Move the virtual IPs that the node holds by then while its HAProxy still answers the requests in progress."""
    shared = (vip for vip in state.virtual_ips if len(vip.routers) > 1)
    ips = [ip for vip in shared if any(router.node == node for router in vip.routers) for ip in vip.ips]
    if not ips:
        return LifecycleSteps()
    script = load_compact_script("balancer", "holds_address.sh", "hold_connections.sh", "release_addresses.sh")
    step = shutdown_hook_step(
        _("Make {node} hand over its virtual IPs when it shuts down").format(node=node),
        node,
        unit="nascluster-release-virtual-ips.service",
        script=f"set -- {shlex.join(ips)}\n{script}",
        runs_before=("keepalived.service", "haproxy.service", "network.target"),
    )
    return LifecycleSteps((step,))


def steps_around_power_off(state: BalancerState, node: str) -> PowerOffSteps:
    """Return the steps that drain the node's servers before it powers off, and those that end the drain afterwards.

    From then on, their health checks keep clients away until the node is back. A server without one is not drained.
    """
    servers = [
        (balancer, server)
        for balancer in state.balancers
        for server in balancer.servers
        if server.node == node and _passes_own_check_everywhere(server)
    ]
    title = _("Stop sending new clients to {node}").format(node=node)
    try:
        drain = plans.server_steps(state, servers, AdminState.DRAIN, title)
    except InvalidInput:  # a read-only stats socket
        return PowerOffSteps()
    undo_title = _("Send clients to {node} again").format(node=node)
    # A rollback stops at the first failure, so the node that may be off by then comes last in it.
    before = tuple(step.with_undo_title(undo_title) for step in sorted(drain, key=lambda step: step.node != node))
    after = tuple(_end_drain_step(step.node, node, servers) for step in before if step.node != node)
    waiting = wait_for_sessions_steps(state, node) if before else ()
    return PowerOffSteps((*before, *waiting), after)


def _passes_own_check_everywhere(server: BackendServer) -> bool:
    return server.status is ServerStatus.UP and bool(server.check_status) and not server.differing_statuses


def _end_drain_step(host: str, node: str, servers: plans.BalancerServers) -> Step:
    """Mark the servers as down first, because their health checks may not have failed often enough yet."""
    names = [f"{balancer.name}/{server.name}" for balancer, server in servers]
    lines = (f"set server {name} {change}" for name in names for change in ("health down", "state ready"))
    return Step(
        title=_("Let health checks decide when {node} gets clients again").format(node=node),
        node=host,
        command=commands.send_to_socket(*lines),
        driver=DRIVER,
        postconditions=(postconditions.server_states_are(host, dict.fromkeys(names, AdminState.READY)),),
    )


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask("backend-sync", PowerStage.AUTOMATION, "nascluster-follow", units=("nascluster-follow@*.service",))
    yield PowerTask(
        "balancer",
        PowerStage.CLIENT_ACCESS,
        "HAProxy/keepalived",
        units=("keepalived.service", "haproxy.service"),
        processes=("keepalived", "haproxy", "hapee-lb"),
    )
