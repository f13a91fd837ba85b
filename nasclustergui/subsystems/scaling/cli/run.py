"""Handlers of the `scaling` commands."""

from argparse import Namespace
from dataclasses import replace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query, run_without_progress
from nasclustergui.console.objects import print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.scaling import columns, plans
from nasclustergui.subsystems.scaling.model import ScalingPolicy, ScalingState
from nasclustergui.subsystems.scaling.schedule import parse_schedule
from nasclustergui.subsystems.scaling.subsystem import SCALING
from nasclustergui.ui.tables.columns import build_text_rows

POLICY_OPTIONS = ("metric", "query", "high", "low", "seconds", "cooldown", "minimum", "maximum", "step")


def _read_state(session: Session) -> ScalingState:
    return run_query(session, _("Read the scaling state"), session.require_manager(SCALING).read_or_raise)


def show_list(session: Session, options: Namespace) -> Exit:
    state = _read_state(session)
    listing = getattr(options, "listing", "policies")
    if listing == "decisions":
        return print_result(
            options,
            to_json_data(state.decisions),
            build_text_rows(columns.decision_columns(), state.decisions),
            _("No entries."),
        )
    if listing == "engines":
        return print_result(
            options, to_json_data(state.engines), build_text_rows(columns.engine_columns(), state.engines)
        )
    rows = select_objects(options, columns.policy_rows(state), lambda row: row.policy.service)
    # The JSON key "said" holds the text of the Details column
    data = [{**to_json_data(row.policy), "tasks": row.task_count or None, "said": row.explanation} for row in rows]
    if state.pause and not options.json:
        print_line(_("{person} paused all scaling.").format(person=state.pause.paused_by))
    return print_objects(options, data, build_text_rows(columns.policy_columns(), rows), _("No entries."))


def _policy_from_options(state: ScalingState, options: Namespace) -> ScalingPolicy:
    """Return the service's policy, or a new one, with the given options applied. Raises InvalidInput."""
    current = state.policy(options.service) or ScalingPolicy(options.service)
    overrides = {name: value for name in POLICY_OPTIONS if (value := getattr(options, name)) is not None}
    if options.hours is not None:
        overrides["hours"] = parse_schedule(options.hours)
    if options.mode:
        overrides |= {"enabled": options.mode != "off", "observe_only": options.mode != "scale"}
    return replace(current, **overrides)


def save_policy(session: Session, options: Namespace) -> Exit:
    state = _read_state(session)
    return run_plan_command(
        session, plans.plan_save_policy(state, _policy_from_options(state, options), session.profile.name), options
    )


def preview_policy(session: Session, options: Namespace) -> Exit:
    policy = _policy_from_options(_read_state(session), options)
    manager = session.require_manager(SCALING)
    preview = run_without_progress(
        _("Preview the policy"), lambda job: manager.preview_policy(policy, options.days, job)
    )
    if options.json:
        print_json(to_json_data(preview))
        return Exit.OK
    print_line(columns.preview_text(preview))
    if not preview.decisions:
        return Exit.OK
    return print_result(options, data=None, table=build_text_rows(columns.decision_columns(), preview.decisions))


def delete_policy(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_delete_policy(_read_state(session), options.service, session.profile.name)
    return run_plan_command(session, plan, options)


def pause(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_pause_scaling(_read_state(session), session.user, session.profile.name)
    return run_plan_command(session, plan, options)


def resume(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_resume_scaling(_read_state(session), session.profile.name)
    return run_plan_command(session, plan, options)


def install_or_remove_engine(session: Session, options: Namespace) -> Exit:
    planner = plans.plan_install_engine if options.action == "install" else plans.plan_remove_engine
    for name in options.nodes:
        if session.profile.node(name) is None:
            raise InvalidInput(_("There is no node {name} in the profile.").format(name=name), field="nodes")
    return run_plan_command(session, planner(_read_state(session), options.nodes, session.profile.name), options)
