"""Find the URLs at which Grafana reaches Prometheus and Loki."""

from dataclasses import replace
from urllib.parse import urlsplit

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile, ServerProfile
from nasclustergui.machines.service_catalog import LOKI_PORT
from nasclustergui.subsystems.monitoring.grafana.model import LOOPBACK, GrafanaNodeFacts, GrafanaSpec, GrafanaState
from nasclustergui.subsystems.monitoring.model import PORTS, PROMETHEUS_SERVER

_LOOPBACK_HOSTS = (LOOPBACK, "::1", "localhost")


def with_data_sources(state: GrafanaState, spec: GrafanaSpec, profile: Profile) -> GrafanaSpec:
    """Fill in the URLs. A server that is down keeps its stored one. Raises InvalidInput if there is no Prometheus."""
    if profile.prometheus.url:
        prometheus_url = _existing_server_url(profile.prometheus, spec.node)
    else:
        prometheus_url = _prometheus_url(state, spec.node)
    if profile.loki.url:
        loki_url = _existing_server_url(profile.loki, spec.node)
    else:
        loki_url = running_loki_url(state, spec.node) or state.spec.loki_url
    return replace(spec, prometheus_url=prometheus_url, loki_url=loki_url)


def running_loki_url(state: GrafanaState, client: str) -> str:
    """Return the URL of a Loki that is listening on one of the nodes, or ""."""
    urls = (_listener_url(facts, LOKI_PORT, client) for facts in state.nodes)
    return next(filter(None, urls), "")


def _prometheus_url(state: GrafanaState, client: str) -> str:
    central = state.node(state.prometheus_node)
    if central is None:
        if state.spec.prometheus_url:
            return state.spec.prometheus_url
        raise InvalidInput(
            _("Grafana needs a central Prometheus server."), hint=_("Set up Prometheus on the Metrics page.")
        )
    if url := _listener_url(central, PORTS[PROMETHEUS_SERVER], client):
        return url
    text = _("Prometheus on {node} accepts only local connections.").format(node=central.node)
    hint = _("Run Grafana on that node, or allow the address of Grafana's node in the Prometheus setup.")
    raise InvalidInput(text, hint=hint, field="node")


def _existing_server_url(server: ServerProfile, client: str) -> str:
    """Return "" if a URL is not enough. The administrator's own login is never copied to a node."""
    is_out_of_reach = urlsplit(server.url).hostname in _LOOPBACK_HOSTS and server.node != client
    return "" if is_out_of_reach or server.user or server.token or server.ca or server.tenant else server.url


def _listener_url(server: GrafanaNodeFacts, port: int, client: str) -> str:
    is_local = server.node == client
    default_host = LOOPBACK if is_local else next(iter(server.addresses), LOOPBACK)
    for address in server.listen_addresses(port):
        host = default_host if address in ("*", "0.0.0.0", "::") else address
        if is_local or host not in _LOOPBACK_HOSTS:
            return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"
    return ""
