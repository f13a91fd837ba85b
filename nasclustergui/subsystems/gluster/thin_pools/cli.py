"""The command `gluster thin-pool`."""

from argparse import Namespace
from dataclasses import asdict
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool, read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.thin_pools.conversion import brick_to_convert, plan_convert_brick
from nasclustergui.subsystems.gluster.thin_pools.health import status_label
from nasclustergui.subsystems.gluster.thin_pools.plans import parse_pool_size, plan_grow_pool
from nasclustergui.subsystems.gluster.thin_pools.read import read_disk_contents, read_pool_space, require_thin_pool


def show_list(session: Session, options: Namespace) -> Exit:
    state = read_pool(session)
    errors = {error for volume in state.volumes for error in volume.thin_storage.node_errors.values()}
    if not state.thin_pools and (errors or state.status_error):
        raise NasError(join_sentences(state.status_error, *sorted(errors)))
    headers = (_("Thin pool"), _("Status"), _("Size"), _("Data"), _("Metadata"), _("Bricks"))
    rows = [
        (
            pool.label,
            status_label(pool),
            format_size(pool.size),
            format_percent(pool.data_percent),
            format_percent(pool.metadata_percent),
            ", ".join(pool.bricks),
        )
        for pool in state.thin_pools
    ]
    data = [asdict(pool) for pool in state.thin_pools]
    return print_result(options, data, [headers, *rows], _("No thin pools were found below the started volumes."))


def grow(session: Session, options: Namespace) -> Exit:
    size = parse_pool_size(options.size)
    pool = require_thin_pool(read_pool(session), options.pool)
    space = run_query(session, read_pool_space, pool)
    plan = plan_grow_pool(space, _survey(session, pool.node), session.profile.name, disk=options.disk, size=size)
    return run_plan_command(session, plan, options)


def convert(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    brick = brick_to_convert(volume, options.brick)
    contents = run_query(session, read_disk_contents, brick)
    plan = plan_convert_brick(volume, contents, _survey(session, brick.node), state, session.profile.name)
    return run_plan_command(session, plan, options)


def _survey(session: Session, node: str) -> DiskSurvey:
    return run_without_progress("", partial(session.nodes_manager.survey_disks, node))
