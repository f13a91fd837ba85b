"""Ask the gateways whether they answer. Ceph keeps listing one that hangs."""

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.ip_addresses import is_loopback
from nasclustergui.core.job import Job
from nasclustergui.core.probes import Probe
from nasclustergui.remote.node import Nodes
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystems.ceph.gateways.daemons import has_setup_name
from nasclustergui.subsystems.ceph.gateways.model import PROBE_TIMEOUT
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, ServiceDaemon
from nasclustergui.subsystems.ceph.service_impact import zone_outage


def gateway_liveness_effects(
    state: CephState, nodes: Nodes, rebooting: frozenset[str], job: Job
) -> list[FailureEffect]:
    """Find zones in which no remaining gateway answers.

    The probes of the S3 endpoint and of the file systems do this for the setup's gateways and for metadata servers.
    """
    gateways = state.daemons_of(DaemonKind.GATEWAY)
    stopping = (gateway for gateway in gateways if gateway.node in rebooting and not has_setup_name(gateway.name))
    effects = []
    for zone in sorted({gateway.file_system_or_zone for gateway in stopping if gateway.listeners}):
        remaining = [each for each in gateways if each.file_system_or_zone == zone and each.node not in rebooting]
        if remaining and not any(gateway_answers(state, nodes, gateway, job) for gateway in remaining):
            names = summarize_names(gateway.full_name for gateway in remaining)
            effects.append(zone_outage(zone, _("These gateways do not answer: {names}.").format(names=names)))
    return effects


def last_gateway_effects(state: CephState, nodes: Nodes, daemon: str, job: Job) -> list[FailureEffect]:
    """Report a gateway that is the only one of the S3 setup to answer. One that hangs itself may always stop."""
    gateways = [each for each in state.daemons_of(DaemonKind.GATEWAY) if has_setup_name(each.name)]
    answering = [each for each in gateways if gateway_answers(state, nodes, each, job)]
    if [each.full_name for each in answering] != [daemon]:
        return []
    names = summarize_names(each.full_name for each in gateways if each.full_name != daemon)
    text = _("These gateways do not answer: {names}.").format(names=names) if names else ""
    return [zone_outage(answering[0].file_system_or_zone, text)]


def gateway_answers(state: CephState, nodes: Nodes, gateway: ServiceDaemon, job: Job) -> bool:
    """Ask from its own node if possible, since behind a reverse proxy it listens on a loopback address."""
    is_local = gateway.node in nodes.online_names()
    probes = [
        Probe("ceph.gateway", gateway.full_name, {"host": each.host, "port": each.port, "tls": each.uses_tls})
        for each in gateway.listeners
        if is_local or not is_loopback(each.host)
    ]
    node = nodes[gateway.node if is_local else state.admin_node]
    return bool(probes) and any(seen.succeeded for seen in probe_from_node(node, probes, PROBE_TIMEOUT, job))
