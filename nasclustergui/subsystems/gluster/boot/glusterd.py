"""Check whether glusterd would start, rejoin its pool and start its bricks with the files now on the node's disk.

A running glusterd works from memory, so damage to its files only shows at the next start.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.core.command import Result
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.certificates import find_certificate_problem
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

_VOLFILE_PATTERN = re.compile(r"volume \S+\n(?:(?:type \S+|option \S+ .+)\n)+end-volume\n")
_DEFAULT_CERTIFICATE = "/etc/ssl/glusterfs.pem"


@dataclass(frozen=True)
class GlusterdStore:
    """The on-disk state of one glusterd, which GlusterFS calls its store.

    Attributes:
        peer_uuids: The UUIDs of the peers that have a usable file.
        volumes: Version and digest of the info file, by volume name.
        damaged_files: Brick files that are missing or empty.
        unresolved_hosts: Host names that the node cannot resolve.
        volume_ids: The volume-id attribute in hexadecimal, by brick path. Empty if getfattr is not installed.
        secure_access: Whether it will use TLS for management connections.
    """

    uuid: str
    directory: str = "/var/lib/glusterd"
    volfile: str = "/etc/glusterfs/glusterd.vol"
    volfile_is_valid: bool = True
    disk_is_full: bool = False
    peer_uuids: frozenset[str] = frozenset()
    volumes: Mapping[str, tuple[str, str]] = field(default_factory=dict)
    damaged_files: tuple[str, ...] = ()
    unresolved_hosts: frozenset[str] = frozenset()
    volume_ids: Mapping[str, str] = field(default_factory=dict)
    secure_access: bool = False
    certificate: str = _DEFAULT_CERTIFICATE


def check_glusterd(pool: Pool, state: GlusterState, nodes: frozenset[str], job: Job) -> Iterator[FailureEffect]:
    """Check the peers among `nodes`. The other peers are read for comparison."""
    members = _connected_nodes(state)
    rebooting = [node for node in members if node in nodes]
    if not rebooting:
        return
    stores, errors = query_in_parallel(
        members, lambda node: _read_store(pool, state, node, job, is_rebooting=node in nodes)
    )
    for node in rebooting:
        if node in errors:
            title = _("It is unknown whether glusterd on {node} would start again").format(node=node)
            yield FailureEffect(Harm.UNKNOWN, title, errors[node])
            continue
        title = _("GlusterFS on {node} would not come back after the reboot").format(node=node)
        for text, remedy in store_faults(node, stores, state):
            yield FailureEffect(Harm.OUTAGE, title, text, remedy)
        for fault in _certificate_faults(pool, state, node, store=stores[node], job=job):
            yield FailureEffect(Harm.OUTAGE, title, fault, _("Renew or restore the certificate."))


def _connected_nodes(state: GlusterState) -> list[str]:
    return [peer.node for peer in state.peers if peer.node and peer.connected]


def _read_store(pool: Pool, state: GlusterState, node: str, job: Job, *, is_rebooting: bool) -> GlusterdStore:
    names = sorted({name for names in _needed_names(state, node) for name in names}) if is_rebooting else []
    paths = [brick.path for _volume, brick in _running_bricks(state, node)] if is_rebooting else []
    command = shell(resource_text("reboot", "glusterd_store.sh"), *names, "--", *paths)
    return parse_store(node, pool.run_on_node(node, replace(command, include_in_recording=False), job))


def parse_store(node: str, result: Result) -> GlusterdStore:
    """Parse the output of glusterd_store.sh. Raises UnexpectedOutput."""
    tags = parse_tagged_lines(result)
    lines = (" ".join(line.partition("#")[0].split()) for line in tags.get("volfile_line", ()))
    volfile = "".join(f"{line}\n" for line in lines if line)
    try:
        return GlusterdStore(
            uuid=tags["uuid"][0],
            directory=tags["store"][0],
            volfile=tags["volfile"][0],
            volfile_is_valid=bool(_VOLFILE_PATTERN.fullmatch(volfile)) and "type mgmt/glusterd\n" in volfile,
            disk_is_full=tags["free_blocks"][0] == "0",
            peer_uuids=frozenset(tags.get("peer", ())),
            volumes={name: (version, digest) for name, version, digest in map(str.split, tags.get("volume", ()))},
            damaged_files=tuple(tags.get("damaged", ())),
            unresolved_hosts=frozenset(tags.get("unresolved", ())),
            volume_ids={path: value for value, path in (line.split(" ", 1) for line in tags.get("brick", ()))},
            secure_access="secure_access" in tags,
            certificate=tags.get("certificate", [_DEFAULT_CERTIFICATE])[0],
        )
    except (KeyError, ValueError) as error:
        raise unexpected_output_error(node, result) from error


def store_faults(node: str, stores: Mapping[str, GlusterdStore], state: GlusterState) -> Iterator[tuple[str, str]]:
    """Yield a description and a remedy for each fault in the node's store."""
    store = stores[node]
    restore = _("Restore the file from a backup, or compare it with another peer's copy.")
    if not store.volfile_is_valid:
        yield _("{file} is missing, empty or malformed.").format(file=store.volfile), restore
    if store.disk_is_full:
        yield _("The file system of {path} is full.").format(path=store.directory), _("Free up disk space there.")
    for peer in state.peers:
        if peer.node == node and peer.uuid != store.uuid:
            text = _("{path}/glusterd.info does not contain the UUID known to the pool, {uuid}.")
            yield text.format(path=store.directory, uuid=peer.uuid), restore
    missing_peers = [peer for peer in state.peers if peer.node != node and peer.uuid not in store.peer_uuids]
    if missing_peers:
        names = summarize_names([peer.name for peer in missing_peers])
        yield _("{path}/peers has no usable file for {peers}.").format(path=store.directory, peers=names), restore
    absent = [
        f"{store.directory}/vols/{volume.name}/info" for volume in state.volumes if volume.name not in store.volumes
    ]
    for file in (*absent, *store.damaged_files):
        yield _("{file} is missing, empty or malformed.").format(file=file), restore
    for _volume, text in differing_info_files(node, stores):
        yield text, restore
    if _is_outvoted(store.secure_access, [other.secure_access for other in stores.values()]):
        text = _("Only some peers have /var/lib/glusterd/secure-access, so they would not accept each other.")
        yield text, _("Use TLS for management on all peers or on none.")
    if unresolved := sorted(
        {names[0] for names in _needed_names(state, node) if store.unresolved_hosts.issuperset(names)}
    ):
        yield (
            _("The node cannot resolve {names}.").format(names=summarize_names(unresolved)),
            _("Correct DNS or /etc/hosts."),
        )
    for volume, brick in _running_bricks(state, node):
        expected = volume.uuid.replace("-", "")
        if store.volume_ids.get(brick.path, expected) != expected:
            text = _("Brick {brick} is missing its volume ID, so it would not be started.").format(brick=brick.name)
            remedy = _(
                "If the brick still holds the volume's files, set trusted.glusterfs.volume-id to 0x{id} with setfattr."
            )
            yield text, remedy.format(id=expected)


def read_glusterd_stores(pool: Pool, state: GlusterState, job: Job) -> Mapping[str, GlusterdStore]:
    """Read the on-disk state of all connected peers that respond."""
    members = _connected_nodes(state)
    stores, _errors = query_in_parallel(members, lambda node: _read_store(pool, state, node, job, is_rebooting=False))
    return stores


def differing_info_files(node: str, stores: Mapping[str, GlusterdStore]) -> Iterator[tuple[str, str]]:
    """Yield name and description of each volume whose info file differs from that of other peers at the same version.

    glusterd only updates the stored checksum when it starts, so the checksum does not reveal an edited file.
    """
    store = stores[node]
    for name, (version, digest) in store.volumes.items():
        copies = (other.volumes[name] for other in stores.values() if name in other.volumes)
        if _is_outvoted(digest, [other_digest for other_version, other_digest in copies if other_version == version]):
            text = _("{file} differs from the copy on other peers, so they would reject this peer.")
            yield name, text.format(file=f"{store.directory}/vols/{name}/info")


def _is_outvoted(own_value: object, values: Sequence[object]) -> bool:
    """Return whether another value is at least as common as this one."""
    counts = Counter(values)
    return any(count >= counts[own_value] for value, count in counts.items() if value != own_value)


def _needed_names(state: GlusterState, node: str) -> list[tuple[str, ...]]:
    """Return groups of host names. The node must be able to resolve one name in each group."""
    groups = [peer.hostnames for peer in state.peers if peer.node != node and peer.connected]
    groups += [(brick.host,) for volume in state.volumes for brick in volume.bricks if brick.online]
    return [names for names in groups if names and not any(map(is_ip_address, names))]


def _running_bricks(state: GlusterState, node: str) -> list[tuple[Volume, Brick]]:
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    return [(volume, brick) for volume in started for brick in volume.bricks if brick.node == node and brick.online]


def _certificate_faults(pool: Pool, state: GlusterState, node: str, store: GlusterdStore, job: Job) -> Iterator[str]:
    stem = store.certificate.removesuffix(".pem")
    defaults = {"ssl.own-cert": store.certificate, "ssl.private-key": f"{stem}.key", "ssl.ca-list": f"{stem}.ca"}
    identities = [tuple(defaults.values())] if store.secure_access else []
    for volume, _brick in _running_bricks(state, node):
        if is_on(volume.options.get("server.ssl", "")):
            identities.append(tuple(volume.options.get(name, default) for name, default in defaults.items()))
    for certificate, key, authority in dict.fromkeys(identities):
        if fault := find_certificate_problem(
            pool.nodes[node], job, certificate=certificate, key=key, authority=authority
        ):
            yield fault
