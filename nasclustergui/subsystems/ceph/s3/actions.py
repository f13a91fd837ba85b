"""The tabs for buckets and S3 users, and their actions."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.features import FeatureTab
from nasclustergui.subsystems.ceph.gateways.actions import setup_action
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import user_plans
from nasclustergui.subsystems.ceph.s3.model import BUCKETS_TAB, USERS_TAB, AccessKey, Bucket, ExpiryRule, S3User
from nasclustergui.subsystems.ceph.s3.rule_plans import plan_delete_rule
from nasclustergui.subsystems.ceph.s3.validation import require_zone

_dialog = dialogs_in("nasclustergui.subsystems.ceph.s3.dialogs")


def tabs() -> list[FeatureTab]:
    return [
        FeatureTab("s3", BUCKETS_TAB, _("Buckets"), _bucket_actions()),
        FeatureTab("s3", USERS_TAB, _("S3 users"), _user_actions(), lambda state: state.object_store.zone is not None),
    ]


def _missing_zone_reason(state: CephState, _item: object) -> str:
    try:
        require_zone(state)
    except InvalidInput as error:
        return error.message_with_hint
    return ""


def _missing_owner_reason(state: CephState, item: object) -> str:
    return _missing_zone_reason(state, item) or ("" if state.object_store.users else _("Create an S3 user first."))


def _create_user_action(action_id: str) -> RowAction:
    return RowAction(
        action_id,
        _("Create S3 user…"),
        "user-plus",
        _dialog("users:CreateUserDialog"),
        needs_no_selection=True,
        unavailable_reason=_missing_zone_reason,
        keywords="new s3 access key",
        menu_group="create",
    )


def _connection_action(kind: type) -> RowAction:
    return RowAction(
        "connect",
        _("Connection settings…"),
        "plug",
        applies_to=lambda item: isinstance(item, kind),
        works_when_blocked=True,
        keywords="aws cli rclone restic endpoint",
    )


def _bucket_actions() -> list[RowAction]:
    bucket_action = partial(RowAction, applies_to=lambda item: isinstance(item, Bucket))
    rule_action = partial(RowAction, applies_to=lambda item: isinstance(item, ExpiryRule))
    return [
        RowAction(
            "create",
            _("Create bucket…"),
            "plus",
            _dialog("buckets:CreateBucketDialog"),
            needs_no_selection=True,
            unavailable_reason=_missing_owner_reason,
            keywords="new s3 object storage",
            menu_group="create",
        ),
        bucket_action(
            "edit", _("Edit…"), "pencil", _dialog("buckets:EditBucketDialog"), keywords="quota versioning lock"
        ),
        _connection_action(Bucket),
        bucket_action("add-rule", _("Add expiry rule…"), "timer", _dialog("buckets:RuleDialog"), keywords="lifecycle"),
        rule_action("edit", _("Edit rule…"), "pencil", _dialog("buckets:RuleDialog")),
        _create_user_action("create-user"),
        setup_action()._replace(menu_group="create"),
        bucket_action(
            "remove",
            _("Delete…"),
            "trash-2",
            _dialog("buckets:DeleteBucketDialog"),
            button_kind="danger",
            menu_group="remove",
        ),
        rule_action(
            "remove", _("Delete rule…"), "trash-2", plan_delete_rule, button_kind="danger", menu_group="remove"
        ),
    ]


def _user_actions() -> list[RowAction]:
    user_action = partial(RowAction, applies_to=lambda item: isinstance(item, S3User))
    key_action = partial(RowAction, applies_to=lambda item: isinstance(item, AccessKey))
    return [
        _create_user_action("create"),
        user_action("edit", _("Edit…"), "pencil", _dialog("users:EditUserDialog"), keywords="quota"),
        _connection_action(S3User),
        user_action("create-key", _("Create key…"), "key-round", keywords="access secret"),
        key_action("rotate", _("Rotate key…"), "repeat"),
        user_action("suspend", _("Suspend…"), "circle-pause", user_plans.plan_suspend_user),
        user_action("enable", _("Enable…"), "play", user_plans.plan_enable_user),
        user_action(
            "remove", _("Delete…"), "trash-2", user_plans.plan_delete_user, button_kind="danger", menu_group="remove"
        ),
        key_action(
            "remove", _("Revoke key…"), "trash-2", user_plans.plan_revoke_key, button_kind="danger", menu_group="remove"
        ),
    ]
