"""What Ceph's clients use: monitors and pools, each with its probes. CephFS and the gateways add theirs."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.features import feature_functions
from nasclustergui.subsystems.ceph.messenger import MESSENGER_PROBE, messenger_probes
from nasclustergui.subsystems.ceph.model import (
    CephState,
    Listener,
    Osd,
    Pool,
)
from nasclustergui.subsystems.ceph.placement import rule_problem_key
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter

POOL_PROBE = "ceph.pool"
# The names of objects are hashed, so with n objects per OSD and 3 copies, an OSD is left out with a chance of e^-3n.
READS_PER_OSD = 4
WRITES_PER_OSD = 2
MIN_OBJECTS = 12
MAX_OBJECTS = 128
ROUND_TRIP_SECONDS_PER_POOL = 4.0  # The interval grows with the number of pools, so the load on an OSD does not.
MAX_ROUND_TRIP_BYTES = MAX_OBJECTS << 14


def endpoints(state: CephState, _profile: Profile) -> Iterator[Endpoint]:
    """With a port filter, the workstation is expected to reach the daemons only if it is one of the named clients."""
    port_filter = cluster_filter(state)
    for endpoint in _endpoints(state):
        yield _restricted(endpoint, port_filter.sources) if port_filter else endpoint


def _restricted(endpoint: Endpoint, sources: tuple[str, ...]) -> Endpoint:
    probes = (
        replace(each, allowed_clients=sources) if each.kind == MESSENGER_PROBE else each for each in endpoint.probes
    )
    return replace(endpoint, probes=tuple(probes))


def _endpoints(state: CephState) -> Iterator[Endpoint]:
    if not state.monitors:
        return
    yield _monitors_endpoint(state)
    contacts = {osd.id: osd_probes(osd, osd.listeners) for osd in state.osds if osd.is_up}
    if stores_only_failover_volumes(state):
        yield from _endpoints_in_disk_terms(state, contacts)
    else:
        yield from (_pool_endpoint(state, pool, contacts) for pool in state.pools)
    for feature_endpoints in feature_functions("endpoints", "endpoints"):
        yield from feature_endpoints(state)


def _endpoints_in_disk_terms(state: CephState, contacts: Mapping[int, list[Probe]]) -> Iterator[Endpoint]:
    advice = _("Check the node's disks on the Storage page, and the network between the nodes.")
    renamed = {
        osd.id: [replace(probe, target=_disk_service_name(osd), advice=advice) for probe in contacts.get(osd.id, ())]
        for osd in state.osds
    }
    for pool in state.pools:
        endpoint = _pool_endpoint(state, pool, renamed)
        target = _("Ceph's own storage") if pool.is_internal else _("The storage of the failover volumes")
        probes = (
            replace(each, target=target, advice=advice) if each.kind == POOL_PROBE else each for each in endpoint.probes
        )
        yield replace(endpoint, kind=_("Storage in Ceph"), probes=tuple(probes))


def _disk_service_name(osd: Osd) -> str:
    disks = ", ".join(device.removeprefix("/dev/") for device in osd.devices)
    return _("The service of disk {disk}").format(disk=disks or osd.id)


def pool_endpoint_key(pool: Pool) -> str:
    return f"ceph/pool/{pool.name}"


def osd_probes(osd: Osd, listeners: Sequence[Listener]) -> list[Probe]:
    return messenger_probes(osd.name, osd.node, listeners, explained_by=(f"ceph/osd-contact/{osd.node}/", "ceph/read"))


def _monitors_endpoint(state: CephState) -> Endpoint:
    probes = tuple(
        probe
        for monitor in state.monitors
        if monitor.in_quorum
        for probe in messenger_probes(
            f"mon.{monitor.name}", monitor.node, monitor.listeners, has_fallback=True, is_lasting=True
        )
    )
    return Endpoint(
        "ceph/monitors", _("Monitors"), "Ceph", probes, explained_by=("ceph/read",), open_action_id="ceph.daemons"
    )


def _pool_endpoint(state: CephState, pool: Pool, contacts: Mapping[int, list[Probe]]) -> Endpoint:
    acting = {osd_id for groups in state.placement_groups_of(pool) for osd_id in groups.acting}
    if not acting and (rule := state.rule_of(pool)):  # Without a manager, the acting sets are unknown.
        acting = {osd_id for domain in rule.domains for osd_id in domain}
    probes = [probe for osd_id in sorted(acting) for probe in contacts.get(osd_id, ())]
    if not pool.is_tiered:  # Even a read changes what a cache tier holds.
        probes += _pool_probes(state, pool, osd_count=len(acting))
    return Endpoint(
        pool_endpoint_key(pool), _("Ceph pool"), pool.name, tuple(probes), open_action_id=f"ceph.pools:{pool.name}"
    )


def _pool_probes(state: CephState, pool: Pool, osd_count: int) -> Iterator[Probe]:
    def arguments(objects_per_osd: int, *, write: bool) -> dict[str, object]:
        count = min(MAX_OBJECTS, max(MIN_OBJECTS, objects_per_osd * osd_count))
        return {"pool": pool.name, "count": count, "write": write}

    causes = ["ceph/read", "ceph/osd-contact/", "ceph/check/SLOW_OPS", "ceph/check/OBJECT_UNFOUND"]
    causes += [rule_problem_key(pool.crush_rule), "ceph/blocked"] if is_blocked(state, pool) else []
    access = Probe(
        POOL_PROBE,
        _("Ceph pool {pool}").format(pool=pool.name),
        arguments(READS_PER_OSD, write=False),
        level=ProbeLevel.ACCESS,
        site=ProbeSite.MANAGER,
        explained_by=tuple(causes),
        advice=_("Look for an OSD with a hung disk, and check the network between the OSDs, including its MTU."),
    )
    yield access
    if _tolerates_writes(state, pool):
        yield replace(
            access,
            arguments=arguments(WRITES_PER_OSD, write=True),
            level=ProbeLevel.ROUND_TRIP,
            interval=ROUND_TRIP_SECONDS_PER_POOL * len(state.pools),
        )


def _tolerates_writes(state: CephState, pool: Pool) -> bool:
    """Return whether a round trip would end and leave no trace.

    A snapshot could keep its objects, and Ceph warns about objects in a pool without an application.
    """
    quotas = ((pool.stored, pool.quota_bytes, MAX_ROUND_TRIP_BYTES), (pool.objects, pool.quota_objects, MAX_OBJECTS))
    is_near_quota = any(limit and (used is None or used + added >= limit) for used, limit, added in quotas)
    is_writable = not (pool.is_full or is_near_quota or is_blocked(state, pool))
    return is_writable and bool(pool.applications) and not pool.is_internal and not pool.has_snapshots
