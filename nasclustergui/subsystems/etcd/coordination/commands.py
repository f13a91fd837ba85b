"""The `etcdctl lease`, `lock` and `elect` commands."""

from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.locks.validation import validate_name, validate_value
from nasclustergui.subsystems.etcd.commands import etcdctl, parse_id

LOCK_TTL = 60  # seconds, the default of etcdctl
_MAX_LEASE_TTL = 9_000_000_000  # seconds, etcd's lease.MaxLeaseTTL

# These take the lease ID.
lease_revoke = partial(etcdctl, "lease", "revoke")  # also deletes the attached keys
lease_keep_alive = partial(etcdctl, "lease", "keep-alive", timeout=None)  # renews until the application exits


def lease_grant(ttl: int) -> Command:
    return etcdctl("lease", "grant", str(validate_ttl(ttl)))


def lock(name: str, ttl: int = LOCK_TTL) -> Command:
    """Build the command that waits for a lock and holds it until the application exits."""
    return etcdctl("lock", f"--ttl={validate_ttl(ttl)}", validate_name(name), timeout=None)


def elect(name: str, value: str) -> Command:
    """Build the command that campaigns with the given value and stays leader until the application exits."""
    return etcdctl("elect", validate_name(name), validate_value(value), timeout=None)


def validate_ttl(ttl: int) -> int:
    """Return the TTL if etcd accepts it. Raises InvalidInput."""
    if not 0 < ttl <= _MAX_LEASE_TTL:
        raise InvalidInput(
            _("The TTL of a lease must be between 1 and {n} seconds.").format(n=_MAX_LEASE_TTL), field="ttl"
        )
    return ttl


def parse_lease_id(text: str) -> int:
    """Parse a lease ID such as "694d8a1b2c3d4e5f". Raises InvalidInput."""
    if value := parse_id(text, bits=63):
        return value
    raise InvalidInput(_("“{text}” is not a valid lease ID.").format(text=text), field="lease")
