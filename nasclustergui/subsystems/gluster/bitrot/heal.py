"""Plan the repair of corrupted copies from good ones.

`export_success_marker=""` means that a plan exported as a shell script checks only the exit status.
"""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.bitrot.checks import GoodCopiesVerified
from nasclustergui.subsystems.gluster.bitrot.copies import heal_blocking_reason, integrity_text
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity, CorruptedFile, FileCopy
from nasclustergui.subsystems.gluster.checks import VolumeStarted, same_started_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, pick_command_node, volume_resources

MAX_LISTED_FILES = 6  # files that a plan describes individually


REMOVE_SCRIPT = load_script("gluster", "bitrot_remove_copy.sh")

LOOKUP_SCRIPT = load_script("gluster", "bitrot_lookup.sh")


@rebuildable_from_fresh_state
def plan_heal_corrupted(
    volume: Volume,
    corrupted_files: Sequence[CorruptedFile],
    copies: Mapping[str, Sequence[FileCopy]],
    state: GlusterState,
    cluster: str,
) -> Plan:
    """Plan the repair of corrupted files in one volume.

    `copies` maps "gfid@brick" to the result of `read_copies`.
    Raises InvalidInput if a file has no verified good copy or its path is unknown.
    """
    if not corrupted_files:
        raise InvalidInput(_("No file is marked as corrupted."))
    name = volume.name
    n = len(corrupted_files)
    if volume.status is not VolumeStatus.STARTED:
        raise InvalidInput(_("Volume {volume} is not started.").format(volume=name))
    names = {brick.name for file in corrupted_files for brick in volume.brick_set_of(file.brick)}
    if down := [brick.name for brick in volume.bricks if brick.name in names and brick.online is False]:
        text = _("Bricks in the set are offline: {bricks}.").format(bricks=", ".join(down))
        raise InvalidInput(
            text, hint=_("Nothing is removed while a copy is unavailable. Bring the bricks back online first.")
        )
    steps = [step for file in corrupted_files for step in _repair_steps(volume, file, copies.get(file.key, ()))]
    steps.append(_heal_step(volume, corrupted_files, state))
    title = ngettext("Heal {n} corrupted file in {volume}", "Heal {n} corrupted files in {volume}", n)
    title = title.format(n=n, volume=name)
    consequences = _consequences(corrupted_files, copies)
    touches = volume_resources(name, "heal")
    undo_text = _("The removed copies were corrupted and cannot be restored.")
    cancel = _("If you cancel, copies that were already removed are rebuilt by the next heal.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo_text,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=10.0 + 2.0 * n,
        cancel_effect_text=cancel,
        icon="heart-pulse",
    )


def _repair_steps(volume: Volume, file: CorruptedFile, copies: Sequence[FileCopy]) -> Iterator[Step]:
    """Yield steps that remove the copy and trigger a lookup. Raises InvalidInput if the file could be lost."""
    brick = next((brick for brick in volume.bricks if brick.name == file.brick and brick.node), None)
    placeholders = {"file": file.display_name, "brick": file.brick, "volume": volume.name}
    if brick is None:
        text = _("{brick} is not on a node in this profile.").format(**placeholders)
        raise InvalidInput(text, hint=_("Add its node to the profile."))
    if not file.path:
        text = _("The path of {file} on {brick} is unknown.").format(**placeholders)
        raise InvalidInput(text, hint=_("Without the path, the heal cannot be verified."))
    if reason := heal_blocking_reason(volume, file.brick, copies):
        text = _("Cannot remove {file} from {brick}. {reason}").format(reason=reason, **placeholders)
        raise InvalidInput(text, hint=_("Nothing has been changed."))
    title = _("Remove the corrupted copy of {file} from {brick}").format(**placeholders)
    risk = Risk.DESTRUCTIVE
    command = shell(REMOVE_SCRIPT, brick.path, file.gfid, file.path)
    preconditions = [*same_started_volume(volume), GoodCopiesVerified(volume.name, file.brick, file.gfid)]
    yield gluster_step(
        title,
        brick.node,
        command,
        preconditions,
        driver_args={"path": file.path},
        undo_text=_("Cannot be undone"),
        risk=risk,
        export_success_marker="",
    )
    good_copies = {copy.brick for copy in copies if copy.integrity in (CopyIntegrity.VERIFIED, CopyIntegrity.UNSIGNED)}
    brick = next(brick for brick in volume.bricks if brick.name in good_copies and brick.node)
    title = _("Look up {file} through volume {volume}").format(**placeholders)
    command = shell(LOOKUP_SCRIPT, volume.name, brick.path, file.gfid, file.path, timeout=600.0)
    yield gluster_step(
        title,
        brick.node,
        command,
        preconditions=[VolumeStarted(volume.name)],
        undo_text=_("Nothing to undo"),
        export_success_marker="",
    )


def _heal_step(volume: Volume, corrupted_files: Sequence[CorruptedFile], state: GlusterState) -> Step:
    title = _("Heal {volume}").format(volume=volume.name)
    command = commands.volume_heal(volume.name)
    args = {"volume": volume.name, "files": "\n".join(file.key for file in corrupted_files)}
    node = pick_command_node(state)
    text = _("Nothing to undo")
    background_task = WaitFor.BITROT_HEALED
    return gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeStarted(volume.name)],
        driver_args=args,
        undo_text=text,
        background_task=background_task,
        export_success_marker="",
    )


def _consequences(
    corrupted_files: Sequence[CorruptedFile], copies: Mapping[str, Sequence[FileCopy]]
) -> tuple[Consequence, ...]:
    title = _("The corrupted copies are deleted from their bricks, including all hard links")
    text = _(
        "Each copy is checked again first. It is only deleted if it is still marked as corrupted and a "
        "verified good copy exists."
    )
    consequences = [Consequence(Severity.WARN, title, text)]
    for file in corrupted_files[:MAX_LISTED_FILES]:
        others = [copy for copy in copies.get(file.key, ()) if copy.brick != file.brick]
        text = "; ".join(f"{copy.brick}: {integrity_text(copy)}" for copy in others)
        title = _("{file}: corrupted on {brick}").format(file=file.path, brick=file.brick)
        consequences.append(Consequence(Severity.INFO, title, text))
    if unlisted := len(corrupted_files[MAX_LISTED_FILES:]):
        text = ngettext("and {n} more file", "and {n} more files", unlisted)
        consequences.append(Consequence(Severity.INFO, text.format(n=unlisted)))
    consequences.append(Consequence(Severity.OK, _("Clients keep reading and writing the files using the good copies")))
    return tuple(consequences)
