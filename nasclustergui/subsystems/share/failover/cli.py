"""The `failover-volume` commands."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import print_problems, read_state
from nasclustergui.subsystems.share.domain.cli import read_login
from nasclustergui.subsystems.share.domain.validation import require_domain_member
from nasclustergui.subsystems.share.domain.volume_names import plan_register_volume_name
from nasclustergui.subsystems.share.failover.columns import volume_columns, volume_json
from nasclustergui.subsystems.share.failover.move_plans import (
    plan_change_volume_address,
    plan_grow_failover_volume,
    plan_move_failover_volume,
)
from nasclustergui.subsystems.share.failover.plans import plan_create_failover_volume, plan_delete_failover_volume
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.failover.session import read_creation_facts
from nasclustergui.subsystems.share.holders.validation import parse_volume_size
from nasclustergui.subsystems.share.model.failover import FailoverVolumeSpec
from nasclustergui.ui.tables.columns import build_text_rows


def list_volumes(session: Session, options: Namespace) -> Exit:
    empty_text = _("No failover volumes")
    if not session.profile.share.nodes:
        print_result(options, [], [], empty_text=empty_text)
        return Exit.OK
    state = read_state(session)
    volumes = list(state.failover_volumes.values())
    paths = [failover_volume_path(volume.name) for volume in volumes]
    health = assess_health(options, "share", state)
    data = health.add_to_json([volume_json(state, volume) for volume in volumes], paths)
    table = health.add_to_table(build_text_rows(volume_columns(state), volumes), paths)
    print_result(options, data, table, empty_text=empty_text)
    return print_problems(state, options)


def create(session: Session, options: Namespace) -> Exit:
    size = parse_volume_size(options.size)
    spec = FailoverVolumeSpec(
        options.name, size, options.address.strip(), keeps_ceph_timeouts=options.keep_ceph_timeouts
    )
    return run_plan_command(session, plan_create_failover_volume(_read_facts(session), spec), options)


def grow(session: Session, options: Namespace) -> Exit:
    size = parse_volume_size(options.size)
    return run_plan_command(session, plan_grow_failover_volume(_read_facts(session), options.name, size), options)


def move(session: Session, options: Namespace) -> Exit:
    if options.address:
        plan = plan_change_volume_address(_read_facts(session), options.name, options.address.strip())
    else:
        plan = plan_move_failover_volume(read_state(session), options.name, options.node, session.profile.name)
    return run_plan_command(session, plan, options)


def register_name(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    state.require_failover_volume(options.name)
    require_domain_member(state)  # Before the password is asked for
    plan = plan_register_volume_name(state, options.name, read_login(options), session.profile.name)
    return run_plan_command(session, plan, options)


def delete(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_delete_failover_volume(_read_facts(session), options.name), options)


def _read_facts(session: Session) -> FailoverFacts:
    return run_query(session, _("Checking the nodes…"), partial(read_creation_facts, session))
