"""The plan that resolves split-brain: back up the losing copies, select the source of each entry, then verify."""

import time
from collections.abc import Iterator, Sequence

from nasclustergui.core.check_args import to_args
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.checks import VolumeStarted, same_volume
from nasclustergui.subsystems.gluster.commands import volume_heal
from nasclustergui.subsystems.gluster.guard.trust import suspect_source_consequences
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    require_started,
    volume_resources,
)
from nasclustergui.subsystems.gluster.self_heal import is_heal_daemon_disabled
from nasclustergui.subsystems.gluster.split_brain import backup, commands
from nasclustergui.subsystems.gluster.split_brain.checks import same_split_brain
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainKind
from nasclustergui.subsystems.gluster.split_brain.policy import Resolution

MAX_ENTRIES_PER_PLAN = 500
BACKUP_BATCH_SIZE = 100  # copies backed up per step


@rebuildable_from_fresh_state
def plan_resolve(
    volume: Volume, decisions: Sequence[Resolution], state: GlusterState, cluster: str, *, back_up_losers: bool = True
) -> Plan:
    """Plan resolving the entries that have a winner. With `back_up_losers`, the losing copies are backed up first.

    Raises InvalidInput if there is nothing to resolve, or too much for one plan.
    """
    resolvable = tuple(decision for decision in decisions if decision.winner is not None)
    _validate(volume, decisions, resolvable)
    name = volume.name
    node = pick_command_node(state)
    overwritten = tuple(
        (decision, copy)
        for decision in resolvable
        if decision.loses_content
        for copy in decision.losers
        if not copy.arbiter
    )
    stamp = time.strftime("%Y-%m-%d_%H-%M-%S", time.localtime(plan_time()))
    backup_dir = f"{backup.BACKUP_DIR}/{name}/{stamp}" if back_up_losers else ""
    steps = list(_backup_steps(volume, overwritten, backup_dir)) if back_up_losers else []
    self_heal_enabled = not is_heal_daemon_disabled(volume)
    # with the self-heal daemon enabled, directories merge automatically once their name conflicts are resolved
    needs_command = [decision for decision in resolvable if not (decision.merges_entries and self_heal_enabled)]
    steps += [_resolve_step(volume, decision, node, follow=not self_heal_enabled) for decision in needs_command]
    if self_heal_enabled:
        steps.append(_heal_step(volume, resolvable, node))
    title = ngettext(
        "Resolve {n} split-brain entry in {volume}", "Resolve {n} split-brain entries in {volume}", len(resolvable)
    )
    title = title.format(n=format_count(len(resolvable)), volume=name)
    winners = {decision.winner.brick for decision in resolvable if decision.winner and not decision.merges_entries}
    consequences = (
        *suspect_source_consequences(brick for brick in volume.bricks if brick.name in winners),
        *_consequences(resolvable, decisions, overwritten, backup_dir, self_heal_enabled=self_heal_enabled),
    )
    undo = _undo_text(overwritten, backup_dir)
    touches = volume_resources(name, "heal")
    seconds = 2.0 + 0.5 * len(needs_command)
    cancel_effect = _(
        "If you cancel, entries that are already resolved stay resolved; the others remain in split-brain."
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=seconds,
        cancel_effect_text=cancel_effect,
        icon="git-compare",
    )


def _validate(volume: Volume, decisions: Sequence[Resolution], resolvable: Sequence[Resolution]) -> None:
    require_started(volume)
    if not resolvable:
        reasons = dict.fromkeys(
            f"{decision.entry.display_path}: {decision.unresolved_reason}" for decision in decisions
        )
        text = _("None of the selected entries can be resolved this way.") if decisions else _("No entry is selected.")
        raise InvalidInput(text, hint=" ".join(list(reasons)[:3]), details="\n".join(reasons))
    if len(resolvable) > MAX_ENTRIES_PER_PLAN:
        text = _("{n} entries are too many for one plan.").format(n=format_count(len(resolvable)))
        raise InvalidInput(text, hint=_("Select at most {n} at a time.").format(n=format_count(MAX_ENTRIES_PER_PLAN)))


def _backup_steps(
    volume: Volume, overwritten: Sequence[tuple[Resolution, BrickCopy]], backup_dir: str
) -> Iterator[Step]:
    paths = {brick.name: brick.path for brick in volume.bricks}
    for brick, pairs in group_by_key((copy.brick, (decision.entry, copy)) for decision, copy in overwritten).items():
        for start in range(0, len(pairs), BACKUP_BATCH_SIZE):
            batch = pairs[start : start + BACKUP_BATCH_SIZE]
            destination = f"{backup_dir}/{paths[brick].strip('/').replace('/', '-')}"
            title = ngettext("Back up {n} losing copy on {node}", "Back up {n} losing copies on {node}", len(batch))
            copies = [copy for _entry, copy in batch]
            node = copies[0].node
            title = title.format(n=format_count(len(batch)), node=node)
            command = backup.backup_command(paths[brick], destination, copies)
            text = _("The backup can be deleted")
            yield gluster_step(
                title,
                node,
                command,
                preconditions=[same_split_brain(volume, [entry for entry, _copy in batch])],
                undo_text=text,
                export_success_marker="kept in",
            )


def _resolve_step(volume: Volume, decision: Resolution, node: str, *, follow: bool) -> Step:
    """Return the step that resolves one entry. With `follow` it verifies the result, as there is no final
    heal step.
    """
    entry = decision.entry
    winner = decision.winner
    assert winner is not None
    title = _("{path}: keep the copy on {node}")
    undo_text = _("Restore the metadata manually")
    risk = Risk.CAUTION
    if decision.merges_entries:
        title = _("Merge the entries of {path}")
        undo_text = _("Nothing is lost")
    elif decision.loses_content:
        undo_text = _("Cannot be undone")
        risk = Risk.DESTRUCTIVE
    title = title.format(path=entry.display_path, node=winner.node or winner.brick)
    command = commands.resolve_command(volume.name, winner.brick, entry.heal_id)
    background_task = WaitFor.SPLIT_BRAIN_RESOLVED if follow else ""
    return gluster_step(
        title,
        node,
        command,
        preconditions=[same_split_brain(volume, [entry])],
        driver_args={"winner": winner.brick},
        undo_text=undo_text,
        risk=risk,
        background_task=background_task,
        export_success_marker="",
    )


def _heal_step(volume: Volume, resolvable: Sequence[Resolution], node: str) -> Step:
    title = _("Heal {volume} and compare the copies").format(volume=volume.name)
    command = volume_heal(volume.name)
    follow = WaitFor.COPIES_IDENTICAL
    args = to_args(same_split_brain(volume, [decision.entry for decision in resolvable]))
    text = _("Nothing to undo")
    return gluster_step(
        title,
        node,
        command,
        preconditions=[same_volume(volume), VolumeStarted(volume.name)],
        driver_args=args,
        undo_text=text,
        background_task=follow,
        export_success_marker="successful",
    )


def _consequences(
    resolvable: Sequence[Resolution],
    decisions: Sequence[Resolution],
    overwritten: Sequence[tuple[Resolution, BrickCopy]],
    backup_dir: str,
    self_heal_enabled: bool,
) -> Iterator[Consequence]:
    if overwritten:
        yield _overwrite_consequence(overwritten, backup_dir)
    if metadata := [
        decision
        for decision in resolvable
        if decision.entry.kind
        in (SplitBrainKind.METADATA, SplitBrainKind.ENTRY_AND_METADATA, SplitBrainKind.DATA_AND_METADATA)
    ]:
        title = ngettext(
            "{n} entry gets the owner and permissions of the winning copy",
            "{n} entries get the owner and permissions of the winning copies",
            len(metadata),
        )
        yield Consequence(Severity.WARN, title.format(n=format_count(len(metadata))), _metadata_changes(metadata))
    if any(decision.merges_entries for decision in resolvable):
        text = _(
            "An entry that is missing from one copy is restored to all, so a file that was deleted there reappears."
        )
        yield Consequence(Severity.WARN, _("Directories keep the entries of all copies"), text)
    if unresolved := [decision for decision in decisions if decision.winner is None]:
        title = ngettext(
            "{n} selected entry remains in split-brain", "{n} selected entries remain in split-brain", len(unresolved)
        )
        reasons = "\n".join(
            f"{decision.entry.display_path}: {decision.unresolved_reason}" for decision in unresolved[:5]
        ) + ("\n…" if len(unresolved) > 5 else "")
        yield Consequence(Severity.WARN, title.format(n=format_count(len(unresolved))), reasons)
    if not self_heal_enabled and any(decision.entry.kind is SplitBrainKind.GFID for decision in resolvable):
        text = _("After a GFID mismatch, the losing copies remain empty until they are healed.")
        yield Consequence(Severity.WARN, _("The volume's self-heal daemon is disabled"), text)
    text = _("Before each step, the copies are compared with what is displayed now. The plan stops if one has changed.")
    yield Consequence(Severity.INFO, _("Clients can read and write these entries again afterwards"), text)


def _overwrite_consequence(overwritten: Sequence[tuple[Resolution, BrickCopy]], backup_dir: str) -> Consequence:
    copies = [copy for _decision, copy in overwritten]
    title = ngettext("{n} losing copy is overwritten, {size}", "{n} losing copies are overwritten, {size}", len(copies))
    shown = title.format(n=format_count(len(copies)), size=format_size(backup.required_bytes(copies)))
    directories = sum(copy.type is FileType.DIRECTORY for copy in copies)
    parts = []
    if directories:
        text = ngettext(
            "{n} of them is a directory, including its contents.",
            "{n} of them are directories, including their contents.",
            directories,
        )
        parts.append(text.format(n=format_count(directories)))
    backup_text = _("The losing copies are first backed up to {folder} on their nodes.").format(folder=backup_dir)
    parts.append(backup_text if backup_dir else _("The overwritten copies are permanently lost: no backup is made."))
    return Consequence(Severity.CRITICAL, shown, " ".join(parts))


def _metadata_changes(decisions: Sequence[Resolution]) -> str:
    """List the owners and permissions that will be overwritten, so that they can be restored."""
    lines = [
        _("{path}: {old} on {node} becomes {new}").format(
            path=decision.entry.display_path,
            node=copy.node or copy.brick,
            old=format_permissions(copy),
            new=format_permissions(decision.winner),
        )
        for decision in decisions
        for copy in decision.losers
        if decision.winner and format_permissions(copy) != format_permissions(decision.winner)
    ]
    return "\n".join(lines[:8]) + ("\n…" if len(lines) > 8 else "")


def format_permissions(copy: BrickCopy) -> str:
    """Format a copy's mode and owner, e.g. "0644 root:www-data"."""
    return f"{copy.mode:04o} {copy.owner}:{copy.group}"


def _undo_text(overwritten: Sequence[tuple[Resolution, BrickCopy]], backup_dir: str) -> str:
    if not overwritten:
        return _("Restore the owners and permissions listed above.")
    if not backup_dir:
        return _("This cannot be undone: the losing copies are overwritten.")
    return _(
        "Copy a file from the backup in {folder} back through a client mount. "
        "The LIST file there contains the original paths."
    ).format(folder=backup_dir)
