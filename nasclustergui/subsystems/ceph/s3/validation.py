"""Check what users enter for the object store, and look up the users, keys and buckets that they name."""

import re

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3.model import PROBE_NAME, AccessKey, Bucket, S3User, Zone

_USER_ID = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}")
_BUCKET_NAME = re.compile(r"(?=.{3,63}\Z)[a-z0-9]+(?:(?:-+|\.)[a-z0-9]+)*")
_IPV4_ADDRESS = re.compile(r"\d+\.\d+\.\d+\.\d+")
_MAX_TEXT_BYTES = 255


def require_zone(state: CephState) -> Zone:
    """Return the zone. Raises InvalidInput unless its listing is current, so that what it lacks does not exist."""
    store = state.object_store
    if not store.is_loaded or store.error:
        raise InvalidInput(_("The users and buckets have not been read."), hint=store.error)
    if store.zone is None:
        raise InvalidInput(_("This Ceph cluster has no object gateway."), hint=_("Set up S3 first."))
    return store.zone


def require_user(state: CephState, user_id: str, field: str = "user") -> S3User:
    require_zone(state)
    user = state.object_store.user(user_id)
    if user is None:
        raise NotFound(_("There is no S3 user “{user}”.").format(user=user_id), hint=_zones_hint(state), field=field)
    _check_readable(user.id, is_unreadable=user.is_unreadable)
    return user


def require_key(state: CephState, key_id: str) -> AccessKey:
    require_zone(state)
    key = state.object_store.key(key_id)
    if key is None:
        raise NotFound(_("There is no access key “{key}”.").format(key=key_id), hint=_zones_hint(state), field="key")
    return key


def require_bucket(state: CephState, name: str) -> Bucket:
    require_zone(state)
    bucket = state.object_store.bucket(name)
    if bucket is None:
        raise NotFound(_("There is no bucket “{bucket}”.").format(bucket=name), hint=_zones_hint(state), field="bucket")
    _check_readable(bucket.name, is_unreadable=bucket.is_unreadable)
    return bucket


def _zones_hint(state: CephState) -> str:
    """Say where else a user, key or bucket can be."""
    store = state.object_store
    if store.zone is None or not store.other_zones:
        return ""
    text = _("Only zone {zone} was searched. For {zones}, use “radosgw-admin --rgw-zone=ZONE”.")
    return text.format(zone=store.zone.name, zones=summarize_names(store.other_zones))


def _check_readable(name: str, *, is_unreadable: bool) -> None:
    if is_unreadable:
        hint = _("Inspect it with “radosgw-admin metadata get”.")
        raise InvalidInput(_("The metadata of {name} cannot be read.").format(name=name), hint=hint)


def check_not_reserved(name: str, field: str) -> None:
    if name == PROBE_NAME:
        raise InvalidInput(_("The name {name} is reserved for the probes.").format(name=name), field=field)


def check_new_user_id(user_id: str) -> None:
    check_not_reserved(user_id, field="user")
    if not user_id:
        raise InvalidInput(_("Enter a name."), field="user")
    is_reserved = user_id == "anonymous" or user_id.endswith(".buckets")
    if is_reserved or not _USER_ID.fullmatch(user_id):
        hint = _(
            "Use up to 64 letters, digits, “_”, “.”, “@” and “-”. The gateway reserves “anonymous” and “….buckets”."
        )
        raise InvalidInput(_("“{name}” is not a valid name.").format(name=user_id), hint=hint, field="user")


def check_new_bucket_name(name: str) -> None:
    check_not_reserved(name, field="bucket")
    if not name:
        raise InvalidInput(_("Enter a name."), field="bucket")
    if not _BUCKET_NAME.fullmatch(name) or _IPV4_ADDRESS.fullmatch(name):
        hint = _("Use 3 to 63 lowercase letters and digits, with “-” or “.” between them.")
        raise InvalidInput(_("“{name}” is not a valid name.").format(name=name), hint=hint, field="bucket")
    if name in ("admin", "auth", "info", "swift", "healthcheck"):
        text = _("The gateway uses the path /{name} itself.").format(name=name)
        raise InvalidInput(text, hint=_("Choose another name."), field="bucket")


def check_plain_text(text: str, field: str) -> None:
    if not text.isprintable() or len(text.encode()) > _MAX_TEXT_BYTES:
        message = _("Enter up to {limit} bytes, without control characters.").format(limit=_MAX_TEXT_BYTES)
        raise InvalidInput(message, field=field)
