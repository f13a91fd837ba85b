"""The commands `node rebuild` and `node replace`."""

import sys
from argparse import Namespace
from contextlib import closing, redirect_stdout
from functools import partial
from io import StringIO

from nasclustergui.cluster.rebuild.model import RebuildRequest
from nasclustergui.cluster.rebuild.session import RebuildSession, is_unconfirmed_key, presented_fingerprint
from nasclustergui.cluster.setup.cli import password_file_handler
from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import print_warnings, run_plan_command
from nasclustergui.console.terminal import ask_yes_no, is_interactive, print_stderr
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError, NodeError, ReadOnly
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.local import profiles
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials


def rebuild(options: Namespace) -> Exit:
    """Plan and run what is still missing of a rebuild or a replacement."""
    if options.recording:
        raise ReadOnly(_("A recording cannot be changed."), hint=_("Connect to the cluster to make changes."))
    file = profiles.selected_profile_file(options.cluster)
    profile = profiles.load_profile(file)
    credentials = StoreOrPromptCredentials(SecretStore(), password_file_handler(options.password_file))
    only_reads = options.dry_run or options.script
    with closing(RebuildSession(profile, credentials, file, _request(options))) as session:
        _log_in(session, may_ask=is_interactive() and not options.yes)
        if not only_reads:
            run_without_progress("rebuild", partial(session.lock_machine, wait_seconds=options.wait_lock))
        try:
            plan = run_without_progress("rebuild", session.read_and_plan)
            if session.is_plan_preliminary and not only_reads:
                if (status := _run_preliminary(session, plan, options)) is not Exit.OK:
                    return status
                plan = run_without_progress("rebuild", session.read_and_plan)
                if session.is_plan_preliminary:
                    raise NasError(_("The disks of {node} still cannot be read.").format(node=session.request.machine))
        except AlreadyInEffect as unchanged:
            return print_unchanged(options, str(unchanged))
        status = run_plan_command(session, plan, options)
    if status.is_applied and options.yes:  # The steps have pushed the warnings off the screen.
        print_warnings(plan)
    return status


def _run_preliminary(session: RebuildSession, plan: Plan, options: Namespace) -> Exit:
    """Run the plan, and print its result only if it is the command's last."""
    with redirect_stdout(StringIO()) as output:
        status = run_plan_command(session, plan, options)
    if status is not Exit.OK:
        sys.stdout.write(output.getvalue())
    return status


def _request(options: Namespace) -> RebuildRequest:
    if options.new == options.name:
        raise InvalidInput(_("A new machine with the same name and address is rebuilt, not replaced."), field="new")
    return RebuildRequest(
        former=options.name,
        machine=options.name if options.new is None else options.new,
        host=options.host,
        fingerprint=options.trust,
        blank_disks=tuple(dict.fromkeys(options.disk)),
    )


def _log_in(session: RebuildSession, *, may_ask: bool) -> None:
    try:
        run_without_progress("rebuild", partial(session.log_in, session.request.fingerprint))
    except NodeError as error:
        if session.request.fingerprint or not is_unconfirmed_key(error):
            raise
        if not may_ask:
            error.hint = join_sentences(error.hint, _("Pass it with --trust."))
            raise
        print_stderr(error.message_with_hint)
        print_stderr(f"  {error.key_type} {presented_fingerprint(error)}")
        if not ask_yes_no(_("Do the fingerprints match? [y/N] ")):
            raise
        run_without_progress("rebuild", partial(session.log_in, presented_fingerprint(error)))
