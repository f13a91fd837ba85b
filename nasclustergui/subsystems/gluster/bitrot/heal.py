"""Verify the copies of a file on their nodes, and plan the repair of corrupted copies from good ones.

`export_success_marker=""` means that a plan exported as a shell script checks only the exit status.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity, CorruptedFile, FileCopy
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, pick_command_node, volume_resources
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel, shell_command
from nasclustergui.subsystems.gluster.step_conditions import Require, WaitFor, all_of

READ_TIMEOUT = 1800.0  # seconds; the entire file is read
MAX_LISTED_FILES = 6  # files that a plan describes individually

# Prints one line: "missing", or "marked|plain SIZE SHA256 SIGNATURE" (the attribute in hex, "-" if there is none).
INSPECT_SCRIPT = """brick=$1 gfid=$2
[ -d "$brick/.glusterfs" ] || { echo "there is no brick at $brick" >&2; exit 2; }
rest=${gfid#??}
file=$brick/.glusterfs/${gfid%"$rest"}/${rest%"${rest#??}"}/$gfid
[ -f "$file" ] || { echo missing; exit 0; }
mark=plain
getfattr -n trusted.bit-rot.bad-file "$file" >/dev/null 2>&1 && mark=marked
signature=$(getfattr --absolute-names -e hex -n trusted.bit-rot.signature "$file" 2>/dev/null | sed -n 's/^.*=0x//p')
size=$(stat -c %s "$file") || exit 3
sum=$(sha256sum < "$file") || exit 4
echo "$mark $size ${sum%% *} ${signature:--}" """


def parse_copy(brick: str, result: Result) -> FileCopy:
    """Parse the output of `INSPECT_SCRIPT`. Raises UnexpectedOutput if it is incomplete."""
    fields = result.stdout.split()
    if result.status == 0 and fields == ["missing"]:
        return FileCopy(brick, CopyIntegrity.MISSING)
    if result.status or len(fields) != 4 or fields[0] not in ("marked", "plain") or not fields[1].isdigit():
        text = _("{brick}: cannot read the copy").format(brick=brick)
        raise UnexpectedOutput(text, details=result.stdout + result.stderr)
    mark, size, checksum, signature = fields
    signed = parse_signature(signature)
    integrity = CopyIntegrity.UNSIGNED
    if mark == "marked" or (signed and signed != checksum):
        integrity = CopyIntegrity.CORRUPT
    elif signed:
        integrity = CopyIntegrity.VERIFIED
    return FileCopy(brick=brick, integrity=integrity, size=int(size), checksum=checksum, signed_checksum=signed)


def parse_signature(signature: str) -> str:
    """Extract the SHA-256 from `trusted.bit-rot.signature`: one byte type, eight bytes version, then the hash
    (as of GlusterFS 10.3).
    """
    return signature[18:] if len(signature) == 2 * (1 + 8 + 32) and signature.startswith("01") else ""


def read_copies(pool: Pool, volume: Volume, brick: str, gfid: str, job: Job) -> tuple[FileCopy, ...]:
    """Inspect the file on all bricks of the set in parallel, in brick order.

    Arbiters hold no content and are skipped.
    """
    data_bricks = [other for other in volume.brick_set_of(brick) if not other.arbiter]

    def inspect_copy(member: Brick) -> FileCopy:
        command = shell_command(INSPECT_SCRIPT, member.path, gfid, timeout=READ_TIMEOUT)
        return parse_copy(member.name, pool.run_on_node(member.node, command, job))

    copies, errors = query_in_parallel([brick for brick in data_bricks if brick.node], inspect_copy)
    not_in_profile = _("its node is not in the profile")
    return tuple(
        copies.get(brick) or FileCopy(brick.name, CopyIntegrity.UNKNOWN, error=errors.get(brick, not_in_profile))
        for brick in data_bricks
    )


def heal_blocking_reason(volume: Volume, brick: str, copies: Sequence[FileCopy]) -> str:
    """Return why the copy on this brick must not be removed, or "" if it can be healed from the other copies."""
    corrupted_copy = next((copy for copy in copies if copy.brick == brick), None)
    others = [copy for copy in copies if copy.brick != brick]
    if corrupted_copy is None or corrupted_copy.integrity is not CopyIntegrity.CORRUPT:
        return _("The copy on {brick} is not marked as corrupted.").format(brick=brick)
    if volume.type is VolumeType.DISTRIBUTE or not others:
        return _("This is the only copy: the volume has no redundancy. Restore the file from a backup.")
    if unknown := [copy.brick for copy in others if copy.integrity is CopyIntegrity.UNKNOWN]:
        return _("Some copies cannot be checked: {bricks}.").format(bricks=", ".join(unknown))
    if volume.disperse:
        needed = volume.disperse - volume.redundancy
        good_count = sum(copy.integrity is CopyIntegrity.VERIFIED for copy in others)
        text = _(
            "Only {good} other fragments of the file are verified as good; {needed} are needed to rebuild this one."
        )
        return "" if good_count >= needed else text.format(good=good_count, needed=needed)
    corrupted_bricks = [copy.brick for copy in others if copy.integrity is CopyIntegrity.CORRUPT]
    usable = [copy for copy in others if copy.integrity in (CopyIntegrity.VERIFIED, CopyIntegrity.UNSIGNED)]
    if not usable:
        return _("No other copy is good: {bricks}.").format(bricks=", ".join(corrupted_bricks) or _("none exists"))
    if len({copy.checksum for copy in usable}) > 1:
        text = _("The other copies differ from each other, so gluster could heal from the wrong one ({copies}).")
        return text.format(copies="; ".join(f"{copy.brick}: {integrity_text(copy)}" for copy in usable))
    # A copy is trusted if it is signed, matches the corrupted copy's signature, or agrees with a second copy.
    if (
        len(usable) > 1
        or usable[0].integrity is CopyIntegrity.VERIFIED
        or usable[0].checksum == corrupted_copy.signed_checksum
    ):
        return ""
    return _("The other copy cannot be verified: it was never signed, and there is no second copy that matches it.")


def integrity_text(copy: FileCopy) -> str:
    return {
        CopyIntegrity.VERIFIED: _("good, matches its signature"),
        CopyIntegrity.UNSIGNED: _("not signed"),
        CopyIntegrity.CORRUPT: _("corrupted"),
        CopyIntegrity.MISSING: _("missing"),
        CopyIntegrity.UNKNOWN: _("unknown"),
    }[copy.integrity]


# Removes a copy and all its hard links so that self-heal recreates it. Fails unless the copy is marked as corrupted.
REMOVE_SCRIPT = r"""set -e
brick=$1 gfid=$2 path=$3
rest=${gfid#??}
handle=$brick/.glusterfs/${gfid%"$rest"}/${rest%"${rest#??}"}/$gfid
getfattr -n trusted.bit-rot.bad-file "$handle" >/dev/null
[ "$(stat -c %d:%i "$handle")" = "$(stat -c %d:%i "$brick$path")" ]
rm -- "$brick$path"
if [ "$(stat -c %h "$handle")" -gt 1 ]; then
    find "$brick" -xdev -path "$brick/.glusterfs" -prune -o -samefile "$handle" -exec rm -- {} +
fi
rm -- "$handle" """

# A lookup through the volume makes gluster notice the missing copy and drops the file from the scrubber's list. All
# hard links, as found on a good brick, are looked up, because only those that were looked up are restored.
LOOKUP_SCRIPT = r"""set -e
volume=$1 brick=$2 gfid=$3 path=$4
rest=${gfid#??}
handle=$brick/.glusterfs/${gfid%"$rest"}/${rest%"${rest#??}"}/$gfid
point=$(mktemp -d)
mount -t glusterfs "localhost:/$volume" "$point"
status=0
if [ "$(stat -c %h "$handle")" -gt 2 ]; then
    find "$brick" -xdev -path "$brick/.glusterfs" -prune -o -samefile "$handle" -printf './%P\0' |
        (cd "$point" && xargs -0 stat -- >/dev/null) || status=1
else
    stat -- "$point$path" >/dev/null || status=1
fi
umount "$point" || umount -l "$point"
rmdir "$point"
exit $status"""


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
    command = shell_command(REMOVE_SCRIPT, brick.path, file.gfid, file.path)
    precondition = all_of(Require.VOLUME_STARTED, Require.VOLUME_UUID_UNCHANGED, Require.GOOD_COPIES_VERIFIED)
    args = {"volume": volume.name, "id": volume.uuid, "brick": file.brick, "gfid": file.gfid, "path": file.path}
    yield gluster_step(
        title,
        brick.node,
        command,
        precondition,
        driver_args=args,
        undo_text=_("Cannot be undone"),
        risk=risk,
        export_success_marker="",
    )
    good_copies = {copy.brick for copy in copies if copy.integrity in (CopyIntegrity.VERIFIED, CopyIntegrity.UNSIGNED)}
    brick = next(brick for brick in volume.bricks if brick.name in good_copies and brick.node)
    title = _("Look up {file} through volume {volume}").format(**placeholders)
    args = {"volume": volume.name}
    command = shell_command(LOOKUP_SCRIPT, volume.name, brick.path, file.gfid, file.path, timeout=600.0)
    yield gluster_step(
        title,
        brick.node,
        command,
        precondition=Require.VOLUME_STARTED,
        driver_args=args,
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
        precondition=Require.VOLUME_STARTED,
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
