"""Keep Ceph from rebuilding more than fits beside the failover volumes, when its disks change. No I/O."""

from collections.abc import Collection, Iterable

from nasclustergui.core.failover_volumes import (
    FAILOVER_POOL,
    REBUILD_OPTION,
    AutomaticRebuild,
    HostDisk,
    automatic_rebuild,
)
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.reservation import claimed_bytes, volume_disks
from nasclustergui.subsystems.ceph.steps import ceph_step


def rebuild_limit_steps(
    state: CephState, *, added: Iterable[HostDisk] = (), removed: Collection[int] = ()
) -> list[Step]:
    """Return the step for the limit that the disks afterwards need. It comes first, so it never loosens one."""
    if state.pool(FAILOVER_POOL) is None:
        return []
    disks = volume_disks(state)
    claimed = claimed_bytes(state)
    rebuild = AutomaticRebuild.NEVER
    if claimed is not None:
        remaining = (disk for osd_id, disk in disks.items() if osd_id not in removed)
        rebuild = automatic_rebuild([*remaining, *added], claimed)
        is_looser = rebuild < automatic_rebuild(list(disks.values()), claimed)  # The values sort by strictness.
        if is_looser or rebuild is AutomaticRebuild.CEPH_DEFAULT:
            return []
    is_set = command_succeeds(
        _("{name} is {value}").format(name=REBUILD_OPTION, value=rebuild.printed_value),
        commands.ceph(state.profile, "config", "get", "mon", REBUILD_OPTION),
        expected_output=rebuild.printed_value,
    )
    return [ceph_step(state, rebuild.step_title, rebuild.ceph_arguments).with_postconditions(is_set)]
