"""The dialogs for creating, changing and deleting a bucket, and for its expiry rules."""

from dataclasses import replace

from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.s3.bucket_plans import (
    MAX_DAYS,
    BucketChanges,
    BucketSpec,
    plan_change_bucket,
    plan_create_bucket,
    plan_delete_bucket,
)
from nasclustergui.subsystems.ceph.s3.columns import usage_text
from nasclustergui.subsystems.ceph.s3.dialogs.quota_fields import QuotaFields
from nasclustergui.subsystems.ceph.s3.model import Bucket, ExpiryRule, Retention, RetentionMode, Versioning
from nasclustergui.subsystems.ceph.s3.rule_plans import plan_set_rule, require_rule
from nasclustergui.subsystems.ceph.s3.texts import mode_text
from nasclustergui.subsystems.ceph.s3.validation import require_bucket
from nasclustergui.ui.widgets.parts import as_widget, combo, side_by_side


def _days_box(days: int, text_for_zero: str) -> QSpinBox:
    box = QSpinBox(maximum=max(days, MAX_DAYS), value=days)
    box.setSpecialValueText(text_for_zero)
    return box


class _BucketForm(CephForm):
    """The settings that a new and an existing bucket share. Only those that were edited are planned."""

    def __init__(self, context: CephDialogContext, title: str, description: str, bucket: Bucket) -> None:
        super().__init__(context, title, description)
        self._bucket = bucket
        self.quota = QuotaFields(self, context.state.object_store.quota_of_bucket(bucket))
        self.versioning = QCheckBox(_("Keep the previous versions of objects"))
        self.versioning.setChecked(bucket.versioning is Versioning.ENABLED)
        self.object_lock = QCheckBox(_("Protect versions from deletion (object lock)"))
        self.object_lock.setChecked(bucket.has_object_lock)
        self.revalidate_on_change(self.versioning, self.object_lock)
        self._initial_retention = bucket.retention or Retention(RetentionMode.GOVERNANCE, days=0)
        self.mode = combo((mode_text(mode), mode.value) for mode in RetentionMode)
        self.mode.setCurrentIndex(self.mode.findData(self._initial_retention.mode.value))
        self.days = _days_box(self._initial_retention.days, _("No default retention"))
        self._retention_fields = as_widget(
            side_by_side(
                self.add_field("days", _("Default retention in days"), self.days),
                self.add_field("mode", _("Mode"), self.mode),
            )
        )
        self._setting_items = (self.quota.layout, self.versioning, self.object_lock, self._retention_fields)

    def refresh(self) -> None:
        is_locked = self.object_lock.isChecked()
        if is_locked:
            self.versioning.setChecked(True)
        self.versioning.setEnabled(not is_locked)
        self._retention_fields.setHidden(not is_locked)
        super().refresh()

    def _changes(self) -> BucketChanges:
        versioning = self.versioning.isChecked()
        retention = Retention(RetentionMode(self.mode.currentData()), self.days.value())
        return BucketChanges(
            versioning=None if versioning == (self._bucket.versioning is Versioning.ENABLED) else versioning,
            retention=retention if self.object_lock.isChecked() and retention != self._initial_retention else None,
            quota=self.quota.change(),
        )


class CreateBucketDialog(_BucketForm):
    def __init__(self, context: CephDialogContext) -> None:
        super().__init__(context, _("Create bucket"), _("Only its owner has access to a new bucket."), Bucket(""))
        users = sorted(context.state.object_store.users, key=lambda user: (user.is_system, user.is_suspended))
        self.name = QLineEdit()
        self.owner = combo((printable(user.id), user.id) for user in users)
        self.build_form(
            side_by_side(
                self.add_field("bucket", _("Name"), self.name), self.add_field("owner", _("Owner"), self.owner)
            ),
            *self._setting_items,
        )

    def make_plan(self) -> Plan:
        spec = BucketSpec(
            self.name.text().strip(),
            owner=self.owner.currentData() or "",
            object_lock=self.object_lock.isChecked(),
            settings=self._changes(),
        )
        return plan_create_bucket(self._state, spec, self._cluster_name)


class EditBucketDialog(_BucketForm):
    def __init__(self, context: CephDialogContext, name: str) -> None:
        super().__init__(
            context,
            _("Change bucket {bucket}").format(bucket=name),
            _("Object lock can only be chosen when a bucket is created."),
            require_bucket(context.state, name),
        )
        self.object_lock.setEnabled(False)
        self.build_form(*self._setting_items)

    def make_plan(self) -> Plan:
        return plan_change_bucket(self._state, self._bucket.name, self._changes(), self._cluster_name)


class DeleteBucketDialog(CephForm):
    def __init__(self, context: CephDialogContext, name: str) -> None:
        contents = _("Contents: {usage}").format(usage=usage_text(require_bucket(context.state, name).usage))
        super().__init__(context, _("Delete bucket {bucket}").format(bucket=name), contents)
        self._name = name
        self.purge = QCheckBox(_("Also delete all objects in it"))
        self.revalidate_on_change(self.purge)
        self.build_form(self.purge)

    def make_plan(self) -> Plan:
        return plan_delete_bucket(self._state, self._name, self._cluster_name, purge=self.purge.isChecked())


class RuleDialog(CephForm):
    """Adds an expiry rule to a bucket, or edits the one with `rule_id`."""

    def __init__(self, context: CephDialogContext, name: str, rule_id: str | None = None) -> None:
        bucket = require_bucket(context.state, name)
        rule = self._rule = ExpiryRule("") if rule_id is None else require_rule(bucket, rule_id)
        title = _("Expiry rule of {bucket}").format(bucket=name)
        super().__init__(context, title, _("Enter the age in days at which the gateways delete each of these."))
        self._bucket_name = name
        self._is_new = rule_id is None
        self.name = QLineEdit(rule.id)
        self.name.setEnabled(self._is_new)
        self.prefix = QLineEdit(rule.prefix, placeholderText=_("All objects"))
        self.days = _days_box(rule.days, _("Never"))
        self.noncurrent_days = _days_box(rule.noncurrent_days, _("Never"))
        self.multipart_days = _days_box(rule.multipart_days, _("Never"))
        self.build_form(
            side_by_side(
                self.add_field("rule", _("Name"), self.name),
                self.add_field("prefix", _("Prefix"), self.prefix, _("For example {example}").format(example="logs/")),
            ),
            side_by_side(
                self.add_field("days", _("Objects"), self.days),
                self.add_field("noncurrent_days", _("Noncurrent versions"), self.noncurrent_days),
                self.add_field("multipart_days", _("Unfinished uploads"), self.multipart_days),
            ),
        )

    def make_plan(self) -> Plan:
        rule = replace(
            self._rule,
            id=self.name.text().strip() if self._is_new else self._rule.id,
            prefix=self.prefix.text(),
            days=self.days.value(),
            noncurrent_days=self.noncurrent_days.value(),
            multipart_days=self.multipart_days.value(),
        )
        return plan_set_rule(self._state, self._bucket_name, rule, self._cluster_name, is_new=self._is_new)
