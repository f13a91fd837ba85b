"""The tables of people, of groups and of their shares, for the window and the command line."""

from dataclasses import replace

from nasclustergui.core.access.texts import details_text, rights_text, top_folder_text
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.availability import Status
from nasclustergui.subsystems.share.model.share_spec import COMMON_GROUP
from nasclustergui.subsystems.share.users.listing import ListedAccount
from nasclustergui.subsystems.share.users.shares import ShareAccess
from nasclustergui.subsystems.share.users.status import account_status
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState

_MAX_NAMES = 50


def person_columns() -> list[Column[ListedAccount]]:
    return [
        Column(_("Name"), lambda listed: listed.account.name, ColumnKind.NAME, width=170, icon="user"),
        Column(_("Full name"), lambda listed: listed.account.full_name or None, width=190),
        Column(_("Status"), _listed_status, ColumnKind.STATE, width=170),
        Column(_("Connection"), _connection_text, width=150),
        Column(_("Groups"), _memberships_text, width=STRETCH),
        Column(_("ID"), lambda listed: listed.account.ids_text or None, hide_below_width=900),
    ]


def group_columns() -> list[Column[ListedAccount]]:
    return [
        Column(_("Name"), lambda listed: listed.account.samba_name, ColumnKind.NAME, width=170, icon="users"),
        Column(_("Status"), _listed_status, ColumnKind.STATE, width=170),
        Column(_("Members"), _memberships_text, width=STRETCH),
        Column(
            _("Named in shares"), lambda listed: summarize_names(listed.named_in_shares, _MAX_NAMES) or None, width=260
        ),
        Column(_("ID"), lambda listed: listed.account.ids_text or None, hide_below_width=900),
    ]


def access_columns() -> list[Column[ShareAccess]]:
    return [
        Column(_("SMB share"), lambda access: access.share, ColumnKind.NAME, width=170, icon="folder"),
        Column(_("At most"), lambda access: rights_text(access.grant.rights), width=170),
        Column(_("Granted by"), _granted_by_text, width=190),
        Column(_("In the top folder"), lambda access: top_folder_text(access.grant), width=170),
        Column(_("Details"), _access_details_text, width=STRETCH),
    ]


def _listed_status(listed: ListedAccount) -> Status:
    return (DisplayState.INFO, _("Domain account")) if listed.domain else account_status(listed.account)


def _connection_text(listed: ListedAccount) -> str:
    if listed.session_count is None:
        return _("Unknown")
    return _("Connected") if listed.session_count else _("Not connected")


def _memberships_text(listed: ListedAccount) -> str | None:
    return _("not read") if listed.domain else summarize_names(listed.account.memberships, _MAX_NAMES) or None


def _granted_by_text(access: ShareAccess) -> str | None:
    names = (_("All users"), *access.granted_by) if access.admits_all_users else access.granted_by
    return ", ".join(names) or None


def _access_details_text(access: ShareAccess) -> str | None:
    """The common group is left out, since it is the default and does not change who has access."""
    grant = replace(access.grant, acts_as="") if access.grant.acts_as == f"@{COMMON_GROUP}" else access.grant
    limit = _("limited by the entry {names}").format(names=", ".join(access.limited_by)) if access.limited_by else ""
    return "; ".join(filter(None, (limit, details_text(grant)))) or None
