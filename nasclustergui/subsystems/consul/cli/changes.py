"""Handlers of the `consul` commands that change services, members, sessions and servers."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.services.options import definition_from_options
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.cli.queries import read_state
from nasclustergui.subsystems.consul.maintenance.plans import plan_disable_maintenance, plan_enable_maintenance
from nasclustergui.subsystems.consul.members.plans import plan_force_leave
from nasclustergui.subsystems.consul.planning import consul_node_name
from nasclustergui.subsystems.consul.recovery.plans import plan_rebuild_quorum, plan_start_servers
from nasclustergui.subsystems.consul.services.plans import plan_deregister, plan_register
from nasclustergui.subsystems.consul.sessions.plans import plan_destroy_session
from nasclustergui.subsystems.consul.subsystem import CONSUL


def register(session: Session, options: Namespace) -> Exit:
    """Without --node, an agent that is down is an error, so that no node is left out silently."""
    service = definition_from_options(options)
    state = read_state(session)
    known_agents = [node.profile_node for node in state.nodes if node.profile_node and (node.is_alive or node.is_down)]
    nodes = options.nodes or [*session.profile.consul.nodes, *known_agents]
    plan = plan_register(state, service, nodes, session.profile.name, replace_existing=options.replace)
    return run_plan_command(session, plan, options)


def deregister(session: Session, options: Namespace) -> Exit:
    plan = plan_deregister(read_state(session), options.service, options.nodes, session.profile.name)
    return run_plan_command(session, plan, options)


def enable_maintenance(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    node = consul_node_name(state, options.node)
    plan = plan_enable_maintenance(state, node, options.service, options.reason.strip(), session.profile.name)
    return run_plan_command(session, plan, options)


def disable_maintenance(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    plan = plan_disable_maintenance(state, consul_node_name(state, options.node), options.service, session.profile.name)
    return run_plan_command(session, plan, options)


def force_leave(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    plan = plan_force_leave(state, consul_node_name(state, options.node), session.profile.name)
    return run_plan_command(session, plan, options)


def destroy_session(session: Session, options: Namespace) -> Exit:
    plan = plan_destroy_session(read_state(session, options.datacenter), options.session, session.profile.name)
    return run_plan_command(session, plan, options)


def recover(session: Session, options: Namespace) -> Exit:
    survey = run_without_progress(_("Checking the nodes…"), session.require_manager(CONSUL).survey_quorum)
    plan = plan_rebuild_quorum if options.rebuild else plan_start_servers
    return run_plan_command(session, plan(survey, session.profile.name), options)
