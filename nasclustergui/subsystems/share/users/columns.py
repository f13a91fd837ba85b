"""The columns of the table of users and groups."""

from __future__ import annotations

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.availability import Status
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.users.model import ClusterAccount, shares_referencing_account
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def account_columns(state: ShareState) -> list[Column[ClusterAccount]]:
    return [
        Column(_("Name"), lambda account: account.samba_name, ColumnKind.NAME, width=180, icon=_icon),
        Column(_("Status"), account_status, ColumnKind.STATE, width=220),
        Column(_("ID"), lambda account: account.ids_text or None),
        Column(_("Groups or members"), lambda account: ", ".join(account.memberships) or None, width=STRETCH),
        Column(
            _("Named in shares"),
            lambda account: ", ".join(shares_referencing_account(state, account)) or None,
            width=220,
        ),
    ]


def _icon(account: ClusterAccount) -> str:
    return "users" if account.is_group else "user"


def account_status(account: ClusterAccount) -> Status:
    if account.ids_differ or account.memberships_differ:
        return DisplayState.WARNING, _("Differs between nodes")
    if account.missing_on_nodes:
        return DisplayState.WARNING, _("Missing on {nodes}").format(nodes=summarize_names(account.missing_on_nodes))
    if account.is_disabled:
        return DisplayState.STOPPED, _("Disabled")
    if account.login_refusal:
        return DisplayState.WARNING, account.login_refusal.label
    return (DisplayState.OK, _("Active")) if account.ids_by_node else (DisplayState.INFO, _("No local Unix user"))
