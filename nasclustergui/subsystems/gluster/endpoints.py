"""Each started volume as an endpoint, with the probes that use it as a GlusterFS client would. No I/O."""

import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.core.internal_names import PROBES
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.machines.service_catalog import GLUSTERD_PORT
from nasclustergui.subsystems.gluster.allow_lists import inherited_allow_list, managed_allow_list
from nasclustergui.subsystems.gluster.model import MANAGED_OPTION, Brick, GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access, has_current_data, volume_access

KEY_PREFIX = "gluster/volume/"
ROUND_TRIP_DIRECTORY = f"{PROBES}/gluster"
# With these options, a round trip would be copied to another site, or could not delete its file for good.
OPTIONS_WITHOUT_ROUND_TRIP = ("geo-replication.indexing", "features.worm", "features.trash")

BRICK_PROBE = "gluster.brick"
STORAGE_PROBE = "bricks.storage"
ADMITS_CLIENTS_PROBE = "bricks.admits_clients"
ADMITS_WRITES_PROBE = "bricks.admits_writes"
MOUNT_PROBE = "gfapi.mount"
ROUND_TRIP_PROBE = "gfapi.round_trip"

MAX_VOLFILE_SERVERS = 3
SMALL_POOL = 6  # Nodes. In a larger pool, the probes that start Python on every node run less often.
FEW_VOLUMES = 4  # With more, round trips run less often, since each one starts a client.
# In seconds
LARGE_POOL_INTERVAL = 48.0
LOGGED_PROBE_INTERVAL = 120.0  # For probes that the server logs as a mount or as a TLS error.
MANY_VOLUMES_INTERVAL = 60.0


def endpoints(state: GlusterState, profile: Profile) -> Iterator[Endpoint]:
    ssh_hosts = {node.name: node.host for node in profile.nodes}
    node_interval = LARGE_POOL_INTERVAL if len(state.peers) > SMALL_POOL else 0.0
    round_trip_interval = MANY_VOLUMES_INTERVAL if len(state.volumes) > FEW_VOLUMES else 0.0
    disconnected = state.disconnected_uuids
    pool_clients = inherited_allow_list(state)  # The firewalls do not tell volumes apart.
    for volume in state.volumes:
        if volume.status is not VolumeStatus.STARTED:
            continue
        servers = {brick.host: brick for brick in volume.bricks if brick.host_uuid not in disconnected}
        probes = (
            *_glusterd_probes(volume, list(servers.values()), ssh_hosts),
            *_brick_probes(volume, ssh_hosts, node_interval),
            *_refusal_probes(volume, node_interval),
            *_mount_probes(volume),
            *_round_trip_probes(volume, round_trip_interval),
        )
        if allowed := managed_allow_list(volume.options) if MANAGED_OPTION in volume.options else pool_clients:
            probes = tuple(replace(probe, allowed_clients=allowed) if probe.service else probe for probe in probes)
        yield Endpoint(
            key=f"{KEY_PREFIX}{volume.name}",
            kind=_("GlusterFS volume"),
            name=volume.name,
            probes=probes,
            nodes=tuple(dict.fromkeys(brick.node for brick in volume.bricks if brick.node)),
            explained_by=tuple(_causes_of_outages(volume, state)),
            open_action_id=f"gluster.show:{volume.name}",
        )


def is_option_on(volume: Volume, name: str) -> bool:
    """Return whether an option that is off by default has been turned on."""
    return is_on(volume.options.get(name, ""))


def can_have_round_trips(volume: Volume) -> bool:
    return not any(is_option_on(volume, name) for name in OPTIONS_WITHOUT_ROUND_TRIP)


def _keys(volume: Volume, *names: str) -> tuple[str, ...]:
    return tuple(f"gluster/{volume.name}/{name}" for name in names)


def _service(name: str, volume: Volume, brick: Brick) -> str:
    """Name what a client reaches together. Outside the client networks, only the nodes without a firewall respond."""
    service = f"{name}/{volume.name}"
    return f"{service}/{brick.host}" if MANAGED_OPTION in volume.options else service


def _causes_of_outages(volume: Volume, state: GlusterState) -> Iterator[str]:
    """Yield the keys of the problems that would explain a failure of the volume, or of a share on it."""
    yield from _keys(volume, "down", "server-quorum", "stalled")
    for number, access in enumerate(volume_access(volume), 1):
        if access is not Access.FULL:
            yield from _keys(volume, f"set/{number}")
    yield from _keys(volume, *(f"set/{number}" for number in _outdated_sets(volume)))
    for blocked in state.blocked_ports:
        if any((brick.host, brick.port) == (blocked.host, blocked.port) for brick in volume.bricks):
            yield f"gluster/brick-ports/{blocked.node}"


def _glusterd_probes(volume: Volume, servers: Sequence[Brick], ssh_hosts: Mapping[str, str]) -> Iterator[Probe]:
    """Yield the probes of what a new mount needs. `servers` has one brick of each connected host."""
    for index, brick in enumerate(servers):
        address = {"host": brick.host, "port": GLUSTERD_PORT, "ssh_host": ssh_hosts.get(brick.node, "")}
        explained_by = (f"gluster/peer/{brick.node_or_host}", "gluster/status")
        contact = Probe(
            "gluster.glusterd",
            _("The glusterd service"),
            address,
            node=brick.node,
            service=_service("glusterd", volume, brick),
            has_fallback=True,
            is_lasting=True,
            explained_by=explained_by,
        )
        yield contact
        if index < MAX_VOLFILE_SERVERS:
            yield replace(
                contact,
                kind="gluster.volfile",
                arguments={**address, "volume": volume.name},
                interval=LOGGED_PROBE_INTERVAL,
                advice=_("Check the volfiles in /var/lib/glusterd/vols, and the glusterd log."),
            )


def _brick_probes(volume: Volume, ssh_hosts: Mapping[str, str], node_interval: float) -> Iterator[Probe]:
    uses_tls = is_option_on(volume, "server.ssl")
    for number, brick_set in enumerate(volume.brick_sets, 1):
        for brick in brick_set:
            target = _("Brick {path}").format(path=brick.path if brick.node else brick.name)
            needed = _fallbacks_needed(volume, brick_set, brick)
            if brick.online is not False:
                address = {"host": brick.host, "port": brick.port or 0, "ssh_host": ssh_hosts.get(brick.node, "")}
                yield Probe(
                    BRICK_PROBE,
                    target,
                    {**address, "path": brick.path, "tls": uses_tls},
                    node=brick.node,
                    service=_service("gluster", volume, brick),
                    has_fallback=True,
                    fallback_group=str(number),
                    fallbacks_needed=needed,
                    stalls_clients=True,
                    interval=LOGGED_PROBE_INTERVAL if uses_tls else 0.0,
                    explained_by=(f"gluster/brick-ports/{brick.node}", f"gluster/peer/{brick.node_or_host}"),
                )
            # A brick that waits for its disk still answers pings, so clients do not give up on it.
            if brick.node and (brick.online is not False or brick.hung):
                yield Probe(
                    STORAGE_PROBE,
                    target,
                    {"path": brick.path},
                    level=ProbeLevel.ACCESS,
                    site=ProbeSite.NODE,
                    node=brick.node,
                    has_fallback=True,
                    fallback_group=str(number),
                    fallbacks_needed=needed,
                    stalls_clients=True,
                    interval=node_interval,
                    advice=_("Check the brick's disk and mount, and the kernel log."),
                )


def _fallbacks_needed(volume: Volume, brick_set: Sequence[Brick], failed: Brick) -> int:
    """Return how many other bricks of the set clients need without this one, or more than there are."""
    up = [False] * len(brick_set)
    for index, brick in enumerate(brick_set):
        up[index] = brick is not failed
        if brick_set_access(volume, up) is Access.FULL:
            return sum(up)
    return len(brick_set)


def _refusal_probes(volume: Volume, interval: float) -> Iterator[Probe]:
    """Yield probes for options that may be intended, and so count only once they turn real clients away."""
    brick = next((brick for brick in volume.bricks if brick.online and brick.node and brick.pid), None)
    if brick is None:
        return
    arguments: dict[str, Mapping[str, object]] = {}
    if volume.options.get("auth.allow", "*") != "*" or volume.options.get("auth.reject"):
        arguments[ADMITS_CLIENTS_PROBE] = {"volume": volume.name, "path": brick.path, "pid": brick.pid}
    if is_option_on(volume, "features.read-only"):
        arguments[ADMITS_WRITES_PROBE] = {"volume": volume.name, "pid": brick.pid}
    for kind in arguments:
        yield Probe(
            kind,
            _("Volume {volume}").format(volume=volume.name),
            arguments[kind],
            level=ProbeLevel.ACCESS,
            site=ProbeSite.NODE,
            runs_on=(brick.node,),
            is_advisory=True,
            interval=interval,
            explained_by=_keys(volume, "locked-out" if kind == ADMITS_CLIENTS_PROBE else "writes/refused/"),
        )


def _outdated_sets(volume: Volume) -> Iterator[int]:
    """Yield the numbers of the sets that have quorum, but may need an offline brick for the latest changes."""
    for number, (brick_set, access) in enumerate(zip(volume.brick_sets, volume_access(volume), strict=True), 1):
        online = [brick for brick in brick_set if brick.online is not False]
        if access is not Access.NONE and len(online) < len(brick_set) and not has_current_data(volume, online):
            yield number


def _mount_probes(volume: Volume) -> Iterator[Probe]:
    """Yield a probe that starts a client, if a mount may fail although the bricks respond."""
    nodes = tuple(dict.fromkeys(brick.node for brick in volume.bricks if brick.node and brick.online))
    if nodes and any(_outdated_sets(volume)):
        yield Probe(
            MOUNT_PROBE,
            _("Volume {volume}").format(volume=volume.name),
            {"volume": volume.name},
            level=ProbeLevel.ACCESS,
            site=ProbeSite.NODE,
            runs_on=nodes,
        )


def _round_trip_probes(volume: Volume, interval: float) -> Iterator[Probe]:
    """Yield the round trip, unless its write would add to the heal backlog or could be migrated."""
    nodes = tuple(dict.fromkeys(brick.node for brick in volume.bricks if brick.node))
    is_settled = all(brick.online for brick in volume.bricks) and volume.active_task is None
    if not (nodes and is_settled and can_have_round_trips(volume)):
        return
    arguments = {
        "volume": volume.name,
        "directory": ROUND_TRIP_DIRECTORY,
        "bricks": [[brick.host, brick.path] for brick in volume.bricks],
        "revision": zlib.crc32(repr(sorted(volume.options.items())).encode()),
    }
    yield Probe(
        ROUND_TRIP_PROBE,
        _("Volume {volume}").format(volume=volume.name),
        arguments,
        level=ProbeLevel.ROUND_TRIP,
        site=ProbeSite.NODE,
        runs_on=nodes,
        interval=interval,
        explained_by=_keys(volume, "writes/"),
        advice=_("Mount the volume, and check the logs of the client and the bricks in /var/log/glusterfs."),
    )
