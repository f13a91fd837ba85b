"""Postconditions of HAProxy and keepalived plans, and the verifiers that compare them with a fresh state."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace

from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.balancer.commands import checksum
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.following.health import follower_error_text
from nasclustergui.subsystems.balancer.listeners import canonical_ip
from nasclustergui.subsystems.balancer.model import AdminState, BackendServer, BalancerState, HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.overridden_servers import overridden_servers, state_file_advice
from nasclustergui.subsystems.balancer.proxies import configured_servers
from nasclustergui.subsystems.balancer.vrrp_nodes import text_checksum

DRIVER = "balancer"
FOLLOWER_TIMEOUT = 30.0  # Seconds; reading the store and the first health checks may take 10 each.
Arguments = Mapping[str, str]
# Every other status counts as READY.
ADMIN_STATES = {ServerStatus.DRAIN: AdminState.DRAIN, ServerStatus.MAINT: AdminState.MAINT}


def _condition(description: str, verifier: str, nodes: Iterable[str], **args: str) -> Postcondition:
    """Build a postcondition. `nodes` are the nodes that must be read to verify it."""
    return Postcondition(description, verifier, {"nodes": " ".join(nodes), **args}, driver=DRIVER)


def runs_configuration(node: str, text: bytes) -> Postcondition:
    description = _("HAProxy on {node} runs the new configuration").format(node=node)
    return _condition(description, "configuration", [node], checksum=checksum(text))


def config_is_confirmed(node: str, text: bytes) -> Postcondition:
    description = _("The configuration of {node} is confirmed").format(node=node)
    return _condition(description, "trial_ended", [node], checksum=checksum(text))


def config_is_rolled_back(node: str, *, running: bool) -> Postcondition:
    """Expect the rollback to be complete. With `running`, HAProxy must also have loaded the restored files."""
    description = _("{node} has its old configuration again").format(node=node)
    return _condition(description, "trial_reverted" if running else "trial_ended", [node])


def haproxy_state_is(node: str, *, running: bool) -> Postcondition:
    description = _("HAProxy is running on {node}") if running else _("HAProxy is stopped on {node}")
    return _condition(description.format(node=node), "running" if running else "stopped", [node])


def server_states_are(node: str, states: Mapping[str, str]) -> Postcondition:
    """Expect server states, given as "web/node1" → "drain", "maint" or "ready"."""
    expected_states = [f"{server}={state}" for server, state in states.items()]
    description = _("HAProxy on {node} reports {states}").format(node=node, states=summarize_names(expected_states))
    return _condition(description, "server_states", [node], states=" ".join(expected_states))


def weight_is(node: str, server: str, weight: int) -> Postcondition:
    description = _("HAProxy on {node} reports weight {n} for {server}").format(node=node, server=server, n=weight)
    return _condition(description, "weight", [node], server=server, weight=str(weight))


def servers_match_service(node: str, balancer: str) -> Postcondition:
    description = _("The servers of {balancer} on {node} match the service").format(node=node, balancer=balancer)
    return replace(_condition(description, "follower_in_step", [node], balancer=balancer), timeout=FOLLOWER_TIMEOUT)


def follower_is_removed(node: str, balancer: str) -> Postcondition:
    description = _("{balancer} on {node} follows no service").format(node=node, balancer=balancer)
    return _condition(description, "follower_removed", [node], balancer=balancer)


def keepalived_runs_config(node: str, text: bytes, ip: str) -> Postcondition:
    """Expect keepalived's files to have this text and, if they mention `ip`, its instance to be running."""
    description = _("keepalived on {node} runs the configuration that was written").format(node=node)
    return _condition(description, "keepalived", [node], checksum=text_checksum(text), ip=ip)


def address_is_held(ips: Iterable[str], nodes: Iterable[str], holder: str = "") -> Postcondition:
    """Expect exactly one of the nodes to hold the addresses; if `holder` is given, it must be that node."""
    addresses = ", ".join(ips)
    description = _("Only {node} holds {address}") if holder else _("Exactly one node holds {address}")
    return _condition(description.format(node=holder, address=addresses), "held", nodes, ips=addresses, holder=holder)


def address_is_released(ips: Iterable[str], nodes: Iterable[str]) -> Postcondition:
    addresses = ", ".join(ips)
    return _condition(_("No node holds {address}").format(address=addresses), "gone", nodes, ips=addresses)


# ---- Verifiers: each gets a state of only the condition's nodes, and returns the mismatch or ""


def _verify_running(state: BalancerState, _args: Arguments) -> str:
    (host,) = state.hosts
    if host.error:
        return host.error
    if not host.running:
        return _("HAProxy is not running on {node}.").format(node=host.node)
    if host.needs_reload:
        return _("HAProxy on {node} has not loaded its files since they were changed.").format(node=host.node)
    return ""


def _verify_stopped(state: BalancerState, _args: Arguments) -> str:
    (host,) = state.hosts
    return _("HAProxy is still running on {node}.").format(node=host.node) if host.running else host.error


def _text_mismatch(host: HaproxyNode, args: Arguments) -> str:
    if args.get("checksum") in (None, checksum(host.raw_config)):
        return ""
    text = _("HAProxy on {node} uses {files}, whose contents differ.")
    return host.error or host.rollback_message or text.format(node=host.node, files=summarize_names(host.config_files))


def _verify_configuration(state: BalancerState, args: Arguments) -> str:
    (host,) = state.hosts
    if difference := _text_mismatch(host, args) or _verify_running(state, args):
        return difference
    if missing := _not_loaded(state, host):
        return _("The running HAProxy on {node} has not loaded {names}.").format(
            node=host.node, names=summarize_names(missing)
        )
    for name, server in overridden_servers(state, host.raw_config):
        text = _("HAProxy on {node} connects to {server} at {running} instead of {configured}.")
        text = text.format(node=host.node, server=name, running=server.resolved_address, configured=server.address)
        return join_sentences(text, state_file_advice())
    return ""


def _not_loaded(state: BalancerState, host: HaproxyNode) -> list[str]:
    """Return the frontends and servers that the files declare unconditionally, but `show stat` does not list."""
    servers = _loaded_servers(state)
    listed = {frontend.name for frontend in state.frontends if frontend.status}
    missing = []
    for section in HaproxyConfig(host.raw_config).sections_of("frontend", "listen", "backend"):
        if (
            section.header.if_depth
            or "$" in section.name
            or any(line.words == ("disabled",) for line in section.effective_lines)
        ):
            continue
        if section.binds and section.name not in listed:
            missing.append(section.name)
        names = (f"{section.name}/{member.name}" for member in configured_servers(section) if not member.line.if_depth)
        missing += [name for name in names if "$" not in name and name not in servers]
    return missing


def _loaded_servers(state: BalancerState) -> dict[str, BackendServer]:
    """Return the loaded servers, keyed by "balancer/server"."""
    return {
        f"{balancer.name}/{server.name}": server
        for balancer in state.balancers
        for server in balancer.servers
        if server.status is not ServerStatus.NOT_LOADED
    }


def _verify_not_pending(state: BalancerState, args: Arguments) -> str:
    (host,) = state.hosts
    if host.pending_config:
        return _("“{title}” is still pending confirmation on {node}.").format(
            title=host.pending_config.title, node=host.node
        )
    return _text_mismatch(host, args)


def _verify_rolled_back(state: BalancerState, args: Arguments) -> str:
    return _verify_not_pending(state, args) or _verify_running(state, args)


def _verify_server_states(state: BalancerState, args: Arguments) -> str:
    servers = _loaded_servers(state)
    for name, _equals, expected in (word.rpartition("=") for word in args["states"].split()):
        if name not in servers:
            return _not_loaded_message(state, name)
        status = servers[name].status
        # HAProxy shows a drained server that fails its check as DOWN. It gets no clients either way.
        if ADMIN_STATES.get(status, AdminState.READY) != expected and (status, expected) != (
            ServerStatus.DOWN,
            AdminState.DRAIN,
        ):
            return _("{server} is in state {state}.").format(server=name, state=status.upper())
    return ""


def _verify_weight(state: BalancerState, args: Arguments) -> str:
    server = _loaded_servers(state).get(args["server"])
    if server is None:
        return _not_loaded_message(state, args["server"])
    if str(server.weight) != args["weight"]:
        return _("{server} has weight {n}.").format(server=args["server"], n=server.weight)
    return ""


def _not_loaded_message(state: BalancerState, name: str) -> str:
    (host,) = state.hosts
    return host.error or _("The running HAProxy on {node} has not loaded {names}.").format(node=host.node, names=name)


def _verify_keepalived(state: BalancerState, args: Arguments) -> str:
    node = args["nodes"]
    if node in state.vrrp_errors:
        return state.vrrp_errors[node]
    if text_checksum(state.keepalived_configs[node]) != args["checksum"]:
        return _("keepalived on {node} uses a different configuration.").format(node=node)
    for address in state.virtual_ips:
        if args["ip"] in address.ips and any(
            router.has_config_mismatch or not router.state for router in address.routers
        ):
            return _("keepalived on {node} does not run {name} as configured.").format(node=node, name=address.name)
    return ""


def _holders(state: BalancerState, ip: str) -> list[str]:
    """Return the nodes that have the address on an interface, regardless of what keepalived reports."""
    return [
        node
        for node, links in state.interface_addresses.items()
        if any(address.partition("/")[0] == canonical_ip(ip) for addresses in links.values() for address in addresses)
    ]


def _describe_holders(ip: str, holders: list[str]) -> str:
    if not holders:
        return _("No node holds {address}.").format(address=ip)
    return _("{address} is held by {nodes}.").format(address=ip, nodes=", ".join(holders))


def _verify_held(state: BalancerState, args: Arguments) -> str:
    for ip in args["ips"].split(", "):
        holders = _holders(state, ip)
        if len(holders) != 1 or args["holder"] not in ("", *holders):
            return _describe_holders(ip, holders)
    return ""


def _verify_released(state: BalancerState, args: Arguments) -> str:
    return next(
        (_describe_holders(ip, holders) for ip in args["ips"].split(", ") if (holders := _holders(state, ip))), ""
    )


def _verify_follower_in_step(state: BalancerState, args: Arguments) -> str:
    (host,) = state.hosts
    return host.error or follower_error_text(host.service_follower(args["balancer"]))


def _verify_follower_removed(state: BalancerState, args: Arguments) -> str:
    (host,) = state.hosts
    return _("The backend sync agent is still installed.") if host.service_follower(args["balancer"]) else host.error


# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: Mapping[str, Callable[[BalancerState, Arguments], str]] = {
    "configuration": _verify_configuration,
    "trial_ended": _verify_not_pending,
    "trial_reverted": _verify_rolled_back,
    "running": _verify_running,
    "stopped": _verify_stopped,
    "server_states": _verify_server_states,
    "weight": _verify_weight,
    "keepalived": _verify_keepalived,
    "follower_in_step": _verify_follower_in_step,
    "follower_removed": _verify_follower_removed,
    "held": _verify_held,
    "gone": _verify_released,
}
