"""Plan the failover test, in which the holder of a virtual IP simulates a failure for a few seconds."""

from collections.abc import Iterator

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.balancer import vrrp
from nasclustergui.subsystems.balancer.checks import AddressReachable
from nasclustergui.subsystems.balancer.health import nodes_holding_vip
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp
from nasclustergui.subsystems.balancer.vrrp_plans import LOCKED_RESOURCES, require_vip, strip_prefix_length

# requests are also measured for this long before and after the failure
PRE_FAILOVER_SECONDS = 2
POST_FAILOVER_SECONDS = 4
# keepalived then notices the missing addresses and reclaims them
_RESUME_KEEPALIVED = "systemctl kill --signal=CONT keepalived"
_FAILOVER_TEST_UNIT = "nascluster-drill"
_FAILURE_SCRIPT = f"""\
sleep {PRE_FAILOVER_SECONDS}
systemctl kill --signal=STOP keepalived
printf 'addr del %s\\n' "$@" | ip -force -batch -
sleep "$0"
"""


@rebuildable_from_fresh_state
def plan_failover_test(state: BalancerState, name: str, cluster: str) -> Plan:
    """Plan a failover test.

    Raise InvalidInput if no node would take over, or no load balancer on the virtual IP can be probed.
    """
    holder_nodes = nodes_holding_vip(require_vip(state, name))
    if len(holder_nodes) != 1:
        raise InvalidInput(
            _("{name} must be held by exactly one node, but is held by {n}.").format(name=name, n=len(holder_nodes))
        )
    node = holder_nodes[0]
    moving_vips = [vip for vip in state.virtual_ips if holder_nodes[0] in nodes_holding_vip(vip)]
    if without_standby := [
        vip.name for vip in moving_vips if not any(state.haproxy_runs_on(other) for other in vip.standby_nodes)
    ]:
        hint = _("Check whether keepalived and HAProxy are running on the other nodes.")
        raise InvalidInput(_("No other node is ready to take over {name}.").format(name=without_standby[0]), hint=hint)
    blocks = [
        block
        for vip in moving_vips
        if (block := vrrp.instance_block(state.keepalived_configs[node], vip.instance_on(node)))
    ]
    # A backup takes over after a little more than three missed advertisements; then let it serve for a while.
    seconds = 2 + 4 * (1 + max((block.number("advert_int", 1) for block in blocks), default=1))
    address, port, path = _probe_target(state, require_vip(state, name))
    ips = [strip_prefix_length(ip) for vip in moving_vips for ip in vip.addresses]
    address_specs = [
        f"{ip} dev {link}"
        for link, link_addresses in state.interface_addresses[node].items()
        for ip in link_addresses
        if strip_prefix_length(ip) in ips
    ]
    resume_option = f"--property=ExecStopPost=/usr/bin/{_RESUME_KEEPALIVED}"
    fail_argv = (
        "systemd-run",
        "--quiet",
        "--collect",
        f"--unit={_FAILOVER_TEST_UNIT}",
        resume_option,
        "sh",
        "-c",
        _FAILURE_SCRIPT,
        str(seconds),
    )
    step = Step(
        title=_("Simulate a failure for {time}").format(time=format_duration(seconds)),
        node=node,
        command=Command((*fail_argv, *address_specs)),
        driver="balancer",
        risk=Risk.CAUTION,
        undo_text=_("Ends automatically"),
        undo_command=Command(("sh", "-c", f"systemctl stop {_FAILOVER_TEST_UNIT} 2>/dev/null; {_RESUME_KEEPALIVED}")),
        background_task="drill",  # Afterwards: probe it and measure the outage.
        driver_args={"name": name, "seconds": str(seconds)},
        postconditions=(verified_by_task_waiter(_("Exactly one node holds {address}").format(address=address)),),
    )
    step = with_preconditions(step, AddressReachable(address, int(port), path))
    title = _("Test the failover of {name}").format(name=name)
    undo = _("There is nothing to undo.")
    is_nopreempt = any(block.child("nopreempt") for block in blocks)
    consequences = tuple(_test_consequences(node, ", ".join(ips), f"{address}:{port}", is_nopreempt))
    consequences += tuple(_backend_server_note(state, node))
    total_seconds = PRE_FAILOVER_SECONDS + seconds + POST_FAILOVER_SECONDS
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo,
        locked_resources=LOCKED_RESOURCES,  # Locks the virtual IPs against other plans.
        estimated_seconds=total_seconds,
        icon="timer",
    )


def _test_consequences(node: str, ips: str, target: str, is_nopreempt: bool) -> Iterator[Consequence]:
    if is_nopreempt:
        text = _("Another node then takes over and keeps the virtual IP (nopreempt). Open connections are dropped.")
    else:
        text = _(
            "Another node then takes over. Open connections are dropped, and again when {node} reclaims the virtual IP."
        )
    title = _("Clients of {ips} get no response for a few seconds").format(ips=ips)
    yield Consequence(Severity.WARN, title, text.format(node=node))
    text = _(
        "The node ends the simulated failure by itself, even if the application is closed or loses its connection."
    )
    yield Consequence(Severity.INFO, _("{node} then resumes normal operation").format(node=node), text)
    text = _("The result is the longest outage, as seen by a client on this workstation.")
    yield Consequence(
        Severity.INFO, _("This workstation probes {address} 20 times per second").format(address=target), text
    )


def _backend_server_note(state: BalancerState, node: str) -> Iterator[Consequence]:
    if any(server.node == node for balancer in state.balancers for server in balancer.serving_servers):
        title = _("The backend servers on {node} keep running during the test").format(node=node)
        text = _(
            "In a real failure, more requests are lost until the health checks detect it, unless “option "
            "redispatch” is set."
        )
        yield Consequence(Severity.INFO, title, text)


def _probe_target(state: BalancerState, vip: VirtualIp) -> tuple[str, str, str]:
    """Return the address, port and HTTP path to probe. The path is "" if a TCP connection is enough."""
    for balancer in sorted(state.balancers, key=lambda balancer: balancer.mode != "http"):
        for bind in balancer.binds if balancer.serving_servers else ():
            host, _colon, port = bind.rpartition(":")
            for address in map(strip_prefix_length, vip.addresses):
                if port.isdecimal() and host.strip("[]") in (address, "", "*", "0.0.0.0", "::"):
                    return address, port, (balancer.path or "/") if balancer.mode == "http" else ""
    raise InvalidInput(
        _("No HAProxy node serves clients on {name}, so there is nothing to probe.").format(name=vip.name)
    )
