"""The clients that a drain does not move: those with a request in progress or with a sticky session. No I/O."""

from collections.abc import Collection, Iterator
from functools import lru_cache

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.machines.service_catalog import NFS_PORT, SMB_PORT
from nasclustergui.subsystems.balancer import commands
from nasclustergui.subsystems.balancer.document import ConfigSection, HaproxyConfig
from nasclustergui.subsystems.balancer.model import DRIVER, BalancerState, ServerStatus

WAIT_SECONDS = 60
_FILE_SERVICE_PORTS = (f":{SMB_PORT}", f":{NFS_PORT}")  # Their clients stay connected, so waiting would not help.


def wait_for_sessions_steps(state: BalancerState, node: str) -> tuple[Step, ...]:
    """Return the steps that let the node's drained servers finish their requests. They succeed at the time limit."""
    servers = [
        f"{balancer.name}/{server.name}={server.resolved_address or server.address}"
        for balancer in state.balancers
        for server in balancer.servers
        if server.node == node and not server.address.endswith(_FILE_SERVICE_PORTS)
    ]
    if not servers:
        return ()
    command = commands.wait_for_sessions(WAIT_SECONDS, *servers)
    title = _("Wait up to {seconds} s for the requests that {node} is serving").format(seconds=WAIT_SECONDS, node=node)
    hosts = (host for host in state.configurable_hosts if host.running and not host.lacks_admin_socket)
    return in_parallel(title, (Step(title, host.node, command, driver=DRIVER) for host in hosts))


def sticky_session_effects(state: BalancerState, nodes: Collection[str]) -> Iterator[FailureEffect]:
    """Yield an effect for each load balancer that would keep sending returning clients to a server on the nodes."""
    without_clients = (ServerStatus.MAINT, ServerStatus.DOWN, ServerStatus.NOT_LOADED)
    affected = {
        balancer.name
        for balancer in state.balancers
        if any(server.node in nodes and server.status not in without_clients for server in balancer.servers)
    }
    pinning = {name for host in state.hosts if host.running for name in _pinning_backends(host.raw_config)}
    for name in sorted(affected & pinning):
        yield FailureEffect(
            Harm.DEGRADED,
            _("Clients of {balancer} with a sticky session would get errors").format(balancer=name),
            _("A drain does not move them. Without “option redispatch”, they stay until the health check fails."),
            _("Add “option redispatch” to the configuration, or put the server into maintenance first."),
        )


@lru_cache(maxsize=4)
def _pinning_backends(raw: bytes) -> frozenset[str]:
    sections = HaproxyConfig(raw).sections_of("listen", "backend")
    return frozenset(section.name for section in sections if _pins_clients(section))


def _pins_clients(section: ConfigSection) -> bool:
    lines = section.effective_lines
    if not any(line.starts_with("cookie", "stick on", "stick match", "persist rdp-cookie") for line in lines):
        return False
    options = [line for line in lines if line.starts_with("option redispatch", "no option redispatch")]
    return not options or options[-1].starts_with("no", "option redispatch 0")
