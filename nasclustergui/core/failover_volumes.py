"""What failover volumes own in Ceph, and their room. The shares create it, and Ceph's own plans leave it alone."""

from collections import Counter
from collections.abc import Sequence
from enum import StrEnum

from nasclustergui.core.i18n import _

FAILOVER_POOL = "failover-volumes"
CTDB_LOCK_OBJECT = "ctdb-lock"  # In that pool
FAILOVER_CEPH_USER = "nascluster-volumes"
FAILOVER_COPIES = 3
FULL_BELOW_BYTES = 1 << 20  # btrfs reserves room for each write, so it refuses them before everything is used up.
LOW_METADATA_BYTES = 32 << 20
NEARFULL_RATIO = 0.85  # Ceph warns from there on.
BACKFILLFULL_RATIO = 0.9  # Ceph moves no data onto a fuller disk. At 0.95, it stops all writes.
OSD_METADATA_BYTES = 256 << 20  # What even the smallest OSD takes for itself under load
REBUILD_OPTION = "mon_osd_min_in_ratio"
CRUSH_WEIGHT_BYTES = 1 << 40  # The unit of an OSD's weight
_REBUILD_RATIO = 0.7  # The balancer does not run during a rebuild, so the disks fill unevenly.
_MIN_GROUPS_PER_OSD = 32
_MAX_GROUPS_PER_OSD = 200

type HostDisk = tuple[str, int]  # The host of an OSD, and its size in bytes


class AutomaticRebuild(StrEnum):
    """How many failed disks Ceph may mark out, which rebuilds their copies elsewhere. A value of `REBUILD_OPTION`.

    Ceph marks an OSD out only while at least that fraction of all OSDs is in.
    """

    CEPH_DEFAULT = ""
    ONE_DISK = "1"
    NEVER = "2"

    @property
    def step_title(self) -> str:
        if self is AutomaticRebuild.NEVER:
            return _("Let a failed disk wait for its replacement")
        if self is AutomaticRebuild.ONE_DISK:
            return _("Let Ceph rebuild one failed disk on the others")
        return _("Let Ceph rebuild failed disks on the others")

    @property
    def printed_value(self) -> str:
        """The value as Ceph prints it."""
        return f"{self.value}.000000"

    @property
    def ceph_arguments(self) -> tuple[str, ...]:
        if self is AutomaticRebuild.CEPH_DEFAULT:
            return ("config", "rm", "mon", REBUILD_OPTION)
        return ("config", "set", "mon", REBUILD_OPTION, self.value)


def unknown_writes_text() -> str:
    return _("It is unknown whether Ceph takes writes.")


def usable_bytes(disks: Sequence[HostDisk]) -> int:
    """Return how much the disks can hold in three copies.

    Nothing is reserved for a failed disk, since `automatic_rebuild` keeps Ceph from rebuilding what would not fit.
    """
    replicated = replicated_bytes(disks)
    if not replicated:
        return 0
    groups = placement_group_count(disks)
    limits = [replicated * NEARFULL_RATIO]
    for (_host, size), weight in zip(disks, balanced_weights(disks), strict=True):
        # The balancer leaves a disk up to one placement group too many, which matters for a very small one.
        most_groups = min(groups, groups * weight / replicated + 1)
        limits.append(max(0, size * BACKFILLFULL_RATIO - OSD_METADATA_BYTES) * groups / most_groups)
    return int(min(limits))


def replicated_bytes(disks: Sequence[HostDisk], *, lost_bytes: int = 0) -> int:
    """Return how much fits with each copy on another host. A host that is too large for its turn is not filled.

    With `lost_bytes`, this is a lower bound for the loss of any disks of that total size.
    """
    sizes = sorted(_host_sizes(disks).values(), reverse=True)
    limits = ((sum(sizes[skipped:]) - lost_bytes) // (FAILOVER_COPIES - skipped) for skipped in range(FAILOVER_COPIES))
    return max(0, min(limits))


def replicated_bytes_after_rebuild(disks: Sequence[HostDisk]) -> int:
    """Return how much fits after Ceph has rebuilt the copies of any one disk on the others."""
    losses = ((*disks[:index], *disks[index + 1 :]) for index in range(len(disks)))
    # With one disk in each of three hosts, there is no place for a new copy, and so no need for room.
    remainders = [rest for rest in losses if len(_host_sizes(rest)) >= FAILOVER_COPIES]
    return min(map(replicated_bytes, (disks, *remainders)))


def fits_on_each_disk(disks: Sequence[HostDisk], claimed: int) -> bool:
    """Return whether no disk can fill up, however Ceph places the copies of `claimed` bytes."""
    return all(claimed <= size * NEARFULL_RATIO for _host, size in disks)


def automatic_rebuild(disks: Sequence[HostDisk], claimed: int) -> AutomaticRebuild:
    """Return what Ceph may rebuild by itself, so that `claimed` bytes still fit afterwards."""
    sizes = sorted((size for _host, size in disks), reverse=True)
    most_lost = sum(sizes[: len(sizes) // 4 + 1])  # By default, Ceph goes on while three quarters are in.
    if fits_on_each_disk(disks, claimed) or claimed <= replicated_bytes(disks, lost_bytes=most_lost) * _REBUILD_RATIO:
        return AutomaticRebuild.CEPH_DEFAULT
    if claimed <= replicated_bytes_after_rebuild(disks) * _REBUILD_RATIO:
        return AutomaticRebuild.ONE_DISK
    return AutomaticRebuild.NEVER


def balanced_weights(disks: Sequence[HostDisk]) -> list[float]:
    """Return each disk's part of the data, in bytes: its size, or less in a host that is too large for its turn."""
    limit = replicated_bytes(disks)
    host_sizes = _host_sizes(disks)
    return [size * min(1, limit / max(1, host_sizes[host])) for host, size in disks]


def placement_group_count(disks: Sequence[HostDisk]) -> int:
    """Return a power of two that gives the smallest disk enough groups to be balanced, and no disk too many."""
    groups = _MIN_GROUPS_PER_OSD
    if replicated := replicated_bytes(disks):
        shares = [weight / replicated for weight in balanced_weights(disks)]
        while round(groups * min(shares)) < _MIN_GROUPS_PER_OSD and 2 * groups * max(shares) <= _MAX_GROUPS_PER_OSD:
            groups *= 2
    return groups


def _host_sizes(disks: Sequence[HostDisk]) -> Counter[str]:
    sizes: Counter[str] = Counter()
    for host, size in disks:
        sizes[host] += size
    return +sizes
