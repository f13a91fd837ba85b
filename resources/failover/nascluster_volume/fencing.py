"""Make sure that no earlier mapping can write, and lift the fences that are no longer needed."""

from __future__ import annotations

from datetime import timedelta

from nascluster_volume.pool import LASTING_FENCE, Pool
from nascluster_volume.record import Holder, Record, own_machine
from nascluster_volume.status import log
from nascluster_volume.volume import VolumeError

_STRAY_FENCE = timedelta(hours=1)  # Without a claim, a client has mounted nothing.


class Superseded(VolumeError):
    """Another node has claimed the volume meanwhile."""

    def __init__(self) -> None:
        super().__init__("Another node has taken the volume.")


def fence(pool: Pool, name: str, decided_on: Record) -> None:
    """Cut off the recorded holder, whether or not it has the lock, and whoever else has the lock."""
    locks = pool.image_locks(name)

    def announce(record: Record) -> Record:
        _require_generation(record, decided_on)  # So none of the locks is that of a later holder.
        return record.with_holder_fenced().with_progress() if record.holder else record

    record = pool.update_record(name, announce)
    if record.holder:
        pool.blocklist(record.holder.client, LASTING_FENCE)
        log(f"fenced {record.holder.client} of {record.holder.node}")
    for lock in locks:
        if not record.is_held_by(lock.client):
            pool.blocklist(lock.client, _STRAY_FENCE)
        pool.break_lock(name, lock)


def claim(pool: Pool, name: str, decided_on: Record, holder: Holder, now: float) -> None:
    """Record the new mapping, unless another node has done so since the fence."""

    def enter(record: Record) -> Record:
        _require_generation(record, decided_on)
        return record._replace(
            generation=record.generation + 1, holder=holder, is_releasing=False, seen_at=now, successor="", rescuer=""
        )

    pool.update_record(name, enter)


def _require_generation(record: Record, decided_on: Record) -> None:
    if record.generation != decided_on.generation:
        raise Superseded


def liftable_fences(record: Record, mapped_client: str) -> list[Holder]:
    """Return this machine's fenced mappings that no longer exist. Only it can know that."""
    machine = own_machine()
    own = (entry for entry in record.fenced if entry.machine == machine)
    return [entry for entry in own if entry.client != mapped_client and entry != record.holder]


def lift_fence(pool: Pool, name: str, entry: Holder) -> None:
    pool.remove_from_blocklist(entry.client)
    pool.update_record(name, lambda record: record._replace(fenced=tuple(e for e in record.fenced if e != entry)))
    log(f"lifted the fence of {entry.client}")
