"""The `gluster volume remove-brick` command."""

from argparse import Namespace
from dataclasses import dataclass, replace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, format_count, format_duration, format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.bricks import plans
from nasclustergui.subsystems.gluster.bricks.only_copy import PendingHeals, read_pending_heals
from nasclustergui.subsystems.gluster.bricks.removal import find_remove_brick_task, migration_summary
from nasclustergui.subsystems.gluster.bricks.replica_plans import plan_reduce_replicas
from nasclustergui.subsystems.gluster.cli.pool import (
    raise_if_brick_change_already_applied,
    read_pool_and_volume,
    run_query,
)
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.rebalance.not_moved import explain_not_moved

ACTIONS = ("start", "status", "stop", "commit", "force")


@dataclass(frozen=True)
class RemoveBrickArguments:
    """The parsed arguments of remove-brick. `replica` is 0 and `action` is "" if they are omitted."""

    bricks: tuple[str, ...]
    replica: int = 0
    action: str = ""


def parse_arguments(arguments: list[str]) -> RemoveBrickArguments:
    """Parse `[replica N] BRICK… [start|status|stop|commit|force]`. Raises InvalidInput."""
    rest = list(arguments)
    action = rest.pop() if rest and rest[-1] in ACTIONS else ""
    replica = 0
    if rest[:1] == ["replica"]:
        if len(rest) < 2 or not (rest[1].isascii() and rest[1].isdigit() and len(rest[1]) < 5 and int(rest[1])):
            raise InvalidInput(_("“replica” must be followed by the new replica count."), field="replica")
        replica = int(rest[1])
        rest = rest[2:]
    for argument in rest:
        if ":/" not in argument:
            hint = _("The bricks (NODE:/PATH) can be followed by start, status, stop, commit or force.")
            raise InvalidInput(_("Unexpected argument “{word}”.").format(word=printable(argument)), hint=hint)
    return RemoveBrickArguments(tuple(rest), replica, action)


def remove(session: Session, options: Namespace) -> Exit:
    arguments = parse_arguments(options.words)
    state, volume = read_pool_and_volume(session, options)
    arguments = replace(arguments, bricks=tuple(map(volume.resolve_brick_name, arguments.bricks)))
    if arguments.action == "status":
        return _print_status(session, volume, options)
    if arguments.action in ("", "start", "force"):
        # With --ensure, there is nothing to do if the bricks are already gone.
        raise_if_brick_change_already_applied(options, volume, to_remove=arguments.bricks)
    pending = None
    if arguments.replica:
        print_stderr(_("Comparing the pending heals on all bricks…"))
        pending = run_query(session, read_pending_heals, volume)
    return run_plan_command(
        session,
        plan_from_arguments(state, volume, arguments, cluster=session.profile.name, options=options, pending=pending),
        options,
    )


def plan_from_arguments(
    state: GlusterState,
    volume: Volume,
    arguments: RemoveBrickArguments,
    cluster: str,
    options: Namespace,
    pending: PendingHeals | None = None,
) -> Plan:
    """Build the plan for the arguments.

    Raises InvalidInput for anything that GlusterFS would refuse or misinterpret.
    """
    if options.retry and (arguments.replica or arguments.action not in ("", "start")):
        word = "replica" if arguments.replica else arguments.action
        text = _("--retry cannot be used with “{word}”.").format(word=word)
        raise InvalidInput(text, hint=_("--retry stops the current removal and starts it again."))
    if arguments.replica:
        return _plan_reduce_replicas(state, volume, arguments, cluster, options=options, pending=pending)
    current_removal = find_remove_brick_task(volume.tasks)
    if current_removal is not None and arguments.bricks and sorted(arguments.bricks) != sorted(current_removal.bricks):
        text = _("Other bricks of {volume} are being removed: {bricks}.")
        text = text.format(volume=volume.name, bricks=", ".join(current_removal.bricks))
        raise InvalidInput(text, hint=_("Commit or stop that removal first."))
    if options.retry:
        return plans.plan_retry_removal(volume, state, cluster)
    match arguments.action:
        case "stop":
            return plans.plan_stop_removal(volume, state, cluster)
        case "commit":
            return plans.plan_removal_commit(volume, state, cluster)
        case "force":
            return plans.plan_force_removal(volume, arguments.bricks, state, cluster)
        case "start":
            return plans.plan_removal_start(volume, arguments.bricks, state, cluster)
    if current_removal is not None:
        return plans.plan_finish_removal(volume, state, cluster)
    return plans.plan_remove_sets(volume, arguments.bricks, state, cluster)


def _plan_reduce_replicas(
    state: GlusterState,
    volume: Volume,
    arguments: RemoveBrickArguments,
    cluster: str,
    options: Namespace,
    pending: PendingHeals | None,
) -> Plan:
    if arguments.action not in ("", "force"):
        text = _("“{word}” cannot be used with “replica”, because no files are migrated.").format(word=arguments.action)
        raise InvalidInput(text, hint=_("Omit the last argument, or use “force” as with the gluster command."))
    plan = plan_reduce_replicas(
        volume,
        arguments.bricks,
        state,
        cluster,
        pending_heals_by_brick=pending,
        allow_data_loss=bool(options.lose_only_copy),
    )
    remaining = volume.replica - len(arguments.bricks) // len(volume.brick_sets)
    if remaining != arguments.replica:
        text = ngettext(
            "Removing these bricks would leave {n} replica, not {requested}.",
            "Removing these bricks would leave {n} replicas, not {requested}.",
            remaining,
        ).format(n=remaining, requested=arguments.replica)
        hint = _("The number after “replica” is the number of bricks that remain in each set.")
        raise InvalidInput(text, field="replica", hint=hint)
    return plan


def _print_status(session: Session, volume: Volume, options: Namespace) -> Exit:
    task = find_remove_brick_task(volume.tasks)
    if options.json:
        print_json(
            pick_by_json_names(task, "id state bricks") | {"nodes": to_json_data(task.node_progress)} if task else None
        )
        return Exit.OK
    if task is None:
        print_line(_("No bricks are being removed from {volume}.").format(volume=volume.name))
        return Exit.OK
    summary = _("Removal of {bricks}: {state}, {done}, not committed")
    print_line(
        summary.format(
            bricks=", ".join(task.bricks), state=task.state.label, done=migration_summary(*task.node_progress)
        )
    )
    for node in task.node_progress:
        moved = _("{files} files, {size} migrated, {failures} failed, {skipped} skipped, {time}").format(
            files=format_count(node.files),
            size=format_size(node.bytes),
            failures=format_count(node.failures),
            skipped=format_count(node.skipped),
            time=format_duration(node.run_time_seconds),
        )
        print_line(f"  {node.node or DASH}  {node.state.label}  {moved}")
    if task.files_not_migrated:
        print_line(
            run_query(session, partial(explain_not_moved, includes_skipped=True), volume.name, task.node_progress)
        )
    return Exit.OK
