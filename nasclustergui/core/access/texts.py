"""The words for grants."""

from collections.abc import Iterable, Iterator

from nasclustergui.core.access.clients import ClientFilter
from nasclustergui.core.access.model import (
    ALL_USERS,
    ANY_USER,
    ANYONE,
    COMMON_GROUP_ACCOUNT,
    Grant,
    Resource,
    Rights,
    Route,
)
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.text import printable

_MAX_NAMES = 50


def rights_text(rights: Rights) -> str:
    return {
        Rights.NONE: _("no access"),
        Rights.TRAVERSE: _("traverse only"),
        Rights.READ: _("read-only"),
        Rights.WRITE_ONLY: _("write-only"),
        Rights.READ_WRITE: _("read and write"),
        Rights.NOT_CHECKED: _("not checked"),
    }[rights]


def top_folder_text(grant: Grant) -> str:
    """An SMB user may get less than the share allows, as with Windows ACLs, so say if that is unknown."""
    if grant.folder_rights is None:
        return rights_text(Rights.NOT_CHECKED) if grant.route is Route.SMB else ""
    return rights_text(grant.folder_rights)


def resource_text(resource: Resource) -> str:
    text = {
        Route.SMB: _("SMB share {name}"),
        Route.PREVIOUS_VERSIONS: _("Previous versions of {name}"),
        Route.NFS: _("NFS export {name}"),
        Route.GLUSTERFS: _("GlusterFS volume {name}"),
        Route.NODE_LOGIN: _("Login on a node"),
        Route.S3: _("S3 bucket {name}"),
        Route.CEPHFS: _("CephFS {name}"),
    }[resource.kind]
    return text.format(name=printable(resource.name))


def route_text(grant: Grant) -> str:
    return resource_text(Resource(grant.route, grant.through))


def clients_text(clients: ClientFilter) -> str:
    allowed = ", ".join(clients.allowed) or _("any address")
    if clients.denied:
        allowed = _("{users}, except {names}").format(users=allowed, names=", ".join(clients.denied))
    return printable(allowed)


def principal_text(grant: Grant) -> str:
    if grant.node:
        return _("Node {name} ({address})").format(name=grant.node, address=clients_text(grant.clients))
    if grant.principal == ANYONE:
        return _("Anyone at {clients}").format(clients=clients_text(grant.clients))
    if grant.principal == ALL_USERS:
        return _("All accounts on the nodes") if grant.route is Route.NODE_LOGIN else _("All users")
    return printable(grant.principal.name)


def details_text(grant: Grant) -> str:
    details = []
    if grant.folder:
        details.append(_("only in {folder}").format(folder=grant.folder))
    if grant.principal != ANYONE and grant.clients != ClientFilter():
        details.append(_("clients: {clients}").format(clients=clients_text(grant.clients)))
    if grant.acts_as == ANY_USER:
        details.append(_("as any user except root"))
    elif grant.acts_as not in ("", COMMON_GROUP_ACCOUNT):
        details.append(_("as {account}").format(account=grant.acts_as))
    if grant.note:
        details.append(grant.note)
    return printable("; ".join(details))


def grant_lines(grants: Iterable[Grant]) -> Iterator[str]:
    """Yield a line for each set of grants that differ only in who has them."""
    names: dict[str, list[str]] = {}
    for grant in grants:
        parts = [rights_text(grant.rights)]
        if grant.folder_rights is None:
            if grant.route is Route.SMB and grant.rights is not Rights.NOT_CHECKED:
                parts = [_("{rights}, as far as the folders allow").format(rights=rights_text(grant.rights))]
        elif grant.folder_rights is not grant.rights:
            parts.append(_("top folder: {rights}").format(rights=rights_text(grant.folder_rights)))
        if grant.resource != Resource(grant.route, grant.through):
            parts.append(_("route: {route}").format(route=route_text(grant)))
        description = "; ".join(filter(None, (*parts, details_text(grant))))
        names.setdefault(f"{resource_text(grant.resource)} ({description})", []).append(principal_text(grant))
    for description, principals in names.items():
        yield f"{summarize_names(principals, _MAX_NAMES)} → {description}"
