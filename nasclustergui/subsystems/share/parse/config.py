"""Parse a node's Samba configuration and its accounts."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from nasclustergui.core.access.native_mounts import MOUNT_ACCESS_OPTIONS
from nasclustergui.core.command import Result
from nasclustergui.subsystems.share.config.parameters import (
    ALLOW_EXECUTE,
    has_application_defaults,
    has_former_file_modes,
)
from nasclustergui.subsystems.share.config.workloads import STRICT_RENAME
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, LoginRefusal, SambaAccount
from nasclustergui.subsystems.share.model.changes import ChangeCollector
from nasclustergui.subsystems.share.model.imports import FailedImport, ImportStatus, UnfinishedImport, UnrepairedImport
from nasclustergui.subsystems.share.model.nodes import AnnouncerFault, RecycleCleaner, RejectedSetting, ShareDirectory
from nasclustergui.subsystems.share.model.shares import SmbShare, find_parameter, parse_smb_bool
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.parse.failure import failure_text
from nasclustergui.subsystems.share.parse.permissions import parse_folder_acl, parse_share_acls
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT, is_probe_share

Sections = dict[str, dict[str, str]]

_ACCOUNT = re.compile(r"Unix username: *(.*)\nAccount Flags: *\[(.*)\]")
_CLUSTERING = re.compile(r"\s*clustering\s*=\s*(\w+)", re.IGNORECASE)
_NO_FREE_BLOCKS = re.compile(r" 0 [1-9]\d*$")
_LOCAL_FILE_SYSTEMS = ("ext2/ext3", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlayfs")  # As `stat` names them
_LOCAL_NAME_SERVICES = {"files", "compat", "systemd"}
_LEVELS_ABOVE_NOTICE = ("emerg", "alert", "crit", "err", "warning", "0", "1", "2", "3", "4")
_WRITE_RESTRICTIONS = ("features.read-only", "features.worm", "server.all-squash", "server.root-squash")
_RISKY_CACHES = (
    "performance.nl-cache",
    "performance.parallel-readdir",
    "performance.write-behind",
    "performance.quick-read",
    "performance.open-behind",
)
_CACHE_TIMEOUT = "performance.md-cache-timeout"
_RETAINING_OPTIONS = ("features.trash", "features.worm", "features.worm-file-level", "geo-replication.indexing")
# From source3/lib/smbldap.c, which then retries until the listing times out.
_LDAP_FAILURE = re.compile("failed to bind to server|Failed to issue the StartTLS instruction")
_INHERITED = (
    "path",
    "available",
    "read only",
    "guest ok",
    "valid users",
    "invalid users",
    "admin users",
    "force user",
    "force group",
    "max connections",
    "read list",
    "write list",
    "hosts allow",
    "hosts deny",
    "vfs objects",
    "veto files",
    "browseable",
    "access based share enum",
    "hide unreadable",
    "server smb encrypt",
    "strict sync",
    "locking",
    "fake oplocks",
    "fileid:algorithm",
    "glusterfs:volume",
    "glusterfs:volfile_server",
)


@dataclass(frozen=True)
class NodeConfig:
    """With an `error`, the settings, shares and accounts are those of an earlier reading.

    With an `accounts_error`, only the accounts are.
    """

    users: tuple[LocalUser, ...] = ()
    groups: tuple[LocalGroup, ...] = ()
    volumes: tuple[PoolVolume, ...] = ()
    version: str = ""
    is_clustered: bool = False
    global_parameters: Mapping[str, str] = field(default_factory=dict)
    shares: tuple[SmbShare, ...] = ()
    samba_accounts: tuple[SambaAccount, ...] = ()
    directories: tuple[ShareDirectory, ...] = ()
    vfs_modules: tuple[str, ...] = ()
    unloaded_registry_shares: tuple[str, ...] = ()
    error: str = ""
    addresses: tuple[str, ...] = ()
    rejected_setting: RejectedSetting | None = None
    has_directory_service: bool = True
    has_probe_account: bool = False
    probe_shares: tuple[str, ...] = ()
    accounts_error: str = ""
    has_passdb_failed: bool = False
    recycle_cleaner: RecycleCleaner = field(default_factory=RecycleCleaner)
    lacks_bin_guard: bool = False
    announcer_fault: AnnouncerFault | None = None
    own_announcers: tuple[str, ...] = ()
    journal_filter: str = ""
    change_collector: ChangeCollector = field(default_factory=ChangeCollector)
    serves_versions: bool | None = None
    lacks_domain_name_service: bool = False
    failed_imports: tuple[FailedImport, ...] = ()
    unfinished_imports: tuple[UnfinishedImport, ...] = ()
    unrepaired_imports: tuple[UnrepairedImport, ...] = ()


def parse_config(data: Mapping[str, Any], previous: NodeConfig) -> NodeConfig:
    with_shell = set(data.get("users_with_shell", ()))
    users = tuple(LocalUser(name, int(uid), int(gid), has_shell=name in with_shell) for name, uid, gid in data["users"])
    groups = tuple(
        LocalGroup(name, int(gid), tuple(filter(None, members.split(",")))) for name, gid, members in data["groups"]
    )
    volumes = tuple(_parse_volume(name, lines, data) for name, lines in data["volumes"].items())
    if "samba" not in data:
        return NodeConfig(users, groups, volumes)
    results = {name: Result(**result) for name, result in data["samba"].items()}
    version = re.search(r"\d+(\.\d+)+", results["version"].stdout)
    name_services = [set(line.partition("#")[0].split()[1:]) for line in data.get("name_services", ())]
    only_local = [sources <= _LOCAL_NAME_SERVICES for sources in name_services]
    config = replace(
        previous,
        users=users,
        groups=groups,
        volumes=volumes,
        version=version[0] if version else "?",
        addresses=tuple(data.get("addresses", ())),
        rejected_setting=RejectedSetting(**data["rejected"]) if data.get("rejected") else None,
        has_directory_service=not any(name_services) or not all(only_local),
        lacks_domain_name_service=any(only_local),
        own_announcers=tuple(data.get("own_announcers", ())),
        failed_imports=tuple(FailedImport(**item) for item in data.get("failed_imports", ())),
        unfinished_imports=tuple(
            UnfinishedImport(item["share"], ImportStatus(item["status"])) for item in data.get("unfinished_imports", ())
        ),
        unrepaired_imports=tuple(
            UnrepairedImport(item["share"], item["folder"], tuple(item["private_folders"]))
            for item in data.get("unrepaired_imports", ())
        ),
        journal_filter=parse_journal_filter(data.get("journal", {})),
        serves_versions=data.get("serves_versions"),
        change_collector=ChangeCollector(**data.get("change_collector", {})),
        has_passdb_failed=False,
    )
    if error := failure_text(results["effective"], results["registry"]):
        in_file = any(parse_smb_bool(match[1]) for match in map(_CLUSTERING.match, data["clustering"]) if match)
        return replace(config, error=error, accounts_error="", is_clustered=in_file or previous.is_clustered)
    effective = parse_sections(results["effective"].stdout)
    settings = effective.pop("global", {})
    registry = parse_sections(results["registry"].stdout)
    loads_registry = parse_smb_bool(settings.get("registry shares", ""))
    probe_shares = tuple(filter(is_probe_share, registry))
    effective = {name: parameters for name, parameters in effective.items() if name not in probe_shares}
    shares = _served_shares(effective, registry if loads_registry else {}, settings)
    return replace(
        _with_accounts(config, results["accounts"], data.get("account_details", {})),
        error="",
        is_clustered=parse_smb_bool(settings.get("clustering", "")),
        global_parameters=settings,
        recycle_cleaner=RecycleCleaner(**data.get("recycle_cleaner", {})),
        lacks_bin_guard=bool(data.get("lacks_bin_guard")),
        announcer_fault=parse_announcer_fault(data["announcer"]) if "announcer" in data else None,
        shares=tuple(_with_permissions(shares, data)),
        unloaded_registry_shares=()
        if loads_registry
        else tuple(sorted(registry.keys() - {"global", *effective, *probe_shares})),
        directories=tuple(_parse_directories(data.get("directories", {}))),
        vfs_modules=tuple(data.get("modules", ())),
        probe_shares=probe_shares,
    )


def _with_permissions(shares: Iterable[SmbShare], data: Mapping[str, Any]) -> Iterator[SmbShare]:
    share_acls = parse_share_acls(data["samba"].get("share_acls", {}).get("stdout", ""))
    for share in shares:
        folder = data.get("folder_acls", {}).get(share.path) if share.needs_directory else None
        yield replace(share, share_acl=share_acls.get(share.name), folder_acl=folder and parse_folder_acl(folder))


def _parse_account(name: str, flags: str, details: Mapping[str, Any]) -> SambaAccount:
    refusal = None
    if "L" in flags:
        refusal = LoginRefusal.LOCKED
    elif details.get("has_expired"):
        refusal = LoginRefusal.EXPIRED
    elif details.get("must_change") and "X" not in flags and "N" not in flags:
        refusal = LoginRefusal.PASSWORD_EXPIRED
    return SambaAccount(
        name,
        is_disabled="D" in flags,
        sid=details.get("sid", ""),
        login_refusal=refusal,
        full_name=details.get("full_name", ""),
    )


def _with_accounts(config: NodeConfig, listing: Result, details: Mapping[str, Any]) -> NodeConfig:
    if error := failure_text(listing):
        has_failed = listing.status > 0 or bool(_LDAP_FAILURE.search(listing.stderr))
        return replace(config, accounts_error=error, has_passdb_failed=has_failed)
    entries = _ACCOUNT.findall(listing.stdout)
    accounts = [_parse_account(name, flags, details.get(name, {})) for name, flags in entries if "U" in flags]
    return replace(
        config,
        accounts_error="",
        samba_accounts=tuple(account for account in accounts if account.name != PROBE_ACCOUNT),
        has_probe_account=any(account.name == PROBE_ACCOUNT and not account.is_disabled for account in accounts),
    )


def _parse_directories(outcomes: Mapping[str, str | None]) -> Iterator[ShareDirectory]:
    for path, outcome in outcomes.items():
        if outcome is None:
            yield ShareDirectory(path, is_hung=True)
        elif not outcome.startswith("stat: "):
            is_local = outcome.partition(" ")[0] in _LOCAL_FILE_SYSTEMS
            yield ShareDirectory(path, is_on_local_disk=is_local, is_full=bool(_NO_FREE_BLOCKS.search(outcome)))
        elif not outcome.endswith("Permission denied"):  # With root squashing, the users may still have access.
            yield ShareDirectory(path, error=outcome.rpartition(": ")[2])


def _parse_volume(name: str, lines: list[str], data: Mapping[str, Any]) -> PoolVolume:
    values = dict(line.split("=", 1) for line in lines)
    enabled = {option for option, value in values.items() if value == "enable" or parse_smb_bool(value)}
    disabled = values.keys() - enabled
    risky_caches = [option for option in _RISKY_CACHES if option in enabled]
    if values.get(_CACHE_TIMEOUT, "1") not in ("0", "1"):
        risky_caches.append(_CACHE_TIMEOUT)
    return PoolVolume(
        name,
        is_started=values.get("status") == "1",
        serves_snapshots="features.uss" in enabled,
        caches_lookups=bool(risky_caches),
        risky_cache_options=tuple(risky_caches),
        lacks_upcalls="features.cache-invalidation" in disabled,
        ignores_upcalls="performance.cache-invalidation" in disabled,
        write_restrictions=tuple(option for option in _WRITE_RESTRICTIONS if option in enabled),
        is_sharded="features.shard" in enabled,
        resolves_groups="server.manage-gids" in enabled,
        retains_writes=not enabled.isdisjoint(_RETAINING_OPTIONS),
        lacks_previous_versions=name not in data.get("versioned_volumes", [name]),
        lacks_snapshot_support=name in data.get("without_snapshot_support", ()),
        access_options={option: values[option] for option in MOUNT_ACCESS_OPTIONS if option in values},
        uuid=values.get("volume-id", ""),
    )


def parse_sections(text: str) -> Sections:
    """Parse the normalized configuration that `testparm -s` and `net conf list` print."""
    sections: Sections = {}
    parameters: dict[str, str] = {}
    for line in text.split("\n"):
        if line.startswith("[") and line.endswith("]"):
            parameters = sections.setdefault(line[1:-1], {})
        elif line.startswith("\t") and "=" in line:
            name, _equals, value = line.partition("=")
            parameters[name.strip()] = value.removeprefix(" ")
    return sections


def inherited_parameters(defaults: Mapping[str, str]) -> dict[str, str]:
    """Return those of the defaults that decide where a share is, and who may use it."""
    return {key: value for key in _INHERITED if (value := find_parameter(defaults, key)) is not None}


def _served_shares(effective: Sections, registry: Sections, settings: Mapping[str, str]) -> Iterator[SmbShare]:
    """Yield the shares that Samba serves, without printers and their drivers."""
    for name, parameters in effective.items():
        if not parse_smb_bool(parameters.get("printable", "")) and name.lower() not in ("print$", "ipc$"):
            own = registry.get(name, parameters)
            defaults = {**settings, **{key: value for key, value in parameters.items() if key not in own}}
            in_registry = name in registry
            explicit = {*defaults, *own}
            yield SmbShare(
                name,
                own,
                in_registry=in_registry,
                inherited_parameters=inherited_parameters(defaults),
                refuses_programs=in_registry and has_former_file_modes(own) and ALLOW_EXECUTE not in explicit,
                lacks_strict_rename=in_registry and has_application_defaults(own) and STRICT_RENAME not in explicit,
            )


def parse_announcer_fault(unit_states: list[str]) -> AnnouncerFault | None:
    """The announcer's state comes first. It starts a stopped daemon within seconds, so only a failed one counts."""
    if unit_states[:1] != ["active"]:
        return AnnouncerFault.STOPPED
    return AnnouncerFault.DAEMON_FAILED if "failed" in unit_states else None


def parse_journal_filter(settings: Mapping[str, str]) -> str:
    """Return which of Storage, MaxLevelStore and LogLevelMax drops notices, or ""."""
    dropping = (f"{name}={value}" for name, value in settings.items() if value in ("none", *_LEVELS_ABOVE_NOTICE))
    return next(dropping, "")
