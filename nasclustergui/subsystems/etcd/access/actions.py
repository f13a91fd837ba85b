"""The actions of the Access tab."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.local.authority import missing_authority_error
from nasclustergui.subsystems.etcd.access.plans import plan_delete_user

_dialog = dialogs_in("nasclustergui.subsystems.etcd")
_tab_action = partial(RowAction, needs_no_selection=True)


def authentication_actions() -> list[RowAction]:
    toggle = partial(RowAction, "toggle", selection_hint=_("Not available in the current authentication state."))
    return [
        toggle(_("Enable…"), "shield", applies_to=lambda access: not access.auth_enabled),
        toggle(_("Disable…"), "lock-open", applies_to=lambda access: access.auth_enabled),
        _tab_action("logout", _("Log out"), "log-out", works_when_blocked=True),
    ]


def user_actions() -> list[RowAction]:
    action = partial(RowAction, selection_hint=_("Select a user."))
    return [
        _tab_action("create", _("Add user…"), "user-plus", _dialog("access.dialogs:AddUserDialog"), is_listed=False),
        action("grant", _("Grant role…"), "shield", _dialog("access.dialogs:UserRoleDialog"), extra_args=(True,)),
        action("revoke", _("Revoke role…"), "shield-x", _dialog("access.dialogs:UserRoleDialog"), extra_args=(False,)),
        action("password", _("Password…"), "key-round", _dialog("access.dialogs:ChangePasswordDialog")),
        action("remove", _("Delete…"), "trash-2", plan_delete_user, button_kind="danger-quiet"),
    ]


def role_actions() -> list[RowAction]:
    action = partial(RowAction, selection_hint=_("Select a role or one of its permissions."))
    remove = partial(action, "remove", icon="trash-2", button_kind="danger-quiet")
    return [
        _tab_action("create", _("Add role…"), "plus", _dialog("access.dialogs:RolePermissionDialog"), is_listed=False),
        action("grant", _("Grant permission…"), "key"),
        remove(_("Delete role…"), applies_to=lambda row: row.permission is None),
        remove(_("Revoke permission…"), applies_to=lambda row: row.permission is not None),
    ]


def certificate_actions() -> list[RowAction]:
    action = partial(_tab_action, is_listed=False)
    with_ca = partial(action, unavailable_reason=_why_not_sign)
    return [
        with_ca("renew", _("Renew…"), "key-round"),
        with_ca("admin", _("Add administrator…"), "user-plus", _dialog("certificates.dialogs:AddAdministratorDialog")),
        action("import", _("Import CA…"), "shield", _dialog("certificates.dialogs:ImportAuthorityDialog")),
        action("check", _("Check again"), "refresh-cw", works_when_blocked=True),
    ]


def _why_not_sign(is_ca_missing: bool, _row: None) -> str:
    return str(missing_authority_error()) if is_ca_missing else ""
