"""All grants to the files of shares and exports, by any route."""

import stat
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.access.clients import is_single_host
from nasclustergui.core.access.model import (
    ALL_USERS,
    ANY_USER,
    ANYONE,
    ROOT,
    Grant,
    Principal,
    PrincipalKind,
    Resource,
    Rights,
    Route,
    with_node_names,
)
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.access.routes import EntryPoint, entry_points
from nasclustergui.subsystems.share.config.accounts import NON_SYSTEM_ID_RANGE
from nasclustergui.subsystems.share.config.acl_evaluation import check_posix_acl
from nasclustergui.subsystems.share.config.admission import Identity, unix_identities
from nasclustergui.subsystems.share.config.versions import reads_snapshots_directly
from nasclustergui.subsystems.share.model.permissions import Acl
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def share_grants(state: ShareState, *, only_users: frozenset[str] | None = None) -> list[Grant]:
    """`only_users` leaves out what the shares grant to all other SMB users."""
    points = entry_points(state, only_users=only_users)
    grants: list[Grant] = []
    for target in points:
        if target.share or target.export:
            grants += grants_through([target], target)
            grants += indirect_grants(points, target)
    for path in dict.fromkeys(export.path for server in state.nfs.servers for export in server.unmanaged_exports):
        resource = Resource(Route.NFS, path)
        grants.append(Grant(resource, ANYONE, Route.NFS, path, Rights.NOT_CHECKED, note=_("configured by hand")))
    return list(dict.fromkeys(grants))


def indirect_grants(points: Sequence[EntryPoint], target: EntryPoint) -> Iterator[Grant]:
    yield from grants_through((point for point in points if point is not target), target)
    if target.share:
        yield from _node_login_grants(target.state, target.share)


def grants_through(points: Iterable[EntryPoint], target: EntryPoint) -> Iterator[Grant]:
    """Yield what those of the entry points that overlap with the target grant to its files."""
    for point in points:
        if not point.contains(target) and not target.contains(point):
            continue
        inner = target if point.contains(target) else point
        folder = inner.directory.removeprefix(target.directory).strip("/")
        modules = point.share.vfs_modules if point.share else []
        acl = inner.share.folder_acl if inner.share and "acl_xattr" not in modules else None
        is_private = point.share is not None and point.share.has_user_directories
        for admitted, identity in point.admissions:
            if admitted.rights is Rights.NONE:
                continue
            grant = replace(admitted, resource=target.resource, folder=folder)
            if is_private:
                grant = replace(grant, folder=f"{folder}/{grant.principal.name or '%u'}".lstrip("/"))
            if grant.acts_as == ROOT:
                yield replace(grant, folder_rights=grant.rights)
            else:
                yield replace(
                    grant, folder_rights=folder_rights(acl, identity, grant.rights) if acl and identity else None
                )
            if point.share and reads_snapshots_directly(point.share) and grant.rights.can_read:
                yield replace(grant, route=Route.PREVIOUS_VERSIONS, rights=Rights.READ)


def folder_rights(acl: Acl, identity: Identity, limit: Rights = Rights.READ_WRITE) -> Rights:
    """Return whether these IDs can list the folder and create files in it. Without IDs, the entry for others counts."""
    trustees = {*(f"user:{uid}" for uid in identity[:1]), *(f"group:{gid}" for gid in identity[1:])}

    def allows(bits: int) -> bool:
        return check_posix_acl(acl, trustees, bits, names={}, path="").is_allowed

    # GlusterFS lets a user without x open the files of a folder just after listing it.
    rights = Rights.of(
        read=limit.can_read and allows(stat.S_IROTH), write=limit.can_write and allows(stat.S_IWOTH | stat.S_IXOTH)
    )
    return Rights.TRAVERSE if rights is Rights.NONE and allows(stat.S_IXOTH) else rights


def _node_login_grants(state: ShareState, share: SmbShare) -> Iterator[Grant]:
    """Yield the nodes' own accounts, other than root, that can enter the top folder."""
    if share.folder_acl is None:
        return
    for_others = folder_rights(share.folder_acl, ())
    found = {(ALL_USERS, for_others): None}
    for node in state.nodes:
        users = [user for user in node.users if user.has_shell and user.uid in NON_SYSTEM_ID_RANGE]
        for user, identity in zip(users, unix_identities(node, users), strict=True):
            if not for_others.includes(rights := folder_rights(share.folder_acl, identity)):
                found[Principal(PrincipalKind.USER, user.name), rights] = None
    for principal, rights in found:
        if rights is not Rights.NONE:
            resource = Resource(Route.SMB, share.name)
            yield Grant(resource, principal, Route.NODE_LOGIN, "", Rights.READ_WRITE, folder_rights=rights)


def is_restricted(share: SmbShare) -> bool:
    """Return whether the share is meant to keep some users from its files."""
    has_lists = any(map(share.parameter_value, ("valid users", "invalid users")))
    return has_lists or share.has_user_directories or "acl_xattr" in share.vfs_modules


def has_access_list(share: SmbShare) -> bool:
    """Return whether the share keeps some users or some computers from its files."""
    return is_restricted(share) or bool(share.parameter_value("hosts allow"))


def bypassing_grants(points: Sequence[EntryPoint], target: EntryPoint) -> list[Grant]:
    """Return the grants with which clients get more of a restricted share than the share itself gives them."""
    if target.share is None or not is_restricted(target.share):
        return []
    # A share of the whole volume is not meant to restrict the shares within it.
    others = (point for point in points if point is not target and (target.directory or not point.directory))
    candidates = [grant for grant in grants_through(others, target) if _can_bypass(grant)]
    own: dict[Principal, Grant] = {each.grant.principal: each.grant for each in target.admissions} if candidates else {}

    def is_admitted(grant: Grant) -> bool:
        direct = own.get(grant.principal) or (None if grant.principal == ANYONE else own.get(ALL_USERS))
        if direct is None or (grant.acts_as in (ROOT, ANY_USER) and direct.acts_as != ROOT):
            return False
        has_rights = direct.rights is Rights.NOT_CHECKED or direct.rights.includes(grant.top_rights)
        return has_rights and direct.clients.includes(grant.clients)

    return [grant for grant in dict.fromkeys(candidates) if not is_admitted(grant)]


def _can_bypass(grant: Grant) -> bool:
    """Single machines in auth.allow are trusted: they are the nodes, or were admitted one by one."""
    if grant.route is Route.GLUSTERFS and any(map(is_single_host, grant.clients.allowed)):
        return False
    return grant.route is not Route.PREVIOUS_VERSIONS and grant.top_rights not in (Rights.NONE, Rights.NOT_CHECKED)


def direct_grants(state: ShareState, share: SmbShare) -> list[Grant]:
    """Return what the share itself grants to its current files."""
    targets = (point for point in entry_points(state) if point.resource == Resource(Route.SMB, share.name))
    return [grant for target in targets for grant in grants_through([target], target) if grant.route is Route.SMB]


def other_routes(state: ShareState, share: SmbShare) -> list[Grant]:
    """Return the grants to a share's files that do not come from the share."""
    points = entry_points(state)
    targets = (point for point in points if point.resource == Resource(Route.SMB, share.name))
    grants = (grant for target in targets for grant in indirect_grants(points, target))
    return with_node_names(grants, node_names_by_address(state))


def node_names_by_address(state: ShareState) -> dict[str, str]:
    """Leave out the floating addresses, which belong to no one node."""
    floating = {entry.address for entry in state.public_addresses}
    own = ((address, node.name) for node in state.nodes for address in node.addresses if address not in floating)
    return {address: name for address, name in own if address not in ("127.0.0.1", "::1")}
