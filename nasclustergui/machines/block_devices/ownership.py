"""Recognise the unused disks that hold bricks of this cluster, as after a node was reinstalled."""

from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.block_devices.bricks import search_bricks
from nasclustergui.machines.block_devices.model import (
    LVM_SIGNATURE,
    DeviceState,
    DiskFindingKind,
    DiskSurvey,
    SurveyedDevice,
)
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Nodes

_LIST_VOLUMES = shell("cd /var/lib/glusterd/vols && grep -H ^volume-id= -- */info").as_side_effect_free()


def with_brick_owners(survey: DiskSurvey, nodes: Nodes, job: Job) -> DiskSurvey:
    """Add which disks hold bricks that are not mounted, and of which of the nodes' volumes. Raises NasError."""
    if not any(map(_may_hold_unmounted_brick, survey.devices)):
        return survey
    search = search_bricks(nodes[survey.node], job, with_samples=False)
    found = [(item.disk, brick.volume_id) for item in search.filesystems for brick in item.bricks]
    names = _read_volume_names(nodes, job) if found else {}

    def with_owner(device: SurveyedDevice) -> SurveyedDevice:
        if not _may_hold_unmounted_brick(device):
            return device
        volume_ids = {volume_id for disk, volume_id in found if disk == device.path}
        volumes = tuple(sorted(names[volume_id] for volume_id in volume_ids & names.keys()))
        return replace(device, has_bricks=bool(volume_ids) or device.path in search.prepared_lvm, volumes=volumes)

    return replace(survey, devices=tuple(map(with_owner, survey.devices)))


def _may_hold_unmounted_brick(device: SurveyedDevice) -> bool:
    kinds = {signature.partition(" ")[0] for signature in device.finding_details(DiskFindingKind.SIGNATURE)}
    is_idle = device.state is not DeviceState.UNKNOWN and not device.finding_details(DiskFindingKind.MOUNTED)
    return is_idle and not kinds.isdisjoint(("xfs", "ext4", LVM_SIGNATURE))


def _read_volume_names(nodes: Nodes, job: Job) -> dict[str, str]:
    """Return the names of the volumes that any connected node knows, by their IDs."""
    results = gather_outcomes({name: partial(nodes[name].run, _LIST_VOLUMES) for name in nodes.online_names()}, job)
    lines = (line for result in results.values() if isinstance(result, Result) for line in result.stdout.splitlines())
    return {line.rpartition("=")[2]: line.partition("/")[0] for line in lines}
