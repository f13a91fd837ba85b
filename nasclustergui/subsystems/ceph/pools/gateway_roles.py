"""What the object gateway keeps in each of its pools, judged by the naming convention ZONE.rgw.PURPOSE."""

import re
from collections.abc import Iterator
from enum import StrEnum, auto

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.ceph.model import CephState, Pool

_ZONE_SEPARATOR = ".rgw."


class GatewayPoolRole(StrEnum):
    CONFIGURATION = auto()
    METADATA = auto()
    LOG = auto()
    CONTROL = auto()
    ONE_TIME_PASSWORDS = auto()
    BUCKET_INDEX = auto()
    BUCKET_DATA = auto()
    MULTIPART_UPLOADS = auto()
    UNKNOWN = auto()


_ROLES_BY_PURPOSE = {
    "root": GatewayPoolRole.CONFIGURATION,
    "meta": GatewayPoolRole.METADATA,
    "log": GatewayPoolRole.LOG,
    "control": GatewayPoolRole.CONTROL,
    "otp": GatewayPoolRole.ONE_TIME_PASSWORDS,
}
# Placement targets and storage classes have pools such as "default.rgw.cold.data".
_ROLES_BY_ENDING = {
    "index": GatewayPoolRole.BUCKET_INDEX,
    "data": GatewayPoolRole.BUCKET_DATA,
    "non-ec": GatewayPoolRole.MULTIPART_UPLOADS,
    "extra": GatewayPoolRole.MULTIPART_UPLOADS,
}
_PLACEMENT_ENDING = re.compile(rf"(?:^|[._-])({'|'.join(_ROLES_BY_ENDING)})$")


def gateway_role(pool: Pool) -> GatewayPoolRole | None:
    """Return the pool's role, or None if it is not a gateway's. One that was created by hand has no application yet."""
    _zone, separator, purpose = pool.name.rpartition(_ZONE_SEPARATOR)
    if "rgw" not in pool.applications and (pool.applications or not separator):
        return None
    if not separator:
        return GatewayPoolRole.UNKNOWN
    if ending := _PLACEMENT_ENDING.search(purpose):
        return _ROLES_BY_ENDING[ending[1]]
    return _ROLES_BY_PURPOSE.get(purpose, GatewayPoolRole.UNKNOWN)


def contents_text(pool: Pool) -> str:
    """Return what the gateway keeps in the pool, or "" if it is not a gateway's."""
    if (role := gateway_role(pool)) is None:
        return ""
    contents = {
        GatewayPoolRole.CONFIGURATION: _("The configuration of all realms, zone groups and zones"),
        GatewayPoolRole.METADATA: _("S3 users, their keys and the list of buckets"),
        GatewayPoolRole.LOG: _("Usage and replication logs, and the queues for expiry and garbage collection"),
        GatewayPoolRole.CONTROL: _("Notifications between the gateways"),
        GatewayPoolRole.ONE_TIME_PASSWORDS: _("The users' tokens for multi-factor authentication"),
        GatewayPoolRole.BUCKET_INDEX: _("Bucket indexes"),
        GatewayPoolRole.BUCKET_DATA: _("Bucket data"),
        GatewayPoolRole.MULTIPART_UPLOADS: _("Unfinished multipart uploads"),
        GatewayPoolRole.UNKNOWN: _("Data of an object gateway"),
    }[role]
    zone = pool.name.rpartition(_ZONE_SEPARATOR)[0]
    return _("{contents} (zone {zone})").format(contents=contents, zone=zone) if zone else contents


def deletion_consequences(state: CephState, pool: Pool) -> Iterator[Consequence]:
    """Say what the object store loses with the pool, whether or not a gateway is running."""
    if (role := gateway_role(pool)) is None:
        return
    effect = {
        GatewayPoolRole.CONFIGURATION: _("Gateways no longer find their zones, and so their S3 users and buckets."),
        GatewayPoolRole.METADATA: _("No S3 key works any more, and no bucket can be found."),
        GatewayPoolRole.LOG: _(
            "The space of deleted S3 objects is not freed, and expiry and replication are interrupted."
        ),
        GatewayPoolRole.CONTROL: _("S3 gateways create the pool again when they start."),
        GatewayPoolRole.ONE_TIME_PASSWORDS: _("S3 requests that need a one-time password are refused."),
        GatewayPoolRole.BUCKET_INDEX: _("The S3 buckets that use it can no longer be listed or written to."),
        GatewayPoolRole.BUCKET_DATA: _("The S3 objects in it are lost, although their buckets still list them."),
        GatewayPoolRole.MULTIPART_UPLOADS: _("These S3 uploads cannot be completed."),
        GatewayPoolRole.UNKNOWN: _("The S3 and Swift buckets that depend on it become unusable."),
    }[role]
    title = _("The object store loses: {contents}").format(contents=contents_text(pool))
    severity = Severity.WARN if role is GatewayPoolRole.CONTROL else Severity.CRITICAL
    yield Consequence(severity, title, join_sentences(effect, *_affected_names(state, role)))


def _affected_names(state: CephState, role: GatewayPoolRole) -> Iterator[str]:
    """Name the buckets and users of the latest listing, which does not say in which pools each of them is."""
    if role is GatewayPoolRole.CONTROL:
        return
    store = state.object_store
    if store.buckets:
        buckets = summarize_names(bucket.name for bucket in store.buckets)
        yield _("Buckets that may be affected: {names}.").format(names=buckets)
    if store.users and role in (GatewayPoolRole.CONFIGURATION, GatewayPoolRole.METADATA):
        users = summarize_names(user.id for user in store.users)
        yield _("Users that may be affected: {names}.").format(names=users)
