"""Predict whether the gateways can create the pools that they only create at the first bucket or upload.

The monitors can have other settings than those that a client reads, so the result is a warning, never a refusal.
"""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.model import CephState

_MIN_COUNTED_OSDS = 3  # The monitors assume at least this many.


def missing_pool_problems(state: CephState) -> Iterator[Problem]:
    store = state.object_store
    missing = [name for name in store.bucket_pools if state.pool(name) is None]
    defaults = store.pool_defaults
    if not missing or defaults is None:
        return
    osd_count = max(_MIN_COUNTED_OSDS, sum(osd.is_in for osd in state.osds))
    existing_pgs = sum(pool.pg_num * pool.size for pool in state.pools)
    if defaults.pgp_num > defaults.pg_num:
        reason = _("osd_pool_default_pgp_num is greater than the number of placement groups of a new pool.")
        advice = _("Set osd_pool_default_pgp_num to 0.")
    elif existing_pgs + len(missing) * defaults.pg_num * defaults.size > defaults.max_pgs_per_osd * osd_count:
        reason = _("They would exceed the limit of {limit} placement groups per OSD.")
        reason = reason.format(limit=defaults.max_pgs_per_osd)
        advice = _("Reduce the placement groups of other pools, add OSDs, or raise mon_max_pg_per_osd.")
    else:
        return
    text = _("Uploads or new buckets that need them fail with “InvalidRange”.")
    yield Problem(
        key="ceph/s3/missing-pools",
        severity=Severity.WARN,
        title=_("The S3 gateways probably cannot create their pools: {names}").format(names=summarize_names(missing)),
        text=f"{reason} {text}",
        advice=(advice,),
        action=Action("ceph.pools", subject="", label=_("Show details")),
        subject="S3",
    )
