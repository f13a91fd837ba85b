"""`gluster volume list|show|status|create|add-brick|start|stop|delete`."""

from argparse import Namespace
from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.object_health import ObjectHealth, assess_health
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.disks import Disk, find_mount_point
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.units import DASH, format_count, format_size
from nasclustergui.session.affected_services import with_affected_shares
from nasclustergui.session.drains import reject_drained_nodes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.brick_paths.model import (
    BrickPath,
    BrickPathState,
    describe_path_problem,
    is_unusable,
)
from nasclustergui.subsystems.gluster.brick_paths.plans import with_rename_steps
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.bricks.checks import DirectoriesEmpty
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec
from nasclustergui.subsystems.gluster.bricks.replica_plans import plan_increase_replicas
from nasclustergui.subsystems.gluster.cli.brick_arguments import BrickArguments, parse_brick_arguments
from nasclustergui.subsystems.gluster.cli.pool import (
    raise_if_brick_change_already_applied,
    read_pool,
    read_pool_and_volume,
    require_volume,
    run_query,
)
from nasclustergui.subsystems.gluster.clients.read import read_connected_clients
from nasclustergui.subsystems.gluster.layout import BrickSpec, VolumeSpec
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.placement import resolve_host
from nasclustergui.subsystems.gluster.status_text import print_volume_table, volume_json, volume_paths
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.volumes import plans


def run(session: Session, options: Namespace) -> Exit:
    if options.action in ("list", "show"):
        state = run_without_progress("", session.require_manager(GLUSTER).read)
        if options.action == "show":
            return _show_info(state, options)
        health = assess_health(options, GLUSTER.id, state)
        if options.json:
            print_json(health.add_to_json(list(map(volume_json, state.volumes)), volume_paths(state.volumes)))
        else:
            print_volume_table(state.volumes, health)
        return Exit.OK
    if options.action in ("create", "add-brick"):
        return run_plan_command(session, _plan_with_bricks(session, options), options)
    state, volume = read_pool_and_volume(session, options)
    cluster = session.profile.name
    match options.action:
        case "start":
            plan = plans.plan_start(volume, state, cluster, force=bool(options.force))
            return run_plan_command(session, plan, options)
        case "stop":
            plan = plans.plan_stop(volume, state, cluster, run_query(session, read_connected_clients, volume))
        case _:
            plan = plans.plan_delete(volume, state, cluster, run_query(session, read_connected_clients, volume))
    return run_plan_command(session, with_affected_shares(session, plan), options)


def status(session: Session, options: Namespace) -> Exit:
    """List the bricks of one volume or all. Return UNREACHABLE if their status could not be read."""
    state = read_pool(session)
    volumes = state.volumes if options.name == "all" else (require_volume(state, options.name),)
    data = []
    rows = [(_("Volume"), _("Brick"), _("Status"), _("Port"), _("PID"), _("Size"), _("Free"))]
    for volume in volumes:
        for brick in volume.bricks:
            data.append(
                {"volume": volume.name, "node": brick.node_or_host}
                | pick_by_json_names(brick, "path online port pid size free")
            )
            badge = brick_badge(brick, started=volume.status is VolumeStatus.STARTED)
            process = (str(brick.port or DASH), str(brick.pid or DASH))
            rows.append(
                (volume.name, brick.name, badge.label, *process, format_size(brick.size), format_size(brick.free))
            )
    print_result(options, data, rows, _("The pool has no volumes."))
    if state.status_error:
        print_stderr(join_sentences(state.status_error, state.status_hint))
        return Exit.UNREACHABLE
    return Exit.OK


def _plan_with_bricks(session: Session, options: Namespace) -> Plan:
    """Build the plan for `create` or `add-brick`. Raises InvalidInput for anything that GlusterFS would reject."""
    arguments = parse_brick_arguments(options.words)
    state = read_pool(session)
    cluster = session.profile.name
    disks = run_without_progress("", session.connect_and_read_disks)
    bricks = tuple(_brick_spec(brick, options.name, state, disks) for brick in arguments.bricks)
    if options.action == "create":
        plan = plans.plan_create_volume(_volume_spec(options, arguments, bricks), state, cluster, resume=options.ensure)
        if state.volume(options.name) is not None:  # the volume already has its bricks
            return plan
    else:
        plan = _plan_add_bricks(
            volume=require_volume(state, options.name),
            arguments=arguments,
            bricks=bricks,
            state=state,
            cluster=cluster,
            options=options,
        )
    reject_drained_nodes(session, [brick.node for brick in bricks])
    return _check_directories(session, plan, bricks, state, force=arguments.force, set_aside_occupied=options.set_aside)


def _plan_add_bricks(
    volume: Volume,
    arguments: BrickArguments,
    bricks: Sequence[BrickSpec],
    state: GlusterState,
    cluster: str,
    options: Namespace,
) -> Plan:
    if arguments.disperse:
        text = _("This command adds complete sets of bricks and cannot change the disperse count.")
        hint = _("Omit disperse and specify complete sets of {n} bricks.").format(n=volume.set_size)
        raise InvalidInput(text, field="type", hint=hint)
    raise_if_brick_change_already_applied(options, volume, to_add=[brick.name for brick in bricks])
    if arguments.replica and (requested := _requested_replicas(volume, arguments)) is not None:
        return plan_increase_replicas(volume, requested, bricks, state, cluster, force=arguments.force)
    return plans.plan_add_brick(volume, bricks, state, cluster, rebalance=options.rebalance, force=arguments.force)


def _volume_spec(options: Namespace, arguments: BrickArguments, bricks: tuple[BrickSpec, ...]) -> VolumeSpec:
    kind = VolumeType.DISTRIBUTE
    set_size = 1
    redundancy = 0
    if arguments.disperse:
        kind = VolumeType.DISPERSE
        set_size = arguments.disperse
        redundancy = arguments.redundancy or default_redundancy(set_size)
    elif arguments.replica:
        kind = VolumeType.REPLICATE
        set_size = arguments.replica
        if arguments.arbiter:
            kind = VolumeType.ARBITER
            set_size = _arbiter_set_size(arguments)
    start = not options.no_start
    thin_arbiter = arguments.thin_arbiter
    return VolumeSpec(
        name=options.name,
        type=kind,
        bricks=bricks,
        set_size=set_size,
        redundancy=redundancy,
        force=arguments.force,
        start=start,
        thin_arbiter=thin_arbiter,
    )


def _arbiter_set_size(arguments: BrickArguments) -> int:
    """Return the set size. GlusterFS treats "replica 2 arbiter 1" and "replica 3 arbiter 1" the same."""
    if arguments.arbiter != 1 or arguments.replica not in (2, 3):
        raise InvalidInput(
            _("An arbiter volume must be replica 3 arbiter 1, that is, two replicas and an arbiter."), field="type"
        )
    return 3


def default_redundancy(disperse: int) -> int:
    """Return the GlusterFS default: the largest redundancy that leaves a power of two of data bricks, at least 1."""
    candidates = [
        redundancy for redundancy in range(1, (disperse + 1) // 2) if (disperse - redundancy).bit_count() == 1
    ]
    return max(candidates, default=1)


def _brick_spec(brick: str, volume_name: str, state: GlusterState, disks: Sequence[Disk]) -> BrickSpec:
    entered_host, _separator, rest = brick.partition(":/")
    volume = state.volume(volume_name)
    is_existing = volume is not None and bool(volume.brick_set_of(brick))  # as with --ensure
    host = entered_host if is_existing else resolve_host(state, entered_host, volume_name)
    path = f"/{rest}"
    peer = state.peer_of_host(host)
    node = peer.node if peer else ""
    disks_by_mount = {disk.mount: disk for disk in disks if disk.node == node and disk.mount}
    disk = disks_by_mount.get(find_mount_point(path, list(disks_by_mount)) or "")
    if disk is None:
        return BrickSpec(host, path, node)
    return BrickSpec(host, path, node, rack=disk.rack, mount_point=disk.mount, size=disk.size, free=disk.free)


def _requested_replicas(volume: Volume, arguments: BrickArguments) -> ReplicaSpec | None:
    """Return the requested replica layout, or None if it matches the current one."""
    requested = (
        ReplicaSpec(_arbiter_set_size(arguments), arbiter=1) if arguments.arbiter else ReplicaSpec(arguments.replica)
    )
    unchanged = requested.replica == volume.replica and requested.arbiter in (0, volume.arbiter)
    return None if unchanged else requested


def _check_directories(
    session: Session,
    plan: Plan,
    bricks: Sequence[BrickSpec],
    state: GlusterState,
    *,
    force: bool,
    set_aside_occupied: bool,
) -> Plan:
    """Inspect the brick directories, and add warnings to the plan or steps that rename occupied ones (--set-aside).

    Raises InvalidInput for a directory that GlusterFS would reject. Unresponsive nodes are reported on stderr.
    """
    # Bricks on hosts that are not in the profile cannot be inspected.
    requested_paths = group_by_key((brick.node, brick.path.rstrip("/")) for brick in bricks if brick.node)
    paths_by_node = run_query(session, inspect_brick_paths, requested_paths)
    consequences: list[Consequence] = []
    to_set_aside: list[BrickPath] = []
    must_be_empty = any(DirectoriesEmpty.precondition_name in step.precondition.split() for step in plan.steps)
    for node, brick_paths in paths_by_node.items():
        if isinstance(brick_paths, NasError):
            print_stderr(
                _("Could not inspect the directories on {node}: {reason}").format(node=node, reason=brick_paths)
            )
            continue
        for brick_path in brick_paths:
            if set_aside_occupied and brick_path.has_old_content:
                to_set_aside.append(brick_path)
            else:
                consequences += _directory_consequences(brick_path, state, force, must_be_empty)
    return with_rename_steps(replace(plan, consequences=(*consequences, *plan.consequences)), to_set_aside)


def _directory_consequences(
    brick_path: BrickPath, state: GlusterState, force: bool, must_be_empty: bool
) -> list[Consequence]:
    issue = describe_path_problem(brick_path, state.volumes)
    if issue is None or (brick_path.state is BrickPathState.MOUNT_POINT and force):
        return []
    severity, text = issue
    hint = ""
    if is_unusable(brick_path):
        hint = _("Choose a different directory.")
    elif brick_path.has_old_content and must_be_empty:
        hint = _("Choose a different directory, or rename this one with --set-aside.")
    elif brick_path.needs_force and not force:
        hint = _("Choose a different directory, rename this one with --set-aside, or use it as it is with “force”.")
    if hint:
        raise InvalidInput(join_sentences(text), field="bricks", hint=hint)
    return [
        Consequence(
            severity,
            join_sentences(text),
            _("Use --set-aside to rename it first.") if brick_path.has_old_content else "",
        )
    ]


def _show_info(state: GlusterState, options: Namespace) -> Exit:
    """Show one volume, or all of them as `gluster volume info` does."""
    shows_all = options.name == "all"
    volumes = state.volumes if shows_all else (require_volume(state, options.name),)
    health = assess_health(options, GLUSTER.id, state)
    if options.json:
        data = [volume_json(volume) | {"options": dict(volume.options)} for volume in volumes]
        data = health.add_to_json(data, volume_paths(volumes))
        print_json(data if shows_all else data[0])
        return Exit.OK
    if not volumes:
        print_line(_("The pool has no volumes."))
    for index, volume in enumerate(volumes):
        if index:
            print_line()
        _print_volume(volume, health)
    return Exit.OK


def _print_volume(volume: Volume, health: ObjectHealth) -> None:
    print_volume_table((volume,), health)
    status_labels = {True: _("online"), False: _("offline"), None: _("unknown")}
    for number, brick_set in enumerate(volume.brick_sets, 1):
        print_line(_("Set {number}").format(number=number))
        for brick in brick_set:
            print_line(
                f"  {brick.name}  {status_labels[brick.online]}  "
                + _("pending heal: {n}").format(n=format_count(brick.heal_pending))
            )
