"""The commands `share snapshot` and `share copy-on-write`."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.snapshot_schedules import schedule_from_options
from nasclustergui.console.table import print_result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.snapshot_schedules import SchedulePeriod, describe_schedule
from nasclustergui.core.units import short_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import print_problems, read_configured_state
from nasclustergui.subsystems.share.config.subvolumes import scheduled_label, share_schedules, share_subvolume
from nasclustergui.subsystems.share.subvolumes import plans
from nasclustergui.subsystems.share.subvolumes.columns import (
    snapshot_columns,
    snapshot_json,
    snapshot_rows,
    snapshots_read_error,
)
from nasclustergui.subsystems.share.subvolumes.copy_on_write import plan_set_copy_on_write
from nasclustergui.ui.tables.columns import build_text_rows


def list_snapshots(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    rows = snapshot_rows(state)
    if options.name:
        volume, subvolume = plans.require_subvolume(state, options.name)
        rows = [row for row in rows if (row.volume, row.subvolume) == (volume.name, subvolume.name)]
    elif error := snapshots_read_error(state):
        raise error
    table = build_text_rows(snapshot_columns(state), rows)
    return print_result(options, list(map(snapshot_json, rows)), table, empty_text=_("There are no snapshots."))


def list_schedules(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    data: list[dict[str, Any]] = []
    table = [(_("Share"), _("Schedule"), _("Latest snapshot"))]
    for share in state.shares:
        subvolume = share_subvolume(state, share)
        for period, each in share_schedules(share).items():
            own = (
                (snapshot for snapshot in subvolume.snapshots if snapshot.label == scheduled_label(period))
                if subvolume
                else ()
            )
            latest = max((snapshot.created_at for snapshot in own), default=None)
            data.append(
                {"share": share.name, "period": period, "calendar": each.calendar, "keep": each.keep, "last": latest}
            )
            table.append((share.name, describe_schedule(each), short_time(latest)))
    print_result(options, data, table, empty_text=_("There are no schedules."))
    return print_problems(state, options)


def create(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_create_snapshot(read_configured_state(session), options.name, options.label, session.profile.name)
    return run_plan_command(session, plan, options)


def delete(session: Session, options: Namespace) -> Exit:
    if bool(options.snapshots) == options.all:
        raise InvalidInput(_("Name the snapshots to delete, or use --all."))
    state = read_configured_state(session)
    _volume, subvolume = plans.require_subvolume(state, options.name)
    names = options.snapshots or [snapshot.name for snapshot in subvolume.snapshots]
    plan = plans.plan_delete_snapshots(state, options.name, tuple(names), session.profile.name)
    return run_plan_command(session, plan, options)


def schedule(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    share = state.require_share(options.name)
    period = SchedulePeriod(options.period)
    if options.operation == "remove":
        plan = plans.plan_unschedule_snapshots(state, share.name, period, session.profile.name)
    else:
        wanted = schedule_from_options(options, share.volume, share_schedules(share).get(period))
        plan = plans.plan_schedule_snapshots(state, share.name, wanted, session.profile.name)
    return run_plan_command(session, plan, options)


def set_copy_on_write(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    plan = plan_set_copy_on_write(state, options.name, options.setting == "on", session.profile.name)
    return run_plan_command(session, plan, options)
