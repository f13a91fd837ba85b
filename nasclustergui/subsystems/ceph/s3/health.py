"""The problems of the object store that Ceph's health does not report."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.gateways.daemons import has_setup_name
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.s3.missing_pools import missing_pool_problems
from nasclustergui.subsystems.ceph.s3.model import Bucket, ObjectStore, PublicAccess, S3User
from nasclustergui.subsystems.ceph.s3.omap_pools import omap_pool_problems
from nasclustergui.subsystems.ceph.s3.texts import public_access_explanation, zone_setting_advice

NEARLY_FULL = 0.9


def blocked_pools(state: CephState) -> list[str]:
    """Return the gateways' pools that serve no I/O."""
    pools = (pool for pool in state.pools if "rgw" in pool.applications)
    return [pool.name for pool in pools if pool.name in state.unresponsive_pools or is_blocked(state, pool)]


def problems(state: CephState) -> Iterator[Problem]:
    store = state.object_store
    if not blocked_pools(state):  # Otherwise the listing fails too, which is not a problem of its own.
        yield from _listing_problems(store)
    yield from _split_endpoint_problems(state)
    yield from _unlisted_zone_problems(state)
    yield from omap_pool_problems(state)
    yield from missing_pool_problems(state)
    yield from _quota_problems(store)
    if writable := [bucket for bucket in store.buckets if bucket.public_access is PublicAccess.WRITE]:
        yield _problem(
            "public",
            Severity.WARN,
            _("Anyone can write to these buckets: {names}"),
            writable,
            text=public_access_explanation(PublicAccess.WRITE),
            advice=_("Unless that is intended, change the ACL or the policy with an S3 client."),
        )
    settings = state.gateway_service.settings
    by_address = [bucket for bucket in store.buckets if bucket.has_address_condition]
    if by_address and settings and settings.has_balancer:
        yield _problem(
            "source-address",
            Severity.WARN,
            _("The policies of these buckets test the wrong address: {names}"),
            by_address,
            text=_("Behind the load balancer, aws:SourceIp is the address of a node, whoever the client is."),
            advice=_("Name users in the policy instead, or restrict the addresses with a firewall."),
        )


def _problem(
    key: str, severity: Severity, title: str, items: Sequence[Bucket | S3User], *, text: str, advice: str
) -> Problem:
    """`title` has a placeholder for the names of the items. The button leads to the first."""
    names = [item.name if isinstance(item, Bucket) else item.id for item in items]
    tab = "s3-users" if items and isinstance(items[0], S3User) else "buckets"
    return Problem(
        key=f"ceph/s3/{key}",
        severity=severity,
        title=title.format(names=summarize_names(names)),
        text=text,
        advice=(advice,),
        action=Action(f"ceph.{tab}", subject=next(iter(names), ""), label=_("Show details")),
        subject="S3",
        object_paths=tuple(
            ceph_path("buckets", item.name) if isinstance(item, Bucket) else ceph_path("s3-users", item.id)
            for item in items
        ),
    )


def _listing_problems(store: ObjectStore) -> Iterator[Problem]:
    advice = _("Check Ceph's health.")
    if store.error:
        yield _problem(
            "listing",
            Severity.WARN,
            _("The S3 users and buckets cannot be listed"),
            (),
            text=store.error,
            advice=advice,
        )
    elif store.usage_error and _has_quotas(store):
        title = _("The S3 quotas cannot be checked")
        yield _problem("usage", Severity.WARN, title, (), text=store.usage_error, advice=advice)
    elif not store.usage_error and (
        unmeasured := [bucket for bucket in store.buckets if bucket.usage is None and not bucket.is_unreadable]
    ):
        yield _problem(
            "index",
            Severity.WARN,
            _("The index of these buckets cannot be read: {names}"),
            unmeasured,
            text=_("Clients may be unable to list them, and the quotas of their owners are not fully checked."),
            advice=_("Run “radosgw-admin bucket stats --bucket=NAME” for the cause."),
        )
    items: tuple[Bucket | S3User, ...] = (*store.buckets, *store.users)
    if unreadable := [item for item in items if item.is_unreadable]:
        yield _problem(
            "unreadable",
            Severity.WARN,
            _("The S3 metadata of {names} cannot be read"),
            unreadable,
            text=_("Clients may be refused."),
            advice=_("Inspect it with “radosgw-admin metadata get”."),
        )


def _split_endpoint_problems(state: CephState) -> Iterator[Problem]:
    """The gateways of the S3 setup share one endpoint, and each joins the default zone when it starts."""
    gateways = (each for each in state.daemons_of(DaemonKind.GATEWAY) if has_setup_name(each.name.removeprefix("rgw.")))
    zones = sorted({gateway.file_system_or_zone for gateway in gateways} - {""})
    if len(zones) > 1:
        title = _("The gateways of the S3 endpoint serve different zones: {names}")
        yield Problem(
            key="ceph/s3/different-zones",
            severity=Severity.CRITICAL,
            title=title.format(names=summarize_names(zones)),
            text=_("Each zone has its own users and buckets, so some requests fail with “InvalidAccessKeyId”."),
            advice=(zone_setting_advice(), _("Then restart the gateways.")),
            action=Action("ceph.gateways", subject="", label=_("Show details")),
            subject="S3",
        )


def _unlisted_zone_problems(state: CephState) -> Iterator[Problem]:
    served_zones = {gateway.file_system_or_zone for gateway in state.daemons_of(DaemonKind.GATEWAY)}
    if zones := [zone for zone in state.object_store.other_zones if zone in served_zones]:
        yield Problem(
            key="ceph/s3/unlisted-zones",
            severity=Severity.INFO,
            title=_("The buckets of these S3 zones are not monitored: {names}").format(names=summarize_names(zones)),
            text=_("Their gateways are probed, but their quotas and public buckets are not checked."),
            advice=(
                _("Check them with “radosgw-admin --rgw-zonegroup=GROUP --rgw-zone=ZONE”."),
                _("If a gateway should not be there, the default zone has changed, and its clients are refused."),
                zone_setting_advice(),
            ),
            action=Action("ceph.gateways", subject="", label=_("Show details")),
            subject="S3",
        )


def _has_quotas(store: ObjectStore) -> bool:
    return any(map(store.quota_of_bucket, store.buckets)) or any(map(store.quota_of_user, store.users))


def _quota_problems(store: ObjectStore) -> Iterator[Problem]:
    buckets = [bucket for bucket in store.buckets if not bucket.is_suspended]
    users = [user for user in store.users if not user.is_suspended and store.buckets_of(user.id)]
    bucket_titles = (_("Buckets refuse uploads: {names}"), _("Buckets have almost reached their quota: {names}"))
    user_titles = (_("S3 users cannot upload: {names}"), _("S3 users have almost reached their quota: {names}"))
    advice = _("Raise the quota, or delete objects. Noncurrent versions and unfinished uploads count too.")
    for kind, items, (full_title, nearly_full_title) in (
        ("bucket", buckets, bucket_titles),
        ("user", users, user_titles),
    ):
        fractions = [(item, store.quota_fraction(item) or 0) for item in items]
        if full := [item for item, fraction in fractions if fraction >= 1]:
            text = _("The quota has been reached.")
            yield _problem(f"{kind}-quota-full", Severity.CRITICAL, full_title, full, text=text, advice=advice)
        if nearly_full := [item for item, fraction in fractions if NEARLY_FULL <= fraction < 1]:
            text = _("The gateways refuse any upload that would exceed it.")
            yield _problem(f"{kind}-quota", Severity.WARN, nearly_full_title, nearly_full, text=text, advice=advice)
