"""The actions of the People page."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.accounts import AccountState
from nasclustergui.subsystems.share.domain.actions import domain_actions
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users import plans
from nasclustergui.subsystems.share.users.listing import ListedAccount

_dialog = dialogs_in("nasclustergui.subsystems.share.users")


def domain_managed_text(domain: str) -> str:
    return _("The accounts of the domain {domain} are managed on its domain controller.").format(domain=domain)


def _domain_reason(_state: ShareState, listed: ListedAccount) -> str:
    return domain_managed_text(listed.domain) if listed.domain else ""


_general = partial(RowAction, needs_no_selection=True, menu_group="create")
_on_account = partial(RowAction, unavailable_reason=_domain_reason)
_deleting = partial(_on_account, button_kind="danger", menu_group="delete", keywords="remove")


def user_actions() -> list[RowAction]:
    return [
        _on_account(
            "password",
            _("Change password…"),
            "key",
            _dialog("dialogs:SmbPasswordDialog"),
            has_button=True,
            keywords="reset forgotten",
        ),
        _on_account("edit", _("Edit user…"), "pencil", _dialog("dialogs:EditSmbUserDialog"), has_button=True),
        _on_account(
            "disable",
            _("Disable…"),
            "ban",
            plans.plan_set_user_state,
            applies_to=lambda listed: not listed.account.is_disabled,
            extra_args=(AccountState.DISABLED,),
        ),
        _on_account(
            "enable",
            _("Enable…"),
            "play",
            plans.plan_set_user_state,
            applies_to=lambda listed: listed.account.is_disabled,
            extra_args=(AccountState.ENABLED,),
        ),
        _general("create", _("Add user…"), "user-plus", _dialog("dialogs:AddSmbUserDialog"), keywords="new samba"),
        _general(
            "import",
            _("Import users…"),
            "upload",
            _dialog("import_dialog:ImportUsersDialog"),
            keywords="csv excel spreadsheet bulk people",
        ),
        _general("sync", _("Create missing users and groups…"), "refresh-cw", plans.plan_sync_accounts),
        *domain_actions(),
        _deleting("remove", _("Delete…"), "trash-2", _dialog("dialogs:DeleteSmbUserDialog")),
    ]


def group_actions() -> list[RowAction]:
    return [
        _general("create", _("Add group…"), "users", _dialog("dialogs:SmbGroupDialog")),
        _on_account("edit", _("Edit…"), "pencil", _dialog("dialogs:SmbGroupDialog"), keywords="members"),
        _deleting("remove", _("Delete…"), "trash-2", plans.plan_delete_group),
    ]
