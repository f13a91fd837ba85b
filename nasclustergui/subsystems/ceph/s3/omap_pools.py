"""Find erasure-coded pools in which the gateways need omap data, which only replicated pools can store."""

import shlex
from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3.commands import zone_options
from nasclustergui.subsystems.ceph.s3.model import DEFAULT_PLACEMENT


def omap_pool_problems(state: CephState) -> Iterator[Problem]:
    """It is unknown whether any bucket uses a placement target other than the default, so that is only a warning."""
    erasure_coded = {pool.name for pool in state.pools if pool.is_erasure_coded and not pool.is_tiered}
    text = _("Pool {pool} is erasure-coded, so it cannot store the gateways' omap data.")
    advice = _("Choose a replicated pool with “{command}”, and restart the gateways.")
    for placement in state.object_store.placements:
        multipart_pool = placement.extra_pool or placement.data_pool
        for option, pool, title in (
            ("index-pool", placement.index_pool, _("S3 buckets cannot be created in placement target {name}")),
            ("data-extra-pool", multipart_pool, _("Multipart uploads fail in S3 placement target {name}")),
        ):
            if pool not in erasure_coded:
                continue
            yield Problem(
                key=f"ceph/s3/omap/{option}/{placement.name}",
                severity=Severity.CRITICAL if placement.name == DEFAULT_PLACEMENT else Severity.WARN,
                title=title.format(name=printable(placement.name)),
                text=text.format(pool=pool),
                advice=(advice.format(command=_modify_command(state, placement.name, option)),),
                action=Action("ceph.pools", subject=pool, label=_("Show details")),
                subject="S3",
            )


def _modify_command(state: CephState, placement: str, option: str) -> str:
    zone = state.object_store.zone
    options = (*(zone_options(zone) if zone else ()), f"--placement-id={placement}", f"--{option}=POOL")
    return printable(shlex.join(("radosgw-admin", "zone", "placement", "modify", *options)))
