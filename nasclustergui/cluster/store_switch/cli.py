"""Handlers for `store copy`, `switch` and `verify`."""

from argparse import Namespace
from collections.abc import Callable
from functools import partial
from pathlib import Path

from nasclustergui.cluster.store_switch.driver import register_driver_and_compare_stores
from nasclustergui.cluster.store_switch.model import StoreComparison
from nasclustergui.cluster.store_switch.plans import backup_path, plan_copy, plan_switch
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.session.session import Session


def copy(session: Session, options: Namespace) -> Exit:
    return _run(plan_copy, session, options)


def switch(session: Session, options: Namespace) -> Exit:
    return _run(plan_switch, session, options)


def verify(session: Session, options: Namespace) -> Exit:
    comparison = _compare(session, options)
    differing = comparison.differing_keys(include_extra_keys=options.exact)
    if options.json:
        print_json(
            {
                "from": comparison.source.value,
                "to": comparison.target.value,
                "same": comparison.preview.unchanged_count,
                "differing": differing,
                "may_be_incomplete": comparison.acls_may_hide_keys,
            }
        )
    else:
        print_line(comparison.summary(include_extra_keys=options.exact))
    return Exit.FAILED if differing else Exit.OK


def _run(make_plan: Callable[[StoreComparison, Profile, Path], Plan], session: Session, options: Namespace) -> Exit:
    comparison = _compare(session, options)
    plan = make_plan(comparison, session.profile, backup_path(session.profile, comparison.target))
    return run_plan_command(session, plan, options)


def _compare(session: Session, options: Namespace) -> StoreComparison:
    return run_without_progress(
        _("Compare"), partial(register_driver_and_compare_stores, session, StoreKind(options.to))
    )
