"""Parse the output of `drbdsetup events2 --now --statistics`, and the roles and progress in /proc/drbd."""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from nasclustergui.subsystems.drbd.generations import GenerationIds
from nasclustergui.subsystems.drbd.model import (
    ConnectionState,
    DiskState,
    Mount,
    Peer,
    PeerVolume,
    Presence,
    Replica,
    Replication,
    ResourceRole,
    SyncProgress,
    Volume,
)

KIB = 1024
END_OF_INITIAL_STATE = "exists -"
_PREPARING_SYNC = {
    **dict.fromkeys(("StartingSyncS", "WFBitMapS"), Replication.SYNC_SOURCE),
    **dict.fromkeys(("StartingSyncT", "WFBitMapT", "WFSyncUUID"), Replication.SYNC_TARGET),
}
_PROC_PROGRESS = re.compile(
    r"\((?P<left>\d+)/(?P<total>\d+)\)[KM]\s+"
    r"finish: (?P<hours>\d+):(?P<minutes>\d+):(?P<seconds>\d+) speed: (?P<speed>\d[\d,]*)"
)

Fields = Mapping[str, str]


@dataclass(frozen=True)
class DeviceDetails:
    """What events2 does not report, mostly by minor number.

    Attributes:
        generations: By resource, peer node ID and volume.
        members: By resource, a bit mask of the node IDs that DRBD 9 regards as online.
    """

    mounts: Mapping[int, list[Mount]] = field(default_factory=dict)
    holders: Mapping[int, list[str]] = field(default_factory=dict)
    ext4_errors: Mapping[int, int] = field(default_factory=dict)
    progress: Mapping[int, SyncProgress] = field(default_factory=dict)
    roles: Mapping[int, str] = field(default_factory=dict)
    generations: Mapping[tuple[str, ...], GenerationIds | None] = field(default_factory=dict)
    members: Mapping[str, int] = field(default_factory=dict)


def parse_replicas(node: str, lines: Iterable[str], details: DeviceDetails) -> dict[str, Replica]:
    """Return the resources that are up, by name. Their peers have no `node` yet. Raises KeyError or ValueError."""
    resources: dict[str, dict[str, list[Fields]]] = defaultdict(lambda: defaultdict(list))
    for line in lines:
        if line.startswith("exists ") and line != END_OF_INITIAL_STATE:
            _exists, kind, *pairs = line.split()
            fields = dict(pair.split(":", 1) for pair in pairs if ":" in pair)
            resources[fields["name"]][kind].append(fields)
    return {name: _parse_replica(node, objects, details) for name, objects in resources.items()}


def _parse_replica(node: str, objects: Mapping[str, list[Fields]], details: DeviceDetails) -> Replica:
    (resource,) = objects["resource"]
    volumes = tuple(_parse_volume(fields, details) for fields in objects["device"])
    minors = {volume.number: volume.minor for volume in volumes}
    peer_volumes = defaultdict(list)
    for fields in objects["peer-device"]:
        peer_volumes[fields["peer-node-id"]].append(_parse_peer_volume(fields, minors, details))
    return Replica(
        node=node,
        presence=Presence.UP,
        role=ResourceRole(resource["role"]),
        volumes=volumes,
        peers=tuple(
            _parse_peer(fields, peer_volumes[fields["peer-node-id"]], details) for fields in objects["connection"]
        ),
        io_suspended_reason=", ".join(_reasons(resource, "suspended")),
        forces_io_failures=resource.get("force-io-failures") == "yes",
        has_mixed_roles=len({details.roles[minor] for minor in minors.values() if minor in details.roles}) > 1,
    )


def _parse_volume(fields: Fields, details: DeviceDetails) -> Volume:
    minor = int(fields["minor"])
    backing_disk = fields.get("backing_dev", "none")
    return Volume(
        number=int(fields["volume"]),
        minor=minor,
        disk_state=DiskState(fields["disk"]),
        size=int(fields.get("size", 0)) * KIB,
        backing_disk="" if backing_disk == "none" else backing_disk,
        mounts=tuple(details.mounts.get(minor, ())),
        holders=tuple(details.holders.get(minor, ())),
        is_diskless_client=fields.get("client") == "yes",
        has_quorum=fields.get("quorum") != "no",
        is_open=fields.get("open") == "yes",
        file_system_errors=details.ext4_errors.get(minor, 0),
    )


def _parse_peer(fields: Fields, volumes: Iterable[PeerVolume], details: DeviceDetails) -> Peer:
    role = ResourceRole(fields["role"])
    if fields["connection"] == ConnectionState.STANDALONE:
        connection = ConnectionState.STANDALONE
    elif fields["connection"] == ConnectionState.CONNECTED and role is not ResourceRole.UNKNOWN:
        connection = ConnectionState.CONNECTED
    else:  # DRBD 8.4 already says Connected during a handshake that may still fail.
        connection = ConnectionState.CONNECTING
    node_id = int(fields["peer-node-id"])
    members = details.members.get(fields["name"])
    return Peer(
        node="",
        connection=connection,
        role=role,
        volumes=tuple(volumes),
        connection_name=fields.get("conn-name", ""),
        node_id=node_id,
        may_be_member=members is None or bool(members >> node_id & 1),
    )


def _parse_peer_volume(fields: Fields, minors: Mapping[int, int], details: DeviceDetails) -> PeerVolume:
    number = int(fields["volume"])
    replication = _PREPARING_SYNC.get(fields["replication"]) or Replication(fields["replication"])
    progress = None
    if replication.is_resyncing or replication.is_verifying:
        progress = details.progress.get(minors[number]) or _parse_version_9_progress(fields)
    return PeerVolume(
        number=number,
        replication=replication,
        disk_state=DiskState(fields["peer-disk"]),
        out_of_sync_bytes=int(fields.get("out-of-sync", 0)) * KIB,
        paused_by=_reasons(fields, "resync-suspended"),
        progress=progress,
        is_diskless_client={"yes": True, "no": False}.get(fields.get("peer-client", "")),
        own_generations=details.generations.get((fields["name"], fields["peer-node-id"], fields["volume"])),
    )


def _parse_version_9_progress(fields: Fields) -> SyncProgress | None:
    if "done" not in fields:
        return None
    mebibytes_per_second = fields.get("dbdt1", "")
    seconds_left = fields.get("eta", "")  # "nan" while nothing moves
    return SyncProgress(
        fraction=float(fields["done"]) / 100,
        bytes_per_second=round(float(mebibytes_per_second) * KIB * KIB) if mebibytes_per_second[:1].isdigit() else None,
        seconds_left=int(seconds_left) if seconds_left.isdecimal() else None,
    )


def _reasons(fields: Fields, name: str) -> tuple[str, ...]:
    value = fields.get(name, "no")
    return () if value == "no" else tuple(value.split(","))


def parse_proc_roles(text: str) -> dict[int, str]:
    """Return the roles of DRBD 8.4 by minor number. events2 says Primary if any volume is."""
    return {int(minor): role for minor, role in re.findall(r"(?m)^ *(\d+): cs:\S+ ro:(\w+)/", text)}


def parse_proc_progress(text: str) -> dict[int, SyncProgress]:
    """Return the progress of DRBD 8.4 by minor number. The file's own percentage is too high on small disks."""
    _header, *parts = re.split(r"(?m)^ *(\d+): cs:", text)
    progress = {}
    for minor, status in zip(parts[::2], parts[1::2], strict=True):
        if match := _PROC_PROGRESS.search(status):
            speed = int(match["speed"].replace(",", "")) * KIB
            seconds = 3600 * int(match["hours"]) + 60 * int(match["minutes"]) + int(match["seconds"])
            progress[int(minor)] = SyncProgress(
                fraction=max(0.0, 1 - int(match["left"]) / max(1, int(match["total"]))),
                bytes_per_second=speed,
                seconds_left=seconds if speed else None,
                is_stalled="stalled" in status,
            )
    return progress
