"""The file systems as endpoints, with their probes."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.cephfs.health import problem_key
from nasclustergui.subsystems.ceph.cephfs.model import probe_entity
from nasclustergui.subsystems.ceph.cephfs.prober import FILE_SYSTEM_PROBE
from nasclustergui.subsystems.ceph.messenger import messenger_probes
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState

ROUND_TRIP_INTERVAL = 60.0  # Seconds


def endpoints(state: CephState) -> Iterator[Endpoint]:
    return (_file_system_endpoint(state, file_system) for file_system in state.file_systems)


def _file_system_endpoint(state: CephState, file_system: CephFileSystem) -> Endpoint:
    contacts = (
        probe
        for server in (*state.metadata_servers_of(file_system.name), *state.metadata_servers_of(""))
        for probe in messenger_probes(server.full_name, server.node, server.listeners, is_standby=server.is_standby)
    )
    causes = ["ceph/read", problem_key(file_system.name, "outage/")]
    if any(is_blocked(state, pool) for pool in state.pools_of(file_system)):
        causes.append("ceph/blocked")
    if any(pool.is_full for pool in state.pools_of(file_system)):
        causes.append("ceph/check/POOL_FULL")
    return Endpoint(
        f"ceph/cephfs/{file_system.name}",
        "CephFS",
        file_system.name,
        (*contacts, *_mount_probes(state, file_system)),
        depends_on=tuple(f"ceph/pool/{pool.name}" for pool in state.pools_of(file_system)),
        explained_by=tuple(causes),
        open_action_id=f"ceph.cephfs:{file_system.name}",
    )


def _mount_probes(state: CephState, file_system: CephFileSystem) -> Iterator[Probe]:
    access = Probe(
        FILE_SYSTEM_PROBE,
        f"CephFS {file_system.name}",
        {"name": file_system.name, "file_system_id": file_system.id, "operation": "access"},
        level=ProbeLevel.ACCESS,
        site=ProbeSite.MANAGER,
        advice=_("Look for a stale client that blocks others. If there is none, restart the active metadata server."),
    )
    yield access
    if file_system.is_available and not any(is_blocked(state, pool) for pool in state.pools_of(file_system)):
        yield from _round_trip_probes(state, file_system.name, access)


def _round_trip_probes(state: CephState, name: str, access: Probe) -> Iterator[Probe]:
    """Until `probe setup` has created the ordinary key, the profile's own Ceph user stands in."""
    arguments = {**access.arguments, "operation": "round-trip"}
    as_admin = replace(access, arguments=arguments, level=ProbeLevel.ROUND_TRIP, interval=ROUND_TRIP_INTERVAL)
    is_set_up = state.cephfs.key(probe_entity(name)) is not None
    ordinary = replace(as_admin, arguments={**arguments, "as_ordinary_client": True, "is_set_up": is_set_up})
    if is_set_up:
        advice = _("If only ordinary keys are refused, check the capabilities of {key} and the pools' tags.")
        yield replace(
            ordinary,
            explained_by=(problem_key(name, "data-access"),),
            advice=join_sentences(access.advice, advice.format(key=probe_entity(name))),
        )
    else:
        yield replace(as_admin, is_stand_in=True)
        yield replace(ordinary, target=_("CephFS {name} with an ordinary key").format(name=name))
