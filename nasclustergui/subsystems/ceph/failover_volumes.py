"""Recognize what failover volumes own in Ceph, and refuse to change it. The `check_…` functions raise InvalidInput."""

from datetime import timedelta

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.failover_volumes import FAILOVER_CEPH_USER, FAILOVER_COPIES, FAILOVER_POOL
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.cephfs.model import BlocklistEntry
from nasclustergui.subsystems.ceph.model import CephState, Pool

FAILOVER_POOL_MIN_SIZE = 2
# The agents fence for ten years, and Ceph itself for at most a day.
_MIN_FENCE_SECONDS = timedelta(days=365).total_seconds()


def stores_only_failover_volumes(state: CephState) -> bool:
    return [pool.name for pool in state.pools if not pool.is_internal] == [FAILOVER_POOL]


def is_failover_image(spec: str) -> bool:
    """Return whether "POOL/IMAGE" or "POOL/IMAGE@SNAPSHOT" is in the pool of the failover volumes."""
    return spec.startswith(f"{FAILOVER_POOL}/")


def check_not_failover_image(spec: str) -> None:
    if is_failover_image(spec):
        raise _failover_image_error(spec)


def failover_image_refusal(spec: str) -> str:
    """Return why the image's actions are disabled, or ""."""
    return _failover_image_error(spec).message_with_hint if is_failover_image(spec) else ""


def _failover_image_error(spec: str) -> InvalidInput:
    text = _("{image} is the disk of a failover volume, which only the volume's agents may map or change.")
    hint = _("Use “failover-volume grow”, “move” or “delete”, or the Shares page.")
    return InvalidInput(text.format(image=spec.partition("@")[0]), hint=hint)


def check_not_failover_pool(name: str, field: str = "pool") -> None:
    """Refuse to create the pool, or to put other data into it."""
    if name == FAILOVER_POOL:
        text = _("Pool {pool} is reserved for failover volumes.").format(pool=name)
        hint = _("Use another pool, or “failover-volume create” for a new volume.")
        raise InvalidInput(text, hint=hint, field=field)


def check_failover_pool_redundancy(pool: Pool, *, size: int, min_size: int) -> None:
    """Refuse to go below what the pool was created with. A value that was raised may be lowered again."""
    if pool.name != FAILOVER_POOL:
        return
    loses_replicas = size < min(pool.size, FAILOVER_COPIES)
    if loses_replicas or min_size < min(pool.min_size, FAILOVER_POOL_MIN_SIZE):
        text = _("Failover volumes need {size} replicas and min_size {min_size}, so that no flushed file is lost.")
        raise InvalidInput(
            text.format(size=FAILOVER_COPIES, min_size=FAILOVER_POOL_MIN_SIZE),
            hint=_("Replace failed disks, or add OSDs."),
            field="size" if loses_replicas else "min_size",
        )


def check_may_have_quota(pool: str, field: str) -> None:
    if pool == FAILOVER_POOL:
        text = _("At a quota, all failover volumes would hang instead of reporting “disk full”.")
        hint = _("Each volume is limited by its size, which “failover-volume grow” raises.")
        raise InvalidInput(text, hint=hint, field=field)


def check_holds_no_failover_volumes(state: CephState, pool: str) -> None:
    if pool == FAILOVER_POOL:
        names = [image.name for image in state.images if image.pool == pool]
        names += (image.name for image in state.trash if image.pool == pool)
        if names:
            raise volumes_remain_error(names)


def volumes_remain_error(names: list[str]) -> InvalidInput:
    text = _("Pool {pool} holds these failover volumes: {names}.")
    hint = _("Delete them with “failover-volume delete” first.")
    return InvalidInput(text.format(pool=FAILOVER_POOL, names=summarize_names(names)), hint=hint)


def check_not_failover_key(entity: str) -> None:
    if entity == f"client.{FAILOVER_CEPH_USER}":
        text = _("{name} is the key with which the nodes mount failover volumes and take CTDB's cluster lock.")
        hint = _("The “failover-volume” commands manage it.")
        raise InvalidInput(text.format(name=entity), hint=hint, field="name")


def is_fence(state: CephState, entry: BlocklistEntry) -> bool:
    """Return whether an agent has made this blocklist entry for a volume's former holder."""
    is_one_client = not entry.is_range and ":0/" in entry.address
    is_lasting = entry.expires_at - state.read_at > _MIN_FENCE_SECONDS
    return is_one_client and is_lasting and state.pool(FAILOVER_POOL) is not None


def check_not_fence(state: CephState, entry: BlocklistEntry) -> None:
    if is_fence(state, entry):
        text = _("This entry keeps a former holder of a failover volume from writing, which would destroy the volume.")
        hint = _("That node removes the entry by itself, once it runs and has unmapped the image.")
        raise InvalidInput(text, hint=hint)
