"""The commands `gluster volume profile` and `gluster volume top`."""

from argparse import Namespace
from dataclasses import asdict
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count, format_decimal, format_duration, format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.performance import read
from nasclustergui.subsystems.gluster.performance.model import TopMetric
from nasclustergui.subsystems.gluster.performance.plans import plan_set_profiling, plan_top_clear
from nasclustergui.subsystems.gluster.performance.text import fop_columns
from nasclustergui.ui.tables.columns import build_text_rows

MAX_MEASUREMENT_BYTES = 256 << 20  # the most that a measurement may write to each brick


def profile(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    if options.operation != "info":
        plan = plan_set_profiling(volume, options.operation == "start", state, session.profile.name)
        return run_plan_command(session, plan, options)
    bricks = run_query(session, read.read_profile_counters, volume.name)
    shown = [brick for brick in bricks if options.brick in ("", brick.brick)]
    if options.brick and not shown:
        raise InvalidInput(_("There are no statistics for a brick “{name}”.").format(name=options.brick), field="brick")
    if options.json:
        print_json([asdict(brick) for brick in shown])
        return Exit.OK
    text = _("{brick}: {time}, {read} read, {written} written")
    for brick_profile in shown:
        totals = {
            "time": format_duration(brick_profile.seconds),
            "read": format_size(brick_profile.read),
            "written": format_size(brick_profile.written),
        }
        print_line(text.format(brick=brick_profile.brick, **totals))
        operation, share, *numbers = fop_columns(brick_profile.fops)
        columns = (operation, share._replace(title=_("Time (%)")), *numbers)
        print_table(build_text_rows(columns, sorted(brick_profile.fops, key=lambda fop: -fop.total_time_ns)))
    return Exit.OK


def top(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    if options.operation == "clear":
        return run_plan_command(session, plan_top_clear(volume, state, session.profile.name), options)
    metric = TopMetric(options.operation)
    _check_measurement(metric, options)
    reader = partial(read.read_top, block_size=options.bs, block_count=options.count)
    bricks = run_query(session, reader, volume.name, metric, options.list)
    if options.json:
        print_json([asdict(brick) for brick in bricks])
        return Exit.OK
    for brick in bricks:
        measured = f"  {format_decimal(brick.throughput)} MB/s" if brick.throughput is not None else ""
        print_line(f"{brick.brick}{measured}")
        for file in brick.files:
            print_line(f"  {format_count(file.value):>10}  {file.path}")
    return Exit.OK


def _check_measurement(metric: TopMetric, options: Namespace) -> None:
    """Validate --bs, --count and --list. A measurement is a throughput test on each brick. Raises InvalidInput."""
    if bool(options.bs) != bool(options.count) or min(options.bs, options.count) < 0:
        raise InvalidInput(_("A throughput test requires both --bs and --count, each at least 1."), field="bs")
    if options.bs and not metric.is_throughput:
        raise InvalidInput(_("Only read-perf and write-perf support a throughput test."), field="bs")
    if options.bs * options.count > MAX_MEASUREMENT_BYTES:
        text = _("A throughput test may write at most {size} to each brick.")
        raise InvalidInput(text.format(size=format_size(MAX_MEASUREMENT_BYTES)), field="count")
    if options.list < 1:
        raise InvalidInput(_("--list must be at least 1."), field="list")
