"""The effects of node failures on CephFS's metadata servers and on the object gateways."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways, has_setup_name, managed_gateways
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, ServiceDaemon


def service_effects(state: CephState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    yield from file_system_effects(state, scenario)
    yield from _s3_endpoint_effects(state, scenario)
    yield from _zone_effects(state, scenario)


def file_system_effects(state: CephState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    servers = [server for server in state.daemons_of(DaemonKind.METADATA_SERVER) if server.status != "laggy"]
    if scenario.failed_nodes.isdisjoint(server.node for server in servers):
        return
    failed = [server for server in servers if not server.is_standby and server.node in scenario.offline_nodes]
    standbys = [server for server in servers if server.is_standby and server.node not in scenario.offline_nodes]
    unfollowed = [server for server in failed if not _has_follower(state, server, standbys)]
    has_enough_standbys = sum(not server.file_system_or_zone for server in standbys) >= len(unfollowed)
    for name in sorted({server.file_system_or_zone for server in failed}):
        file_system = state.file_system(name)
        outage_title = _("CephFS {name} would lack a metadata server").format(name=name)
        if file_system and not file_system.is_joinable:
            advice = _("Run “ceph fs set {name} joinable true”.").format(name=name)
            yield FailureEffect(Harm.OUTAGE, outage_title, _("It does not let standbys take over."), advice)
        elif has_enough_standbys or all(server.file_system_or_zone != name for server in unfollowed):
            title = _("CephFS {name} would pause until a standby takes over").format(name=name)
            yield FailureEffect(
                Harm.DEGRADED, title, surviving_nodes=frozenset(server.node for server in standbys) - {""}
            )
        else:
            yield FailureEffect(Harm.OUTAGE, outage_title, advice=_("Start another metadata server."))


def _has_follower(state: CephState, server: ServiceDaemon, standbys: Sequence[ServiceDaemon]) -> bool:
    """A daemon in standby-replay takes over only the rank that it follows. Older recordings lack the ranks."""
    file_system = state.file_system(server.file_system_or_zone)
    ranks = {standby.rank for standby in standbys if standby.file_system_or_zone == server.file_system_or_zone}
    if server.rank is None:
        return bool(ranks) and file_system is not None and file_system.rank_count == 1
    return server.rank in ranks


def _s3_endpoint_effects(state: CephState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Only the gateways of the S3 setup serve its endpoint, and without a load balancer only the first of them."""
    service = state.gateway_service
    if service.settings is None:
        nodes = {gateway.node for gateway in all_gateways(state) if gateway.is_listed and has_setup_name(gateway.name)}
        if not service.is_loaded and nodes & scenario.failed_nodes:
            title = _("It is unknown which gateways the S3 endpoint depends on")
            yield FailureEffect(Harm.UNKNOWN, title, service.error, temporary=not service.error)
        return
    gateways = managed_gateways(state)
    advice = _("Start a gateway on another node first.")
    text = ""
    if not service.settings.has_balancer:
        gateways = gateways[:1]
        advice = _("Set up S3 again with a virtual IP.")
        text = _("Without a load balancer, no other gateway takes over.")
    nodes = {gateway.node for gateway in gateways if gateway.is_listed}
    if nodes & scenario.failed_nodes and nodes <= scenario.offline_nodes:
        title = _("Clients of {url} would get no answer").format(url=service.url)
        yield FailureEffect(Harm.OUTAGE, title, text, advice)


def _zone_effects(state: CephState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    gateways = state.daemons_of(DaemonKind.GATEWAY)
    for zone in sorted({gateway.file_system_or_zone for gateway in gateways if gateway.node in scenario.failed_nodes}):
        zone_nodes = frozenset(gateway.node for gateway in gateways if gateway.file_system_or_zone == zone)
        if remaining := zone_nodes - scenario.offline_nodes:
            title = _("Zone {zone} would have fewer object gateways").format(zone=zone)
            yield FailureEffect(Harm.DEGRADED, title, surviving_nodes=remaining - {""})
        else:
            yield zone_outage(zone)


def zone_outage(zone: str, text: str = "") -> FailureEffect:
    title = _("Zone {zone} would have no object gateway").format(zone=zone)
    return FailureEffect(Harm.OUTAGE, title, text, advice=_("Start a gateway on another node first."))
