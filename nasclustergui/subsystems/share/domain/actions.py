"""The domain's actions, which are on the People page."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.domain import is_active_directory_member
from nasclustergui.subsystems.share.domain.plans import plan_update_dns
from nasclustergui.subsystems.share.domain.validation import not_a_member_text
from nasclustergui.subsystems.share.model.state import ShareState

_dialog = dialogs_in("nasclustergui.subsystems.share.domain")


def domain_actions() -> list[RowAction]:
    action = partial(RowAction, needs_no_selection=True, menu_group="domain", keywords="active directory ad kerberos")
    for_member = partial(action, unavailable_reason=membership_reason)
    return [
        action("join-domain", _("Join domain…"), "link", _dialog("dialogs:JoinDomainDialog")),
        for_member("domain-status", _("Domain status…"), "list-checks", works_when_blocked=True),
        action("update-dns", _("Update domain DNS…"), "globe", plan_update_dns),
        for_member("leave-domain", _("Leave domain…"), "unplug", _dialog("dialogs:LeaveDomainDialog")),
    ]


def membership_reason(state: ShareState | None, _item: object) -> str:
    return "" if state and any(map(is_active_directory_member, state.nodes)) else not_a_member_text()
