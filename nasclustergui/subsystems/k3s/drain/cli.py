"""Handlers of `k3s cordon`, `uncordon` and `drain`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.cli.queries import read_state
from nasclustergui.subsystems.k3s.drain.fates import DrainOptions
from nasclustergui.subsystems.k3s.drain.plans import DrainBlocked, plan_cordon, plan_drain, plan_uncordon
from nasclustergui.subsystems.k3s.lookup import find_node
from nasclustergui.subsystems.k3s.replacements import check_replacements
from nasclustergui.subsystems.k3s.subsystem import K3S


def cordon(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    plan = plan_cordon(state, find_node(state, options.node).ref.key, session.profile.name)
    return run_plan_command(session, plan, options)


def uncordon(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    plan = plan_uncordon(state, find_node(state, options.node).ref.key, session.profile.name)
    return run_plan_command(session, plan, options)


def drain(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    allowed = DrainOptions(options.delete_emptydir_data, options.force, options.only_movable)
    node = find_node(state, options.node)
    check = partial(check_replacements, session.require_manager(K3S), state, frozenset({node.name}))
    replacements = run_query(session, _("Read the K3s state"), check)
    try:
        plan = plan_drain(state, node.ref.key, allowed, session.profile.name, replacements)
    except DrainBlocked as error:
        error.hint = _("Remove the cause, or see the options --delete-emptydir-data, --force and --only-movable.")
        raise
    return run_plan_command(session, plan, options)
