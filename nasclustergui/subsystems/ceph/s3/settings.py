"""The settings of users, buckets and rules as the texts that postconditions compare."""

from nasclustergui.subsystems.ceph.s3.model import Bucket, ExpiryRule, Quota, Retention, S3User


def quota_settings(quota: Quota | None) -> dict[str, str]:
    limits = {"max_size": quota.max_bytes, "max_objects": quota.max_objects} if quota else {}
    return {name: "none" if limits.get(name) is None else str(limits[name]) for name in ("max_size", "max_objects")}


def retention_setting(retention: Retention | None) -> str:
    return f"{retention.mode}/{retention.days}d" if retention else "none"


def user_settings(user: S3User) -> dict[str, str]:
    return {
        "display_name": user.display_name,
        "email": user.email,
        "suspended": str(int(user.is_suspended)),
        "max_buckets": str(user.max_buckets),
        **quota_settings(user.quota),
    }


def bucket_settings(bucket: Bucket) -> dict[str, str]:
    return {
        "owner": bucket.owner,
        "versioning": bucket.versioning.value,
        "object_lock": str(int(bucket.has_object_lock)),
        "retention": retention_setting(bucket.retention),
        **quota_settings(bucket.quota),
    }


def rule_settings(rule: ExpiryRule) -> dict[str, str]:
    return {
        "prefix": rule.prefix,
        "days": str(rule.days),
        "noncurrent_days": str(rule.noncurrent_days),
        "multipart_days": str(rule.multipart_days),
        "enabled": str(int(rule.is_enabled)),
    }
