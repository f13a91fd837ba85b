"""The tables of grants and ports, shared by the window and the command line."""

from nasclustergui.cluster.file_server.access.ports import Encryption, ListeningPort, PortAudience
from nasclustergui.core.access.model import Grant, PrincipalKind, Resource
from nasclustergui.core.access.texts import (
    details_text,
    principal_text,
    resource_text,
    rights_text,
    route_text,
    top_folder_text,
)
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.text import printable
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind

_PRINCIPAL_ICONS = {PrincipalKind.USER: "user", PrincipalKind.KEY: "key-round", PrincipalKind.ANYONE: "lock-open"}


def grant_columns(*, by_person: bool) -> list[Column[Grant]]:
    who: Column[Grant] = Column(
        _("Who"),
        principal_text,
        ColumnKind.NAME,
        width=210,
        icon=lambda grant: "server" if grant.node else _PRINCIPAL_ICONS.get(grant.principal.kind, "users"),
    )
    what: Column[Grant] = Column(_("Data"), lambda grant: resource_text(grant.resource), width=190)
    return [
        *((who, what) if by_person else (what, who)),
        Column(_("Reached through"), _route_text, width=190),
        Column(_("At most"), lambda grant: rights_text(grant.rights), width=160),
        Column(_("In the top folder"), lambda grant: top_folder_text(grant) or None, width=160),
        Column(_("Details"), lambda grant: details_text(grant) or None, width=STRETCH),
    ]


def _route_text(grant: Grant) -> str:
    if grant.resource != Resource(grant.route, grant.through):
        return route_text(grant)
    if grant.groups:
        text = ngettext("Group {names}", "Groups {names}", len(grant.groups))
        return text.format(names=printable(", ".join(grant.groups)))
    return _("Direct")


def port_columns() -> list[Column[ListeningPort]]:
    encryption = {
        Encryption.YES: _("yes"),
        Encryption.OPTIONAL: _("optional"),
        Encryption.NO: _("no"),
        Encryption.NOT_CHECKED: _("not checked"),
    }
    audiences = {PortAudience.NODES: _("Nodes"), PortAudience.CLIENTS: _("Clients"), None: None}
    return [
        Column(_("Port"), lambda entry: f"{entry.port}/{entry.protocol}", width=110, sort_by=lambda entry: entry.port),
        Column(_("Process"), lambda entry: printable(entry.process) or None, width=130),
        Column(_("Who may use it"), lambda entry: entry.admits or _("not checked"), width=STRETCH),
        Column(_("Encrypted"), lambda entry: encryption[entry.encryption], width=110),
        Column(_("Addresses"), lambda entry: ", ".join(entry.addresses), width=170),
        Column(_("Nodes"), lambda entry: ", ".join(entry.nodes), width=150),
        Column(_("Needed by"), lambda entry: audiences[entry.needed_by], width=120),
    ]
