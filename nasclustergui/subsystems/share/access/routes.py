"""The ways into a volume: whom each share, export and native mount admits, before folder permissions."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import cycle, takewhile
from typing import NamedTuple

from nasclustergui.core.access.clients import ClientFilter, is_every_address, is_within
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
)
from nasclustergui.core.access.native_mounts import native_mount_grants
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.admission import (
    Identity,
    admitted_users,
    file_identities,
    list_entries,
    listed_users,
    writing_users,
)
from nasclustergui.subsystems.share.config.parameters import USER_LISTS, parse_list
from nasclustergui.subsystems.share.config.share_acl import share_acl_rights
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import GROUP_PREFIXES
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState

_VARIABLE_OR_NETGROUP = re.compile("[%&]")
_WINDOWS_NAME = re.compile(r'[\\"]|S-1-')


class Admission(NamedTuple):
    """A grant, and the IDs with which its client accesses files. There are none if they are not fixed or known."""

    grant: Grant
    identity: Identity = ()


@dataclass(frozen=True)
class EntryPoint:
    """What clients connect to. Without a share or an export, it is the volume itself.

    With `only_users`, a share's admissions leave out all other SMB users.
    """

    state: ShareState
    resource: Resource
    volume: str
    directory: str = ""
    share: SmbShare | None = None
    export: NfsExport | None = None
    only_users: frozenset[str] | None = None

    def contains(self, other: EntryPoint) -> bool:
        if not self.volume or self.volume != other.volume:
            return self.resource == other.resource
        return not self.directory or f"{other.directory}/".startswith(f"{self.directory}/")

    @cached_property
    def admissions(self) -> list[Admission]:
        if self.share:
            return list(_share_admissions(self.state, self.share, self.only_users))
        if self.export:
            return list(_export_admissions(self.state, self.export))
        volume = self.state.volumes.get(self.volume)
        return list(map(Admission, native_mount_grants(self.volume, volume.access_options if volume else None)))


def entry_points(state: ShareState, *, only_users: frozenset[str] | None = None) -> list[EntryPoint]:
    points = []
    for share in state.shares:
        directory = "/".join(takewhile(lambda name: "%" not in name, share.directory.split("/")))
        if not share.is_local_homes:
            resource = Resource(Route.SMB, share.name)
            points.append(EntryPoint(state, resource, share.volume, directory, share=share, only_users=only_users))
    points += (
        EntryPoint(state, Resource(Route.NFS, export.path), export.volume, export.directory, export=export)
        for export in state.nfs.exports
    )
    used = {share.share_volume for share in state.shares if not share.is_local_homes}
    used |= {export.share_volume for export in state.nfs.exports}
    volumes = sorted(volume.name for volume in used if volume.supports(VolumeFeature.NATIVE_CLIENTS))
    return [*points, *(EntryPoint(state, Resource(Route.GLUSTERFS, volume), volume) for volume in volumes)]


def _distinct_nodes(state: ShareState, share: SmbShare) -> list[ShareNode]:
    """Return one of the share's readable nodes for each set of users and memberships."""
    nodes = (node for node in state.nodes if node.name in share.nodes and node.has_current_accounts)
    return list({node.smb_memberships: node for node in nodes}.values())


def unchecked_grant(share: SmbShare) -> Grant:
    """Return what all grants of the share have in common."""
    group = share.parameter_value("force group")
    return Grant(
        Resource(Route.SMB, share.name),
        ALL_USERS,
        Route.SMB,
        through=share.name,
        rights=Rights.NOT_CHECKED,
        clients=_share_clients(share),
        acts_as=share.parameter_value("force user") or (group and f"@{group}"),
    )


def _share_admissions(state: ShareState, share: SmbShare, only_users: frozenset[str] | None) -> Iterator[Admission]:
    if is_share_disabled(share):
        return
    template = unchecked_grant(share)
    nodes = _distinct_nodes(state, share)
    if not nodes or share.differing_nodes:
        yield Admission(replace(template, note=_("the nodes differ or cannot be read")))
    for node in nodes:
        users = evaluated_users(node, share, only_users)
        if settings := _unevaluated_settings(node, share):
            yield Admission(replace(template, note=settings))
            if parse_smb_bool(share.parameter_value("guest ok")):
                yield Admission(replace(template, principal=ANYONE, note=settings))
        elif users is None:
            yield from map(Admission, _listed_grants(node, share, template))
        else:
            yield from _user_admissions(node, share, sorted(users, key=lambda user: user.name), template)


def evaluated_users(node: ShareNode, share: SmbShare, only_users: frozenset[str] | None) -> list[LocalUser] | None:
    """Return the admitted users, or None if the node's own accounts do not decide all of the share's lists."""
    has_windows_names = any(_WINDOWS_NAME.search(share.parameter_value(name)) for name in USER_LISTS)
    return None if has_windows_names else admitted_users(node, share, only_users=only_users)


def _share_clients(share: SmbShare) -> ClientFilter:
    """With both lists, Samba admits the hosts that are in `hosts allow`, and also those that are in neither."""
    allowed = parse_list(share.parameter_value("hosts allow"))
    denied = parse_list(share.parameter_value("hosts deny"))
    if not denied or (allowed and any(map(is_every_address, denied))):
        return ClientFilter.of(allowed)
    certain = (entry for entry in denied if not any(is_within(other, [entry]) for other in allowed))
    return ClientFilter(denied=tuple(entry for entry in certain if not is_within(entry, allowed)))


def _unevaluated_settings(node: ShareNode, share: SmbShare) -> str:
    """Return the settings on who is admitted if one of them cannot be evaluated, or else ""."""
    values = {**node.global_parameters, **share.inherited_parameters, **share.parameters}
    names = [name for name in USER_LISTS if _VARIABLE_OR_NETGROUP.search(values.get(name, ""))]
    names += [name for name in ("hosts allow", "hosts deny") if "EXCEPT" in values.get(name, "").upper()]
    names += filter(values.get, ("username map", "username map script"))
    if parse_smb_bool(values.get("guest only", "")):
        names.append("guest only")
    shown = dict.fromkeys((*names, *USER_LISTS, "read only") if names else ())
    return "; ".join(f"{name} = {values[name]}" for name in shown if values.get(name))


def _user_admissions(node: ShareNode, share: SmbShare, users: list[LocalUser], template: Grant) -> Iterator[Admission]:
    writers = writing_users(node, share, users)
    admins = listed_users(node, users, list_entries(share, "admin users"))
    guest = node.global_parameters.get("guest account", "nobody")
    allows_guests = parse_smb_bool(share.parameter_value("guest ok"))
    groups = _admitting_groups(node, share, users)
    for user, identity in zip(users, cycle(file_identities(node, share, users) or [()])):
        is_root = user in admins or identity[:1] == (0,)
        grant = replace(
            with_share_rights(template, node, share, user, can_write=user in writers),
            principal=ANYONE if allows_guests and user.name == guest else Principal(PrincipalKind.USER, user.name),
            acts_as=ROOT if is_root else template.acts_as,
            groups=groups.get(user, ()),
        )
        yield Admission(grant, () if is_root else identity)


def _admitting_groups(node: ShareNode, share: SmbShare, users: list[LocalUser]) -> dict[LocalUser, tuple[str, ...]]:
    """Return the entries of `valid users` that admit each user who is not named there."""
    entries = list_entries(share, "valid users")
    group_entries = [entry for entry in entries if entry.startswith(tuple(GROUP_PREFIXES))]
    named = set(listed_users(node, users, set(entries).difference(group_entries)))
    groups: dict[LocalUser, tuple[str, ...]] = {}
    for entry in group_entries:
        for user in set(listed_users(node, users, [entry])) - named:
            groups[user] = (*groups.get(user, ()), entry)
    return groups


def _listed_grants(node: ShareNode, share: SmbShare, template: Grant) -> Iterator[Grant]:
    """Yield the entries of the share's lists as they are, because the members of a directory's groups are not read."""
    valid = list_entries(share, "valid users")
    readers = list_entries(share, "read list")
    writers = list_entries(share, "write list")
    admins = list_entries(share, "admin users")
    is_writable = not parse_smb_bool(share.parameter_value("read only", "yes"))
    limits = filter(share.parameter_value, ("invalid users", "read list"))
    template = replace(template, note="; ".join(f"{name} = {share.parameter_value(name)}" for name in limits))
    with_rights = partial(with_share_rights, template, node, share, None)
    if not valid:
        yield with_rights(can_write=is_writable)
        if parse_smb_bool(share.parameter_value("guest ok")):
            yield replace(with_rights(can_write=is_writable), principal=ANYONE)
    for entry in dict.fromkeys((*valid, *writers, *admins)):
        kind = PrincipalKind.GROUP if entry.startswith(tuple(GROUP_PREFIXES)) else PrincipalKind.USER
        yield replace(
            with_rights(can_write=entry in writers or (is_writable and entry not in readers)),
            principal=Principal(kind, entry),
            acts_as=ROOT if entry in admins else template.acts_as,
        )


def with_share_rights(
    grant: Grant, node: ShareNode, share: SmbShare, user: LocalUser | None, *, can_write: bool
) -> Grant:
    """Give the grant the rights that the share's own permissions leave."""
    limit = share_acl_rights(node, share, user)
    if limit is Rights.NOT_CHECKED:
        note = "; ".join(filter(None, (grant.note, _("share permissions not checked"))))
        return replace(grant, rights=Rights.of(read=True, write=can_write), note=note)
    return replace(grant, rights=Rights.of(read=limit.can_read, write=can_write and limit.can_write))


def _export_admissions(state: ShareState, export: NfsExport) -> Iterator[Admission]:
    grant = partial(Grant, Resource(Route.NFS, export.path), ANYONE, Route.NFS, export.path)
    if any(export.id in server.edited_export_ids for server in state.nfs.servers):
        yield Admission(grant(Rights.NOT_CHECKED, note=_("configured by hand")))
    anonymous = (export.anonymous_uid, export.anonymous_gid)
    acts_as = {Squash.NONE: ROOT, Squash.ROOT: ANY_USER, Squash.ALL: ":".join(map(str, anonymous))}[export.squash]
    identity = anonymous if export.squash is Squash.ALL else ()
    for network in export.read_write:
        exceptions = (other for other in export.read_only if is_within(other, [network]))
        yield Admission(grant(Rights.READ_WRITE, ClientFilter.of([network], exceptions), acts_as=acts_as), identity)
    for network in export.read_only:
        yield Admission(grant(Rights.READ, ClientFilter.of([network]), acts_as=acts_as), identity)
