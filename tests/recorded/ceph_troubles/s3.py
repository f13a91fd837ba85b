"""Handmade states of a Ceph cluster with an object store, healthy and with each kind of problem."""

from dataclasses import replace

from nasclustergui.subsystems.ceph.gateways.model import GatewayService, S3Settings
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, Listener, Pool, ServiceDaemon
from nasclustergui.subsystems.ceph.s3.model import (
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
    S3User,
    Usage,
    Versioning,
    Zone,
)
from tests.recorded.ceph_states import GIB, groups, healthy

BACKUP_KEY = "7QK2M9XW4B1TZ0HC5RDA"
WEB_KEY = "J3N8PV6YL0EG2S7UF4AC"


def usage(gibibytes: float, objects: int) -> Usage:
    return Usage(int(gibibytes * GIB), int(gibibytes * GIB), objects)


STORE = ObjectStore(
    is_loaded=True,
    zone=Zone("default", zonegroup="default"),
    users=(
        S3User("backup", "Backups", keys=(AccessKey(BACKUP_KEY, "backup"),), quota=Quota(900 * GIB)),
        S3User("former", "Former intranet", is_suspended=True),
        S3User("web", "Website", keys=(AccessKey(WEB_KEY, "web"),)),
    ),
    buckets=(
        Bucket(
            "archive",
            id="1",
            owner="backup",
            usage=usage(412, 26_318),
            versioning=Versioning.ENABLED,
            has_object_lock=True,
            retention=Retention(RetentionMode.COMPLIANCE, days=30),
            rules=(ExpiryRule("old-versions", noncurrent_days=90, multipart_days=7),),
        ),
        Bucket("downloads", "2", "web", usage(6.2, 840), quota=Quota(20 * GIB), public_access=PublicAccess.READ),
        Bucket("staging", "3", "web", Usage()),
    ),
)


def with_store(**changes: object) -> CephState:
    state = healthy()
    gateways = (
        ServiceDaemon(DaemonKind.GATEWAY, node, node, file_system_or_zone="default", listeners=(Listener(host, 7480),))
        for node, host in (("node1", "10.0.0.1"), ("node2", "10.0.0.2"))
    )
    return replace(state, daemons=(*state.daemons, *gateways), object_store=replace(STORE, **changes))


def with_bucket(name: str, **changes: object) -> CephState:
    return with_store(buckets=tuple(replace(each, **changes) if each.name == name else each for each in STORE.buckets))


def with_missing_pool(*, pg_num: int = 1, pgp_num: int = 0) -> CephState:
    defaults = PoolDefaults(pg_num=pg_num, pgp_num=pgp_num, size=3, max_pgs_per_osd=250)
    return with_store(bucket_pools=("default.rgw.buckets.data",), pool_defaults=defaults)


def with_second_zone() -> CephState:
    state = with_store(other_zones=("attic", "unused"))
    gateway = replace(state.daemons[-1], name="attic", file_system_or_zone="attic")
    return replace(state, daemons=(*state.daemons, gateway))


def with_setup_gateways_in(*zones: str) -> CephState:
    state = with_store()
    gateways = (
        replace(gateway, name=f"nascluster.{gateway.node}", file_system_or_zone=zone)
        for gateway, zone in zip(state.daemons_of(DaemonKind.GATEWAY), zones, strict=True)
    )
    return replace(state, daemons=(*healthy().daemons, *gateways))


def with_placement(name: str = "default-placement", **pools: str) -> CephState:
    """The pool "coded" is erasure-coded."""
    state = with_store(placements=(PlacementTarget(name, **pools),))
    pool = Pool(9, "coded", is_erasure_coded=True, data_chunks=2, applications=("rgw",))
    return replace(state, pools=(*state.pools, pool), placement_groups=(*state.placement_groups, groups(9, (0, 1, 2))))


TROUBLES = {
    "multipart uploads need an erasure-coded pool": with_placement(extra_pool="coded"),
    "the S3 endpoint's gateways serve two zones": with_setup_gateways_in("default", "new"),
    "the S3 data pool cannot be created": with_missing_pool(pg_num=4096),
    "a second S3 zone is served": with_second_zone(),
    "S3 listing fails": with_store(error="The command timed out."),
    "a bucket's index is damaged": with_bucket("staging", usage=None),
    "S3 usage is unknown": with_store(usage_error="The command timed out."),
    "a bucket is at its quota": with_bucket("downloads", usage=usage(20, 900)),
    "an S3 user is near its quota": with_bucket("archive", usage=usage(850, 50_000)),
    "a policy tests the load balancer's address": replace(
        with_bucket("staging", has_address_condition=True),
        gateway_service=GatewayService(settings=S3Settings(gateways=(), address="10.0.0.100")),
    ),
    "a bucket is writable by anyone": with_bucket("staging", public_access=PublicAccess.WRITE),
    "a bucket's metadata is damaged": with_bucket("staging", is_unreadable=True),
}
