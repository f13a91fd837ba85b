"""The columns and facts of users and buckets, for both the window and the command line."""

from functools import partial

from nasclustergui.core.i18n import _, pgettext, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.ceph.s3 import texts
from nasclustergui.subsystems.ceph.s3.health import NEARLY_FULL
from nasclustergui.subsystems.ceph.s3.model import (
    AccessKey,
    Bucket,
    ExpiryRule,
    ObjectStore,
    PublicAccess,
    Quota,
    S3Operation,
    S3User,
    Usage,
)
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


def access_badge(bucket: Bucket) -> StatusBadge:
    if bucket.is_unreadable:
        return StatusBadge(DisplayState.WARNING, _("Unreadable"))
    if bucket.is_suspended:
        return StatusBadge(DisplayState.STOPPED, pgettext("S3 user", "Suspended"))
    return {
        PublicAccess.NONE: StatusBadge(DisplayState.OK, _("Not public")),
        PublicAccess.CONDITIONAL: StatusBadge(DisplayState.INFO, _("Public with conditions")),
        PublicAccess.UNKNOWN: StatusBadge(DisplayState.UNKNOWN, _("Unknown")),
        PublicAccess.READ: StatusBadge(DisplayState.WARNING, _("Public")),
        PublicAccess.WRITE: StatusBadge(DisplayState.WARNING, _("Public and writable")),
    }[bucket.public_access]


def user_badge(user: S3User) -> StatusBadge:
    if user.is_unreadable:
        return StatusBadge(DisplayState.WARNING, _("Unreadable"))
    if user.is_suspended:
        return StatusBadge(DisplayState.STOPPED, pgettext("S3 user", "Suspended"))
    detail = _("system user") if user.is_system else ""
    if restriction := _restriction_label(user):
        return StatusBadge(DisplayState.INFO, restriction, detail=detail)
    return StatusBadge(DisplayState.OK, _("Active"), detail=detail)


def _restriction_label(user: S3User) -> str:
    denied = set(user.denied_operations)
    if {S3Operation.READ, S3Operation.WRITE} <= denied:
        return _("No access") if S3Operation.DELETE in denied else _("Delete only")
    if S3Operation.WRITE in denied:
        return _("Read-only") if S3Operation.DELETE in denied else _("No uploads")
    if S3Operation.READ in denied:
        return _("Write only")
    if denied:
        return _("No deletion")
    if not any(key.is_active for key in user.keys):
        return _("No S3 key")
    return _("Deny policy") if user.has_deny_policy else ""


def _fill_level(store: ObjectStore, item: Bucket | S3User) -> tuple[float, str] | None:
    fraction = store.quota_fraction(item)
    if fraction is None:
        return None
    if fraction >= 1:
        return fraction, DisplayState.CRITICAL
    return fraction, DisplayState.WARNING if fraction >= NEARLY_FULL else "accent"


def _quota_text(quota: Quota | None) -> str | None:
    return texts.quota_text(quota) if quota else None


def _stored_bytes(usage: Usage | None) -> int | None:
    return usage.stored_bytes if usage else None


def bucket_columns(store: ObjectStore) -> list[Column[Bucket]]:
    return [
        Column(_("Bucket"), lambda bucket: bucket.name, ColumnKind.NAME, width=STRETCH, icon="boxes"),
        Column(
            _("Access"),
            access_badge,
            ColumnKind.STATE,
            width=170,
            tip=lambda bucket: texts.public_access_explanation(bucket.public_access),
        ),
        Column(_("Owner"), lambda bucket: bucket.owner or None, width=110),
        Column(_("Size"), lambda bucket: _stored_bytes(bucket.usage), ColumnKind.SIZE),
        Column(_("Objects"), lambda bucket: bucket.usage.objects if bucket.usage else None, ColumnKind.COUNT),
        Column(_("Quota used"), partial(_fill_level, store), ColumnKind.METER, width=130),
        Column(_("Versioning"), lambda bucket: texts.versioning_text(bucket.versioning), hide_below_width=900),
        Column(_("Object lock"), texts.object_lock_text, width=170, hide_below_width=1060),
    ]


def user_columns(store: ObjectStore) -> list[Column[S3User]]:
    return [
        Column(_("User"), lambda user: user.id, ColumnKind.NAME, width=STRETCH, icon="user"),
        Column(_("Status"), user_badge, ColumnKind.STATE, width=130),
        Column(_("Display name"), lambda user: user.display_name or None, width=160, hide_below_width=900),
        Column(pgettext("S3", "Keys"), lambda user: len(user.keys), ColumnKind.COUNT),
        Column(_("Buckets"), lambda user: len(store.buckets_of(user.id)), ColumnKind.COUNT),
        Column(_("Size"), lambda user: _stored_bytes(store.usage_of(user)), ColumnKind.SIZE),
        Column(_("Quota"), lambda user: _quota_text(store.quota_of_user(user)), width=120, hide_below_width=800),
        Column(_("Quota used"), partial(_fill_level, store), ColumnKind.METER, width=130),
    ]


def key_remark(key: AccessKey) -> str:
    parts = (
        _("subuser {name}").format(name=key.subuser) if key.subuser else "",
        "" if key.is_active else _("Disabled"),
    )
    return printable(", ".join(filter(None, parts)))


def key_columns() -> list[Column[AccessKey]]:
    return [
        Column(_("Access key"), lambda key: key.id, ColumnKind.MONO),
        Column(_("User"), lambda key: key.user_id),
        Column(_("Details"), lambda key: key_remark(key) or None),
    ]


def rule_columns() -> list[Column[ExpiryRule]]:
    return [Column(_("Rule"), lambda rule: rule.id), Column(_("Details"), texts.rule_text)]


def usage_text(usage: Usage | None) -> str:
    return f"{format_size(usage.stored_bytes)}, {texts.objects_text(usage.objects)}" if usage else _("Unknown")


def bucket_facts(store: ObjectStore, bucket: Bucket) -> list[tuple[str, str]]:
    quota = store.quota_of_bucket(bucket)
    quota_text = texts.quota_text(quota)
    if quota and bucket.quota is None:
        quota_text = _("{quota} (default for buckets)").format(quota=quota_text)
    return [
        (_("Owner"), printable(bucket.owner)),
        (_("Access"), texts.public_access_explanation(bucket.public_access)),
        (_("Used"), usage_text(bucket.usage)),
        (_("Quota"), quota_text),
        (_("Versioning"), texts.versioning_text(bucket.versioning)),
        (_("Object lock"), texts.object_lock_text(bucket)),
        (_("Expiry rules"), printable(summarize_names(rule.id for rule in bucket.rules)) or _("None")),
    ]


def user_facts(store: ObjectStore, user: S3User) -> list[tuple[str, str]]:
    buckets = summarize_names(bucket.name for bucket in store.buckets_of(user.id))
    return [
        (_("Status"), user_badge(user).label),
        (_("Display name"), printable(user.display_name)),
        (_("Email address"), printable(user.email) or _("None")),
        (pgettext("S3", "Keys"), printable(", ".join(key.id for key in user.keys)) or _("None")),
        (_("Buckets"), printable(buckets) or _("None")),
        (_("Bucket limit"), str(max(user.max_buckets, 0)) if user.max_buckets else _("No limit")),
        (_("Used"), usage_text(store.usage_of(user))),
        (_("Quota"), texts.quota_text(store.quota_of_user(user))),
        (_("Default quota per bucket"), texts.quota_text(user.bucket_quota or store.bucket_quota)),
    ]
