"""Load balancer presets for typical NAS services, with notes on their limitations."""

from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer.listeners import (
    configured_listeners,
    first_overlap,
    non_haproxy_listeners,
    parse_listener,
)
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec

_HTTP_TIMEOUTS = (("connect", "5s"), ("client", "1m"), ("server", "1m"), ("tunnel", "1h"))
# an open file may be idle for a long time
_FILE_SERVICE_TIMEOUTS = (("connect", "5s"), ("client", "12h"), ("server", "12h"))
_WEB = BalancerSpec(
    "web-ui", balance="leastconn", check="/health", expect="200-399", sticky="cookie", timeouts=_HTTP_TIMEOUTS
)
# Kind → the service's port and the settings.
PRESETS = {
    "web": (8080, _WEB),
    "api": (8080, replace(_WEB, name="api", path="/api", frontend="web-ui", sticky="", timeouts=(("server", "1m"),))),
    "smb": (445, BalancerSpec("smb", "tcp", check="tcp", sticky="source", timeouts=_FILE_SERVICE_TIMEOUTS)),
    "nfs": (2049, BalancerSpec("nfs", "tcp", check="tcp", sticky="source", timeouts=_FILE_SERVICE_TIMEOUTS)),
}


def preset(
    kind: str, profile: Profile, address: str, state: BalancerState | None = None
) -> tuple[BalancerSpec, tuple[str, ...]]:
    """Return a preset with all nodes as servers, bound to `address`, and notes on its limitations.

    The SMB preset uses only the share nodes, if the profile has any.
    If `state` is given and the service's port is in use on an HAProxy node, another port is proposed.
    """
    port, spec = PRESETS[kind]
    share_nodes = [node for node in profile.nodes if kind == "smb" and node.name in profile.share.nodes]
    servers = tuple(
        ServerSpec(node.name, join_host_port(node.host, port), backup=kind == "smb" and index > 0)
        for index, node in enumerate(share_nodes or profile.nodes)
    )
    spec = replace(spec, servers=servers, redispatch=True)
    if spec.path:
        return spec, _limitations(kind)
    free_port = _free_port(state, address, port) if state else port
    notes = _limitations(kind)
    if free_port != port:
        text = _("Port {port} is in use on an HAProxy node, so port {free} is proposed for clients.")
        notes = (text.format(port=port, free=free_port), *notes)
    return replace(spec, binds=(join_host_port(address, free_port),)), notes


def _free_port(state: BalancerState, address: str, preferred: int) -> int:
    foreign = non_haproxy_listeners(state)
    haproxy_listeners = [
        listener
        for host in state.configurable_hosts
        for listener in configured_listeners(host.raw_config, host.variables)
    ]
    candidates: list[int] = [preferred, *range(preferred + 10_000, preferred + 10_100)]
    for port in candidates:
        listener = parse_listener(join_host_port(address, port))
        # If only HAProxy uses the standard port, keep it: the plan reports that the load balancer already exists.
        if listener and not first_overlap(listener, foreign if port == preferred else foreign + haproxy_listeners):
            return port
    return preferred


def free_router_id(state: BalancerState) -> int:
    """Return an unused virtual router ID, starting at 51 like keepalived's own examples."""
    used_ids = {vip.router_id for vip in state.virtual_ips}
    return next((n for n in (*range(51, 256), *range(1, 51)) if n not in used_ids), 51)


def smb_locks_warning() -> str:
    return _("Without CTDB, Samba servers do not share locks: clients on two nodes can corrupt the same file.")


def _limitations(kind: str) -> tuple[str, ...]:
    address_note = _(
        "The servers see the load balancer's address instead of the client's, so address-based access rules "
        "must allow it."
    )
    port_note = _(
        "If an HAProxy node is also a backend server, choose a port that is free there, or bind the service "
        "to the node's own address."
    )
    shares_note = _(
        "Clustered shares need no load balancer: their floating addresses move between the nodes. "
        "See the Shares page, or “nasclustergui share setup”."
    )
    return {
        "web": (
            port_note,
            _("Users who are logged in on a node that fails may have to log in again on another one."),
        ),
        "api": (
            _("The API shares the address of the load balancer “web-ui”, which must be created first."),
            _("A request that is in progress when a node fails is not retried; the caller has to repeat it."),
        ),
        "smb": (
            shares_note,
            port_note,
            _("All clients go to the first server, and the others are backups."),
            smb_locks_warning(),
            _("When a node fails, its clients reconnect to another one. Their open files and locks are lost."),
            address_note,
        ),
        "nfs": (
            shares_note,
            port_note,
            _("Only NFS 4 is supported: version 3 needs additional ports."),
            _("When a node fails, its clients continue on another one, which does not have their locks."),
            _("The kernel NFS server rejects the load balancer unless its exports have the “insecure” option."),
            _("NFS exports created on the Shares page cannot be mounted through a load balancer."),
            address_note,
        ),
    }[kind]
