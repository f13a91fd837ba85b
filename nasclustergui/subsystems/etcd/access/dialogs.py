"""Dialogs for etcd's users, roles and authentication."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.access import plans
from nasclustergui.subsystems.etcd.access.model import ROOT, AccessState, build_permission, kind_text
from nasclustergui.subsystems.etcd.access.plans import AuthPasswords, plan_enable_auth
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import as_widget, combo, row, stretched
from nasclustergui.ui.widgets.password_fields import NewPasswordFields, password_edit

PERMISSION_KINDS = ("readwrite", "read", "write")
PERMISSION_SCOPES = ("prefix", "key", "range", "all")


class AddUserDialog(PlanForm):
    def __init__(self, access: AccessState, profile: Profile, parent: QWidget) -> None:
        subtitle = _("A user's permissions come from its roles.")
        super().__init__(
            title=_("Add etcd user"), description=subtitle, profile=profile, size=QSize(680, 560), parent=parent
        )
        self._access = access
        self.name = QLineEdit()
        self.password = NewPasswordFields(_("Password"), self.refresh)
        self.by_certificate = QCheckBox(_("No password: log in with a client certificate for this name"))
        self.role = combo([(_("none yet"), ""), *((role, role) for role in _role_names(access))])
        self.fields["password"] = self.password.field
        self.by_certificate.toggled.connect(self.password.widget.setDisabled)
        self.revalidate_on_change(self.by_certificate)
        name = self.add_field("name", _("Name"), self.name)
        role = self.add_field("role", _("Role"), self.role)
        self.build_form(
            as_widget(row(stretched(name), stretched(role), gap=12)), self.password.widget, self.by_certificate
        )
        self.name.setFocus()

    def make_plan(self) -> Plan:
        name = self.name.text()
        role = self.role.currentData()
        if not name:
            raise InvalidInput(_("Enter a user name."))
        password = None if self.by_certificate.isChecked() else self.password.validated_secret()
        return plans.plan_add_user(self._access, self._cluster_name, name, password, (role,) if role else ())


class ChangePasswordDialog(PlanForm):
    def __init__(self, access: AccessState, profile: Profile, parent: QWidget, user: str) -> None:
        title = _("Change the password of {user}").format(user=user)
        subtitle = _("etcd stores only a hash, so the password cannot be read back.")
        super().__init__(title=title, description=subtitle, profile=profile, size=QSize(640, 480), parent=parent)
        self._access = access
        self._user = user
        self.password = NewPasswordFields(_("New password"), self.refresh)
        self.fields["password"] = self.password.field
        self.build_form(self.password.widget)
        self.password.first_edit.setFocus()

    def make_plan(self) -> Plan:
        return plans.plan_change_password(
            self._access, self._cluster_name, self._user, self.password.validated_secret()
        )


class UserRoleDialog(PlanForm):
    def __init__(self, access: AccessState, profile: Profile, parent: QWidget, user: str, grant: bool) -> None:
        title = _("Grant a role to {user}") if grant else _("Revoke a role from {user}")
        subtitle = _("A user has the combined permissions of all its roles.")
        super().__init__(
            title=title.format(user=user), description=subtitle, profile=profile, size=QSize(560, 380), parent=parent
        )
        self._access = access
        self._user = user
        self._grant = grant
        entry = access.user(user)
        granted = entry.roles if entry is not None else ()
        names = tuple(name for name in _role_names(access) if name not in granted) if grant else granted
        self.role = combo((name, name) for name in names)
        self.build_form(self.add_field("role", _("Role"), self.role))

    def make_plan(self) -> Plan:
        plan_function = plans.plan_grant_role if self._grant else plans.plan_revoke_role
        role = self.role.currentData()
        if not role:
            raise InvalidInput(_("There is no other role.") if self._grant else _("The user has no roles."))
        return plan_function(self._access, self._cluster_name, self._user, role)


class RolePermissionDialog(PlanForm):
    """Adds a new role with a permission, or grants a permission to an existing role."""

    def __init__(self, access: AccessState, profile: Profile, parent: QWidget, role: str = "") -> None:
        title = _("Grant a permission to {role}").format(role=role) if role else _("Add etcd role")
        subtitle = _("A permission applies to one key, a prefix or a range of keys.")
        super().__init__(title=title, description=subtitle, profile=profile, size=QSize(680, 520), parent=parent)
        self._access = access
        self._role = role
        self.name = QLineEdit(role)
        self.kind = combo((kind_text(kind), kind) for kind in PERMISSION_KINDS)
        texts = (_("keys with a prefix"), _("a single key"), _("a range of keys"), _("all keys"))
        self.scope = combo(zip(texts, PERMISSION_SCOPES, strict=True))
        self.key = QLineEdit("/cluster/")
        self.end = QLineEdit()
        name = self.add_field("name", _("Name"), self.name)
        name.setVisible(not role)
        hint = "" if role else _("Leave empty for a role without permissions.")
        key = self.add_field("key", _("Key"), self.key, hint)
        end = self.add_field("end", _("End (exclusive)"), self.end)
        self.scope.currentIndexChanged.connect(lambda _n: self._on_scope())
        kind = self.add_field("kind", _("Permissions"), self.kind)
        scope = self.add_field("scope", _("Keys"), self.scope)
        kind_row = row(stretched(kind), stretched(scope), gap=12)
        keys = row(stretched(key), stretched(end), gap=12)
        self._on_scope()
        self.build_form(name, as_widget(kind_row), as_widget(keys))
        (self.key if role else self.name).setFocus()

    def _on_scope(self) -> None:
        scope = self.scope.currentData()
        self.fields["end"].setVisible(scope == "range")
        self.fields["key"].setVisible(scope != "all")

    def make_plan(self) -> Plan:
        scope = self.scope.currentData()
        key = self.key.text()
        name = self.name.text()
        if not name:
            raise InvalidInput(_("Enter a role name."))
        if not (key or scope == "all" or self._role):
            return plans.plan_add_role(self._access, self._cluster_name, name)
        permission = build_permission(self.kind.currentData(), scope, key, self.end.text())
        if self._role:
            return plans.plan_grant_permission(self._access, self._cluster_name, self._role, permission)
        return plans.plan_add_role(self._access, self._cluster_name, name, (permission,))


class EnableAuthDialog(PlanForm):
    """Asks for root's password and, if the profile's user must be created, for that user's password."""

    def __init__(self, access: AccessState, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Missing users and roles are created first. The last step verifies that nobody is locked out.")
        title = _("Enable etcd authentication")
        super().__init__(title=title, description=subtitle, profile=profile, size=QSize(720, 600), parent=parent)
        self._access = access
        hint = _("root is etcd's administrator and gets the password entered here.")
        self.root_password = NewPasswordFields(_("Password for {user}").format(user=ROOT), self.refresh, hint)
        self.fields["root"] = self.root_password.field
        self.profile_password = password_edit()
        text = _("This must be the password that the application logs in with.")
        profile_password_field = self.add_field(
            "own", _("Password for {user}").format(user=access.profile_user), self.profile_password, text
        )
        must_create_user = (
            access.profile_user not in ("", ROOT)
            and access.user(access.profile_user) is None
            and not access.uses_certificate_login
        )
        profile_password_field.setVisible(must_create_user)
        self.build_form(self.root_password.widget, profile_password_field)
        self.root_password.first_edit.setFocus()

    def make_plan(self) -> Plan:
        profile_password = Secret(self.profile_password.text()) if self.profile_password.text() else None
        # Without a profile user the plan is refused anyway; a placeholder lets that reason be shown first.
        password = self.root_password.validated_secret("root") if self._access.profile_user else Secret("-")
        return plan_enable_auth(self._access, self._cluster_name, AuthPasswords(password, profile_password))


def _role_names(access: AccessState) -> tuple[str, ...]:
    names = tuple(role.name for role in access.roles)
    return names if ROOT in names else (*names, ROOT)
