"""Load balancer states that each have exactly one problem."""

from dataclasses import replace

from nasclustergui.subsystems.balancer.following.model import ServiceFollower
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate, ConfigError, VrrpRouter
from tests.support.balancer_scenes import address, api, busy, drifted, pending_confirmation, web
from tests.support.service_scenes import after_store_switch


def healthy() -> BalancerState:
    return replace(busy(), balancers=(api(),))


def with_host(state: BalancerState, node: str, **overrides: object) -> BalancerState:
    """Return the state with the given attributes of one HAProxy node replaced."""
    hosts = (replace(host, **overrides) if host.node == node else host for host in state.hosts)  # type: ignore[arg-type]
    return replace(state, hosts=tuple(hosts))


def _routers(*routers: VrrpRouter) -> BalancerState:
    return replace(healthy(), virtual_ips=(replace(address(), routers=routers),))


def _with_stopped_follower() -> BalancerState:
    hosts = tuple(replace(host, raw_config=host.raw_config + b"\nbackend api\n") for host in healthy().hosts)
    return with_host(replace(healthy(), hosts=hosts), "node1", service_followers=(ServiceFollower("api", "node1"),))


TROUBLES = {
    "a server is down": replace(healthy(), balancers=(web(),)),
    "all servers are down": replace(healthy(), balancers=(replace(web(), servers=web().servers[2:]),)),
    "a balancer is silent": with_host(healthy(), "node2", error="node2: no connection", running=False, version=""),
    "HAProxy hangs": with_host(healthy(), "node2", error="No reply.", running=False, version="", is_hung=True),
    "a file would not load": replace(healthy(), config_errors=(ConfigError("node1", "HAProxy", "line 3: unknown"),)),
    "HAProxy runs nowhere": replace(healthy(), hosts=tuple(replace(host, running=False) for host in healthy().hosts)),
    "HAProxy is not installed": with_host(healthy(), "node1", running=False, version=""),
    "a configuration is on trial": pending_confirmation(0.0),
    "a follower has stopped": _with_stopped_follower(),
    "a follower uses the former store": after_store_switch(),
    "the balancers differ": drifted(),
    "a file was not read": with_host(healthy(), "node3", needs_reload=True),
    "a trial was taken back": with_host(
        healthy(), "node3", rollback_message="“Wrong port” was taken back: node2 went down."
    ),
    "a balancer listens nowhere": replace(
        healthy(), balancers=(replace(healthy().balancers[0], binds=("10.9.9.9:80",)),)
    ),
    "nobody has the address": _routers(VrrpRouter("node1"), VrrpRouter("node2")),
    "two have the address": _routers(VrrpRouter("node1", "master", True), VrrpRouter("node2", "master", True)),
    "nobody would take over the address": _routers(VrrpRouter("node1", "master", True), VrrpRouter("node2")),
    "no HAProxy is behind the address": with_host(healthy(), "node2", running=False),
    "the address does not follow HAProxy": _routers(
        VrrpRouter("node1", "master", holds_address=True, priority_drop_on_failure=0),
        VrrpRouter("node2", "backup", priority_drop_on_failure=0),
    ),
    "the nodes disagree about the address": _routers(
        VrrpRouter("node1", "master", holds_address=True), VrrpRouter("node2", "backup", has_config_mismatch=True)
    ),
    "keepalived cannot be interpreted": replace(
        healthy(), vrrp_errors={"node3": "keepalived's files include each other."}
    ),
    "a certificate has expired": replace(healthy(), certificates=(Certificate("node1", "/etc/ssl/web.pem", 86400.0),)),
}
