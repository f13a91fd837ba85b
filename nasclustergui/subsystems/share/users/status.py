"""The status of a user or group."""

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.availability import Status
from nasclustergui.subsystems.share.config.accounts import ClusterAccount
from nasclustergui.ui.theme.states import DisplayState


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
