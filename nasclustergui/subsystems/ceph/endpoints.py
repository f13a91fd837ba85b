"""What Ceph's clients use: monitors, pools, file systems and object gateways, each with its probes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.model import (
    CephFileSystem,
    CephState,
    DaemonKind,
    Listener,
    Osd,
    Pool,
    ServiceDaemon,
)
from nasclustergui.subsystems.ceph.placement import rule_problem_key

MESSENGER_PROBE = "ceph.messenger"
POOL_PROBE = "ceph.pool"
# The names of objects are hashed, so with n objects per OSD and 3 copies, an OSD is left out with a chance of e^-3n.
READS_PER_OSD = 4
WRITES_PER_OSD = 2
MIN_OBJECTS = 12
MAX_OBJECTS = 128
ROUND_TRIP_SECONDS_PER_POOL = 4.0  # The interval grows with the number of pools, so the load on an OSD does not.
MAX_ROUND_TRIP_BYTES = MAX_OBJECTS << 14


def endpoints(state: CephState, _profile: Profile) -> Iterator[Endpoint]:
    if not state.monitors:
        return
    yield _monitors_endpoint(state)
    contacts = {osd.id: osd_probes(osd, osd.listeners) for osd in state.osds if osd.is_up}
    yield from (_pool_endpoint(state, pool, contacts) for pool in state.pools)
    yield from (_file_system_endpoint(state, file_system) for file_system in state.file_systems)
    yield from _gateway_endpoints(state)


def pool_endpoint_key(pool: Pool) -> str:
    return f"ceph/pool/{pool.name}"


def messenger_probes(daemon: str, node: str, listeners: Sequence[Listener], **options: Any) -> list[Probe]:
    """Return a probe for each IP address of a daemon. It covers the ports of both versions of the protocol."""
    ports: dict[str, list[int]] = {}
    for listener in listeners:
        ports.setdefault(listener.host, []).append(listener.port)
    return [
        Probe(
            MESSENGER_PROBE,
            _("Ceph daemon {name}").format(name=daemon),
            {"host": host, "port": port, "other_ports": other_ports},
            node=node,
            service="ceph",
            advice=_("Check the log of {name}, then restart it.").format(name=daemon),
            **options,
        )
        for host, (port, *other_ports) in ports.items()
    ]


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


def _file_system_endpoint(state: CephState, file_system: CephFileSystem) -> Endpoint:
    probes = tuple(
        probe
        for server in state.daemons_of(DaemonKind.METADATA_SERVER)
        if server.file_system_or_zone in (file_system.name, "")
        for probe in messenger_probes(server.full_name, server.node, server.listeners, is_standby=server.is_standby)
    )
    return Endpoint(
        f"ceph/cephfs/{file_system.name}",
        "CephFS",
        file_system.name,
        probes,
        explained_by=("ceph/read", "ceph/check/MDS_ALL_DOWN", "ceph/check/FS_WITH_FAILED_MDS"),
        open_action_id=f"ceph.cephfs:{file_system.name}",
        unchecked_reason="" if any(not probe.is_standby for probe in probes) else _("No metadata server is active."),
    )


def _gateway_endpoints(state: CephState) -> Iterator[Endpoint]:
    """Yield the listed gateways and those with an enabled unit. Ceph soon drops a stopped or hung one from its list."""
    probes: dict[tuple[str, str], list[Probe]] = {}
    for gateway in state.daemons_of(DaemonKind.GATEWAY):
        found = [_gateway_probe(gateway, listener) for listener in gateway.listeners]
        probes.setdefault((gateway.node, gateway.name.removeprefix("rgw.")), []).extend(found)
    for host in state.hosts:
        for unit in host.gateway_units:
            instance = unit.partition("@")[2].removesuffix(".service")
            name = instance.removeprefix("rgw.")
            if (host.node, name) not in probes:
                probes[host.node, name] = [_unlisted_gateway_probe(name, host.node, unit, f"client.{instance}")]
    for (node, name), gateway_probes in probes.items():
        yield Endpoint(
            f"ceph/gateway/{node}/{name}",
            _("Object gateway"),
            f"rgw.{name}",
            tuple(gateway_probes),
            open_action_id="ceph.daemons",
            unchecked_reason="" if gateway_probes else _("It has no HTTP frontend."),
        )


def _gateway_target(name: str) -> str:
    return _("Object gateway {name}").format(name=f"rgw.{name}")


def _gateway_probe(gateway: ServiceDaemon, listener: Listener) -> Probe:
    is_local = listener.host == "::1" or listener.host.startswith("127.")  # Behind a reverse proxy
    return Probe(
        "network.http",
        _gateway_target(gateway.name.removeprefix("rgw.")),
        {"host": listener.host, "port": listener.port, "tls": listener.uses_tls},
        site=ProbeSite.NODE if is_local else ProbeSite.NETWORK,
        node=gateway.node,
        service=f"ceph-rgw:{listener.port}",
        is_lasting=True,
        advice=_("Check the log of {name}, then restart it.").format(name=gateway.full_name),
    )


def _unlisted_gateway_probe(name: str, node: str, unit: str, client: str) -> Probe:
    advice = _("Check the log of {unit} and restart it, or disable it if the gateway is no longer needed.")
    return Probe(
        "ceph.unlisted_gateway",
        _gateway_target(name),
        {"unit": unit, "client": client},
        site=ProbeSite.NODE,
        node=node,
        advice=advice.format(unit=unit),
    )
