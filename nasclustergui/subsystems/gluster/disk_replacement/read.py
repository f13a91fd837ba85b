"""Diagnose the bricks of a volume to find failed ones and replacements in progress."""

from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy, only_good_copies, read_pending_heals
from nasclustergui.subsystems.gluster.commands.volumes import split_brick
from nasclustergui.subsystems.gluster.disk_replacement.identity import read_physical_disks
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    FAULTS_WITH_INTACT_DISK,
    BrickDiagnosis,
    BrickFault,
    BrickStorageState,
    DirectoryState,
    fault_texts,
)
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_path, inspect_paths
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import has_started_session
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.names import check_brick_path, check_host
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.placement import resolve_host
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.thin_pools.health import critical_pool_problem


@dataclass(frozen=True)
class VolumeDiagnosis:
    """The diagnoses of all bricks of a volume, in volume order.

    Attributes:
        pool_state: The pool's state at the time of the diagnosis.
        only_good_copy_by_brick: The bricks that hold the only good copy of some entries, by name.
        bricks_checked_for_only_copy: The failed bricks and the one explicitly requested.
        bricks_with_unknown_heals: Those of `only_good_copy_by_brick` against which nothing is known, except that the
            pending heals are not. That is normal for a minute after a disk has failed.
    """

    pool_state: GlusterState
    volume: Volume
    bricks: tuple[BrickDiagnosis, ...]
    only_good_copy_by_brick: dict[str, OnlyGoodCopy]
    bricks_checked_for_only_copy: frozenset[str] = frozenset()
    bricks_with_unknown_heals: frozenset[str] = frozenset()

    @property
    def failed_bricks(self) -> tuple[BrickDiagnosis, ...]:
        """The bricks that need attention, most severe first."""
        order = list(BrickFault)
        faulty = [diagnosis for diagnosis in self.bricks if diagnosis.failed or diagnosis.online is False]
        return tuple(sorted(faulty, key=lambda diagnosis: -order.index(diagnosis.fault)))

    def for_brick(self, brick: str) -> BrickDiagnosis | None:
        name = self.volume.resolve_brick_name(brick)
        return next((diagnosis for diagnosis in self.bricks if diagnosis.brick == name), None)


def diagnose_volume(pool: Pool, volume: str, job: Job, brick_to_replace: str = "") -> VolumeDiagnosis:
    """Diagnose all bricks of a volume. `brick_to_replace` names a brick that may be replaced although it is healthy.

    Raises InvalidInput for an unknown volume and NasError if GlusterFS can't be queried. An unreachable node is
    reported in its bricks' diagnoses.
    """
    job.report_progress(_("Checking the bricks of {volume}").format(volume=volume))
    state = pool.read_full_state(job)
    volume_info = state.volume(volume)
    if volume_info is None:
        raise InvalidInput(_("Volume {volume} does not exist.").format(volume=volume), field="volume")
    paths_by_node = group_by_key((brick.node_or_host, brick.path) for brick in volume_info.bricks)
    storages = inspect_paths(pool, paths_by_node, job)
    diagnoses = [
        diagnose_brick(state, volume_info, brick, storages[brick.node_or_host, brick.path])
        for brick in volume_info.bricks
    ]
    if has_started_session(pool, volume_info, job):
        diagnoses = [replace(diagnosis, is_geo_replicating=True) for diagnosis in diagnoses]
    brick_to_replace = volume_info.resolve_brick_name(brick_to_replace)
    candidates = [
        diagnosis.brick
        for diagnosis in diagnoses
        if diagnosis.failed or diagnosis.online is False or diagnosis.brick == brick_to_replace
    ]
    only_copies: dict[str, OnlyGoodCopy] = {}
    pending = read_pending_heals(pool, volume_info, job) if candidates else {}
    for candidate in candidates:  # check each brick separately, since they are replaced one at a time
        if copies := only_good_copies(volume_info, [candidate], pending):
            only_copies[candidate] = copies[0]
    return VolumeDiagnosis(
        pool_state=state,
        volume=volume_info,
        bricks=tuple(_with_physical_disks(pool, diagnosis, job) for diagnosis in diagnoses),
        only_good_copy_by_brick=only_copies,
        bricks_checked_for_only_copy=frozenset(candidates),
        bricks_with_unknown_heals=frozenset(
            brick for brick, copy in only_copies.items() if _rests_on_unknown_heals(volume_info, copy)
        ),
    )


def _rests_on_unknown_heals(volume: Volume, only_copy: OnlyGoodCopy) -> bool:
    nothing_pending = dict.fromkeys((brick.name for brick in volume.bricks), 0)
    return only_copy.entry_count is None and not only_good_copies(volume, [only_copy.brick], nothing_pending)


def _with_physical_disks(pool: Pool, diagnosis: BrickDiagnosis, job: Job) -> BrickDiagnosis:
    if (mount := diagnosis.failed_mount) is None:
        return diagnosis
    return replace(diagnosis, physical_disks=read_physical_disks(pool, diagnosis.storage.node, mount.device, job))


def inspect_destination(
    pool: Pool, state: GlusterState, brick: str, job: Job, volume: str = ""
) -> tuple[BrickSpec, BrickStorageState]:
    """Parse a new brick's name ("node4:/bricks/d2/data") and inspect its path.

    Raises InvalidInput for an invalid name or a node outside the profile, and NasError if the node is unreachable.
    """
    try:
        host, path = split_brick(brick)
    except ValueError as error:
        raise InvalidInput(f"{error}.", field="brick", hint=_("Specify bricks as NODE:/PATH.")) from error
    check_host(host)
    check_brick_path(path)
    host = resolve_host(state, host, volume)
    peer = state.peer_of_host(host)
    node = peer.node if peer else ""
    if not node:
        text = _("{host} is not a node of this profile, or not in the pool.").format(host=host)
        hint = _("The disk must be checked first, so the application has to be able to log in to its node.")
        raise InvalidInput(text, field="host", hint=hint)
    storage = inspect_path(pool, node, path, job)
    mount = storage.mount.mount_point if storage.mount else ""
    return BrickSpec(host, path, node, mount_point=mount, size=storage.size, free=storage.free), storage


def diagnose_brick(state: GlusterState, volume: Volume, brick: Brick, storage: BrickStorageState) -> BrickDiagnosis:
    """Diagnose a brick, reporting its most severe known fault."""
    if brick.runs_on_failed_disk:
        brick = replace(brick, online=True)
    brick_set = volume.brick_set_of(brick.name)
    number = volume.brick_sets.index(brick_set) + 1 if brick_set else 1
    fault = _find_fault(state, volume, brick, storage)
    description, advice = _describe_fault(fault, brick, storage)
    if fault in FAULTS_WITH_INTACT_DISK and (pool_problem := critical_pool_problem(state, brick.name)):
        description = join_sentences(pool_problem.title, pool_problem.text)
        advice = join_sentences(*pool_problem.advice)
    others = [
        member.heal_pending for member in brick_set if member.name != brick.name and member.heal_pending is not None
    ]
    # a brick that lists entries is a heal source, not behind
    pending_entries = max(others) if others and not brick.heal_pending else None
    return BrickDiagnosis(
        volume=volume.name,
        brick=brick.name,
        set_number=number,
        fault=fault,
        description=description,
        advice=advice,
        storage=storage,
        online=brick.online,
        pending_heal_count=pending_entries,
    )


def _find_fault(state: GlusterState, volume: Volume, brick: Brick, storage: BrickStorageState) -> BrickFault:
    if brick.online is not True and brick.host_uuid in state.disconnected_uuids:
        if storage.mount_missing and not storage.inspection_error:
            return BrickFault.NOT_MOUNTED
        return BrickFault.NODE_OFFLINE
    if storage.inspection_error or storage.directory_state is DirectoryState.UNKNOWN:
        return BrickFault.UNKNOWN
    if storage.directory_state is DirectoryState.UNREADABLE:
        return BrickFault.DISK_ERRORS
    is_own_brick = storage.directory_state is DirectoryState.PRESENT and storage.volume_id == volume.uuid
    if storage.mount_missing or (storage.on_system_disk and not is_own_brick):
        return BrickFault.NOT_MOUNTED
    if storage.read_only:
        return BrickFault.READ_ONLY
    if storage.directory_state is DirectoryState.ABSENT:
        return BrickFault.DIRECTORY_MISSING
    if not is_own_brick:
        return BrickFault.FOREIGN_CONTENT if storage.has_old_content else BrickFault.EMPTY_DIRECTORY
    if storage.full:
        return BrickFault.FULL
    return BrickFault.PROCESS_DOWN if brick.online is False else BrickFault.NONE


def _describe_fault(fault: BrickFault, brick: Brick, storage: BrickStorageState) -> tuple[str, str]:
    names = {
        "node": brick.node_or_host,
        "path": brick.path,
        "mount": storage.fstab_mount_point or brick.path.rsplit("/", 1)[0] or "/",
        "device": storage.mount.device if storage.mount else "",
        "error": storage.error,
        "reason": storage.inspection_error,
    }
    description, advice = fault_texts()[fault]
    if fault is BrickFault.NODE_OFFLINE and storage.directory_state is not DirectoryState.UNKNOWN:
        description = _("{node} responds, but its glusterd is not connected to the pool.")
        advice = _("Start glusterd on {node}. If that fails, the status or glusterd's log names the cause.")
    if fault is BrickFault.FULL and brick.online is False:
        advice = _("Free up disk space on {node}, then start the brick.")
    if fault is BrickFault.NONE and brick.online is None:
        description = _(
            "The disk is working and the brick directory exists. The status of the brick process is unknown."
        )
    return description.format(**names), advice.format(**names)
