"""Print the users and buckets of one zone as JSON. launch.sh runs this in place of the `ceph` script.

`radosgw-admin` needs a process for each user, and several for a bucket's ACL, policy and rules. This reads the
gateways' metadata objects instead. Their encoding only ever grows at the end, so it is the same in all releases.
Secret keys are skipped while decoding, and never leave the node.

The input is JSON: "zones" (the preferred ones), and optionally "users" and "buckets", to read only those.
"""

import sys

sys.path = [folder for folder in sys.path if folder]  # Root must import nothing from the login user's directory.

import json
import os
import struct
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import rados
from rados_client import ceph_arguments, connect

ROOT_POOL = ".rgw.root"
INSTANCE_PREFIX = ".bucket.meta."
PARALLEL_READS = 8
MAX_OBJECT_BYTES = 4 << 20
OBJECT_LOCK_FLAG = 0x20


class Decoder:
    """Reads the values of Ceph's binary encoding (src/include/encoding.h) in order."""

    def __init__(self, data, version=0):
        self.data = data
        self.version = version
        self.position = 0

    def number(self, code):
        (value,) = struct.unpack_from(f"<{code}", self.data, self.position)
        self.position += struct.calcsize(f"<{code}")
        return value

    def flag(self):
        return bool(self.number("B"))

    def blob(self):
        length = self.number("I")
        value = self.data[self.position : self.position + length]
        if len(value) < length:
            raise struct.error("truncated")
        self.position += length
        return value

    def text(self):
        return self.blob().decode("utf-8", "replace")

    def record(self):
        """Return a decoder for a versioned structure, and continue after it."""
        version = self.number("B")
        self.number("B")  # The oldest version that can read it
        return Decoder(self.blob(), version)

    def has_unread_values(self):
        """Return whether any of the remaining fields is neither zero nor empty."""
        return any(self.data[self.position :])

    def pairs(self, read_key, read_value):
        return [(read_key(), read_value()) for _ in range(self.number("I"))]


def decode_quota(record):
    """Return the limits of an RGWQuotaInfo as [bytes, objects], or None if it is disabled."""
    kibibytes = record.number("q")
    max_objects = record.number("q")
    is_enabled = record.flag()
    max_bytes = record.number("q") if record.version >= 2 else kibibytes * 1024
    return [max_bytes, max_objects] if is_enabled else None


def decode_key(record):
    key_id = record.text()
    record.blob()  # The secret
    subuser = record.text()
    return {"id": key_id, "subuser": subuser, "active": record.version < 3 or record.flag()}


def decode_subuser(record):
    """Return the name and the permission mask of an RGWSubUser."""
    return record.text(), record.number("I")


def decode_user(data):
    """Decode an RGWUID and the RGWUserInfo that follows it."""
    decoder = Decoder(data)
    user = {"id": decoder.text()}
    info = decoder.record()
    info.number("Q")
    info.blob()  # A copy of the first access key
    info.blob()  # Its secret
    user["display_name"] = info.text()
    user["email"] = info.text()
    for _swift_name_and_secret_and_user_id in range(3):
        info.blob()
    user["keys"] = [decode_key(key) for _id, key in info.pairs(info.blob, info.record)]
    user["subusers"] = dict(decode_subuser(record) for _id, record in info.pairs(info.blob, info.record))
    user["suspended"] = info.flag()
    info.pairs(info.blob, info.record)  # Swift keys
    user["max_buckets"] = info.number("i")
    info.record()  # Capabilities
    user["op_mask"] = info.number("I")
    user["system"] = info.flag()
    info.blob()  # The default placement
    for _placement_tag in range(info.number("I")):
        info.blob()
    user["bucket_quota"] = decode_quota(info.record())
    info.pairs(partial(info.number, "i"), info.blob)  # Keys of temporary URLs
    user["quota"] = decode_quota(info.record())
    return user


def decode_bucket_id(record):
    """Return the instance ID in an rgw_bucket."""
    record.blob()  # The name
    if record.version < 10:
        record.blob()  # The data pool
    record.blob()  # The marker
    return record.text()


def decode_bucket(data):
    """Decode an RGWBucketInfo."""
    info = Decoder(data).record()
    bucket = {"id": decode_bucket_id(info.record()), "owner": info.text(), "flags": info.number("I")}
    info.blob()  # The zonegroup
    info.number("Q")  # The creation time
    info.blob()  # The placement rule
    info.flag()
    bucket["quota"] = decode_quota(info.record())
    has_inline_layout = info.version < 22
    if has_inline_layout:
        info.number("I")
        info.number("B")
    info.flag()  # Requester pays
    if info.version >= 13 and (tenant := info.text()):
        bucket["owner"] = f"{tenant}${bucket['owner']}"
    if bucket["flags"] & OBJECT_LOCK_FLAG:
        bucket["retention"] = decode_retention(info, has_inline_layout)
    return bucket


def decode_retention(info, has_inline_layout):
    """Skip to the RGWObjectLock of an RGWBucketInfo, and return its default retention as [mode, days, years]."""
    if info.flag():
        info.record()  # The website
    if has_inline_layout:
        info.number("I")
    if info.flag():
        info.blob()  # Swift's archive container
    info.number("Q")  # The creation time
    info.pairs(info.blob, partial(info.number, "I"))  # Metadata search
    info.number("B")  # The resharding status
    info.blob()  # The instance after resharding
    lock = info.record()
    lock.flag()
    if not lock.flag():
        return None
    retention = lock.record().record()
    return [retention.text(), retention.number("i"), retention.number("i")]


def decode_acl(data):
    """Return what an RGWAccessControlPolicy grants to all users or all authenticated users, and to each named one."""
    policy = Decoder(data).record()
    policy.record()  # The owner
    acl = policy.record()
    acl.flag()
    by_user = dict(acl.pairs(acl.text, partial(acl.number, "i")))
    acl.pairs(acl.blob, acl.record)  # The grants themselves
    permissions = by_user.pop("anonymous", 0)
    for _group, granted in acl.pairs(partial(acl.number, "I"), partial(acl.number, "i")):
        permissions |= granted
    return permissions, by_user


def decode_ignores_public_acls(data):
    block = Decoder(data).record()
    block.flag()
    return block.flag()


def decode_rule(record):
    """Decode an LCRule. "more" says that it has further settings, which rewriting it would drop."""
    rule = {"id": record.text(), "prefix": record.text(), "status": record.text()}
    expiration = record.record()
    rule["days"] = expiration.text()
    rule["date"] = expiration.text() if expiration.version >= 3 else ""
    parts = [record, expiration]
    for name, first_version in (("noncurrent_days", 2), ("multipart_days", 3)):
        rule[name] = ""
        if record.version >= first_version:
            parts.append(record.record())
            rule[name] = parts[-1].text()
    rule["delete_markers"] = record.version >= 4 and record.flag()
    if record.version >= 5:
        rule_filter = record.record()
        rule["prefix"] = rule_filter.text() or rule["prefix"]
        parts.append(rule_filter)
        if rule_filter.version >= 2:
            parts.append(rule_filter.record())  # The tags
    # Such as transitions, size filters and the number of versions to keep
    rule["more"] = any(part.has_unread_values() for part in parts)
    return rule


def decode_rules(data):
    configuration = Decoder(data).record()
    return [decode_rule(rule) for _id, rule in configuration.pairs(configuration.blob, configuration.record)]


def read_object(context, name):
    """Return an object's content, which is empty if it has been deleted meanwhile."""
    try:
        return context.read(name, MAX_OBJECT_BYTES)
    except rados.ObjectNotFound:
        return b""


def open_pool(client, record):
    """Open the pool and namespace of an rgw_pool. Return None if the gateways have not created it yet."""
    try:
        context = client.open_ioctx(record.text())
    except rados.ObjectNotFound:
        return None
    context.set_namespace(record.text() if record.version >= 10 else "")
    return context


def object_names(context):
    return sorted(entry.key for entry in context.list_objects())


def read_user(context, name):
    data = read_object(context, name)  # The list of a user's buckets is an object without content.
    try:
        if not data:
            return None
        policies = dict(context.get_xattrs(name)).get("user.rgw.user-policy", b"")
        return {**decode_user(data), "has_deny_policy": b'"Deny"' in policies}
    except rados.ObjectNotFound:
        return None
    except struct.error:
        return {"id": name, "unreadable": True}


def read_bucket(context, name):
    try:
        entry_point = read_object(context, name)
        if not entry_point:
            return None
        instance_id = decode_bucket_id(Decoder(entry_point).record().record())
        instance = f"{INSTANCE_PREFIX}{name.replace('/', ':')}:{instance_id}"
        attributes = dict(context.get_xattrs(instance))
        bucket = decode_bucket(read_object(context, instance))
        block = attributes.get("user.rgw.public-access")
        acl = attributes.get("user.rgw.acl")
        public_permissions, bucket["user_permissions"] = decode_acl(acl) if acl else (0, {})
        bucket["public_permissions"] = 0 if block and decode_ignores_public_acls(block) else public_permissions
        bucket["policy"] = attributes.get("user.rgw.iam-policy", b"").decode("utf-8", "replace")
        bucket["rules"] = decode_rules(attributes["user.rgw.lc"]) if attributes.get("user.rgw.lc") else []
    except (struct.error, rados.ObjectNotFound):
        if not read_object(context, name):
            return None
        bucket = {"unreadable": True}
    return {"name": name, **bucket}


def read_all(context, read, names):
    """Read the named objects, or all if `names` is None."""
    if context is None:
        return []
    if names is None:
        names = [name for name in object_names(context) if not name.startswith(INSTANCE_PREFIX)]
    with ThreadPoolExecutor(PARALLEL_READS) as pool:
        return [entry for entry in pool.map(partial(read, context), names) if entry]


def ids_by_name(root, prefix):
    return {
        name[len(prefix) :]: Decoder(data).record().text() for name, data in root.items() if name.startswith(prefix)
    }


def choose_zone(root, zones, preferred):
    """Return the first preferred zone that exists, or else a default zone, or else the first."""
    defaults = [Decoder(data).record().text() for name, data in root.items() if name.startswith("default.zone.")]
    candidates = [*preferred, *(name for name in zones if zones[name] in defaults), *sorted(zones)]
    return next((name for name in candidates if name in zones), None)


def decode_placements(parameters):
    """Continue after the pools of an RGWZoneParams, and return its placement targets."""
    parameters.record()  # The ID and the name
    parameters.record()  # The system key
    placements = []
    for name, record in parameters.pairs(parameters.text, parameters.record):
        index_pool, data_pool, extra_pool = (record.text().partition(":")[0] for _ in range(3))
        placements.append({"name": name, "index_pool": index_pool, "data_pool": data_pool, "extra_pool": extra_pool})
    return placements


def pool_defaults(client):
    """Return the settings that decide whether the monitors let a gateway create a pool."""
    is_autoscaled = client.conf_get("osd_pool_default_pg_autoscale_mode") == "on"
    return {
        "pg_num": 1 if is_autoscaled else int(client.conf_get("osd_pool_default_pg_num")),
        "pgp_num": int(client.conf_get("osd_pool_default_pgp_num")),
        "size": int(client.conf_get("osd_pool_default_size")),
        "max_pgs_per_osd": int(client.conf_get("mon_max_pg_per_osd")),
    }


def list_zone(client, request):
    with client.open_ioctx(ROOT_POOL) as context:
        names = [name for name in object_names(context) if not name.startswith("periods.")]
        root = {name: data for name in names if (data := read_object(context, name))}
    zones = {name: each for name, each in ids_by_name(root, "zone_names.").items() if f"zone_info.{each}" in root}
    zone = choose_zone(root, zones, request["zones"])
    if zone is None:
        return {"zone": None}
    zone_info = root[f"zone_info.{zones[zone]}"]
    zonegroups = ids_by_name(root, "zonegroups_names.")
    realms = {name: each for name, each in ids_by_name(root, "realms_names.").items() if each.encode() in zone_info}
    parameters = Decoder(zone_info).record()
    bucket_pool, *_other_pools, user_pool = (parameters.record() for _ in range(10))
    listing = {
        "zone": zone,
        "zonegroup": next(
            (
                name
                for name, each in zonegroups.items()
                if zones[zone].encode() in root.get(f"zonegroup_info.{each}", b"")
            ),
            "",
        ),
        "realm": next(iter(realms), ""),
        "other_zones": sorted(set(zones) - {zone}),
        "placements": decode_placements(parameters),
        "pool_defaults": pool_defaults(client),
        "users": read_all(open_pool(client, user_pool), read_user, request.get("users")),
        "buckets": read_all(open_pool(client, bucket_pool), read_bucket, request.get("buckets")),
    }
    if data := root.get(f"period_config.{next(iter(realms.values()), 'default')}"):
        period = Decoder(data).record()
        listing["bucket_quota"] = decode_quota(period.record())
        listing["user_quota"] = decode_quota(period.record())
    return listing


if __name__ == "__main__":
    try:
        zone_listing = list_zone(connect(ceph_arguments()), json.load(sys.stdin))
        print(json.dumps(zone_listing, separators=(",", ":")), flush=True)
    except (rados.Error, struct.error) as error:
        print(error, file=sys.stderr, flush=True)
        os._exit(1)
    os._exit(0)  # A shutdown would wait for requests that have timed out.
