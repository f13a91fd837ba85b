"""The postconditions of HAProxy and keepalived plans: their checks with a description."""

from collections.abc import Iterable, Mapping, Sequence

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.balancer.checks import (
    AddressesHeld,
    AddressesReleased,
    ConfigLoaded,
    ConfigRolledBack,
    FollowerInSync,
    FollowerRemoved,
    HaproxyRunning,
    HaproxyStopped,
    KeepalivedConfigLoaded,
    NoConfigPending,
    ServersPassChecks,
    ServerStatesAre,
    WeightIs,
)
from nasclustergui.subsystems.balancer.commands import checksum
from nasclustergui.subsystems.balancer.model import DRIVER
from nasclustergui.subsystems.balancer.vrrp_nodes import text_checksum

HEALTH_CHECK_TIMEOUT = 60.0  # Seconds
FOLLOWER_TIMEOUT = 30.0  # Seconds; reading the store and the first health checks may take 10 each.


def runs_configuration(node: str, text: bytes) -> Postcondition:
    description = _("HAProxy on {node} runs the new configuration").format(node=node)
    return ConfigLoaded((node,), checksum(text)).as_postcondition(description, driver=DRIVER)


def config_is_confirmed(node: str, text: bytes) -> Postcondition:
    description = _("The configuration of {node} is confirmed").format(node=node)
    return NoConfigPending((node,), checksum(text)).as_postcondition(description, driver=DRIVER)


def config_is_rolled_back(node: str, *, running: bool) -> Postcondition:
    """Expect the rollback to be complete. With `running`, HAProxy must also have loaded the restored files."""
    description = _("{node} has its old configuration again").format(node=node)
    check = ConfigRolledBack((node,)) if running else NoConfigPending((node,))
    return check.as_postcondition(description, driver=DRIVER)


def haproxy_state_is(node: str, *, running: bool) -> Postcondition:
    description = _("HAProxy is running on {node}") if running else _("HAProxy is stopped on {node}")
    check = HaproxyRunning((node,)) if running else HaproxyStopped((node,))
    return check.as_postcondition(description.format(node=node), driver=DRIVER)


def server_states_are(node: str, states: Mapping[str, str]) -> Postcondition:
    """Expect server states, given as "web/node1" → "drain", "maint" or "ready"."""
    expected_states = [f"{server}={state}" for server, state in states.items()]
    description = _("HAProxy on {node} reports {states}").format(node=node, states=summarize_names(expected_states))
    return ServerStatesAre((node,), tuple(expected_states)).as_postcondition(description, driver=DRIVER)


def servers_pass_checks(node: str, servers: Sequence[str]) -> Postcondition:
    """Expect successful health checks of servers, given as "web/node1"."""
    description = _("HAProxy on {node} reaches {servers}").format(node=node, servers=summarize_names(servers))
    check = ServersPassChecks((node,), tuple(servers))
    return check.as_postcondition(description, timeout=HEALTH_CHECK_TIMEOUT, driver=DRIVER)


def weight_is(node: str, server: str, weight: int) -> Postcondition:
    description = _("HAProxy on {node} reports weight {n} for {server}").format(node=node, server=server, n=weight)
    return WeightIs((node,), server, weight).as_postcondition(description, driver=DRIVER)


def servers_match_service(node: str, balancer: str) -> Postcondition:
    description = _("The servers of {balancer} on {node} match the service").format(node=node, balancer=balancer)
    return FollowerInSync((node,), balancer).as_postcondition(description, timeout=FOLLOWER_TIMEOUT, driver=DRIVER)


def follower_is_removed(node: str, balancer: str) -> Postcondition:
    description = _("{balancer} on {node} follows no service").format(node=node, balancer=balancer)
    return FollowerRemoved((node,), balancer).as_postcondition(description, driver=DRIVER)


def keepalived_runs_config(node: str, text: bytes, ip: str) -> Postcondition:
    """Expect keepalived's files to have this text and, if they mention `ip`, its instance to be running."""
    description = _("keepalived on {node} runs the configuration that was written").format(node=node)
    return KeepalivedConfigLoaded((node,), text_checksum(text), ip).as_postcondition(description, driver=DRIVER)


def address_is_held(ips: Iterable[str], nodes: Iterable[str], holder: str = "") -> Postcondition:
    """Expect exactly one of the nodes to hold the addresses; if `holder` is given, it must be that node."""
    check = AddressesHeld(tuple(nodes), tuple(ips), holder)
    description = _("Only {node} holds {address}") if holder else _("Exactly one node holds {address}")
    return check.as_postcondition(description.format(node=holder, address=", ".join(check.ips)), driver=DRIVER)


def address_is_released(ips: Iterable[str], nodes: Iterable[str]) -> Postcondition:
    check = AddressesReleased(tuple(nodes), tuple(ips))
    return check.as_postcondition(_("No node holds {address}").format(address=", ".join(check.ips)), driver=DRIVER)
