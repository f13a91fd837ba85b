"""Parse the listing of `list_object_store.py` and the output of `radosgw-admin bucket stats`."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors
from nasclustergui.subsystems.ceph.s3.model import (
    DEFAULT_PLACEMENT,
    AccessKey,
    Bucket,
    ExpiryRule,
    ObjectStore,
    PlacementTarget,
    PoolDefaults,
    PublicAccess,
    Quota,
    Retention,
    RetentionMode,
    S3Operation,
    S3User,
    Usage,
    Versioning,
    Zone,
)
from nasclustergui.subsystems.ceph.s3.public_access import named_grantees, public_access

_SUSPENDED = 0x01
_VERSIONED = 0x02
_VERSIONS_SUSPENDED = 0x04
_OBJECT_LOCK = 0x20
_OPERATION_BITS = {S3Operation.READ: 0x01, S3Operation.WRITE: 0x02, S3Operation.DELETE: 0x04}
_SUBUSER_BITS = {S3Operation.READ: 0x01, S3Operation.WRITE: 0x02, S3Operation.DELETE: 0x02}
_ALL_BITS = 0xFF
_DAYS_PER_YEAR = 365
_COUNTED_CATEGORIES = ("rgw.main", "rgw.multimeta")  # The counters of "rgw.none" are known to underflow.


def parse_listing(output: str) -> ObjectStore:
    listing = parse_document(output)
    with translate_parse_errors():
        if listing["zone"] is None:
            return ObjectStore(is_loaded=True)
        placements = tuple(PlacementTarget(**entry) for entry in listing.get("placements", ()))
        return ObjectStore(
            is_loaded=True,
            zone=Zone(listing["zone"], zonegroup=listing["zonegroup"], realm=listing["realm"]),
            other_zones=tuple(listing["other_zones"]),
            users=tuple(map(_user, listing["users"])),
            buckets=tuple(map(_bucket, listing["buckets"])),
            user_quota=_quota(listing.get("user_quota")),
            bucket_quota=_quota(listing.get("bucket_quota")),
            bucket_pools=_default_pools(placements),
            placements=placements,
            pool_defaults=PoolDefaults(**listing["pool_defaults"]) if "pool_defaults" in listing else None,
        )


def _default_pools(placements: Sequence[PlacementTarget]) -> tuple[str, ...]:
    defaults = (each for each in placements if each.name == DEFAULT_PLACEMENT)
    pools = (pool for each in defaults for pool in (each.index_pool, each.data_pool, each.extra_pool))
    return tuple(dict.fromkeys(filter(None, pools)))


def parse_usages(output: str) -> dict[str, Usage]:
    """Return the usage of one bucket or of all, by instance ID."""
    document = parse_document(output)
    with translate_parse_errors():
        entries = document if isinstance(document, list) else [document]
        return {entry["id"]: _usage(entry["usage"]) for entry in entries if "usage" in entry}


def parse_owners(output: str) -> dict[str, str]:
    """Return the owners from the same output. Only this names an account, which has no place in the user's field."""
    with translate_parse_errors():
        return {entry["id"]: entry["owner"] for entry in parse_document(output) if "owner" in entry}


def _usage(categories: Any) -> Usage:
    counters = [categories[name] for name in _COUNTED_CATEGORIES if name in categories]
    return Usage(
        stored_bytes=sum(int(each["size"]) for each in counters),
        allocated_bytes=sum(int(each["size_actual"]) for each in counters),
        objects=sum(int(each["num_objects"]) for each in counters),
    )


def _quota(limits: Any) -> Quota | None:
    if limits is None:
        return None
    max_bytes, max_objects = (None if limit < 0 else int(limit) for limit in limits)
    return Quota(max_bytes, max_objects)


def _user(entry: Any) -> S3User:
    if entry.get("unreadable"):
        return S3User(entry["id"], is_unreadable=True)
    return S3User(
        id=entry["id"],
        display_name=entry["display_name"],
        email=entry["email"],
        is_suspended=entry["suspended"],
        is_system=entry["system"],
        max_buckets=int(entry["max_buckets"]),
        keys=tuple(
            AccessKey(key["id"], entry["id"], subuser=key["subuser"], is_active=key["active"]) for key in entry["keys"]
        ),
        quota=_quota(entry["quota"]),
        bucket_quota=_quota(entry["bucket_quota"]),
        denied_operations=_denied_operations(entry),
        has_deny_policy=entry.get("has_deny_policy", False),
    )


def _denied_operations(entry: Any) -> tuple[S3Operation, ...]:
    subusers = entry.get("subusers", {})
    key_masks = [subusers.get(key["subuser"], _ALL_BITS) for key in entry["keys"] if key["active"]] or [_ALL_BITS]
    return tuple(
        operation
        for operation, bit in _OPERATION_BITS.items()
        if not entry.get("op_mask", _ALL_BITS) & bit or not any(mask & _SUBUSER_BITS[operation] for mask in key_masks)
    )


def _bucket(entry: Any) -> Bucket:
    if entry.get("unreadable"):
        return Bucket(entry["name"], public_access=PublicAccess.UNKNOWN, is_unreadable=True)
    flags = entry["flags"]
    versioning = Versioning.OFF
    if flags & _VERSIONED:
        versioning = Versioning.SUSPENDED if flags & _VERSIONS_SUSPENDED else Versioning.ENABLED
    return Bucket(
        name=entry["name"],
        id=entry["id"],
        owner=entry["owner"],
        quota=_quota(entry["quota"]),
        versioning=versioning,
        has_object_lock=bool(flags & _OBJECT_LOCK),
        retention=_retention(*entry["retention"]) if entry.get("retention") else None,
        rules=tuple(map(_rule, entry["rules"])),
        public_access=public_access(entry["public_permissions"], entry["policy"]),
        is_suspended=bool(flags & _SUSPENDED),
        has_address_condition='"aws:sourceip"' in entry["policy"].lower(),
        grantees=named_grantees(entry.get("user_permissions", {}), entry["policy"], owner=entry["owner"]),
    )


def _retention(mode: str, days: int, years: int) -> Retention:
    return Retention(RetentionMode(mode.lower()), days=days + _DAYS_PER_YEAR * years)


def _rule(entry: Any) -> ExpiryRule:
    return ExpiryRule(
        id=entry["id"],
        prefix=entry["prefix"],
        days=_days(entry["days"]),
        noncurrent_days=_days(entry["noncurrent_days"]),
        multipart_days=_days(entry["multipart_days"]),
        date=entry["date"],
        is_enabled=entry["status"] == "Enabled",
        has_other_settings=bool(entry["more"] or entry["delete_markers"] or entry["date"]),
    )


def _days(text: str) -> int:
    """The gateway stores the number as the client has sent it."""
    return int(text) if text.strip().isdecimal() else 0
