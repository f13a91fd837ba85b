"""The command `gluster snapshot`."""

from argparse import Namespace
from collections.abc import Callable, Sequence
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.snapshot_schedules import schedule_from_options
from nasclustergui.console.table import pick_by_json_names, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.snapshot_schedules import (
    SchedulePeriod,
    describe_schedule,
)
from nasclustergui.core.units import DASH, short_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool, read_pool_without_status, require_volume, run_query
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.snapshots import plans, schedule_plans
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import read_shared_uuid_mounts, with_mount_corrections
from nasclustergui.subsystems.gluster.snapshots.brick_storage import read_brick_storage
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotInventory, supports_snapshots
from nasclustergui.subsystems.gluster.snapshots.read import read_inventory, read_verified_bricks
from nasclustergui.subsystems.gluster.snapshots.schedule import ScheduleStatus, read_schedules
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import peers_in_failover_order
from nasclustergui.subsystems.gluster.snapshots.validation import check_brick_storage

BOOLEAN_WORDS = {"on": True, "enable": True, "off": False, "disable": False}
# gluster option → (field of SnapshotConfigSpec, value parser)
CONFIG_OPTIONS: dict[str, tuple[str, Callable[[str], Any]]] = {
    "snap-max-hard-limit": ("hard_limit", int),
    "snap-max-soft-limit": ("soft_percent", lambda word: int(word.removesuffix("%"))),
    "auto-delete": ("auto_delete", BOOLEAN_WORDS.__getitem__),
    "activate-on-create": ("activate_on_create", BOOLEAN_WORDS.__getitem__),
}


def change(session: Session, options: Namespace) -> Exit:
    plan = _build_plan(session, options, read_pool(session), run_query(session, read_inventory))
    return run_plan_command(session, plan, options)


def _build_plan(session: Session, options: Namespace, state: GlusterState, inventory: SnapshotInventory) -> Plan:
    cluster = session.profile.name
    match options.action:
        case "create":
            others, description = parse_create_args(options.rest)
            volumes = [require_volume(state, name) for name in (options.volume, *others)]
            _check_supported(session, volumes)
            plan = plans.plan_create(
                volumes, options.snapshot, inventory=inventory, state=state, cluster=cluster, description=description
            )
            return with_mount_corrections(plan, run_query(session, read_shared_uuid_mounts, volumes))
        case "delete":
            return _plan_delete(options.words, state, inventory, cluster)
        case "config":
            volume, spec = parse_config_args(options.words)
            if volume:
                require_volume(state, volume)
            return plans.plan_config(volume, spec, inventory, state, cluster)
        case "schedule":
            return _plan_schedule(session, options, state, inventory)
    snapshot = _find_snapshot(inventory, options.snapshot)
    match options.action:
        case "clone":
            return plans.plan_clone(snapshot, options.volume, inventory, state, cluster)
        case "restore":
            return plans.plan_restore(snapshot, inventory, state, cluster, options.keep)
        case "activate":
            return plans.plan_activate(snapshot, state, cluster)
    return plans.plan_deactivate(snapshot, state, cluster)


def _check_supported(session: Session, volumes: Sequence[Volume]) -> None:
    """Raise InvalidInput if a volume's bricks do not support snapshots, before gluster rejects the command."""
    storages = run_query(session, read_brick_storage, volumes)
    for volume in volumes:
        check_brick_storage(volume.name, storages.get(volume.name, ()))


def _find_snapshot(inventory: SnapshotInventory, name: str) -> Snapshot:
    snapshot = inventory.by_name(name)
    if snapshot is None:
        text = _("Snapshot “{name}” does not exist.").format(name=name)
        raise NotFound(text, field="snapshot", hint=_("See: gluster snapshot list"))
    return snapshot


def parse_create_args(rest: Sequence[str]) -> tuple[tuple[str, ...], str]:
    """Parse the arguments after the first volume into further volumes and a description. Raises InvalidInput."""
    words = list(rest)
    description = ""
    if "description" in words:
        index = words.index("description")
        description_args = words[index + 1 :]
        words = words[:index]
        if len(description_args) != 1:
            raise InvalidInput(_('Quote the description as one argument: description "Before the upgrade".'))
        description = description_args[0]
    return tuple(word for word in words if word != "no-timestamp"), description


def _plan_delete(words: Sequence[str], state: GlusterState, inventory: SnapshotInventory, cluster: str) -> Plan:
    match words:
        case ["volume", volume]:
            return plans.plan_delete_all(volume, inventory, state, cluster)
        case [name] if name != "all":
            return plans.plan_delete(_find_snapshot(inventory, name), state, cluster)
    hint = _("“delete all” is not supported, because it would delete the snapshots of every volume.")
    raise InvalidInput(_("Specify what to delete: delete NAME, or delete volume VOLUME."), hint=hint)


def parse_config_args(words: Sequence[str]) -> tuple[str, plans.SnapshotConfigSpec]:
    """Parse the arguments of `config` into a volume name ("" for the pool) and new settings. Raises InvalidInput."""
    volume = words[0] if len(words) % 2 else ""
    pairs = words[1:] if volume else words
    desired = {}
    for option, value in zip(pairs[::2], pairs[1::2], strict=True):
        if option not in CONFIG_OPTIONS:
            text = _("Unknown snapshot option {names}.").format(names=option)
            raise InvalidInput(text, hint=_("Available: {names}.").format(names=", ".join(CONFIG_OPTIONS)))
        name, parse = CONFIG_OPTIONS[option]
        try:
            desired[name] = parse(value)
        except (ValueError, KeyError) as error:
            raise InvalidInput(_("“{value}” is not a valid value for this option.").format(value=value)) from error
    return volume, plans.SnapshotConfigSpec(**desired)


def _plan_schedule(session: Session, options: Namespace, state: GlusterState, inventory: SnapshotInventory) -> Plan:
    """Plan `schedule VOLUME PERIOD [--at HH:MM] [--day MON] [--keep N]` or `schedule VOLUME PERIOD remove`."""
    cluster = session.profile.name
    nodes = [peer.node for peer in peers_in_failover_order(state)]
    statuses = run_query(session, read_schedules, nodes)
    period = SchedulePeriod(options.period)
    status = next((status for status in statuses if (status.volume, status.period) == (options.volume, period)), None)
    if options.operation == "remove":
        if status is None:
            text = _("{volume} has no {period} schedule.")
            raise AlreadyInEffect(text.format(volume=options.volume, period=period.value))
        return schedule_plans.plan_unschedule(status, cluster)
    volume = require_volume(state, options.volume)
    _check_supported(session, [volume])
    desired = schedule_from_options(options, options.volume, status.schedule if status is not None else None)
    plan = schedule_plans.plan_schedule(
        desired, volume, status=status, inventory=inventory, state=state, cluster=cluster
    )
    return with_mount_corrections(plan, run_query(session, read_shared_uuid_mounts, [volume]))


def show_list(session: Session, options: Namespace) -> Exit:
    inventory = run_query(session, read_inventory)
    names = [options.volume] if options.volume else sorted({snapshot.volume for snapshot in inventory.snapshots})
    snapshots = [snapshot for name in names for snapshot in inventory.of_volume(name)]
    data = [
        {"id": snapshot.uuid, **pick_by_json_names(snapshot, "name volume active created description")}
        for snapshot in snapshots
    ]
    headers = (_("Snapshot"), _("Volume"), _("Status"), _("Created"), _("Description"))
    labels = {True: _("active"), False: _("inactive")}
    rows = [
        (snapshot.name, snapshot.volume, labels[snapshot.active], short_time(snapshot.created_at), snapshot.description)
        for snapshot in snapshots
    ]
    return print_result(options, data, [headers, *rows], _("There are no snapshots."))


def show_info(session: Session, options: Namespace) -> Exit:
    """Run `info [VOLUME]`, which prints the limits and whether snapshots are supported."""
    inventory = run_query(session, read_inventory)
    state = read_pool(session)
    volumes = [require_volume(state, options.volume)] if options.volume else list(state.volumes)
    storages = run_query(session, read_brick_storage, volumes)
    data: list[dict[str, Any]] = [
        {
            "volume": volume.name,
            "possible": supports_snapshots(storages[volume.name]),
            "why_not": [
                f"{storage.brick}: {storage.reason}"
                for storage in storages[volume.name]
                if not storage.supports_snapshots
            ],
            "snapshots": len(inventory.of_volume(volume.name)),
            "limit": inventory.config.effective_limit(volume.name),
        }
        for volume in volumes
    ]
    if options.json:
        pool = pick_by_json_names(inventory.config, "hard_limit soft_percent auto_delete activate_on_create")
        print_json({"pool": pool, "volumes": data})
        return Exit.OK
    labels = {True: _("supported"), False: _("not supported"), None: _("unknown")}
    rows = [(d["volume"], labels[d["possible"]], str(d["snapshots"]), str(d["limit"])) for d in data]
    print_table([(_("Volume"), _("Snapshots"), _("Count"), _("Limit")), *rows])
    for entry in data:
        for line in entry["why_not"]:
            print_line(f"  {line}")
    return Exit.OK


def show_status(session: Session, options: Namespace) -> Exit:
    if run_query(session, read_inventory).by_name(options.snapshot) is None:
        raise InvalidInput(_("Snapshot “{name}” does not exist.").format(name=options.snapshot), field="snapshot")
    bricks = run_query(session, read_verified_bricks, options.snapshot)
    labels = {True: _("running"), False: _("offline"), None: _("unknown")}
    rows = [
        (brick.name, _("lost") if brick.lost else labels[brick.running], brick.used_percent or DASH, brick.size or DASH)
        for brick in bricks
    ]
    data = [pick_by_json_names(brick, "name running used_percent size lost") for brick in bricks]
    return print_result(options, data, [(_("Brick"), _("Status"), _("Used %"), _("Size")), *rows])


def show_schedules(session: Session, options: Namespace) -> Exit:
    statuses = run_query(
        session, read_schedules, [peer.node for peer in peers_in_failover_order(read_pool_without_status(session))]
    )
    rows: list[tuple[str, ...]] = [(_("Volume"), _("Schedule"), _("Next run"), _("Last run"), _("Result"))]
    for status in statuses:
        last = status.last_run
        schedule_text = describe_schedule(status.schedule) if status.schedule is not None else status.period.value
        result = f"{last.outcome} ({last.node}): {last.outcome_message}" if last is not None else DASH
        rows.append(
            (
                status.volume,
                schedule_text,
                short_time(status.next_run_at),
                short_time(last.last_run_at if last else None),
                result,
            )
        )
    return print_result(options, [_schedule_json(entry) for entry in statuses], rows, _("There are no schedules."))


def _schedule_json(status: ScheduleStatus) -> dict[str, Any]:
    schedule = status.schedule
    return {
        "volume": status.volume,
        "period": status.period,
        "calendar": schedule.calendar if schedule is not None else None,
        "keep": schedule.keep if schedule is not None else None,
        "next": status.next_run_at,
        "same_on_all_nodes": status.is_consistent,
        "without": status.missing_on,
        "nodes": [
            {"last": node.last_run_at, "outcome": node.outcome or None, **pick_by_json_names(node, "node active text")}
            for node in status.node_schedules
        ],
    }
