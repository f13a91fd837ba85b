"""Windows and POSIX ACLs in one form, as the scripts in resources/share/permissions exchange them.

A trustee is a SID, or the start of a numeric line of getfacl: "user:2001", "group:" (the owning group), "other:".
"""

import posixpath
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.errors import InvalidInput

# The flags of an entry
FILES_INHERIT = 0x1
FOLDERS_INHERIT = 0x2
NO_PROPAGATE = 0x4
INHERIT_ONLY = 0x8
INHERITED = 0x10
INHERITABLE = FILES_INHERIT | FOLDERS_INHERIT
POSIX_DEFAULT = INHERITABLE | INHERIT_ONLY
SCOPES = {"all": INHERITABLE, "folder": 0, "contents": POSIX_DEFAULT}
# The control bits of a Windows ACL
AUTO_INHERITED = 0x400
PROTECTED = 0x1000

SYNCHRONIZE = 0x100000  # A Windows right that comes with all others

OWNER = "user:"
OWNING_GROUP = "group:"
MASK = "mask:"
OTHER = "other:"
CREATOR_OWNER = "S-1-3-0"
CREATOR_GROUP = "S-1-3-1"
OWNER_RIGHTS = "S-1-3-4"


class AclKind(StrEnum):
    POSIX = "posix"
    WINDOWS = "windows"


LEVELS = {
    AclKind.POSIX: {"none": 0, "traverse": 0o1, "read": 0o5, "write": 0o3, "modify": 0o7},
    AclKind.WINDOWS: {"traverse": 0x1200A0, "read": 0x1200A9, "write": 0x100116, "modify": 0x1301BF, "full": 0x1F01FF},
}
SPECIAL_NAMES = {
    AclKind.POSIX: {OWNER: "owner@", OWNING_GROUP: "group@", OTHER: "other@", MASK: "mask@"},
    AclKind.WINDOWS: {
        "S-1-1-0": "Everyone",
        CREATOR_OWNER: "CREATOR OWNER",
        CREATOR_GROUP: "CREATOR GROUP",
        OWNER_RIGHTS: "OWNER RIGHTS",
        "S-1-5-11": "Authenticated Users",
        "S-1-5-18": "SYSTEM",
    },
}


class BindingsMissing(InvalidInput):
    """The node lacks Samba's Python bindings."""


@dataclass(frozen=True)
class AclEntry:
    trustee: str
    rights: int
    flags: int = 0
    is_denial: bool = False

    @property
    def is_effective(self) -> bool:
        """Whether it applies to the folder itself."""
        return not self.flags & INHERIT_ONLY

    @property
    def is_inherited(self) -> bool:
        return bool(self.flags & INHERITED)


@dataclass(frozen=True)
class Acl:
    """`control` has the control bits of a Windows ACL, or the setuid, setgid and sticky bits of a POSIX mode."""

    owner: str
    group: str
    control: int
    entries: tuple[AclEntry, ...]

    @property
    def kind(self) -> AclKind:
        return AclKind.POSIX if self.owner.startswith(OWNER) else AclKind.WINDOWS

    @property
    def trustees(self) -> set[str]:
        return {self.owner, self.group, *(entry.trustee for entry in self.entries)}

    @property
    def mode(self) -> int:
        """The mode of a POSIX ACL."""
        rights = {entry.trustee: entry.rights for entry in self.entries if entry.is_effective}
        return self.control | rights[OWNER] << 6 | rights.get(MASK, rights[OWNING_GROUP]) << 3 | rights[OTHER]

    def masked_rights(self, entry: AclEntry) -> int:
        """Return what a POSIX mask leaves of the entry's rights."""
        masks = (other.rights for other in self.entries if other.trustee == MASK and other.flags == entry.flags)
        return entry.rights if entry.trustee in (OWNER, OTHER) else entry.rights & next(masks, entry.rights)


@dataclass(frozen=True)
class KeptPermissions:
    """Keeps a change of a tree from opening what has narrower permissions than its top folder had `before`.

    Attributes:
        removed: The trustees that lose their entries there too, even if the top folder had none for them.
    """

    before: Acl
    removed: tuple[str, ...] = ()


@dataclass(frozen=True)
class AclStorage:
    """Where a share's files are, and the parameters that decide how Samba stores their ACLs."""

    path: str
    mount: str
    kind: AclKind
    options: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Permissions:
    """The permissions of a folder or file, as read on `node`.

    Attributes:
        path: Relative to the share; "" for its top folder, which has no `parent_acl`.
        posix_acls: Those of the path and all folders above it, by absolute path and starting with "/".
        names: The names of the trustees that have one.
    """

    share: str
    path: str
    node: str
    acl: Acl
    posix_acls: Mapping[str, Acl]
    parent_acl: Acl | None = None
    is_folder: bool = True
    has_read_only_attribute: bool = False
    subfolders: tuple[str, ...] = ()
    names: Mapping[str, str] = field(default_factory=dict)

    @property
    def location(self) -> str:
        return posixpath.join(self.share, self.path).rstrip("/")


class DomainAccountStatus(StrEnum):
    """What a domain controller says about an account."""

    ACTIVE = "active"
    DISABLED = "disabled"
    LOCKED = "locked"
    EXPIRED = "expired"
    PASSWORD_EXPIRED = "password-expired"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class UserIdentity:
    """A user, with all trustees that stand for the user or for one of the user's groups."""

    name: str
    trustees: frozenset[str]
    can_log_in: bool = True
    primary_group: str = ""
    domain_status: DomainAccountStatus | None = None


@dataclass(frozen=True)
class ShareLogin:
    """What Samba looks up when a user connects to a share. Accounts that do not exist are None or empty.

    Attributes:
        listed: The trustee for each entry of the share's user lists.
        share_acl: The permissions of the share itself (`sharesec`).
    """

    user: UserIdentity | None
    share_acl: tuple[AclEntry, ...]
    forced_user: UserIdentity | None = None
    forced_group: frozenset[str] = frozenset()
    listed: Mapping[str, str] = field(default_factory=dict)


class Operation(StrEnum):
    CONNECT = "connect"
    LIST = "list"
    CREATE_FILES = "create_files"
    CREATE_FOLDERS = "create_folders"
    READ = "read"
    WRITE = "write"
    DELETE = "delete"


@dataclass(frozen=True)
class AccessDecision:
    is_allowed: bool
    reason: str


@dataclass(frozen=True)
class EffectiveAccess:
    """What a user can do with a folder or file. `notes` say what else has a bearing on it."""

    decisions: Mapping[Operation, AccessDecision]
    groups: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
