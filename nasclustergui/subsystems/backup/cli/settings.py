"""The commands `backup create`, `edit` and `attach`."""

from argparse import Namespace
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import ask_new_password, read_password_file
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local.files import read_credential_file
from nasclustergui.session.session import Session
from nasclustergui.subsystems.backup.cli.common import read_state, read_stored_credentials, retention_from_options
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials
from nasclustergui.subsystems.backup.exclusions import ExclusionSample, read_exclusion_sample
from nasclustergui.subsystems.backup.model import BackupJob, BackupSource, BackupState
from nasclustergui.subsystems.backup.plans.jobs import plan_attach_repository, plan_create_job, plan_edit_job
from nasclustergui.subsystems.backup.schedule import with_rule
from nasclustergui.subsystems.backup.targets import parse_target, target_address, target_user
from nasclustergui.subsystems.backup.validation import cluster_time_zone, default_job, with_nodes


def creation_plan(
    session: Session, state: BackupState, options: Namespace, sources: Sequence[BackupSource]
) -> tuple[Plan, BackupJob]:
    job = _with_settings(state, _new_job(state, options), options, sources)
    credentials = _credentials(options, needs_password=True)
    return plan_create_job(state, job, credentials, session.profile.name, sample=_sample(session, job)), job


def attach(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    job = _new_job(state, options)
    plan = plan_attach_repository(state, job, _credentials(options, needs_password=True), session.profile.name)
    return run_plan_command(session, plan, options)


def edit_plan(
    session: Session, state: BackupState, options: Namespace, sources: Sequence[BackupSource]
) -> tuple[Plan, BackupJob]:
    status = state.require_job(options.job)
    job = with_nodes(status.job, options.node or status.job.node_names)
    target = parse_target(
        options.target or target_address(job.target),
        user=_given(options.target_user, target_user(job.target)),
        region=_given(options.region, job.target.region),
    )
    job = _with_settings(state, replace(job, target=target), options, sources)
    stored = read_stored_credentials(session, status)
    entered = _credentials(options, needs_password=not stored)
    return plan_edit_job(state, job, stored, entered, session.profile.name, sample=_sample(session, job)), job


def _given[T](value: T | None, current: T) -> T:
    return current if value is None else value


def _new_job(state: BackupState, options: Namespace) -> BackupJob:
    target = parse_target(options.target, user=options.target_user or "", region=options.region or "")
    job = default_job(state, options.job, target)
    return with_nodes(job, options.node or job.node_names)


def _with_settings(
    state: BackupState, job: BackupJob, options: Namespace, sources: Sequence[BackupSource]
) -> BackupJob:
    zone = cluster_time_zone(state)
    drill = replace(
        job.drill,
        files=_given(options.drill_files, job.drill.files),
        read_percent=_given(options.drill_percent, job.drill.read_percent),
    )
    return replace(
        job,
        sources=tuple(sources) or job.sources,
        excludes=tuple(filter(None, options.exclude or job.excludes)),
        upload_limit_kib=_given(options.limit_upload, job.upload_limit_kib),
        retention=retention_from_options(job.retention, options),
        schedule=job.schedule if options.schedule is None else with_rule(job.schedule, options.schedule, zone),
        drill=drill
        if options.drill_schedule is None
        else with_rule(drill, options.drill_schedule, zone, field="drill"),
    )


def _credentials(options: Namespace, *, needs_password: bool) -> JobCredentials:
    files = {
        CredentialFile.SSH_KEY: options.ssh_key,
        CredentialFile.KNOWN_HOSTS: options.known_hosts,
        CredentialFile.CA_CERTIFICATE: options.ca_cert,
    }
    credentials = {file: read_credential_file(path, field=file) for file, path in files.items() if path}
    if options.password_file:
        credentials[CredentialFile.PASSWORD] = read_password_file(options.password_file, keep_invalid_bytes=True)
    elif needs_password:
        prompt = LoginPrompt(PromptKind.PASSWORD, _("Repository password"), options.job)
        credentials[CredentialFile.PASSWORD] = ask_new_password(prompt, _("Enter the repository's password."))
    if options.target_secret_file:
        credentials[CredentialFile.TARGET_SECRET] = read_password_file(options.target_secret_file)
    return credentials


def _sample(session: Session, job: BackupJob) -> ExclusionSample:
    return run_without_progress(_("Exclusions"), partial(read_exclusion_sample, session.nodes, job))
