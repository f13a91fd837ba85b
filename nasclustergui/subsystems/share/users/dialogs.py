"""The dialogs for SMB users, their passwords and groups."""

from collections.abc import Iterable

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.accounts import ClusterAccount, smb_groups, smb_users
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.subsystems.share.users import plans
from nasclustergui.subsystems.share.users.namesakes import has_namesake
from nasclustergui.subsystems.share.users.validation import validate_account_name
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.list_fields import SuggestionsField
from nasclustergui.ui.widgets.password_fields import NewPasswordFields

_SIZE = QSize(620, 0)


def _accounts_field(title: str, accounts: Iterable[ClusterAccount]) -> SuggestionsField:
    field = SuggestionsField(title, rows=4, empty_reason=_("none yet"), hint=_("One per line."))
    field.add_suggestions(*(account.name for account in accounts))
    return field


def same_person_box() -> QCheckBox:
    """Return the hidden option, for a dialog to show once a new user has a namesake."""
    box = QCheckBox(_("Same person as the earlier user of this name"))
    box.setToolTip(_("The user keeps the ID, files and rights."))
    box.hide()
    return box


class AddSmbUserDialog(FormDialog):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("A user has the same ID and password on all nodes.")
        super().__init__(_("Add SMB user"), description, context.profile, _SIZE, context.parent)
        self._state = context.state
        self.name = QLineEdit()
        self.password = NewPasswordFields(_("Password"), self.refresh)
        self.fields["password"] = self.password.field
        self.groups = _accounts_field(_("Groups"), smb_groups(context.state))
        self.revalidate_on_change(self.groups.lines_edit)
        self.full_name = QLineEdit()
        self.same_person = same_person_box()
        self.revalidate_on_change(self.same_person)
        self.name.textChanged.connect(self._offer_same_person)
        self.build_layout(
            self.add_field("name", _("Name"), self.name),
            self.same_person,
            self.add_field("full_name", _("Full name (optional)"), self.full_name),
            self.password.widget,
            self.groups,
        )
        self.name.setFocus()

    def _offer_same_person(self, name: str) -> None:
        self.same_person.setChecked(False)
        self.same_person.setVisible(has_namesake(self._state, name.strip()))

    def make_plan(self) -> Plan:
        name = self.name.text().strip()
        validate_account_name(name)
        groups = tuple(group.removeprefix("@") for group in self.groups.lines_edit.lines())
        return plans.plan_add_user(
            self._state,
            name,
            self.password.validated_secret(),
            self._cluster_name,
            groups=groups,
            full_name=self.full_name.text(),
            is_same_person=self.same_person.isChecked(),
        )


class EditSmbUserDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Edit SMB user {name}").format(name=name)
        description = _("If the user loses access, the open sessions are closed.")
        super().__init__(title, description, context.profile, _SIZE, context.parent)
        self._state = context.state
        self._name = name
        groups = smb_groups(context.state)
        self._current_groups = tuple(group.name for group in groups if name in group.memberships)
        user = plans.require_account(smb_users(context.state), name)
        self._was_enabled = not user.is_disabled
        self._current_full_name = user.full_name
        self.full_name = QLineEdit(user.full_name)
        self.groups = _accounts_field(_("Groups"), groups)
        self.groups.lines_edit.set_lines(self._current_groups)
        self.can_log_in = QCheckBox(_("Can log in"))
        self.can_log_in.setChecked(self._was_enabled)
        self.revalidate_on_change(self.groups.lines_edit, self.can_log_in)
        self.build_layout(
            self.add_field("full_name", _("Full name (optional)"), self.full_name), self.groups, self.can_log_in
        )

    def make_plan(self) -> Plan:
        """Only what was changed in the form is planned, so that another administrator's change is not reverted."""
        groups = [group.removeprefix("@") for group in self.groups.lines_edit.lines()]
        is_enabled = self.can_log_in.isChecked()
        return plans.plan_edit_user(
            self._state,
            self._name,
            self._cluster_name,
            join=tuple(group for group in groups if group not in self._current_groups),
            leave=tuple(group for group in self._current_groups if group not in groups),
            is_enabled=None if is_enabled == self._was_enabled else is_enabled,
            full_name=None if self.full_name.text() == self._current_full_name else self.full_name.text(),
        )


class SmbPasswordDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Change the password of {user}").format(user=name)
        super().__init__(title, _("The password applies to SMB on all nodes."), context.profile, _SIZE, context.parent)
        self._state = context.state
        self._name = name
        self.password = NewPasswordFields(_("New password"), self.refresh)
        self.fields["password"] = self.password.field
        self.build_layout(self.password.widget)
        self.password.first_edit.setFocus()

    def make_plan(self) -> Plan:
        return plans.plan_change_password(self._state, self._name, self.password.validated_secret(), self._cluster_name)


class DeleteSmbUserDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Delete SMB user {name}").format(name=name)
        description = _("The user's sessions and memberships end. No file is deleted.")
        super().__init__(title, description, context.profile, _SIZE, context.parent)
        self._state = context.state
        self._name = name
        self.new_owner = QComboBox()
        self.new_owner.addItem(_("Keep their owner"), "")
        for user in smb_users(context.state):
            if user.name != name:
                self.new_owner.addItem(_("Give them to {user}").format(user=user.name), user.name)
        self.build_layout(self.add_field("new_owner", _("The user's files"), self.new_owner))

    def make_plan(self) -> Plan:
        return plans.plan_delete_user(
            self._state, self._name, self._cluster_name, new_owner=self.new_owner.currentData()
        )


class SmbGroupDialog(FormDialog):
    """Edits the members of the named group. Without a name, it adds a group."""

    def __init__(self, context: ShareDialogContext, name: str = "") -> None:
        title = _("Change the members of {name}").format(name=name) if name else _("Add group")
        super().__init__(
            title, _("A group has the same ID and members on all nodes."), context.profile, _SIZE, context.parent
        )
        self._state = context.state
        self._group = plans.require_account(smb_groups(context.state), name) if name else None
        self.name = QLineEdit(name)
        self.name.setEnabled(not name)
        self.members = _accounts_field(_("Members"), smb_users(context.state))
        self.members.lines_edit.set_lines(self._group.memberships if self._group else ())
        self.revalidate_on_change(self.members.lines_edit)
        self.build_layout(self.add_field("name", _("Name"), self.name), self.members)

    def make_plan(self) -> Plan:
        members = tuple(self.members.lines_edit.lines())
        if self._group is None:
            return plans.plan_add_group(self._state, self.name.text().strip(), members, self._cluster_name)
        removed = tuple(member for member in self._group.memberships if member not in members)
        return plans.plan_edit_group(self._state, self._group.name, self._cluster_name, add=members, remove=removed)
