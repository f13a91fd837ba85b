"""The `gluster volume split-brain` commands."""

from argparse import Namespace
from collections.abc import Sequence
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Volume
from nasclustergui.subsystems.gluster.split_brain import backup, compare
from nasclustergui.subsystems.gluster.split_brain.contents import read_checksums
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, SplitBrainEntry, SplitBrainList
from nasclustergui.subsystems.gluster.split_brain.plans import plan_resolve
from nasclustergui.subsystems.gluster.split_brain.policy import Resolution, ResolutionPolicy, decide_all, losers_by_node
from nasclustergui.subsystems.gluster.split_brain.read import can_have_split_brain, read_split_brains


def run(session: Session, options: Namespace) -> Exit:
    if options.operation == "list" and options.paths:
        raise InvalidInput(
            _("“list” takes no paths: it lists all entries."), hint=_("Use “show” for individual entries.")
        )
    state, volume = read_pool_and_volume(session, options)
    # a stopped volume must not be reported as free of split-brain
    if volume.type in REPLICATED_TYPES and not can_have_split_brain(volume):
        text = _("Volume {name} is not started, so it cannot be checked for split-brain.")
        raise InvalidInput(text.format(name=volume.name), hint=_("Start the volume first."))
    split_brains = run_query(session, read_split_brains, volume)
    for brick, reason in split_brains.unreadable_bricks.items():
        print_stderr(_("Could not read {brick}: {reason}").format(brick=brick, reason=reason))
    if split_brains.is_truncated:
        print_stderr(_("Details are read only for the first {n} entries.").format(n=len(split_brains.entries)))
    if options.operation == "list":
        return _print_list(split_brains, options)
    if options.operation == "show":
        return _print_details(session, volume, split_brains, options)
    decisions = decisions_from_options(volume, split_brains, options)
    back_up = not options.no_keep
    if back_up:
        _require_backup_space(session, decisions)
    return run_plan_command(
        session, plan_resolve(volume, decisions, state, session.profile.name, back_up_losers=back_up), options
    )


def decisions_from_options(volume: Volume, split_brains: SplitBrainList, options: Namespace) -> tuple[Resolution, ...]:
    """Apply the policy given in the options to the selected entries. Raises InvalidInput."""
    if not options.policy:
        text = _("Specify which copy wins: --policy bigger-file, latest-mtime, or source-brick with --brick.")
        raise InvalidInput(text, field="policy")
    policy = ResolutionPolicy(options.policy)
    if (policy is ResolutionPolicy.SOURCE_BRICK) != bool(options.brick):
        raise InvalidInput(_("--brick and --policy source-brick must be used together."), field="brick")
    names = [brick.name for brick in volume.bricks]
    source = volume.resolve_brick_name(options.brick)
    if source and source not in names:
        text = _("{brick} is not a brick of {volume}.").format(brick=options.brick, volume=volume.name)
        raise InvalidInput(text, field="brick", hint=_("Available: {names}.").format(names=", ".join(names)))
    if options.all == bool(options.paths):
        raise InvalidInput(_("Specify the entries to resolve, or use --all."), field="paths")
    entries = split_brains.entries if options.all else find_entries(split_brains, options.paths)
    decisions = decide_all(entries, policy, source)
    for decision in decisions:
        if decision.unresolved_reason:
            print_stderr(
                _("{path} remains in split-brain: {reason}").format(
                    path=decision.entry.display_path, reason=decision.unresolved_reason
                )
            )
    return decisions


def find_entry(split_brains: SplitBrainList, path: str) -> SplitBrainEntry:
    """Find an entry by its raw or displayed path, or by its GFID. Raises InvalidInput."""
    absolute_path = "/" + path.lstrip("/")
    candidates = (path, absolute_path)
    for entry in split_brains.entries:
        if entry.path in candidates or entry.display_path in candidates or entry.heal_id == path:
            return entry
    if split_brains.may_omit(absolute_path):
        text = _("It is unknown whether {path} is in split-brain, because not all entries were read.").format(path=path)
        hint = _("Make sure that all bricks are online, and resolve the listed entries first.")
        raise InvalidInput(text, field="paths", hint=hint)
    text = _("{path} is not in split-brain.").format(path=path)
    raise InvalidInput(text, field="paths", hint=_("Use “list” to see the entries in split-brain."))


def find_entries(split_brains: SplitBrainList, paths: Sequence[str]) -> list[SplitBrainEntry]:
    """Find the entries for these paths or GFIDs, without duplicates. Raises InvalidInput."""
    return list({entry.heal_id: entry for entry in (find_entry(split_brains, path) for path in paths)}.values())


def _print_list(split_brains: SplitBrainList, options: Namespace) -> Exit:
    if not options.json:
        print_line(compare.summary_text(split_brains))
        if not split_brains.entries:
            return Exit.OK
    # "unread" is the JSON name of `unreadable_bricks`, and "estimated" that of `from_indexes_only`.
    data = pick_by_json_names(split_brains, "volume total unread estimated") | {
        "entries": [_entry_json(entry) for entry in split_brains.entries]
    }
    headers = (_("Path"), _("Split-brain"), _("Differs in"), _("Set"))
    described = (
        (entry, compare.kind_label(entry.kind), ", ".join(compare.differing_labels(entry)))
        for entry in split_brains.entries
    )
    rows = [(e.display_path, kind, differing, str(e.set_number)) for e, kind, differing in described]
    return print_result(options, data, [headers, *rows])


def _print_details(session: Session, volume: Volume, split_brains: SplitBrainList, options: Namespace) -> Exit:
    if not options.paths:
        raise InvalidInput(_("Specify the entries to show."), field="paths")
    entries = find_entries(split_brains, options.paths)
    with_checksums = options.checksums
    checksums = {
        entry.heal_id: run_query(session, read_checksums, volume, entry) if with_checksums else None
        for entry in entries
    }
    if options.json:
        print_json([_entry_json(entry) | {"sha256": checksums[entry.heal_id]} for entry in entries])
        return Exit.OK
    for entry in entries:
        print_line(entry.display_path)
        print_line("  " + compare.kind_description(entry))
        headers = ("", *(copy.brick for copy in entry.copies), "")
        differs = {True: _("differs"), False: ""}
        comparison = compare.comparison_rows(entry, checksums[entry.heal_id])
        print_table([headers, *((line.label, *line.values, differs[line.differs]) for line in comparison)])
        for copy in entry.copies:
            if copy.read_error:
                print_line(f"  {copy.brick}: {copy.read_error}")
    return Exit.OK


def _require_backup_space(session: Session, decisions: Sequence[Resolution]) -> None:
    losing = losers_by_node(decisions)
    space_by_node = run_query(session, backup.read_backup_space, tuple(losing))
    for node, copies in losing.items():
        if not backup.has_enough_space(space_by_node[node], copies):
            text = _("There is not enough disk space on {node} to back up the losing copies.").format(node=node)
            hint = _("Free up space in {folder}, or skip the backup with --no-keep.").format(folder=backup.BACKUP_DIR)
            raise InvalidInput(text, hint=hint)


def _entry_json(entry: SplitBrainEntry) -> dict[str, Any]:
    details = {
        "set": entry.set_number,
        "names": entry.bricks_lacking_name,
        "copies": [_copy_json(copy) for copy in entry.copies],
    }
    return {"path": entry.path, "shown": entry.display_path, **pick_by_json_names(entry, "item kind"), **details}


def _copy_json(copy: BrickCopy) -> dict[str, Any]:
    if not copy.exists:
        return {"brick": copy.brick, "there": False, "problem": copy.read_error}
    return {
        "brick": copy.brick,
        "there": copy.exists,
        **pick_by_json_names(copy, "gfid type owner group"),
        "size": None if copy.arbiter else copy.size,
        "mode": f"{copy.mode:04o}",
        "mtime_ns": copy.mtime_ns,
        "ctime_ns": copy.ctime_ns,
        "atime_ns": copy.atime_ns,
        "blames": {brick: [p.data, p.metadata, p.entry] for brick, p in copy.blames.items()},
    }
