"""The `backup` commands that act on an existing job."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.backup.cli.common import read_state, read_stored_credentials, refresh_repositories
from nasclustergui.subsystems.backup.plans import jobs, runs

_PLANS = {
    "run": runs.plan_run_backup,
    "drill": runs.plan_run_drill,
    "cancel": runs.plan_cancel_run,
    "resume-retention": runs.plan_resume_retention,
    "delete": jobs.plan_delete_job,
}


def change_job(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if options.kind == "drill" and state.require_job(options.job).repository.lacks_good_backup:
        refresh_repositories(session, options.job)  # Another cluster may have saved one since the last listing.
        state = read_state(session)
    plan = _PLANS[options.kind](state, options.job, session.profile.name)
    return run_plan_command(session, plan, options)


def unlock(session: Session, options: Namespace) -> Exit:
    plan = runs.plan_unlock(read_state(session), options.job, options.all, session.profile.name)
    return run_plan_command(session, plan, options)


def repair(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    status = state.require_job(options.job)
    plan = jobs.plan_repair_job(state, status.job, read_stored_credentials(session, status), session.profile.name)
    return run_plan_command(session, plan, options)


def install_runner(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, jobs.plan_install_runner(read_state(session), session.profile.name), options)
