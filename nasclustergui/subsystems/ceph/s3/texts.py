"""Describe quotas, retention, expiry rules and public access."""

from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.ceph.s3.model import (
    Bucket,
    ExpiryRule,
    PublicAccess,
    Quota,
    Retention,
    RetentionMode,
    Versioning,
)


def days_text(days: int) -> str:
    return ngettext("{n} day", "{n} days", days).format(n=days)


def objects_text(count: int) -> str:
    return ngettext("{n} object", "{n} objects", count).format(n=format_count(count))


def quota_text(quota: Quota | None) -> str:
    limits = []
    if quota and quota.max_bytes is not None:
        limits.append(format_size(quota.max_bytes))
    if quota and quota.max_objects is not None:
        limits.append(objects_text(quota.max_objects))
    return ", ".join(limits) or _("No limit")


def versioning_text(versioning: Versioning) -> str:
    return {
        Versioning.OFF: _("Off"),
        Versioning.ENABLED: _("On"),
        Versioning.SUSPENDED: pgettext("versioning", "Suspended"),
    }[versioning]


def mode_text(mode: RetentionMode) -> str:
    return "Compliance" if mode is RetentionMode.COMPLIANCE else "Governance"


def retention_text(retention: Retention) -> str:
    return f"{mode_text(retention.mode)}, {days_text(retention.days)}"


def object_lock_text(bucket: Bucket) -> str:
    if bucket.retention:
        return retention_text(bucket.retention)
    return _("No default retention") if bucket.has_object_lock else _("Off")


def rule_text(rule: ExpiryRule) -> str:
    actions = (
        (rule.days, _("Objects: {time}")),
        (rule.noncurrent_days, _("Noncurrent versions: {time}")),
        (rule.multipart_days, _("Unfinished uploads: {time}")),
    )
    parts = [_("Prefix: {prefix}").format(prefix=printable(rule.prefix))] if rule.prefix else []
    parts += [text.format(time=days_text(days)) for days, text in actions if days]
    if rule.date:
        parts.append(_("Objects: {time}").format(time=printable(rule.date)))
    if rule.has_other_settings:
        parts.append(_("Further settings"))
    if not rule.is_enabled:
        parts.append(_("Disabled"))
    return " · ".join(parts)


def public_access_explanation(access: PublicAccess) -> str:
    return {
        PublicAccess.NONE: _("Neither its ACL nor its policy is public. Single objects can still have a public ACL."),
        PublicAccess.CONDITIONAL: _("Its policy allows anyone who meets its conditions, such as a source address."),
        PublicAccess.UNKNOWN: _("Its policy cannot be interpreted."),
        PublicAccess.READ: _("Its ACL or policy allows anyone, or every S3 user, to read or list it."),
        PublicAccess.WRITE: _("Its ACL or policy allows anyone, or every S3 user, to write to it or delete from it."),
    }[access]


def zone_setting_advice() -> str:
    return _("Tie each gateway to its zone: set rgw_zone, rgw_zonegroup and, if it has a realm, rgw_realm.")
