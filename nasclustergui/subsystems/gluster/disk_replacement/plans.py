"""Plans that replace a brick, reset it on a new disk, restart it, finish its heal, or unmount its failed disk.

`export_success_marker=""` means that a plan exported as a shell script checks only the exit status.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from enum import StrEnum

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.disks import find_mount_point
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_script
from nasclustergui.core.units import format_size
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.attributes.plans import (
    new_set_consequence,
    new_set_steps,
)
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.checks import (
    BricksUnused,
    NoTaskRunning,
    Preconditions,
    VolumeStarted,
    same_started_volume,
)
from nasclustergui.subsystems.gluster.client_access import admit_peers_steps
from nasclustergui.subsystems.gluster.disk_replacement import validation
from nasclustergui.subsystems.gluster.disk_replacement.checks import (
    DiskMounted,
    DiskReady,
    DiskUnchanged,
    OldBrickNotOnlyGoodCopy,
)
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    BrickDiagnosis,
    BrickFault,
    BrickStorageState,
    DirectoryState,
)
from nasclustergui.subsystems.gluster.disk_replacement.text import disk_to_pull_text
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import new_brick_warnings, started_session_error
from nasclustergui.subsystems.gluster.layout import BrickSpec, check_bricks
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.plans.steps import (
    brick_resources,
    gluster_step,
    heal_step,
    judged_by_verification,
    pick_command_node,
    require_no_task,
    require_started,
    verify_brick_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import brick_stopped, directory_exists, has_bricks, lacks_bricks
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.quota.safeguards import (
    quota_daemon_consequences,
    restart_quota_daemon_steps,
    unblock_heals_steps,
)

PREPARE_SCRIPT = load_script("gluster", "disk_prepare.sh")
UNMOUNT_SCRIPT = load_script("gluster", "disk_unmount.sh")
NOT_MOUNTED_SCRIPT = 'findmnt --nocanonicalize --mountpoint "$1"; [ $? = 1 ]'
# $1: the path. $2: where the old directory was moved to, or "". Only an empty directory is removed.
UNDO_PREPARE_SCRIPT = 'rmdir -- "$1" && { [ -z "$2" ] || mv -T -- "$2" "$1"; }'


def create_directory_step(node: str, storage: BrickStorageState, backup_path: str) -> Step:
    """Return the step that creates an empty brick directory.

    An existing one is renamed to the backup path, if given.
    """
    assert storage.mount is not None
    mount = storage.mount
    path = storage.path
    title = _("Rename the old directory and prepare {path} on {node}") if backup_path else _("Prepare {path} on {node}")
    command = shell(PREPARE_SCRIPT, path, mount.mount_point, backup_path)
    undo = shell(UNDO_PREPARE_SCRIPT, path, backup_path)
    undo_text, risk = (_("Undo: rename it back"), Risk.CAUTION) if backup_path else (_("Undo: remove it"), Risk.SAFE)
    unchanged = DiskUnchanged(
        node=node,
        path=path,
        mount_point=mount.mount_point,
        device=mount.device,
        directory_state=storage.directory_state,
        volume_id=storage.volume_id,
        has_old_content=storage.has_old_content,
    )
    title = title.format(path=path, node=node)
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[unchanged],
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        export_success_marker="",
    )
    return step.with_postconditions(directory_exists(path))


def healing_steps(volume: Volume, node: str, brick: str, *, full: bool = True) -> tuple[Step, ...]:
    """Return the steps that start the brick, heal it and verify it. `brick` is its name after any replacement.

    The first step waits for this brick only, since another one may have failed too. It also starts the self-heal
    daemons, which GlusterFS 10.3 sometimes leaves stopped after a brick change.
    """
    name = volume.name
    args = {"volume": volume.name, "brick": brick}
    title = _("Start the offline bricks and daemons of {volume}").format(volume=name)
    undo_text = _("Nothing to undo")
    command = commands.volume_start(name, force=True)
    start = gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeStarted(name)],
        driver_args=args,
        undo_text=undo_text,
        background_task=WaitFor.NEW_BRICK_ONLINE,
    )
    title = (_("Run a full heal of {volume}") if full else _("Heal {volume}")).format(volume=name)
    heal = heal_step(
        volume=name, node=node, title=title, full=full, background_task=WaitFor.NEW_BRICK_HEALED, brick=brick
    )
    return start, judged_by_verification(heal), verify_brick_step(name, node, brick)


class ResetPhase(StrEnum):
    """The two commands of `gluster volume reset-brick`."""

    START = "start"
    COMMIT = "commit"


@rebuildable_from_fresh_state
def plan_reset(
    diagnosis: BrickDiagnosis,
    state: GlusterState,
    cluster: str,
    *,
    only_good_copy: OnlyGoodCopy | None = None,
    accepted_risks: validation.AcceptedRisks | None = None,
    phase: ResetPhase | None = None,
    replaces_disk: bool = False,
) -> Plan:
    """Plan resetting a brick to an empty directory at the same path, followed by a full heal and verification.

    By default the plan covers both phases. With `phase` START, it only takes the brick offline, whatever the state
    of its disk. With COMMIT, it omits that step. With `replaces_disk`, the title names that task, not the command.
    """
    accepted_risks = accepted_risks or validation.AcceptedRisks()
    storage = diagnosis.storage
    volume, brick = validation.find_diagnosed_brick(state, diagnosis)
    _require_replaceable(volume, diagnosis)
    name = brick.name
    if phase is ResetPhase.START:
        return _plan_stop(volume, diagnosis, state, cluster, only_copy=only_good_copy, accepted=accepted_risks)
    if phase is ResetPhase.COMMIT and (brick.online or brick.runs_on_failed_disk):
        text = _("Brick {brick} is still running.").format(brick=name)
        hint = _("Take it offline first with “reset-brick … start”.")
        raise InvalidInput(text, hint=hint)
    if diagnosis.reset_blocking_reason:
        raise InvalidInput(diagnosis.description, hint=diagnosis.reset_blocking_reason)
    if brick.host_uuid in state.disconnected_uuids:
        text = _("{node} responds, but its glusterd is not connected to the pool.")
        hint = _("Start glusterd on {node}. If that fails, the status or glusterd's log names the cause.")
        raise InvalidInput(text.format(node=brick.node_or_host), hint=hint.format(node=brick.node_or_host))
    validation.require_not_only_good_copy(only_good_copy, accepted_risks)
    validation.require_sufficient_size(volume, brick, storage, accepted_risks)
    backup_path = validation.backup_path_for(storage, accepted_risks)
    node = pick_command_node(state)
    title = _("Commit the reset of {brick}").format(brick=name)
    # Without "force", GlusterFS itself refuses the system disk and directories that have a volume ID.
    command = gluster_change_command("volume", "reset-brick", volume.name, name, name, "commit")
    steps = [
        create_directory_step(brick.node or node, storage, backup_path),
        _brick_change_step(
            title,
            node,
            command,
            volume=volume,
            old=name,
            only_copy=only_good_copy,
            extra_preconditions=[_disk_ready(storage)],
        ),
        *restart_quota_daemon_steps(volume, state),
        *_recovery_steps(volume, state, name),
    ]
    if phase is not ResetPhase.COMMIT:
        steps.insert(0, _stop_step(volume, name, node, only_good_copy))
    steps = [*_guard_steps(volume, diagnosis), *steps]
    cancel = _(
        "If cancelled before the heal, the brick stays offline and the rest of its set keeps working; "
        "open “Replace failed disk…” again to continue. During the heal, only the monitoring stops."
    )
    consequences = [
        *_data_loss_consequences(only_good_copy),
        *_heal_consequences(volume, brick, name, diagnosis.set_number),
        *quota_daemon_consequences(volume, state),
        *_snapshot_consequences(volume),
        *_rename_consequences(backup_path),
    ]
    if volume.type is VolumeType.DISTRIBUTE and len(volume.bricks) > 1:
        steps += new_set_steps(volume, node, emptied_set=diagnosis.set_number - 1)
        consequences.append(new_set_consequence(volume, emptied_set=diagnosis.set_number - 1))
    return _build_brick_plan(
        title=_disk_title(volume, brick) if replaces_disk else _("Reset brick {brick}").format(brick=name),
        effect=_refill_effect(volume, brick, only_good_copy),
        volume=volume,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo=_undo_text(backup_path),
        cancel=cancel,
    )


def _plan_stop(
    volume: Volume,
    diagnosis: BrickDiagnosis,
    state: GlusterState,
    cluster: str,
    only_copy: OnlyGoodCopy | None,
    accepted: validation.AcceptedRisks,
) -> Plan:
    validation.require_not_only_good_copy(only_copy, accepted)
    title = _("Set {set} continues without {brick}").format(set=diagnosis.set_number, brick=diagnosis.brick)
    text = _("The brick stays offline until it is reset or force-started.")
    quorum_loss = _quorum_loss(volume, diagnosis.brick, diagnosis.set_number)
    consequences = [*_data_loss_consequences(only_copy), quorum_loss or Consequence(Severity.WARN, title, text)]
    undo = _("Force-start the volume. The brick then resumes with its old disk, if that is still present.")
    cancel = _("If you cancel, the brick may be offline. Force-start the volume to bring it back online.")
    title = _("Take brick {brick} offline").format(brick=diagnosis.brick)
    return _build_brick_plan(
        title,
        volume,
        cluster,
        steps=[_stop_step(volume, diagnosis.brick, pick_command_node(state), only_copy)],
        consequences=consequences,
        undo=undo,
        cancel=cancel,
    )


@rebuildable_from_fresh_state
def plan_replace(
    diagnosis: BrickDiagnosis,
    target: BrickSpec,
    storage: BrickStorageState,
    state: GlusterState,
    cluster: str,
    *,
    only_good_copy: OnlyGoodCopy | None = None,
    accepted_risks: validation.AcceptedRisks | None = None,
    replaces_disk: bool = False,
) -> Plan:
    """Plan replacing a brick with `target`, followed by a full heal and verification.

    `storage` describes the target. With `replaces_disk`, the title names that task, not the command.
    """
    accepted_risks = accepted_risks or validation.AcceptedRisks()
    volume, brick = validation.find_diagnosed_brick(state, diagnosis)
    _require_replaceable(volume, diagnosis)
    if volume.type is VolumeType.DISTRIBUTE:
        text = _("Volume {volume} has no redundancy, so GlusterFS cannot replace its bricks.").format(
            volume=volume.name
        )
        hint = _(
            "Add a brick on the new disk, then remove this one: "
            "its files are migrated if its disk is still readable. Otherwise, restore them from a backup."
        )
        raise InvalidInput(text, hint=hint)
    check_bricks(volume.name, [target], state)
    validation.require_usable_storage(storage)
    validation.require_not_only_good_copy(only_good_copy, accepted_risks)
    others = [member for member in volume.brick_sets[diagnosis.set_number - 1] if member.name != brick.name]
    validation.require_separate_nodes(target, others, diagnosis.set_number, accepted_risks)
    validation.require_sufficient_size(volume, brick, storage, accepted_risks)
    backup_path = validation.backup_path_for(storage, accepted_risks)
    node = pick_command_node(state)
    new = target.name
    title = _("Replace {brick} with {new}").format(brick=brick.name, new=new)
    # "commit force" is the only form of this command. GlusterFS checks neither the new disk's size nor whether it is
    # the system disk.
    command = gluster_change_command("volume", "replace-brick", volume.name, brick.name, new, "commit", "force")
    preconditions = [
        BricksUnused((new,)),
        _disk_ready(storage),
        *_no_unexpected_loss(volume, brick.name, only_good_copy),
    ]
    replace_step = _brick_change_step(
        title, node, command, volume=volume, old=brick.name, only_copy=only_good_copy, extra_preconditions=preconditions
    )
    steps = [
        *_guard_steps(volume, diagnosis),
        create_directory_step(target.node or node, storage, backup_path),
        *admit_peers_steps(volume, state),
        replace_step.with_postconditions(has_bricks(volume.name, [new]), lacks_bricks(volume.name, [brick.name])),
        *restart_quota_daemon_steps(volume, state),
        *_recovery_steps(volume, state, new),
    ]
    text = _("Nothing in the directory is deleted. It uses disk space until you remove it.")
    old_directory = Consequence(
        Severity.INFO, _("The directory {brick} is left in place").format(brick=brick.name), text
    )
    consequences = [
        *_data_loss_consequences(only_good_copy),
        *_heal_consequences(volume, brick, new, diagnosis.set_number),
        *quota_daemon_consequences(volume, state),
        *_snapshot_consequences(volume),
        *new_brick_warnings(volume),
        old_directory,
        *_rename_consequences(backup_path),
    ]
    undo = _("Replace the new brick again once no heals are pending.") + " " + _undo_text(backup_path)
    cancel = _(
        "If you cancel before the brick is replaced, only an empty directory has been created. After that, the heal "
        "continues on the cluster; open “Replace failed disk…” again to monitor and verify it."
    )
    title = _disk_title(volume, brick) if replaces_disk else _("Replace brick {brick}").format(brick=brick.name)
    effect = _refill_effect(volume, brick, only_good_copy)
    return _build_brick_plan(
        title,
        volume,
        cluster,
        steps,
        consequences=consequences,
        undo=undo,
        cancel=cancel,
        new_bricks=(target,),
        effect=effect,
    )


@rebuildable_from_fresh_state
def plan_restart_brick(diagnosis: BrickDiagnosis, state: GlusterState, cluster: str) -> Plan:
    """Plan restarting a brick whose disk is intact, then healing and verifying it."""
    volume, brick = validation.find_diagnosed_brick(state, diagnosis)
    _check_volume(volume)
    if diagnosis.fault not in (BrickFault.PROCESS_DOWN, BrickFault.NONE):
        raise InvalidInput(diagnosis.description, hint=diagnosis.advice)
    steps = _recovery_steps(volume, state, brick.name, full=False)
    consequences = Consequence(
        Severity.INFO, _("The brick starts with its existing data, and the changes it missed are healed"), _load_note()
    )
    undo = _("Nothing needs to be undone: healing only synchronises the replicas.")
    cancel = _("If you cancel, the brick stays online, and the heal continues on the cluster.")
    title = _("Restart brick {brick}").format(brick=brick.name)
    return _build_brick_plan(title, volume, cluster, steps, consequences=[consequences], undo=undo, cancel=cancel)


@rebuildable_from_fresh_state
def plan_heal_and_verify(volume: Volume, brick: str, state: GlusterState, cluster: str) -> Plan:
    """Plan the remainder of an interrupted replacement: a full heal and verification."""
    _check_volume(volume)
    if volume.type is VolumeType.DISTRIBUTE:
        text = _("Volume {volume} has no redundancy, so there is nothing to heal from.")
        raise InvalidInput(text.format(volume=volume.name))
    steps = _recovery_steps(volume, state, brick)
    text = _("This reads the whole volume and increases the load on the bricks.")
    consequences = Consequence(Severity.BUSY, _("All files are compared, and missing ones are copied"), text)
    undo = _("Nothing needs to be undone: healing only synchronises the replicas.")
    cancel = _("If you cancel, the heal continues in the cluster. Only the progress monitoring stops.")
    return _build_brick_plan(
        title=_("Heal and verify {brick}").format(brick=brick),
        volume=volume,
        cluster=cluster,
        steps=steps,
        consequences=[consequences],
        undo=undo,
        cancel=cancel,
    )


@rebuildable_from_fresh_state
def plan_unmount(
    diagnosis: BrickDiagnosis,
    state: GlusterState,
    cluster: str,
    *,
    only_good_copy: OnlyGoodCopy | None = None,
    accepted_risks: validation.AcceptedRisks | None = None,
    even_if_working: bool = False,
) -> Plan:
    """Plan stopping the bricks of all volumes on a failed disk, and unmounting it so that it can be pulled."""
    own_volume, own_brick = validation.find_diagnosed_brick(state, diagnosis)
    mount = diagnosis.own_mount if even_if_working else diagnosis.failed_mount
    if mount is None:
        text = _("{brick} has no failed disk to unmount.").format(brick=own_brick.name)
        raise InvalidInput(text, hint=diagnosis.description)
    if diagnosis.is_geo_replicating:
        raise started_session_error(diagnosis.brick)
    validation.require_not_only_good_copy(only_good_copy, accepted_risks or validation.AcceptedRisks())
    node = diagnosis.storage.node
    steps = list(_guard_steps(own_volume, diagnosis))
    consequences = _data_loss_consequences(only_good_copy)
    resources = [resource_path("node", node, "mounts")]
    for volume, set_number, brick in _started_bricks_below(state, node, mount.mount_point):
        require_no_task(volume)
        stop = _stop_step(volume, brick.name, pick_command_node(state), only_good_copy if brick == own_brick else None)
        steps.append(with_preconditions(stop, DiskMounted(node, brick.path, mount.mount_point, mount.device)))
        offline = Consequence(Severity.WARN, _("{brick} stays offline until it is replaced").format(brick=brick.name))
        consequences.append(_quorum_loss(volume, brick.name, set_number) or offline)
        resources += volume_resources(volume.name, "bricks")
    if disk_to_pull := disk_to_pull_text(diagnosis):
        consequences.append(Consequence(Severity.INFO, _("Note which disk to pull"), disk_to_pull))
    # The title keeps the serial number in the audit log, since nothing leads to the disk once it is unmounted.
    unmount = gluster_step(
        _("Unmount {path} on {disks}").format(
            path=mount.mount_point, disks=", ".join(diagnosis.physical_disks) or mount.device
        ),
        node,
        shell(UNMOUNT_SCRIPT, mount.mount_point, timeout=120.0),
        preconditions=[DiskMounted(node, own_brick.path, mount.mount_point, mount.device)],
        risk=Risk.CAUTION,
        export_success_marker="",
    )
    description = _("Nothing is mounted at {path}").format(path=mount.mount_point)
    is_unmounted = command_succeeds(description, shell(NOT_MOUNTED_SCRIPT, mount.mount_point))
    return Plan(
        title=_("Unmount the failed disk on {node}").format(node=node),
        effect=_("Afterwards, you can pull the disk. Its files lack this copy until you have replaced it."),
        cluster=cluster,
        steps=(*steps, unmount.with_postconditions(is_unmounted)),
        consequences=tuple(consequences),
        undo_text=_("Mount the disk and force-start its volumes. A failed disk may not mount again."),
        confirmation_name=own_volume.name,
        locked_resources=tuple(resources),
        icon="hard-drive",
    )


def _started_bricks_below(state: GlusterState, node: str, mount_point: str) -> Iterator[tuple[Volume, int, Brick]]:
    """Yield each brick with its volume and the number of its set."""
    for volume in state.volumes:
        if volume.status is not VolumeStatus.STARTED:
            continue
        for set_number, brick_set in enumerate(volume.brick_sets, 1):
            for brick in brick_set:
                if brick.node == node and find_mount_point(brick.path, [mount_point]):
                    yield volume, set_number, brick


def _check_volume(volume: Volume) -> None:
    require_started(volume)
    require_no_task(volume)


def _require_replaceable(volume: Volume, diagnosis: BrickDiagnosis) -> None:
    _check_volume(volume)
    if diagnosis.is_geo_replicating:
        raise started_session_error(diagnosis.brick)


# ---- Steps


def _guard_steps(volume: Volume, diagnosis: BrickDiagnosis) -> tuple[Step, ...]:
    """Keep the old disk's snapshots from blocking glusterd's next start, if the node can be reached."""
    is_reachable = diagnosis.storage.directory_state is not DirectoryState.UNKNOWN
    return boot_guard_steps(diagnosis.storage.node) if volume.snapshot_count and is_reachable else ()


def _brick_change_step(
    title: str,
    node: str,
    command: Command,
    *,
    volume: Volume,
    old: str,
    only_copy: OnlyGoodCopy | None,
    extra_preconditions: Preconditions,
) -> Step:
    """Return a step that removes the brick `old` or its content."""
    preconditions = [*same_started_volume(volume), NoTaskRunning(volume.name), *extra_preconditions]
    risk = Risk.DESTRUCTIVE if only_copy else Risk.CAUTION
    step = gluster_step(
        title, node, command, preconditions, driver_args={"old": old}, undo_text=_("Cannot be undone"), risk=risk
    )
    return replace(step, background_task=WaitFor.NEW_BRICK_SETTLED) if "commit" in command.argv else step


def _stop_step(volume: Volume, brick: str, node: str, only_copy: OnlyGoodCopy | None) -> Step:
    """Return the step that stops the brick process. It also succeeds if the brick is already offline."""
    title = _("Stop {brick}").format(brick=brick)
    command = gluster_change_command("volume", "reset-brick", volume.name, brick, "start")
    preconditions = _no_unexpected_loss(volume, brick, only_copy)
    step = _brick_change_step(
        title, node, command, volume=volume, old=brick, only_copy=only_copy, extra_preconditions=preconditions
    )
    return replace(step, undo_text=_("Undo: start the brick")).with_postconditions(brick_stopped(volume.name, brick))


def _disk_ready(storage: BrickStorageState) -> DiskReady:
    assert storage.mount is not None
    return DiskReady(storage.node, storage.path, storage.mount.mount_point, storage.mount.device)


def _no_unexpected_loss(volume: Volume, brick: str, accepted_loss: OnlyGoodCopy | None) -> Preconditions:
    return [] if accepted_loss else [OldBrickNotOnlyGoodCopy(volume.name, (brick,))]


def _recovery_steps(volume: Volume, state: GlusterState, brick: str, *, full: bool = True) -> tuple[Step, ...]:
    """Return the healing steps, or only the start step for a distributed volume, which has nothing to heal from."""
    start, *heal = healing_steps(volume, pick_command_node(state), brick, full=full)
    return (start,) if volume.type is VolumeType.DISTRIBUTE else (start, *unblock_heals_steps(volume, state), *heal)


# ---- Consequences


def _disk_title(volume: Volume, brick: Brick) -> str:
    return _("Replace the disk of {volume} on {node}").format(volume=volume.name, node=brick.node_or_host)


def _refill_effect(volume: Volume, brick: Brick, only_copy: OnlyGoodCopy | None) -> str:
    if volume.type is VolumeType.DISTRIBUTE:
        return _("The files that were on this disk do not come back, because there is no other copy.")
    text = _("The files of {volume} are rebuilt from the other disks.").format(volume=volume.name)
    if only_copy is not None:
        return join_sentences(text, _("What only this disk has is lost."))
    others_online = [bool(member.online) and member.name != brick.name for member in volume.brick_set_of(brick.name)]
    if brick_set_access(volume, others_online) is not Access.FULL:
        return join_sentences(text, _("Too few of them are known to be online for people to keep working."))
    return join_sentences(text, _("People can keep working, but access may be slower."))


def _data_loss_consequences(only_copy: OnlyGoodCopy | None) -> list[Consequence]:
    loss_text = _("Data that exists only on this brick is permanently lost")
    return [Consequence(Severity.CRITICAL, loss_text, only_copy.reason)] if only_copy is not None else []


def _snapshot_consequences(volume: Volume) -> list[Consequence]:
    title = _("The snapshots of {volume} are not copied to the new brick").format(volume=volume.name)
    text = _(
        "Without the old disk, the volume cannot be restored from them. “Restore files” can still read the active ones "
        "from the other replicas. Take a new snapshot afterwards."
    )
    return [Consequence(Severity.WARN, title, text)] if volume.snapshot_count else []


def _quorum_loss(volume: Volume, brick: str, set_number: int) -> Consequence | None:
    """Return a warning if the brick's set depends on it, usually because another brick is already offline."""
    brick_set = volume.brick_set_of(brick)
    online_now = [member.online is not False for member in brick_set]
    online_afterwards = [member.online is not False and member.name != brick for member in brick_set]
    if len(brick_set) < 2 or brick_set_access(volume, online_afterwards) >= brick_set_access(volume, online_now):
        return None
    return Consequence(
        Severity.CRITICAL,
        _("Set {set} loses quorum without {brick}").format(set=set_number, brick=brick),
        _("Clients get errors for its files. If other bricks of the set are offline, bring them back online first."),
    )


def _heal_consequences(volume: Volume, brick: Brick, new: str, set_number: int) -> list[Consequence]:
    consequences = []
    quorum_loss = _quorum_loss(volume, brick.name, set_number)
    if quorum_loss:
        consequences.append(quorum_loss)
    elif brick.online:
        text = _("The brick is still online. Until the new one is healed, the set has one good replica fewer.")
        consequences.append(
            Consequence(Severity.WARN, _("Set {set} tolerates one failure fewer").format(set=set_number), text)
        )
    if volume.type is VolumeType.DISTRIBUTE:
        return [
            *consequences,
            Consequence(Severity.WARN, _("The brick starts empty: its files must be restored from a backup")),
        ]
    needed_bytes = validation.required_bytes(volume, brick)
    text = _("Up to about {size}.").format(size=format_size(needed_bytes)) if needed_bytes is not None else ""
    title = _("All files of set {set} are copied to {brick}").format(set=set_number, brick=new)
    if not quorum_loss:
        text = f"{text} {_load_note()}".strip()
    return [*consequences, Consequence(Severity.BUSY, title, text)]


def _load_note() -> str:
    return _("Clients keep working; brick and network load is higher.")


def _rename_consequences(backup_path: str) -> list[Consequence]:
    text = _("The renamed directory {name} uses disk space until you remove it.").format(name=backup_path)
    title = _("The existing directory is renamed; nothing is deleted")
    return [Consequence(Severity.INFO, title, text)] if backup_path else []


def _undo_text(backup_path: str) -> str:
    backup_note = " " + _("The previous content is kept as {name}.").format(name=backup_path) if backup_path else ""
    return _("An emptied brick can only get its files back through a heal.") + backup_note


def _build_brick_plan(
    title: str,
    volume: Volume,
    cluster: str,
    steps: Sequence[Step],
    consequences: Sequence[Consequence],
    undo: str,
    cancel: str,
    new_bricks: tuple[BrickSpec, ...] = (),
    effect: str = "",
) -> Plan:
    name = volume.name
    touches = (*volume_resources(volume.name, "bricks", "rebalance"), *brick_resources(new_bricks))
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        cancel_effect_text=cancel,
        effect=effect,
        icon="hard-drive",
    )
