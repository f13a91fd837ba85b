"""The commands `setup` and `profile merge`."""

import shlex
from argparse import Namespace
from collections.abc import Callable
from contextlib import closing, nullcontext
from functools import partial
from pathlib import Path
from typing import Any

from nasclustergui.cluster.setup.checks.model import CheckReport, check_title
from nasclustergui.cluster.setup.checks.read import check_machines
from nasclustergui.cluster.setup.description_file import example_description, read_description
from nasclustergui.cluster.setup.lock import acquire_setup_lock
from nasclustergui.cluster.setup.login import SetupCredentials, log_in
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.cluster.setup.profile import save_merged_profile
from nasclustergui.cluster.setup.read import read_setup_facts
from nasclustergui.cluster.setup.session import SetupSession
from nasclustergui.cluster.setup.used_disks import (
    WipeSession,
    plan_wipe_for_setup,
    reject_used_disks,
    require_described_disk,
)
from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.console.host_keys import confirm_host_key
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import print_warnings, run_plan_command
from nasclustergui.console.table import print_message
from nasclustergui.console.terminal import (
    ask_secret,
    error_data,
    print_json,
    print_line,
    print_stderr,
    read_password_file,
)
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptHandler, PromptKind
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import read_standard_input
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.machines.packages import require_available_packages


def setup(options: Namespace) -> Exit:
    """Check the machines of a description, then plan and run what is still missing."""
    if options.example:
        _print_example(options)
        return Exit.OK
    description = read_description(Path(options.file))
    if options.cluster not in ("", description.name):
        raise InvalidInput(
            _("The cluster description already sets the cluster's name. Leave out --cluster."), field="cluster"
        )
    credentials = SetupCredentials(
        StoreOrPromptCredentials(SecretStore(), password_file_handler(options.password_file))
    )
    only_reads = options.check or options.dry_run or options.script
    lock = nullcontext() if only_reads else acquire_setup_lock(description.name, options.wait_lock)
    session_type = SetupSession if options.wipe is None else WipeSession
    with lock, closing(session_type(description, credentials)) as session:
        print_stderr(_("Checking the machines…"))
        confirm = partial(confirm_host_key, fingerprints=options.trust)
        login_errors = _read(partial(log_in, session.description, session.nodes, credentials, confirm_host_key=confirm))
        if not only_reads:
            _read(partial(session.lock_machines, unreachable=login_errors, wait_seconds=options.wait_lock))
        members = [node.name for node in session.existing_profile.nodes] if session.existing_profile else []
        report = _read(lambda job: check_machines(session.description, session.nodes, job, login_errors, members))
        print_findings(report, is_result=options.check and not (options.json or options.script))
        if options.wipe is not None:
            report.raise_if_blocked()
            return _wipe(session, options)
        try:
            for error in login_errors.values():
                raise error
            plan = _read(partial(_plan, session, credentials, report, options.file))
        except AlreadyInEffect as unchanged:
            status = print_unchanged(options, str(unchanged), findings=_findings_data(report))
            _print_status_hint(description.name)
            return status
        except NasError as obstacle:
            if not options.json:
                raise
            print_json(error_data(obstacle) | {"changed": False, "findings": _findings_data(report)})
            return exit_code(obstacle)
        if options.check:
            return print_unchanged(options, _("The machines are ready."), findings=_findings_data(report))
        return _run(session, plan, options)


def merge_profile(options: Namespace) -> Exit:
    """Save the profile on standard input, or add its nodes to the stored profile of the same name."""
    file = save_merged_profile(parse_profile(decode_text(read_standard_input(), _("Standard input")), "-"))
    return print_message(options, {"file": str(file)}, _("Saved as {file}.").format(file=file))


def _print_example(options: Namespace) -> None:
    print_message(options, {"example": example_description()}, example_description().removesuffix("\n"), keep_nbsp=True)


def password_file_handler(password_file: str) -> PromptHandler:
    """Answer the prompts for the SSH and sudo password from the file, if there is one, and others at the terminal."""
    password = read_password_file(password_file) if password_file else None

    def ask(prompt: LoginPrompt) -> PromptAnswer | None:
        if password is None or prompt.kind not in (PromptKind.PASSWORD, PromptKind.SUDO_PASSWORD):
            return ask_secret(prompt)
        return None if prompt.is_retry else PromptAnswer(password)

    return ask


def _read[T](task: Callable[[Job], T]) -> T:
    return run_without_progress("setup", task)


def _plan(session: SetupSession, credentials: SetupCredentials, report: CheckReport, file: str, job: Job) -> Plan:
    facts = read_setup_facts(session, report, job, prepare_ssh_key_steps(session, credentials))
    reject_used_disks(facts, file)
    plan = plan_setup(facts)
    require_available_packages(session.nodes, plan, job)
    return plan


def _wipe(session: SetupSession, options: Namespace) -> Exit:
    node, disk = require_described_disk(session.description, options.wipe)
    survey = _read(partial(session.nodes_manager.survey_disks, node))
    return run_plan_command(session, plan_wipe_for_setup(survey, disk, session.description.name), options)


def _run(session: SetupSession, plan: Plan, options: Namespace) -> Exit:
    status = run_plan_command(session, plan, options)
    if options.dry_run or options.script:
        return status
    if status is not Exit.OK:
        print_stderr(plan.cancel_effect_text)
        return status
    if options.yes:  # The steps have pushed the warnings off the screen, such as the one about the CA key.
        print_warnings(plan)
    _print_status_hint(plan.cluster)
    return status


def _print_status_hint(cluster: str) -> None:
    command = shlex.join(("nasclustergui", "--cluster", cluster, "status"))
    print_stderr(_("To see the state of the cluster, run: {command}").format(command=command))


def print_findings(report: CheckReport, *, is_result: bool = False) -> None:
    """Print all findings as the command's result. Otherwise, note only those that need attention."""
    for finding in report.findings:
        needs_attention = finding.is_blocking or finding.severity >= Severity.UNKNOWN
        label = _("Warning") if needs_attention else _("OK")
        if finding.is_blocking:
            label = _("Error")
        subject = ", ".join(filter(None, (finding.node, check_title(finding.check))))
        line = f"[{label}] {subject}: {join_sentences(finding.text, finding.remedy)}"
        if is_result:
            print_line(line)
        elif needs_attention:
            print_stderr(line)


def _findings_data(report: CheckReport) -> list[dict[str, Any]]:
    return [
        {
            "node": finding.node,
            "check": finding.check.value,
            "severity": finding.severity.name.lower(),
            "text": finding.text,
            "remedy": finding.remedy,
            "blocks": finding.is_blocking,
        }
        for finding in report.findings
    ]
