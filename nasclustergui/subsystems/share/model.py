"""The state of Samba and CTDB on the share nodes."""

import posixpath
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cached_property
from statistics import mode

from nasclustergui.core.errors import NotFound
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume, ShareVolume
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.share.changes.model import ChangeCollector
from nasclustergui.subsystems.share.failover.model import FailoverVolume, VolumeAgent
from nasclustergui.subsystems.share.nfs.model import NfsState
from nasclustergui.subsystems.share.permissions.model import Acl, AclEntry

DRIVER = "share"
STALE_SIZE_MODULE = "io_uring"  # With this VFS module, FUSE trusts the file size that its node last saw.
PURPOSE_PARAMETER = "nascluster:purpose"  # Samba ignores it.
LOCAL_LOCKS_PARAMETER = "nascluster:locallocks"  # See failover/local_locks.py
MOVE_PARAMETER = "nascluster:move"  # The stage of a move. See move/model.py
USER_DIRECTORY = "/%u"
BIN_PREPARER = "/usr/local/lib/nascluster-recycle/prepare_bin.py"  # Shares of earlier releases ran it.
USER_LIMIT_PROGRAM = ("/usr/bin/python3", "-ISBXutf8", "/usr/local/lib/nascluster-homes/nascluster-homes")


def parse_smb_bool(value: str) -> bool:
    """Interpret a boolean of smb.conf."""
    return value.lower() in ("yes", "true", "on", "1")


class MountOrigin(StrEnum):
    """What configures a mount. SERVICE is the application's own unit, and FAILOVER a failover volume's agent."""

    SERVICE = "service"
    FSTAB = "fstab"
    FAILOVER = "failover"
    OTHER = "other"


@dataclass(frozen=True)
class VolumeMount:
    """A volume, or its `directory`, that is mounted at `path`, or is configured to be."""

    volume: str
    path: str
    is_mounted: bool = True
    directory: str = ""
    origin: MountOrigin = MountOrigin.OTHER

    @property
    def share_volume(self) -> ShareVolume:
        return (FailoverShareVolume if self.origin is MountOrigin.FAILOVER else GlusterShareVolume)(self.volume)

    def contains(self, path: str) -> bool:
        return f"{path}/".startswith(f"{self.path}/")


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


class ImportStatus(StrEnum):
    NOTHING_COPIED = "nothing-copied"
    RUNNING = "running"
    STUCK = "stuck"
    CHECK_FAILED = "check-failed"
    FAILED = "failed"
    UNFINISHED = "unfinished"

    @property
    def needs_attention(self) -> bool:
        return self in (ImportStatus.STUCK, ImportStatus.CHECK_FAILED, ImportStatus.FAILED)


@dataclass(frozen=True)
class UnfinishedImport:
    share: str
    status: ImportStatus


@dataclass(frozen=True)
class UnrepairedImport:
    """An import of an earlier release. `private_folders` were private at its source, and are relative to `folder`."""

    share: str
    folder: str = ""
    private_folders: tuple[str, ...] = ()


@dataclass(frozen=True)
class FailedImport:
    """An unfinished import whose last pass or verification has failed, with the import program's code for why."""

    share: str
    cause: str


@dataclass(frozen=True)
class RejectedSetting:
    """Why Samba cannot load its configuration. `file` is "" if the line was not found."""

    message: str
    file: str = ""
    line: int = 0


@dataclass(frozen=True)
class PoolVolume:
    """A volume of the node's GlusterFS pool.

    Attributes:
        serves_snapshots: Its option `features.uss`.
        write_restrictions: The enabled options that keep root from writing, such as "features.read-only".
        lacks_previous_versions: Whether it is known to have no activated, scheduled snapshot.
        lacks_snapshot_support: Whether a brick on this node rules out snapshots. A poll does not find that out.
        retains_writes: Whether a probe's file would outlast it: in the trash, as WORM or through geo-replication.
        resolves_groups: Its option `server.manage-gids`.
        risky_cache_options: The options with which a client can miss a change by another.
        caches_lookups: Whether there is such an option. Older recordings have only this.
        lacks_upcalls: Whether `features.cache-invalidation` is off, on which the clients' caches rely.
        ignores_upcalls: Whether `performance.cache-invalidation` is off, so that a mount keeps outdated data.
        access_options: The options that decide who can mount it, as far as they are set. None if they were not read.
        uuid: Its ID in GlusterFS, under which its usage scans are kept.
    """

    name: str
    is_started: bool = True
    serves_snapshots: bool = False
    caches_lookups: bool = False
    write_restrictions: tuple[str, ...] = ()
    lacks_previous_versions: bool = False
    lacks_snapshot_support: bool = False
    retains_writes: bool = False
    resolves_groups: bool = False
    is_sharded: bool = False
    risky_cache_options: tuple[str, ...] = ()
    lacks_upcalls: bool = False
    ignores_upcalls: bool = False
    access_options: Mapping[str, str] | None = field(default=None, hash=False)
    uuid: str = ""


class AnnouncerFault(StrEnum):
    """What is wrong with the service that announces the cluster, or with wsdd2 or Avahi, which it starts."""

    STOPPED = "stopped"
    DAEMON_FAILED = "daemon-failed"


class CtdbFlag(StrEnum):
    """A reason why a CTDB node is not OK, most severe first. The values are the columns of `ctdb -X status`."""

    DISCONNECTED = "Disconnected"
    UNKNOWN = "Unknown"
    BANNED = "Banned"
    STOPPED = "Stopped"
    UNHEALTHY = "Unhealthy"
    DISABLED = "Disabled"


# The ctdb subcommand that clears each flag
RESUME_COMMANDS = {CtdbFlag.STOPPED: "continue", CtdbFlag.DISABLED: "enable"}


@dataclass(frozen=True)
class CtdbMember:
    """An entry of CTDB's nodes file. `node` is its name in the profile, or else its private `address`."""

    number: int
    address: str
    node: str
    flags: tuple[CtdbFlag, ...] = ()

    @property
    def is_ok(self) -> bool:
        return not self.flags

    @property
    def is_active(self) -> bool:
        """Whether it has access to the cluster's databases, even if it serves no clients."""
        return set(self.flags) <= {CtdbFlag.UNHEALTHY, CtdbFlag.DISABLED}


@stored_as(configured_nodes="candidates")
@dataclass(frozen=True)
class PublicAddress:
    """A floating address. `node` holds it ("" for nobody), and `configured_nodes` are known to be configured for it."""

    address: str
    node: str = ""
    interface: str = ""
    configured_nodes: tuple[str, ...] = ()


@dataclass(frozen=True)
class Ctdb:
    """The CTDB cluster as one of its nodes sees it. `leader` is "" during an election."""

    members: tuple[CtdbMember, ...]
    addresses: tuple[PublicAddress, ...] = ()
    leader: str = ""
    in_recovery: bool = False
    cluster_lock: str = ""
    is_takeover_disabled: bool = False

    @property
    def awaits_first_recovery(self) -> bool:
        """Whether no recovery has succeeded yet. Between two attempts, `in_recovery` is false."""
        return any(member.flags[:1] == (CtdbFlag.UNKNOWN,) for member in self.members)

    def member(self, node: str) -> CtdbMember | None:
        return next((member for member in self.members if member.node == node), None)


@dataclass(frozen=True)
class FailedCheck:
    """An event script that failed in CTDB's last monitoring run, such as "50.samba"."""

    script: str
    output: str = ""


@dataclass(frozen=True)
class LocalUser:
    name: str
    uid: int
    gid: int
    has_shell: bool = False


@dataclass(frozen=True)
class LocalGroup:
    name: str
    gid: int
    members: tuple[str, ...] = ()


class LoginRefusal(StrEnum):
    """Why an enabled account cannot log in."""

    LOCKED = "locked"
    EXPIRED = "expired"
    PASSWORD_EXPIRED = "password-expired"

    @property
    def label(self) -> str:
        return {
            LoginRefusal.LOCKED: _("Locked out"),
            LoginRefusal.EXPIRED: _("Account expired"),
            LoginRefusal.PASSWORD_EXPIRED: _("Password expired"),
        }[self]


@dataclass(frozen=True)
class SambaAccount:
    """An entry of Samba's password database."""

    name: str
    is_disabled: bool = False
    sid: str = ""
    login_refusal: LoginRefusal | None = None
    full_name: str = ""

    @property
    def can_log_in(self) -> bool:
        return not self.is_disabled and self.login_refusal is None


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


def find_parameter(parameters: Mapping[str, str], name: str) -> str | None:
    """Like Samba, ignore spaces and case in a module's option. Samba itself normalises all other names."""
    if ":" not in name or name in parameters:
        return parameters.get(name)
    wanted = name.replace(" ", "").lower()
    return next((value for key, value in parameters.items() if key.replace(" ", "").lower() == wanted), None)


@stored_as(inherited_parameters="inherited", is_on_local_disk="is_local")
@dataclass(frozen=True)
class SmbShare:
    """A section of Samba's configuration.

    Attributes:
        parameters: Its own parameters, by their canonical names.
        nodes: The nodes that define it.
        in_registry: Whether it is in Samba's registry rather than in a file. Only these shares can be changed.
        volume: The GlusterFS volume or failover volume that it is on, or "".
        directory: Its directory in that volume, without a leading slash.
        inherited_parameters: Those from `[global]`, or from a section of its name in smb.conf.
        differing_nodes: The nodes that define it differently from the first one.
        is_on_local_disk: Whether its directory was found only on the nodes' own disks.
        refuses_programs: Whether its files get no execute right, only because an earlier release made it so.
        lacks_strict_rename: Whether a folder with open files can be renamed, for the same reason.
        share_acl: The permissions of the share itself (`sharesec`), or None if they are unknown.
        folder_acl: The POSIX permissions of its top folder, without the default ACL, or None if they are unknown.
    """

    name: str
    parameters: Mapping[str, str]
    nodes: tuple[str, ...] = ()
    in_registry: bool = True
    volume: str = ""
    directory: str = ""
    inherited_parameters: Mapping[str, str] = field(default_factory=dict)
    differing_nodes: tuple[str, ...] = ()
    is_on_local_disk: bool = False
    refuses_programs: bool = False
    lacks_strict_rename: bool = False
    share_acl: tuple[AclEntry, ...] | None = None
    folder_acl: Acl | None = None
    is_on_failover_volume: bool = False

    @property
    def share_volume(self) -> ShareVolume:
        return (FailoverShareVolume if self.is_on_failover_volume else GlusterShareVolume)(self.volume)

    def placed_on(self, volume: ShareVolume, directory: str) -> SmbShare:
        """Return it with another location and the same parameters."""
        return replace(self, volume=volume.name, directory=directory, is_on_failover_volume=volume.has_holder)

    def parameter_value(self, parameter: str, default: str = "") -> str:
        """Return the share's own or inherited value."""
        own = find_parameter(self.parameters, parameter)
        return self.inherited_parameters.get(parameter, default) if own is None else own

    @property
    def has_user_directories(self) -> bool:
        """Whether a preset gives each user a private directory below `path`."""
        return PURPOSE_PARAMETER in self.parameters and self.parameter_value("path").endswith(USER_DIRECTORY)

    @property
    def path(self) -> str:
        path = self.parameter_value("path")
        return path.removesuffix(USER_DIRECTORY) if self.has_user_directories else path

    @property
    def is_cluster_wide(self) -> bool:
        """Whether its files are on shared storage, unlike those of a node's own share."""
        return bool(self.volume) or (self.in_registry and len(self.nodes) > 1 and not self.is_on_local_disk)

    @property
    def is_local_homes(self) -> bool:
        """Whether it is the `[homes]` section with the users' home directories on each node's own disk."""
        return self.name.lower() == "homes" and not self.path and not self.is_cluster_wide

    def overlaps(self, directory: str) -> bool:
        """Return whether its directory contains, or is inside, this directory of the same volume."""
        return posixpath.commonpath([self.directory, directory]) in (self.directory, directory)

    @property
    def is_read_only_for_all(self) -> bool:
        return parse_smb_bool(self.parameter_value("read only", "yes")) and not self.parameter_value("write list")

    @property
    def vfs_modules(self) -> list[str]:
        return self.parameter_value("vfs objects").replace(",", " ").split()

    @property
    def uses_libgfapi(self) -> bool:
        """Whether Samba connects to the volume itself, so that `path` is relative to the volume."""
        return "glusterfs" in self.vfs_modules

    @property
    def uses_libgfapi_in_pool(self) -> bool:
        """Whether the volume that Samba connects to is known to be one of the node's own pool."""
        return self.uses_libgfapi and self.parameter_value("glusterfs:volfile_server", "localhost") == "localhost"

    @property
    def needs_directory(self) -> bool:
        """Whether `path` must exist on the node before a client connects."""
        uses_library = not {"glusterfs", "ceph", "ceph_new"}.isdisjoint(self.vfs_modules)
        return not uses_library and not self.may_create_directory and not self.parameter_value("msdfs proxy")

    @property
    def may_create_directory(self) -> bool:
        """Whether a command runs when a client connects, other than that for a user's directory or recycle bin."""
        commands = map(self.parameter_value, ("root preexec", "preexec"))
        return not self.has_user_directories and any(command and BIN_PREPARER not in command for command in commands)


@stored_as(lock_count="locks")
@dataclass(frozen=True)
class OpenFile:
    """One handle of a file. `oplock` is the oplock or lease, and `lock_count` counts byte-range locks."""

    id: str
    name: str
    share_path: str
    is_writing: bool = False
    is_exclusive: bool = False
    oplock: str = ""
    lock_count: int = 0
    opened_at: float | None = None
    denies_writing: bool = False

    def is_in(self, share: SmbShare) -> bool:
        if share.has_user_directories:
            return posixpath.dirname(self.share_path) == share.path
        return self.share_path.rstrip("/") == share.path.rstrip("/")


@stored_as(pid="process")
@dataclass(frozen=True)
class SmbSession:
    """A logged-in client. `pid` is the ID of the smbd process on `node` that serves its connection."""

    id: str
    node: str
    pid: int
    user: str
    client: str
    protocol: str = ""
    is_encrypted: bool = False
    connected_at: float | None = None
    shares: tuple[str, ...] = ()
    files: tuple[OpenFile, ...] = ()


@dataclass(frozen=True)
class NewRestriction:
    """A setting, such as "available = no", that has closed a share since this workstation saw it open."""

    share: str
    setting: str
    refuses_only_writes: bool = False


@dataclass(frozen=True)
class ShareUsage:
    """The space that clients see in a share with a size limit or recycle bins, in bytes.

    Attributes:
        recycled: What the recycle bins hold. None unless the share is nearly full and they could be read.
        is_recycled_partial: Whether there was no time to count all of that.
    """

    share: str
    used: int
    total: int
    recycled: int | None = None
    is_recycled_partial: bool = False


@dataclass(frozen=True)
class HomeFolder:
    """A user's folder, with the limit that it has or 0, in bytes. `used` is None unless that limit is in force."""

    name: str
    limit: int = 0
    used: int | None = None

    def with_rounded_usage(self) -> HomeFolder:
        return replace(self, used=self.used and 20 * self.used // max(1, self.limit))


@dataclass(frozen=True)
class HomeFolderReport:
    """The folders of a share with a limit per user.

    Attributes:
        folders: None if they cannot be read.
        error: Why not, or else why the node could not give all of them the limit.
    """

    share: str
    folders: tuple[HomeFolder, ...] | None = None
    error: str = ""


@dataclass(frozen=True)
class ShareState:
    """Everything known about the shares at one moment.

    Attributes:
        ctdb: None if it responds on no node.
        uses_round_trips: The profile's `round_trips`. Plans then also create what round trips need.
        failing_shares: Unused. Stored states of earlier releases have it.
        outdated_shares: The shares that lack settings which they need today.
        exposed_snapshot_volumes: The volumes whose snapshots users can open directly.
        stock_homes_nodes: The CTDB nodes that have Debian's unchanged `[homes]` section.
        sessions_kept_from: The Unix time at which the sessions were read, if they are too many for every poll. Else 0.
    """

    nodes: tuple[ShareNode, ...] = ()
    ctdb: Ctdb | None = None
    shares: tuple[SmbShare, ...] = ()
    sessions: tuple[SmbSession, ...] = ()
    read_at: float = 0.0
    nfs: NfsState = field(default_factory=NfsState)
    uses_round_trips: bool = False
    new_restrictions: tuple[NewRestriction, ...] = ()
    failing_shares: tuple[str, ...] = ()
    usage: tuple[ShareUsage, ...] = ()
    outdated_shares: tuple[str, ...] = ()
    stock_homes_nodes: tuple[str, ...] = ()
    sessions_kept_from: float = 0.0
    home_folders: tuple[HomeFolderReport, ...] = ()
    exposed_snapshot_volumes: tuple[str, ...] = ()

    def without_activity(self) -> ShareState:
        """Leave out the sessions and NFS clients, and round all usage down to steps of 5 %."""
        usage = (ShareUsage(each.share, 20 * each.used // max(1, each.total), each.total) for each in self.usage)
        nodes = (
            replace(node, volume_agents=tuple(agent.with_rounded_space() for agent in node.volume_agents))
            for node in self.nodes
        )
        nfs = replace(self.nfs, servers=tuple(replace(server, clients=()) for server in self.nfs.servers))
        homes = (
            replace(report, folders=report.folders and tuple(each.with_rounded_usage() for each in report.folders))
            for report in self.home_folders
        )
        calm = replace(self, nodes=tuple(nodes), nfs=nfs, sessions=(), sessions_kept_from=0.0)
        return replace(calm, usage=tuple(usage), home_folders=tuple(homes))

    @property
    def public_addresses(self) -> tuple[PublicAddress, ...]:
        return self.ctdb.addresses if self.ctdb else ()

    @property
    def samba_nodes(self) -> tuple[ShareNode, ...]:
        """The nodes that have Samba, or may have it because they cannot be read."""
        return tuple(node for node in self.nodes if node.samba_version or node.error)

    @property
    def clustered_nodes(self) -> tuple[ShareNode, ...]:
        return tuple(node for node in self.nodes if node.is_clustered or (node.error and self.ctdb_member(node.name)))

    @property
    def domain(self) -> str:
        return next((node.domain for node in self.nodes if node.domain), "")

    @property
    def volumes(self) -> dict[str, PoolVolume]:
        """The GlusterFS volumes of the pool, and any others that are mounted."""
        nodes = [node for node in self.nodes if not node.error]
        mounts = (mount for node in nodes for mount in node.permanent_mounts)
        mounted = {mount.volume: PoolVolume(mount.volume) for mount in mounts if mount.is_mounted}
        return mounted | {volume.name: volume for node in nodes for volume in node.volumes}

    @cached_property
    def failover_volumes(self) -> dict[str, FailoverVolume]:
        """The volumes that any node defines, as most nodes define them."""
        agents: dict[str, dict[str, VolumeAgent]] = {}
        for node in self.nodes:
            for agent in node.volume_agents:
                agents.setdefault(agent.definition.name, {})[node.name] = agent
        address_nodes = {entry.address: entry.node for entry in self.public_addresses}
        volumes = {}
        for name, by_node in sorted(agents.items()):
            definition = mode(agent.definition for agent in by_node.values())
            volumes[name] = FailoverVolume(definition, by_node, address_nodes.get(definition.address, ""))
        return volumes

    def share_volume(self, name: str) -> ShareVolume:
        return (FailoverShareVolume if name in self.failover_volumes else GlusterShareVolume)(name)

    def held_volume(self, volume: ShareVolume) -> FailoverVolume | None:
        """Return the state of a volume that has a holder, with its address and its subvolumes."""
        return self.failover_volumes.get(volume.name) if volume.has_holder else None

    def is_started(self, volume: ShareVolume) -> bool:
        known = self.volumes.get(volume.name)
        return volume.has_holder or (known is not None and known.is_started)

    def require_failover_volume(self, name: str) -> FailoverVolume:
        if volume := self.failover_volumes.get(name):
            return volume
        raise NotFound(_("There is no failover volume named {name}.").format(name=name), field="name")

    def without_failover_volume(self, name: str) -> ShareState:
        def reduced(node: ShareNode) -> ShareNode:
            kept = (agent for agent in node.volume_agents if agent.definition.name != name)
            return replace(node, volume_agents=tuple(kept))

        return replace(self, nodes=tuple(map(reduced, self.nodes)))

    def volumes_at(self, address: str) -> list[FailoverVolume]:
        """Return the failover volumes that follow a floating address."""
        return [volume for volume in self.failover_volumes.values() if volume.address == address]

    def shares_on(self, volume: ShareVolume) -> list[SmbShare]:
        return [share for share in self.shares if share.share_volume == volume]

    @property
    def general_addresses(self) -> list[str]:
        """The floating addresses for the server's own name: all but those of failover volumes, if there are any."""
        addresses = [entry.address for entry in self.public_addresses]
        return [address for address in addresses if not self.volumes_at(address)] or addresses

    @property
    def has_lock_in_ceph(self) -> bool:
        """Whether CTDB's cluster lock is in the pool of the failover volumes."""
        return self.ctdb is not None and FAILOVER_POOL in self.ctdb.cluster_lock.split()

    @property
    def has_local_locks(self) -> bool:
        """Whether some Samba may know only the open files of its own node."""
        return any(parse_smb_bool(node.global_parameters.get(LOCAL_LOCKS_PARAMETER, "")) for node in self.nodes)

    @property
    def uses_ceph(self) -> bool:
        return bool(self.failover_volumes) or self.has_lock_in_ceph

    @property
    def cluster_lock_volume(self) -> str:
        """The volume that holds CTDB's cluster lock, or ""."""
        words = self.ctdb.cluster_lock.split() if self.ctdb else []  # A path, or a helper with arguments
        return next((mount.volume for node in self.nodes for word in words if (mount := node.mount_of(word))), "")

    def allows_round_trips(self, volume: str) -> bool:
        return not any(known.name == volume and known.retains_writes for node in self.nodes for known in node.volumes)

    def node(self, name: str) -> ShareNode | None:
        return next((node for node in self.nodes if node.name == name), None)

    def ctdb_member(self, node: str) -> CtdbMember | None:
        return self.ctdb.member(node) if self.ctdb else None

    def find_share(self, name: str) -> SmbShare | None:
        """Return the share with this name. Like Samba, ignore case."""
        return next((share for share in self.shares if share.name.lower() == name.lower()), None)

    def require_share(self, name: str) -> SmbShare:
        if share := self.find_share(name):
            return share
        raise NotFound(_("There is no share named {name}.").format(name=name))

    @cached_property
    def _sessions_by_share(self) -> dict[str, list[SmbSession]]:
        by_share: dict[str, list[SmbSession]] = {}
        for session in self.sessions:
            for name in set(map(str.lower, session.shares)):
                by_share.setdefault(name, []).append(session)
        return by_share

    def sessions_of(self, share: SmbShare) -> list[SmbSession]:
        return list(self._sessions_by_share.get(share.name.lower(), ()))

    def sessions_on(self, node: str) -> list[SmbSession]:
        return [session for session in self.sessions if session.node == node]

    def addresses_on(self, node: str) -> list[str]:
        return [address.address for address in self.public_addresses if address.node == node]

    def receives_clients(self, node: str) -> bool:
        """Return whether clients connect to the node now: it holds a floating address, or does not use any."""
        return bool(self.addresses_on(node)) or not (self.public_addresses and self.ctdb_member(node))
