"""Choose the probe that suits a frontend's protocol and rules. No I/O."""

from dataclasses import replace
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.port_probes import UNKNOWN_PROTOCOL_PROBE, reason_not_to_probe
from nasclustergui.core.probes import Probe, ProbeSite
from nasclustergui.machines.service_catalog import NFS_PORT, SMB_PORT
from nasclustergui.subsystems.balancer.binds import FrontendBind
from nasclustergui.subsystems.balancer.model import BalancerState

NFS_PROGRAM = 100003


def reason_not_to_probe_bind(bind: FrontendBind, port: int) -> str:
    if bind.has_option("namespace"):
        return _("Addresses in another network namespace are not probed.")
    return "" if bind.is_http else reason_not_to_probe(port, *bind.server_ports)


def frontend_probe(state: BalancerState, bind: FrontendBind, host: str, port: int, node: str) -> Probe:
    """Return the probe for the frontend at one address, which `node` serves."""
    kind, arguments = _kind_and_arguments(bind, port)
    backends = (balancer for balancer in state.balancers if balancer.name in bind.backends)
    causes = (f"balancer/{item.name}" for item in backends if item.is_down or node in state.hosts_without_server(item))
    probe = Probe(
        kind,
        _("Frontend {name} at {address}").format(name=bind.frontend, address=join_host_port(host, port)),
        {"host": host, "port": port, **arguments},
        node=node,
        service=f"haproxy {host} {port}",
        may_be_unused=bind.has_option("interface"),
        is_lasting=not (bind.may_drop or bind.tracks_clients or bind.has_option("interface")),
        explained_by=(f"balancer/host/{node}", *causes) if node else tuple(causes),
        advice=_("Check HAProxy's log, the backend servers, and the firewall rules for port {port}.").format(port=port),
    )
    # Probes must not use up the allowance of a client's address, or get it banned.
    return on_serving_node(probe, bind) if bind.tracks_clients else probe


def on_serving_node(probe: Probe, bind: FrontendBind) -> Probe:
    return replace(probe, site=ProbeSite.NODE, may_be_unused=probe.may_be_unused or bind.may_drop, is_lasting=False)


def _kind_and_arguments(bind: FrontendBind, port: int) -> tuple[str, dict[str, Any]]:
    if bind.has_option("accept-netscaler-cip"):
        return "balancer.accepts", {}
    if bind.is_http and not bind.has_option("proto"):
        flags = {
            "tls": bind.has_option("ssl"),
            "proxy_protocol": bind.has_option("accept-proxy"),
            "expects_server": bind.expects_server,
            "may_refuse_tls": bind.has_option("required", "strict-sni", "crt-list"),
            "may_drop": bind.may_drop,
            "may_ban": bind.tracks_clients,
        }
        return "balancer.http", flags
    if bind.may_drop or not (bind.expects_server or bind.is_http):  # It may close a connection on purpose.
        return "balancer.accepts", {}
    ports = {server_port or port for server_port in bind.server_ports}
    is_plain = not bind.is_http and not bind.has_option("ssl", "accept-proxy")
    if is_plain and ports == {SMB_PORT}:
        return "smb.negotiate", {}
    if is_plain and ports == {NFS_PORT}:
        return "nfs.null_call", {"program": NFS_PROGRAM, "versions": []}
    return UNKNOWN_PROTOCOL_PROBE, {}
