"""The commands `cluster backup` and `cluster restore`."""

import os
from argparse import Namespace
from contextlib import closing
from functools import partial
from pathlib import Path

from nasclustergui.cluster.backup.file import SUFFIX, decrypt_backup, read_intact_file, require_long_passphrase
from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.backup.nodes.session import NodeRestoreSession
from nasclustergui.cluster.backup.sessions import BackupSession, LocalRestoreSession
from nasclustergui.cluster.rebuild.session import presented_fingerprint
from nasclustergui.cluster.setup.cli import password_file_handler
from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import ask_secret, ask_yes_no, is_interactive, print_stderr, read_password_file
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local import profiles
from nasclustergui.local.new_files import check_new_path, timestamped_path
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials


def back_up(options: Namespace) -> Exit:
    _reject_recording(options)
    profile = profiles.load_profile(profiles.selected_profile_file(options.cluster))
    file = _absolute(options.file)
    if os.path.isdir(file):
        file /= Path(timestamped_path(profile.name, SUFFIX)).name
    check_new_path(file)
    passphrase = Secret() if options.dry_run or options.script else _new_passphrase(options)
    with closing(BackupSession(profile, StoreOrPromptCredentials(SecretStore(), ask_secret))) as session:
        plan = run_without_progress("backup", partial(session.read_and_plan, file, passphrase))
        return run_plan_command(session, plan, options)


def restore(options: Namespace) -> Exit:
    _reject_recording(options)
    if not options.nodes and (options.trust or options.without or options.password_file):
        raise InvalidInput(_("--trust, --without and --password-file require --nodes."))
    file = _absolute(options.file)
    backup = decrypt_backup(
        read_intact_file(file), _read_passphrase(options, _("Passphrase of the backup"), is_new=False)
    )
    if options.cluster not in ("", backup.profile.name):
        text = _("The backup is of the cluster {name}. Leave out --cluster.").format(name=backup.profile.name)
        raise InvalidInput(text, field="cluster")
    try:
        if options.nodes:
            return _restore_nodes(backup, file, options)
        with closing(LocalRestoreSession(backup, file)) as session:
            if options.extract:
                return run_plan_command(session, session.prepare_extraction(_absolute(options.extract)), options)
            return run_plan_command(session, session.prepare_restore(may_replace=options.replace), options)
    except AlreadyInEffect as unchanged:
        return print_unchanged(options, str(unchanged))


def _restore_nodes(backup: ClusterBackup, file: Path, options: Namespace) -> Exit:
    credentials = StoreOrPromptCredentials(SecretStore(), password_file_handler(options.password_file))
    with closing(NodeRestoreSession(backup, file, credentials, without=options.without)) as session:
        _log_in(session, options)
        if not (options.dry_run or options.script):
            run_without_progress("restore", partial(session.lock_machines, wait_seconds=options.wait_lock))
        return run_plan_command(session, run_without_progress("restore", session.read_and_plan), options)


def _log_in(session: NodeRestoreSession, options: Namespace) -> None:
    fingerprints = list(options.trust)
    while unconfirmed := run_without_progress("restore", partial(session.log_in, fingerprints)):
        for error in unconfirmed:
            if options.trust or options.yes or not is_interactive():
                error.hint = join_sentences(error.hint, _("Pass it with --trust."))
                raise error
            print_stderr(error.message_with_hint)
            print_stderr(f"  {error.key_type} {presented_fingerprint(error)}")
            if not ask_yes_no(_("Do the fingerprints match? [y/N] ")):
                raise error
            fingerprints.append(presented_fingerprint(error))


def _reject_recording(options: Namespace) -> None:
    if options.recording:
        text = _("“{command}” works on this workstation's files and cannot be used with a recording.")
        raise InvalidInput(text.format(command=f"cluster {options.kind}"), field="recording")


def _absolute(path: str) -> Path:
    return Path(os.path.abspath(os.path.expanduser(path)))


def _new_passphrase(options: Namespace) -> Secret:
    passphrase = _read_passphrase(options, _("Passphrase of the backup"))
    require_long_passphrase(passphrase)
    if not options.passphrase_file and _read_passphrase(options, _("Repeat passphrase")) != passphrase:
        raise InvalidInput(_("The passphrases do not match."), field="passphrase")
    return passphrase


def _read_passphrase(options: Namespace, prompt: str, *, is_new: bool = True) -> Secret:
    if options.passphrase_file:
        return read_password_file(options.passphrase_file, keep_invalid_bytes=not is_new)
    answer = ask_secret(LoginPrompt(PromptKind.PASSPHRASE, prompt, subject=options.file))
    if answer is None:
        hint = _("Enter it when prompted, or use --passphrase-file.")
        raise InvalidInput(_("The backup needs a passphrase."), hint=hint, field="passphrase")
    return answer.secret
