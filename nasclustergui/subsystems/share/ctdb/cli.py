"""The commands for CTDB's nodes and addresses."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import member_path
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.availability import displayed_node_status, node_names
from nasclustergui.subsystems.share.cli.state import print_problems, read_state
from nasclustergui.subsystems.share.ctdb.address_plans import plan_change_floating_addresses
from nasclustergui.subsystems.share.ctdb.columns import node_columns, node_json
from nasclustergui.subsystems.share.ctdb.plans import plan_enable_node, plan_move_address
from nasclustergui.subsystems.share.ctdb.read import read_ctdb_addresses
from nasclustergui.subsystems.share.objects import SAMBA_PATH
from nasclustergui.ui.tables.columns import build_text_rows


def list_nodes(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    names = node_names(state)
    paths = [member_path(SAMBA_PATH, name) for name in names]
    statuses = {path: displayed_node_status(state, name) for path, name in zip(paths, names, strict=True)}
    health = assess_health(options, "share", state).with_parts(statuses)
    data = health.add_to_json([node_json(state, name) for name in names], paths)
    print_result(options, data, health.add_to_table(build_text_rows(node_columns(state), names), paths))
    return print_problems(state, options)


def move_address(session: Session, options: Namespace) -> Exit:
    plan = plan_move_address(read_state(session), options.address, options.node, session.profile.name)
    return run_plan_command(session, plan, options)


def enable_node(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_enable_node(read_state(session), options.node, session.profile.name), options)


def change_addresses(session: Session, options: Namespace) -> Exit:
    nodes = run_without_progress(_("Checking the nodes…"), partial(read_ctdb_addresses, session))
    plan = plan_change_floating_addresses(read_state(session), nodes, options.add, options.remove, session.profile.name)
    return run_plan_command(session, plan, options)
