"""Keep the space that the failover volumes may still fill. They hang if other pools take it. No I/O."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.failover_volumes import (
    FAILOVER_COPIES,
    FAILOVER_POOL,
    NEARFULL_RATIO,
    HostDisk,
    replicated_bytes_after_rebuild,
    usable_bytes,
)
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.ceph.model import CephState, Pool, RbdImage
from nasclustergui.subsystems.ceph.validation import require_image_list

_GIB = 1 << 30


def require_room_for_image(state: CephState, image: RbdImage) -> None:
    """Refuse a new image, or the new size of an existing one. Raises InvalidInput."""
    others = (other for other in state.images if other.spec != image.spec)
    _require_room(state, replace(state, images=(*others, image)), field="size")


def require_room_for_pool(state: CephState, pool: Pool, field: str) -> None:
    """Refuse the new replica count or quota of an existing pool. Raises InvalidInput."""
    before = state.pool(pool.name)
    loses_quota = before is not None and before.quota_bytes and not pool.quota_bytes and pool.name != FAILOVER_POOL
    if loses_quota and any(each is before for each in _competing_pools(state)) and _spare_bytes(state) is not None:
        text = _("Without a quota, pool {pool} could fill the disks under the failover volumes.")
        raise InvalidInput(text.format(pool=pool.name), hint=_("Raise the quota instead."), field=field)
    pools = tuple(pool if other.name == pool.name else other for other in state.pools)
    _require_room(state, replace(state, pools=pools), field)


def quota_for_new_pool(state: CephState, overhead: float) -> int:
    """Return about half of what a pool could hold, or 0 if there is no failover volume. Raises InvalidInput.

    `overhead` is the raw space that a byte takes.
    """
    spare = _spare_bytes(state)
    if spare is None:
        return 0
    half = int(spare / overhead / 2)
    unit = max(_GIB, 1 << half.bit_length() >> 5)  # Coarse, so that the plan stays the same while clients write.
    quota = half // unit * unit
    if quota <= 0:
        raise _no_room_error(_("The failover volumes leave no room for another pool."), field="name")
    return quota


def _require_room(before: CephState, after: CephState, field: str) -> None:
    """A change that claims no more space is allowed even if too much is claimed already."""
    spare_before = _spare_bytes(before)
    spare_after = _spare_bytes(after)
    if spare_before is not None and spare_after is not None and spare_after < min(spare_before, 0):
        text = _("This needs {needed} of raw space, but the failover volumes leave only {spare}.")
        needed = format_size(spare_before - spare_after)
        raise _no_room_error(text.format(needed=needed, spare=format_size(max(spare_before, 0))), field)


def _no_room_error(text: str, field: str) -> InvalidInput:
    hint = _("They would hang if Ceph filled up. Add OSDs, or reduce other images and quotas.")
    return InvalidInput(text, hint=hint, field=field)


def _spare_bytes(state: CephState) -> int | None:
    """Return the raw space that nothing has claimed, or None if there is no failover volume."""
    volumes = state.pool(FAILOVER_POOL)
    if volumes is None:
        return None
    require_image_list(state, FAILOVER_POOL)
    if not any(image.pool == FAILOVER_POOL for image in state.images):
        return None
    disks = list(volume_disks(state).values())
    limit = int(replicated_bytes_after_rebuild(disks) * NEARFULL_RATIO)
    if _claimed_bytes(state, volumes) > FAILOVER_COPIES * limit:  # Ceph then rebuilds no failed disk.
        limit = usable_bytes(disks)
    return FAILOVER_COPIES * limit - _claimed_raw_bytes(state)


def volume_disks(state: CephState) -> dict[int, HostDisk]:
    """Return the OSDs that hold the failover volumes, by ID."""
    volumes = state.pool(FAILOVER_POOL)
    osd_ids = _osd_ids(state, volumes) if volumes else set()
    osds = (osd for osd in state.osds if osd.is_in and osd.id in osd_ids)
    return {osd.id: (osd.host, osd.capacity) for osd in osds}


def claimed_bytes(state: CephState) -> int | None:
    """Return what those OSDs hold once the volumes are full, without the copies, or None if that is unknown."""
    if not state.images_loaded or FAILOVER_POOL in state.image_errors:
        return None
    return _claimed_raw_bytes(state) // FAILOVER_COPIES


def _claimed_raw_bytes(state: CephState) -> int:
    return sum(_claimed_bytes(state, pool) for pool in _competing_pools(state))


def _competing_pools(state: CephState) -> Iterator[Pool]:
    """Yield the volumes' pool, and those that share an OSD with it."""
    if volumes := state.pool(FAILOVER_POOL):
        osd_ids = _osd_ids(state, volumes)
        yield from (pool for pool in state.pools if not osd_ids.isdisjoint(_osd_ids(state, pool)))


def _osd_ids(state: CephState, pool: Pool) -> set[int]:
    rule = state.rule_of(pool)
    chosen = {osd_id for domain in rule.domains for osd_id in domain} if rule else set()
    return chosen or {osd.id for osd in state.osds}


def _claimed_bytes(state: CephState, pool: Pool) -> int:
    provisioned = sum(image.size or 0 for image in state.images if image.effective_data_pool == pool.name)
    return max(pool.stored or 0, pool.quota_bytes, provisioned) * pool.size // pool.data_chunks
