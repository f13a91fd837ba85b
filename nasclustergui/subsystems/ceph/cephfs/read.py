"""Read a file system's directories and sessions, and the clients' keys."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.core.access.model import Rights
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.profile import CephProfile
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.capabilities import CapabilityGrant, parse_grants
from nasclustergui.subsystems.ceph.cephfs.client import CephFsClient
from nasclustergui.subsystems.ceph.cephfs.model import (
    ROOT,
    CephFsDirectory,
    CephFsKey,
    CephFsSession,
    DirectorySnapshot,
    PathAccess,
    PoolTag,
)
from nasclustergui.subsystems.ceph.client_keys import parse_capabilities
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState
from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors

TIME_LIMIT = 14.0  # Seconds; less than the limit for a whole reading
_GRANT = re.compile(r"""allow\s+(\*|all|r\w*)((?:"[^"]*"|'[^']*'|[^,;])*)""")
_RESTRICTION = re.compile(r"""\b(fsname|path)\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+))""")
_CEPHFS_GRANTS = {
    "mon": re.compile(r"allow r( fsname=\S+)?"),
    "osd": re.compile(r"allow rw?( namespace=\S+)? (tag cephfs|pool=).*"),
}
_SECRET = re.compile(r"^[A-Za-z0-9+/]{38,}={0,2}$", re.MULTILINE)


def client_of(state: CephState, file_system: CephFileSystem) -> CephFsClient:
    return CephFsClient(state.profile, file_system.name, file_system.id)


def list_directories(node: Node, client: CephFsClient, job: Job) -> tuple[tuple[CephFsDirectory, ...], bool]:
    """Return the directories in the order of a tree, and whether the listing is complete."""
    listing = client.run(node, "list", time_limit=TIME_LIMIT, job=job)
    with translate_parse_errors():
        directories = [_directory(client.file_system, entry) for entry in listing["directories"]]
        directories.sort(key=lambda directory: directory.path.split("/"))
        return tuple(directories), bool(listing["is_complete"])


def read_directory(node: Node, client: CephFsClient, path: str, job: Job) -> CephFsDirectory | None:
    entry = client.run(node, "describe", f"--path={path}", time_limit=TIME_LIMIT, job=job)
    with translate_parse_errors():
        return _directory(client.file_system, entry) if entry else None


def _directory(file_system: str, entry: Any) -> CephFsDirectory:
    return CephFsDirectory(
        file_system=file_system,
        path=str(entry["path"]),
        used_bytes=int(entry["used_bytes"]),
        used_files=int(entry["used_files"]),
        max_bytes=int(entry["max_bytes"]),
        max_files=int(entry["max_files"]),
        is_empty=bool(entry["is_empty"]),
        snapshots=tuple(DirectorySnapshot(str(each["name"]), float(each["created_at"])) for each in entry["snapshots"]),
        layout_pool=str(entry.get("layout_pool", "")),
        layout_namespace=str(entry.get("layout_namespace", "")),
    )


def read_sessions(node: Node, state: CephState, file_system: CephFileSystem, job: Job) -> tuple[CephFsSession, ...]:
    """Ask each rank for its sessions. A client need not have one with every rank."""
    name = file_system.name
    if not file_system.is_available:
        raise ServiceDown(_("No metadata server is active."))

    def read_rank(rank: int, job: Job) -> list[CephFsSession]:
        arguments = ("tell", f"mds.{name}:{rank}", "session", "ls", *commands.JSON_FORMAT)
        command = _unrecorded(commands.ceph(state.profile, *arguments, timeout=TIME_LIMIT))
        return list(parse_sessions(name, rank, parse_document(run_checked(node, command, job).stdout)))

    by_rank = gather_or_raise({str(rank): partial(read_rank, rank) for rank in range(file_system.rank_count)}, job)
    sessions = {session.id: session for rank in sorted(by_rank, key=int, reverse=True) for session in by_rank[rank]}
    return tuple(sessions[session_id] for session_id in sorted(sessions))


def parse_sessions(file_system: str, rank: int, entries: Any) -> Iterator[CephFsSession]:
    """Yield the sessions, except closed ones and those of this application's own client."""
    with translate_parse_errors():
        for entry in entries:
            metadata = entry.get("client_metadata", {})
            if metadata.get("application") == "nascluster" or entry["state"] == "closed":
                continue
            yield CephFsSession(
                file_system=file_system,
                id=int(entry["id"]),
                entity=f"client.{metadata['entity_id']}" if "entity_id" in metadata else "",
                address=re.sub(r"^v[12]:", "", entry["inst"].partition(" ")[2]),
                hostname=str(metadata.get("hostname", "")),
                status=str(entry["state"]),
                root=str(metadata.get("root", "")),
                mount_point=str(metadata.get("mount_point", "")),
                version=_client_version(metadata),
                rank=rank,
            )


def _client_version(metadata: Mapping[str, str]) -> str:
    if "kernel_version" in metadata:
        return f"Linux {metadata['kernel_version']}"
    return re.sub(r"^ceph version (\S+).*", r"Ceph \1", metadata.get("ceph_version", ""))


def read_key_listing(node: Node, profile: CephProfile, job: Job) -> dict[str, dict[str, str]]:
    """Return the capabilities of all keys, by entity and daemon type."""
    return parse_capabilities(run_checked(node, commands.key_capabilities(profile), job).stdout)


def cephfs_keys(listing: Mapping[str, Mapping[str, str]]) -> Iterator[CephFsKey]:
    for entity, capabilities in sorted(listing.items()):
        if entity.startswith("client.") and (grants := _GRANT.findall(capabilities.get("mds", ""))):
            access = tuple(_path_access(permissions, restrictions) for permissions, restrictions in grants)
            osd = parse_grants(capabilities.get("osd", ""))
            data = [grant for grant in osd if grant.tag[:2] != ("cephfs", "metadata")]
            is_by_tag = all(grant.tag[:2] == ("cephfs", "data") for grant in data)
            is_by_pool = all(grant.pool and not grant.profile for grant in osd)
            yield CephFsKey(
                entity,
                access,
                has_other_uses=_has_other_uses(capabilities),
                data_tags=tuple(grant.tag[2] for grant in data) if is_by_tag else (),
                data_pools=tuple(grant.pool for grant in osd) if is_by_pool else (),
                data_rights=_data_rights(data),
                capabilities=dict(capabilities),
            )


def _data_rights(grants: Sequence[CapabilityGrant]) -> Rights:
    """They are not checked if the grants differ, or use profiles or object classes."""
    found = {Rights.of(read="r" in grant.permissions, write="w" in grant.permissions) for grant in grants}
    if len(found) > 1 or not all(grant.permissions for grant in grants):
        return Rights.NOT_CHECKED
    return next(iter(found), Rights.NONE)


def read_pool_tags(node: Node, profile: CephProfile, job: Job) -> tuple[PoolTag, ...]:
    command = commands.ceph(profile, "osd", "pool", "application", "get", *commands.JSON_FORMAT)
    pools = parse_document(run_checked(node, _unrecorded(replace(command, read_only=True)), job).stdout)
    with translate_parse_errors():
        return tuple(PoolTag(name, each.get("cephfs", {}).get("data", "")) for name, each in pools.items())


def _path_access(permissions: str, restrictions: str) -> PathAccess:
    values = {name: "".join(forms) for name, *forms in _RESTRICTION.findall(restrictions)}
    return PathAccess(
        file_system=values.get("fsname", "").removeprefix("*"),
        path=ROOT + values.get("path", "").strip("/"),
        is_writable=permissions in ("*", "all") or "w" in permissions,
    )


def _has_other_uses(capabilities: Mapping[str, str]) -> bool:
    return "mgr" in capabilities or not all(
        pattern.fullmatch(grant.strip())
        for daemon, pattern in _CEPHFS_GRANTS.items()
        for grant in filter(None, capabilities.get(daemon, "").split(","))
    )


def read_secret(node: Node, profile: CephProfile, entity: str, job: Job) -> Secret:
    """Fetch a key's secret. The output is kept out of recordings and errors."""
    result = node.run(_unrecorded(commands.ceph(profile, "auth", "get-key", entity)), job)
    match = _SECRET.search(result.stdout)
    if result.status or match is None:
        raise ServiceDown(_("The secret of {name} cannot be read.").format(name=entity), details=result.stderr)
    return Secret(match[0])


def _unrecorded(command: Command) -> Command:
    return replace(command, include_in_recording=False)
