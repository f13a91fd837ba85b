"""What `cluster upgrade` corrects in a pool that an earlier release has set up."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import CorrectionPlanner
from nasclustergui.subsystems.gluster.attributes.plans import plan_repair_attributes, why_no_attribute_repair
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from nasclustergui.subsystems.gluster.boot_guard.read import read_stores_of_peers
from nasclustergui.subsystems.gluster.guard.plans import plan_install_guard
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState, VolumeStatus
from nasclustergui.subsystems.gluster.quota.safeguards import plan_unblock_heals
from nasclustergui.subsystems.gluster.replicas.plans import plan_start_comparisons


def read_corrections(
    state: GlusterState, manager: GlusterManager, _cluster: Cluster, job: Job
) -> Iterator[CorrectionPlanner]:
    if not state.volumes:
        return
    yield partial(plan_install_guard, state)
    yield from (partial(plan_unblock_heals, volume, state) for volume in state.volumes)
    yield from (partial(plan_start_comparisons, volume, state) for volume in state.volumes)
    stores = read_stores_of_peers(manager.pool, job)
    # The status compares only a sample of the directories. The boot guard comes last, so it marks a finished update.
    is_first_update = not all(store.has_guard or store.has_outdated_guard for store in stores)
    for volume in state.volumes:
        can_repair = volume.status is VolumeStatus.STARTED and not why_no_attribute_repair(volume)
        if can_repair and (is_first_update or volume.differing_directories):
            yield partial(plan_repair_attributes, volume, state)
    yield partial(plan_boot_guard, stores, state)
