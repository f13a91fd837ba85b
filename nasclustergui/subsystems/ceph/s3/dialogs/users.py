"""The dialogs for creating and changing an S3 user."""

from PySide6.QtWidgets import QLineEdit, QSpinBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.s3.dialogs.quota_fields import QuotaFields
from nasclustergui.subsystems.ceph.s3.user_plans import (
    MAX_BUCKETS,
    UserChanges,
    UserSpec,
    new_key_id,
    plan_change_user,
    plan_create_user,
)
from nasclustergui.subsystems.ceph.s3.validation import require_user
from nasclustergui.ui.widgets.parts import side_by_side


class CreateUserDialog(CephForm):
    def __init__(self, context: CephDialogContext) -> None:
        super().__init__(context, _("Create S3 user"), _("Give each application a user of its own."))
        self._key_id = new_key_id()
        self.name = QLineEdit()
        self.display_name = QLineEdit(placeholderText=_("Optional"))
        self.email = QLineEdit(placeholderText=_("Optional"))
        self.build_form(
            self.add_field("user", _("Name"), self.name),
            side_by_side(
                self.add_field("display_name", _("Display name"), self.display_name),
                self.add_field("email", _("Email address"), self.email),
            ),
        )

    def make_plan(self) -> Plan:
        spec = UserSpec(
            self.name.text().strip(), display_name=self.display_name.text().strip(), email=self.email.text().strip()
        )
        return plan_create_user(self._state, spec, self._key_id, self._cluster_name)


class EditUserDialog(CephForm):
    """Plans only the settings that were edited, so that it does not revert another administrator's changes."""

    def __init__(self, context: CephDialogContext, user_id: str) -> None:
        user = self._user = require_user(context.state, user_id)
        title = _("Change S3 user {user}").format(user=user_id)
        super().__init__(context, title, _("The quota applies to all of the user's buckets together."))
        self.display_name = QLineEdit(user.display_name)
        self.email = QLineEdit(user.email)
        self._initial_limit = min(max(user.max_buckets, -1), MAX_BUCKETS)
        self.max_buckets = QSpinBox(minimum=-1, maximum=MAX_BUCKETS, value=self._initial_limit)
        self.quota = QuotaFields(self, context.state.object_store.quota_of_user(user))
        self.build_form(
            side_by_side(
                self.add_field("display_name", _("Display name"), self.display_name),
                self.add_field("email", _("Email address"), self.email),
            ),
            self.quota.layout,
            self.add_field(
                "max_buckets", _("Bucket limit"), self.max_buckets, _("0 is no limit; -1 allows no new ones")
            ),
        )

    def make_plan(self) -> Plan:
        user = self._user
        changes = UserChanges(
            display_name=None if self.display_name.text() == user.display_name else self.display_name.text().strip(),
            email=None if self.email.text() == user.email else self.email.text().strip(),
            max_buckets=None if self.max_buckets.value() == self._initial_limit else self.max_buckets.value(),
            quota=self.quota.change(),
        )
        return plan_change_user(self._state, user.id, changes, self._cluster_name)
