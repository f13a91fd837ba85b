"""The users and buckets of the object store. No secret key is ever part of them."""

from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property

from nasclustergui.core.access.model import Rights

ROOT_POOL = ".rgw.root"
DEFAULT_PLACEMENT = "default-placement"
PROBE_NAME = "nascluster-probe"  # Of the user and the bucket that round trips use
_ALLOCATION_UNIT = 4096  # A quota counts each object in multiples of this.
BUCKETS_TAB = "buckets"
USERS_TAB = "s3-users"


@dataclass(frozen=True)
class Usage:
    """What a bucket holds, including noncurrent versions and parts of uploads. A quota counts `allocated_bytes`."""

    stored_bytes: int = 0
    allocated_bytes: int = 0
    objects: int = 0

    def __add__(self, other: Usage) -> Usage:
        return Usage(
            stored_bytes=self.stored_bytes + other.stored_bytes,
            allocated_bytes=self.allocated_bytes + other.allocated_bytes,
            objects=self.objects + other.objects,
        )


@dataclass(frozen=True)
class Quota:
    """An enabled quota. None is no limit, and 0 refuses everything."""

    max_bytes: int | None = None
    max_objects: int | None = None

    def used_fraction(self, usage: Usage | None) -> float | None:
        """Return how much of the tighter limit is used; at least 1 if not even the smallest object fits."""
        fractions = []
        if usage is not None and self.max_bytes is not None:
            is_full = usage.allocated_bytes + _ALLOCATION_UNIT > self.max_bytes
            fractions.append(1.0 if is_full else usage.allocated_bytes / self.max_bytes)
        if usage is not None and self.max_objects is not None:
            fractions.append(usage.objects / self.max_objects if self.max_objects else 1.0)
        return max(fractions, default=None)


@dataclass(frozen=True)
class AccessKey:
    """The public half of an S3 key."""

    id: str
    user_id: str
    subuser: str = ""
    is_active: bool = True


class S3Operation(StrEnum):
    """The kinds of request in a user's operation mask."""

    READ = "read"
    WRITE = "write"
    DELETE = "delete"


@dataclass(frozen=True)
class S3User:
    """A user of the gateways.

    Attributes:
        id: Its UID, as "TENANT$NAME" if it has a tenant.
        is_system: Whether it serves Ceph itself, such as multisite replication or the dashboard.
        max_buckets: How many buckets it may create; 0 is no limit, and a negative number allows none.
        quota: The limit of all its buckets together. `bucket_quota` applies to each one that has none of its own.
        is_unreadable: Whether its metadata is damaged. Only its ID is known then.
        denied_operations: Those that its operation mask forbids, or that none of its active keys may make.
        has_deny_policy: Whether one of its inline user policies has a Deny statement.
    """

    id: str
    display_name: str = ""
    email: str = ""
    is_suspended: bool = False
    is_system: bool = False
    max_buckets: int = 1000
    keys: tuple[AccessKey, ...] = ()
    quota: Quota | None = None
    bucket_quota: Quota | None = None
    is_unreadable: bool = False
    denied_operations: tuple[S3Operation, ...] = ()
    has_deny_policy: bool = False

    def limit_rights(self, rights: Rights) -> Rights:
        """Return what remains of the rights that a bucket gives it. Deleting counts as writing."""
        if not self.denied_operations or rights is Rights.NOT_CHECKED:
            return rights
        allowed = set(S3Operation).difference(self.denied_operations)
        return Rights.of(
            read=rights.can_read and S3Operation.READ in allowed,
            write=rights.can_write and bool(allowed - {S3Operation.READ}),
        )

    @property
    def own_keys(self) -> tuple[AccessKey, ...]:
        """The active keys with its full permissions, which those of subusers may lack."""
        return tuple(key for key in self.keys if key.is_active and not key.subuser)


class Versioning(StrEnum):
    OFF = "off"
    ENABLED = "enabled"
    SUSPENDED = "suspended"


class PublicAccess(StrEnum):
    """What a bucket's ACL and policy allow to anyone. Single objects can have public ACLs of their own."""

    NONE = "none"
    CONDITIONAL = "conditional"
    UNKNOWN = "unknown"
    READ = "read"
    WRITE = "write"


class RetentionMode(StrEnum):
    GOVERNANCE = "governance"
    COMPLIANCE = "compliance"


@dataclass(frozen=True)
class Retention:
    """How long object lock protects each new version by default."""

    mode: RetentionMode
    days: int


@dataclass(frozen=True)
class ExpiryRule:
    """A lifecycle rule. A number of days is 0 if the rule does not have that action.

    Attributes:
        days: When objects expire. Other tools can set a `date` instead.
        noncurrent_days: When versions are deleted, after a newer one has replaced them.
        multipart_days: When unfinished multipart uploads are aborted.
        has_other_settings: Whether it has more, such as tags or transitions, which the application cannot edit.
    """

    id: str
    prefix: str = ""
    days: int = 0
    noncurrent_days: int = 0
    multipart_days: int = 0
    date: str = ""
    is_enabled: bool = True
    has_other_settings: bool = False


@dataclass(frozen=True)
class BucketGrantee:
    """Somebody whom a bucket's ACL or policy names, with the most that it allows."""

    name: str
    rights: Rights


@dataclass(frozen=True)
class Bucket:
    """A bucket.

    Attributes:
        name: As "TENANT/NAME" if it has a tenant.
        id: The ID of its current instance.
        usage: None if it has not been measured.
        is_unreadable: Whether its metadata is damaged. Only its name is known then.
        has_address_condition: Whether its policy tests `aws:SourceIp`.
    """

    name: str
    id: str = ""
    owner: str = ""
    usage: Usage | None = None
    quota: Quota | None = None
    versioning: Versioning = Versioning.OFF
    has_object_lock: bool = False
    retention: Retention | None = None
    rules: tuple[ExpiryRule, ...] = ()
    public_access: PublicAccess = PublicAccess.NONE
    is_suspended: bool = False
    is_unreadable: bool = False
    has_address_condition: bool = False
    grantees: tuple[BucketGrantee, ...] = ()

    @property
    def name_for_owner(self) -> str:
        return self.name.rpartition("/")[2]

    def rule(self, rule_id: str) -> ExpiryRule | None:
        return next((rule for rule in self.rules if rule.id == rule_id), None)


@dataclass(frozen=True)
class Zone:
    name: str
    zonegroup: str = ""
    realm: str = ""


@dataclass(frozen=True)
class PlacementTarget:
    """The pools of a group of buckets. Without an `extra_pool`, multipart uploads are tracked in the data pool."""

    name: str
    index_pool: str = ""
    data_pool: str = ""
    extra_pool: str = ""


@dataclass(frozen=True)
class PoolDefaults:
    """The settings of a pool that a gateway creates, and the limit of placement groups that it must fit into."""

    pg_num: int
    pgp_num: int
    size: int
    max_pgs_per_osd: int


@dataclass(frozen=True)
class ObjectStore:
    """The latest listing of one zone. It is made in the background, so it may not be loaded yet.

    Attributes:
        zone: None if no gateway has ever run.
        other_zones: The names of further zones in this Ceph cluster, which are not listed.
        bucket_pools: The pools of the default placement. A gateway creates each when it first needs it.
        user_quota: The global quota of users without their own; likewise `bucket_quota`.
        probe_user: The user of the round trips, which `users` leaves out; likewise `probe_bucket`.
        error: Why the listing failed. Users and buckets are then the last known ones.
        usage_error: Why the buckets' usage is missing or from an earlier listing.
    """

    is_loaded: bool = False
    zone: Zone | None = None
    other_zones: tuple[str, ...] = ()
    users: tuple[S3User, ...] = ()
    buckets: tuple[Bucket, ...] = ()
    user_quota: Quota | None = None
    bucket_quota: Quota | None = None
    error: str = ""
    usage_error: str = ""
    bucket_pools: tuple[str, ...] = ()
    pool_defaults: PoolDefaults | None = None
    probe_user: S3User | None = None
    probe_bucket: Bucket | None = None
    placements: tuple[PlacementTarget, ...] = ()

    @cached_property
    def _users_by_id(self) -> dict[str, S3User]:
        return {user.id: user for user in self.users}

    def user(self, user_id: str) -> S3User | None:
        return self._users_by_id.get(user_id)

    def bucket(self, name: str) -> Bucket | None:
        return next((bucket for bucket in self.buckets if bucket.name == name), None)

    def key(self, key_id: str) -> AccessKey | None:
        return next((key for user in self.users for key in user.keys if key.id == key_id), None)

    def buckets_of(self, user_id: str) -> tuple[Bucket, ...]:
        return tuple(self._buckets_by_owner.get(user_id, ()))

    def usage_of(self, user: S3User) -> Usage | None:
        total = Usage()
        for bucket in self.buckets_of(user.id):
            if bucket.usage is None:
                return None
            total += bucket.usage
        return total

    def quota_of_user(self, user: S3User) -> Quota | None:
        return user.quota or self.user_quota

    def quota_of_bucket(self, bucket: Bucket) -> Quota | None:
        """Return the quota that the gateways apply: its own, or else its owner's default, or else the global one."""
        return bucket.quota or self.default_quota_of_bucket(bucket)

    def default_quota_of_bucket(self, bucket: Bucket) -> Quota | None:
        owner = self.user(bucket.owner)
        return (owner.bucket_quota if owner else None) or self.bucket_quota

    def quota_fraction(self, item: S3User | Bucket) -> float | None:
        """Return how much of its quota is used, or None without a quota, or if unknown usage leaves that open."""
        if isinstance(item, Bucket):
            quota = self.quota_of_bucket(item)
            return quota.used_fraction(item.usage) if quota else None
        quota = self.quota_of_user(item)
        known_usage = sum((bucket.usage for bucket in self.buckets_of(item.id) if bucket.usage is not None), Usage())
        fraction = quota.used_fraction(known_usage) if quota else None
        is_reached = fraction is not None and fraction >= 1
        return fraction if is_reached or self.usage_of(item) is not None else None

    @cached_property
    def _buckets_by_owner(self) -> dict[str, list[Bucket]]:
        by_owner: dict[str, list[Bucket]] = {}
        for bucket in self.buckets:
            by_owner.setdefault(bucket.owner, []).append(bucket)
        return by_owner
