"""What one share node reports about itself."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property

from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, SambaAccount
from nasclustergui.subsystems.share.model.changes import ChangeCollector
from nasclustergui.subsystems.share.model.ctdb import FailedCheck
from nasclustergui.subsystems.share.model.failover import VolumeAgent
from nasclustergui.subsystems.share.model.imports import FailedImport, ImportStatus, UnfinishedImport, UnrepairedImport
from nasclustergui.subsystems.share.model.volumes import PoolVolume, VolumeMount


@stored_as(is_on_local_disk="is_local")
@dataclass(frozen=True)
class ShareDirectory:
    """The directory of a share on one node."""

    path: str
    error: str = ""
    is_hung: bool = False
    is_on_local_disk: bool = False
    is_full: bool = False

    @property
    def is_missing(self) -> bool:
        return self.error == "No such file or directory"  # As `stat` reports it


@dataclass(frozen=True)
class RecycleCleaner:
    """A node's timer that empties recycle bins, and the error of its last run. Read only if a share sets an age."""

    is_off: bool = False
    error: str = ""


@dataclass(frozen=True)
class RejectedSetting:
    """Why Samba cannot load its configuration. `file` is "" if the line was not found."""

    message: str
    file: str = ""
    line: int = 0


class AnnouncerFault(StrEnum):
    """What is wrong with the service that announces the cluster, or with wsdd2 or Avahi, which it starts."""

    STOPPED = "stopped"
    DAEMON_FAILED = "daemon-failed"


@stored_as(
    samba_accounts="accounts",
    floating_profile_host="floating_host",
    unloaded_registry_shares="ignored_shares",
    global_parameters="settings",
)
@dataclass(frozen=True)
class ShareNode:
    """What one node reports about itself.

    Attributes:
        error: Why it cannot be read. Its configuration is then the last known one.
        long_mount_caches: By mount point, the options, including defaults, with which it caches.
        samba_version: "" if Samba is not installed.
        is_clustered: Whether Samba is configured with `clustering = yes`.
        ctdb_error: Why the running CTDB does not respond.
        ctdb_leader: The leader as this node sees it.
        global_parameters: The parameters of `[global]` that differ from Samba's defaults.
        config_error: Why Samba's configuration cannot be read. It is then the last known one.
        accounts_error: Why only its password database cannot be read. `samba_accounts` are then the last known ones.
        has_passdb_failed: Whether `accounts_error` is more than a slow listing.
        sessions_error: Why its sessions are unknown.
        users: The entries of /etc/passwd, like `groups` for /etc/group.
        vfs_modules: The modules that Samba can load. Empty if they are unknown.
        bound_addresses: The only addresses on which Samba listens. Empty if it is not restricted.
        unloaded_registry_shares: The shares in the registry, if Samba does not load it.
        floating_profile_host: Its host in the profile, if that is a floating address.
        addresses: Its IP addresses, including floating ones.
        disconnected_peers: The CTDB members that it has no connection to.
        has_directory_service: Whether it may have users and groups besides `users` and `groups`, such as from LDAP.
        probe_shares: The hidden shares for round trips.
        own_announcers: The running services that announce it under its own name. Read only if the cluster is announced.
        journal_filter: The setting, such as "MaxLevelStore=warning", that keeps Samba's notices out of the journal.
        lacks_domain_name_service: Whether nsswitch.conf names only local sources for users or for groups.
    """

    name: str
    error: str = ""
    samba_version: str = ""
    smbd_running: bool = False
    is_clustered: bool = False
    ctdb_running: bool = False
    ctdb_error: str = ""
    ctdb_leader: str = ""
    failed_checks: tuple[FailedCheck, ...] = ()
    mounts: tuple[VolumeMount, ...] = ()
    global_parameters: Mapping[str, str] = field(default_factory=dict)
    config_error: str = ""
    sessions_error: str = ""
    users: tuple[LocalUser, ...] = ()
    groups: tuple[LocalGroup, ...] = ()
    samba_accounts: tuple[SambaAccount, ...] = ()
    volumes: tuple[PoolVolume, ...] = ()
    directories: tuple[ShareDirectory, ...] = ()
    vfs_modules: tuple[str, ...] = ()
    bound_addresses: tuple[str, ...] = ()
    unloaded_registry_shares: tuple[str, ...] = ()
    floating_profile_host: str = ""
    addresses: tuple[str, ...] = ()
    disconnected_peers: tuple[str, ...] = ()
    rejected_setting: RejectedSetting | None = None
    is_winbind_stopped: bool = False
    has_directory_service: bool = True
    has_probe_account: bool = False
    probe_shares: tuple[str, ...] = ()
    accounts_error: str = ""
    has_passdb_failed: bool = False
    recycle_cleaner: RecycleCleaner = RecycleCleaner()
    lacks_bin_guard: bool = False
    announcer_fault: AnnouncerFault | None = None
    own_announcers: tuple[str, ...] = ()
    journal_filter: str = ""
    change_collector: ChangeCollector = field(default_factory=ChangeCollector)
    serves_versions: bool | None = None  # None if it was not read
    lacks_domain_name_service: bool = False
    long_mount_caches: Mapping[str, str] = field(default_factory=dict)
    failed_imports: tuple[FailedImport, ...] = ()
    unfinished_imports: tuple[UnfinishedImport, ...] = ()
    unrepaired_imports: tuple[UnrepairedImport, ...] = ()
    volume_agents: tuple[VolumeAgent, ...] = ()

    @property
    def refuses_logins(self) -> bool:
        """A domain's users do not need the password database."""
        return self.has_passdb_failed and self.smbd_running and not self.is_domain_member

    @property
    def current_imports(self) -> tuple[UnfinishedImport, ...]:
        """If the node cannot be read, nothing is known but that its imports were unfinished."""
        if self.error:
            return tuple(UnfinishedImport(item.share, ImportStatus.UNFINISHED) for item in self.unfinished_imports)
        return self.unfinished_imports

    @property
    def has_current_accounts(self) -> bool:
        return not (self.error or self.config_error or self.accounts_error)

    @property
    def domain(self) -> str:
        """The Windows domain that Samba belongs to, or "" for a standalone server."""
        role = self.global_parameters.get("server role", "").lower()
        if (
            self.global_parameters.get("security", "").lower() in ("ads", "domain")
            or "member" in role
            or "controller" in role
        ):
            return self.global_parameters.get("realm") or self.global_parameters.get("workgroup", "WORKGROUP")
        return ""

    @property
    def is_domain_member(self) -> bool:
        return bool(self.domain) and "controller" not in self.global_parameters.get("server role", "").lower()

    @property
    def fault_text(self) -> str:
        """CTDB's failing check, or else why something cannot be read."""
        checks = "; ".join(f"{check.script}: {check.output}" for check in self.failed_checks)
        return (
            checks or self.error or self.ctdb_error or self.config_error or self.accounts_error or self.sessions_error
        )

    @cached_property
    def _users_by_name(self) -> dict[str, LocalUser]:
        return {user.name: user for user in reversed(self.users)}  # The first entry counts.

    @cached_property
    def _groups_by_name(self) -> dict[str, LocalGroup]:
        return {group.name: group for group in reversed(self.groups)}

    @cached_property
    def groups_by_lowercase_name(self) -> dict[str, list[LocalGroup]]:
        groups: dict[str, list[LocalGroup]] = {}
        for group in self.groups:
            groups.setdefault(group.name.lower(), []).append(group)
        return groups

    @cached_property
    def group_ids_by_member(self) -> dict[str, list[int]]:
        """Without the primary groups."""
        ids: dict[str, list[int]] = {}
        for group in self.groups:
            for member in group.members:
                ids.setdefault(member, []).append(group.gid)
        return ids

    @cached_property
    def login_users(self) -> tuple[LocalUser, ...]:
        """The Unix users of the SMB accounts that can log in."""
        return tuple(filter(None, (self.user(account.name) for account in self.samba_accounts if account.can_log_in)))

    @cached_property
    def has_only_local_accounts(self) -> bool:
        return all(self.user(account.name) for account in self.samba_accounts)

    @cached_property
    def _directories_by_path(self) -> dict[str, ShareDirectory]:
        return {directory.path: directory for directory in self.directories}

    @cached_property
    def smb_memberships(self) -> frozenset[tuple[str, str]]:
        """Each SMB user that has a Unix account here, paired with "" and with each of its groups."""
        users = {account.name: user for account in self.samba_accounts if (user := self.user(account.name))}
        group_names = {group.gid: group.name for group in self.groups}
        primary = ((name, group) for name, user in users.items() for group in ("", group_names.get(user.gid, "")))
        others = ((member, group.name) for group in self.groups for member in group.members if member in users)
        return frozenset((*primary, *others))

    def directory(self, path: str) -> ShareDirectory | None:
        return self._directories_by_path.get(path)

    def missing_modules(self, modules: Iterable[str]) -> list[str]:
        """Return those of a share's VFS modules that are known not to be installed."""
        names = (module.partition(":")[0] for module in modules if "/" not in module)
        return [name for name in names if self.vfs_modules and name not in self.vfs_modules]

    @property
    def listens_only_on_loopback(self) -> bool:
        addresses = self.bound_addresses
        return bool(addresses) and all(address == "::1" or address.startswith("127.") for address in addresses)

    def listens_on(self, address: str) -> bool:
        return not self.bound_addresses or address in self.bound_addresses

    @property
    def permanent_mounts(self) -> list[VolumeMount]:
        """The mounts that it should always have, unlike those that move with their volume's holder."""
        return [mount for mount in self.mounts if not mount.share_volume.has_holder]

    def is_on_mounted_volume(self, path: str) -> bool:
        """Return whether the path is on a volume that is mounted."""
        mount = self.mount_of(path)
        return mount is not None and mount.is_mounted

    def mount_of(self, path: str) -> VolumeMount | None:
        mounts = (mount for mount in self.mounts if mount.contains(path))
        return max(mounts, key=lambda mount: len(mount.path), default=None)

    def user(self, name: str) -> LocalUser | None:
        return self._users_by_name.get(name)

    def group(self, name: str) -> LocalGroup | None:
        return self._groups_by_name.get(name)

    def samba_account(self, name: str) -> SambaAccount | None:
        return next((account for account in self.samba_accounts if account.name == name), None)
