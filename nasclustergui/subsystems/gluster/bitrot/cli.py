"""The command `gluster volume bitrot`."""

from argparse import Namespace
from collections.abc import Sequence
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_count, short_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.bitrot import plans
from nasclustergui.subsystems.gluster.bitrot.copies import read_copies
from nasclustergui.subsystems.gluster.bitrot.heal import plan_heal_corrupted
from nasclustergui.subsystems.gluster.bitrot.model import OPTION_AND_DEFAULT_BY_SETTING, ScrubStatus
from nasclustergui.subsystems.gluster.bitrot.read import current_settings, is_paused, read_scrub_status
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.model import GlusterState, Volume


def run(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    if options.words == ["scrub", "status"]:
        return _print_status(run_query(session, read_scrub_status, volume), volume, options)
    return run_plan_command(
        session, _build_plan(session, volume, state, words=options.words, ensure=options.ensure), options
    )


def _build_plan(session: Session, volume: Volume, state: GlusterState, words: Sequence[str], ensure: bool) -> Plan:
    """Build the plan for a subcommand. With `ensure` (`--ensure`), one that changes nothing raises AlreadyInEffect."""
    cluster = session.profile.name
    match list(words):
        case ["enable" | "disable" as word]:
            return (plans.plan_enable if word == "enable" else plans.plan_disable)(volume, state, cluster)
        case ["scrub", ("pause" | "resume") as action] if ensure and is_paused(volume) == (action == "pause"):
            message = (
                _("The scrubber on {volume} is already paused.")
                if is_paused(volume)
                else _("The scrubber on {volume} is not paused.")
            )
            raise AlreadyInEffect(message.format(volume=volume.name))
        case ["scrub", action]:
            return plans.plan_scrub(volume, action, state, cluster)
        case [option, value] if option in OPTION_AND_DEFAULT_BY_SETTING:
            # Without --ensure, an unchanged value is set again: an empty `current` makes it look like a change.
            current = current_settings(volume) if ensure or current_settings(volume)[option] != value else {}
            return plans.plan_settings(volume, {option: value}, current, state, cluster)
        case ["heal", *paths]:
            return _plan_heal(session, volume, state, paths)
    text = _("“{arguments}” is not a bitrot subcommand.").format(arguments=" ".join(words))
    raise InvalidInput(text, hint="gluster volume bitrot NAME scrub status")


def _plan_heal(session: Session, volume: Volume, state: GlusterState, paths: Sequence[str]) -> Plan:
    scrub = run_query(session, read_scrub_status, volume)
    files = [file for file in (scrub.corrupted_files if scrub is not None else ()) if not paths or file.path in paths]
    if unknown := set(paths) - {file.path for file in files}:
        text = _("Not marked as corrupted: {paths}.").format(paths=", ".join(sorted(unknown)))
        hint = _("See: gluster volume bitrot {volume} scrub status").format(volume=volume.name)
        raise InvalidInput(text, hint=hint)
    copies = {file.key: run_query(session, read_copies, volume, file.brick, file.gfid) for file in files}
    return plan_heal_corrupted(volume, files, copies, state, session.profile.name)


def _print_status(scrub: ScrubStatus | None, volume: Volume, options: Namespace) -> Exit:
    if options.json:
        print_json(_status_json(scrub))
        return Exit.OK
    if scrub is None:
        print_line(_("Bitrot detection is disabled on {volume}.").format(volume=volume.name))
        return Exit.OK
    state = _("running") if scrub.running else _("idle")
    if scrub.paused:
        state = _("paused")
    print_line(
        _("Scrubber: {state}, {frequency}, {throttle}").format(
            state=state, frequency=scrub.frequency, throttle=scrub.throttle
        )
    )
    headers = (_("Node"), _("Scrubbed"), _("Skipped"), _("Corrupted"), _("Last run ended"))
    rows = [
        (
            node.node,
            format_count(node.scrubbed_count),
            format_count(node.skipped_count),
            format_count(node.error_count),
            short_time(node.last_run_at),
        )
        for node in scrub.nodes
    ]
    print_table([headers, *rows])
    for file in scrub.corrupted_files:
        print_line(_("Corrupted: {file} on {brick}").format(file=file.display_name, brick=file.brick))
    return Exit.OK


def _status_json(scrub: ScrubStatus | None) -> dict[str, Any]:
    if scrub is None:
        return {"enabled": False, "corrupted": []}
    return {
        "enabled": True,
        **pick_by_json_names(scrub, "running paused frequency throttle"),
        "nodes": [
            pick_by_json_names(node, "node scrubbed skipped errors") | {"last": node.last_run_at}
            for node in scrub.nodes
        ],
        "corrupted": [pick_by_json_names(file, "path gfid brick") for file in scrub.corrupted_files],
    }
