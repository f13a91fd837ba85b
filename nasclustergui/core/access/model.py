"""Grants: the rights that one route gives somebody to a share, an export, a volume, a bucket or a file system."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum

from nasclustergui.core.access.clients import ClientFilter

ROOT = "root"
COMMON_GROUP_ACCOUNT = "@users"  # Forced so that the users of a share can change each other's files
ANY_USER = "*"  # The client chooses its user and group IDs.


class Route(StrEnum):
    SMB = "smb"
    PREVIOUS_VERSIONS = "previous-versions"
    NFS = "nfs"
    GLUSTERFS = "glusterfs"
    NODE_LOGIN = "node-login"
    S3 = "s3"
    CEPHFS = "cephfs"


class PrincipalKind(StrEnum):
    USER = "user"
    GROUP = "group"
    ALL_USERS = "all-users"
    ANYONE = "anyone"  # Without a password or key
    KEY = "key"


class Rights(StrEnum):
    NONE = "none"
    TRAVERSE = "traverse"
    READ = "read"
    WRITE_ONLY = "write-only"
    READ_WRITE = "read-write"
    NOT_CHECKED = "not-checked"

    @staticmethod
    def of(*, read: bool, write: bool) -> Rights:
        if write:
            return Rights.READ_WRITE if read else Rights.WRITE_ONLY
        return Rights.READ if read else Rights.NONE

    @property
    def can_read(self) -> bool:
        return self in (Rights.READ, Rights.READ_WRITE)

    @property
    def can_write(self) -> bool:
        return self in (Rights.WRITE_ONLY, Rights.READ_WRITE)

    def includes(self, other: Rights) -> bool:
        if other is Rights.TRAVERSE and (self.can_read or self.can_write):
            return True
        return self in (other, Rights.READ_WRITE) or other is Rights.NONE


@dataclass(frozen=True)
class Resource:
    """Something that holds data. `kind` is the route that serves it under this name."""

    kind: Route
    name: str


@dataclass(frozen=True)
class Principal:
    kind: PrincipalKind
    name: str = ""


ANYONE = Principal(PrincipalKind.ANYONE)
ALL_USERS = Principal(PrincipalKind.ALL_USERS)


@dataclass(frozen=True)
class Grant:
    """The field names are those of `access --json`.

    Attributes:
        through: The share, export or volume that the client connects to.
        rights: The most that the route allows anywhere in the resource.
        folder: The only part of the resource that the route reaches, or "".
        folder_rights: What the permissions of the top folder leave of `rights`, or None if that is not known.
        acts_as: `ROOT`, `ANY_USER` or the forced account with which files are accessed; "" for the user's own.
        note: What limits the grant further, or why it is not checked.
        groups: The groups in the share's list of users that admit a user who is not named there.
        node: The name of the cluster's own node, if that is the only client.
    """

    resource: Resource
    principal: Principal
    route: Route
    through: str
    rights: Rights
    clients: ClientFilter = field(default_factory=ClientFilter)
    folder: str = ""
    folder_rights: Rights | None = None
    acts_as: str = ""
    note: str = ""
    groups: tuple[str, ...] = ()
    node: str = ""

    @property
    def is_direct(self) -> bool:
        """Whether the resource's own settings give it."""
        kind = Route.SMB if self.route is Route.PREVIOUS_VERSIONS else self.route
        return self.resource == Resource(kind, self.through)

    @property
    def top_rights(self) -> Rights:
        return self.folder_rights or self.rights

    @property
    def is_public(self) -> bool:
        return self.principal == ANYONE and not self.clients.allowed


def with_node_names(grants: Iterable[Grant], names_by_address: Mapping[str, str]) -> list[Grant]:
    """Name the node in each grant that admits anyone from only one of a node's addresses."""

    def named(grant: Grant) -> Grant:
        allowed = grant.clients.allowed
        node = names_by_address.get(allowed[0]) if grant.principal == ANYONE and len(allowed) == 1 else None
        return replace(grant, node=node) if node else grant

    return list(map(named, grants))
