"""Which extended attributes are compared, and which of them matter to clients."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Mapping

# Each brick's own bookkeeping, and XFS's second name for ACLs
_IGNORED = (
    "trusted.afr.",
    "trusted.bit-rot.",
    "trusted.ec.",
    "trusted.gfid",
    "trusted.pgfid.",
    "trusted.glusterfs.",
    "trusted.gfs.squota.",
    "trusted.distribute.",
    "trusted.tier.",
    "trusted.io-stats-dump",
    "trusted.SGI_",
    "security.selinux",
    "security.evm",
    "security.ima",
)
_SIZES = ("trusted.glusterfs.shard.", "trusted.ec.size")
_QUOTA_LIMITS = ("trusted.glusterfs.quota.limit-set", "trusted.glusterfs.quota.limit-objects")
_RETENTION = ("trusted.worm_file", "trusted.reten_state", "trusted.start_time")
_MAX_SHOWN_BYTES = 2048


def active_quota_limits(settings: Mapping[str, str]) -> tuple[str, ...]:
    """Return the attributes whose limits are enforced. Each `quota enable` starts a version with new names."""
    if settings.get("features.quota") != "on":
        return ()
    version = settings.get("quota-version", "0")
    return _QUOTA_LIMITS if version == "0" else tuple(f"{name}.{version}" for name in _QUOTA_LIMITS)


def is_compared(name: str, quota_limits: tuple[str, ...]) -> bool:
    return not name.startswith(_IGNORED) or name.startswith(_SIZES) or name in quota_limits


def matters_to_clients(name: str) -> bool:
    """Return whether a compared attribute is visible to users, or changes what they may do."""
    return not name.startswith("trusted.") or name.startswith((*_SIZES, *_QUOTA_LIMITS, *_RETENTION))


def checksum_of(values: Mapping[str, bytes]) -> str:
    pairs = sorted((os.fsencode(name), value) for name, value in values.items())
    return hashlib.sha256(repr(pairs).encode()).hexdigest()[:32] if pairs else ""


def encode_value(value: bytes) -> str:
    """Return the value in hexadecimal or, if it is long, "sha256:" and its checksum."""
    return value.hex() if len(value) <= _MAX_SHOWN_BYTES else f"sha256:{hashlib.sha256(value).hexdigest()}"
