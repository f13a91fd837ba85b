"""Runs the steps of a replacement. Keys are created while a step runs, so no plan or log contains one."""

from base64 import b64encode
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from nasclustergui.cluster.backup.reminder import note_replaced_credentials
from nasclustergui.cluster.credentials.authorized_keys import (
    addition_command,
    read_logins,
    record_revocation_command,
    removal_command,
)
from nasclustergui.cluster.credentials.jump_hosts import jump_host_names
from nasclustergui.cluster.credentials.model import ReplacementRecord, StepAction
from nasclustergui.cluster.credentials.node_certificates import reissue_certificates, write_trusted_cas
from nasclustergui.cluster.credentials.workstation import Replacement, with_certificates, with_key_files
from nasclustergui.cluster.setup.login_keys import AUTHORIZE_SCRIPT
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.local.credentials import Credentials
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.remote.ssh.identities import public_key
from nasclustergui.remote.ssh.key_probe import offered_keys
from nasclustergui.remote.ssh.user_keys import create_key, public_key_lines
from nasclustergui.session.profile_driver import ProfileEdit
from nasclustergui.session.session import Session


class CredentialsDriver(BaseDriver):
    runs_on_workstation = True
    check_table = CheckTable("nasclustergui.cluster.credentials.checks")

    def __init__(self, session: Session) -> None:
        self._session = session
        self._nodes = session.nodes
        self._credentials = session.credentials or Credentials()

    def check_source(self) -> Session:
        return self._session

    def run(self, node: str, command: Command, job: Job) -> Result:
        words = command.argv[3:-1]  # Between "nasclustergui cluster replacement-step" and "--yes".
        if words[0] == StepAction.BEGIN:
            self._begin(stamp=words[1], revoked=words[2:])
            return Result(0, stdout="")
        replacement = Replacement.require(self._session.profile)
        match words:
            case (StepAction.CREATE_CA,):
                replacement.create_authority(self._session.profile, self._credentials)
            case (StepAction.AUTHORIZE, name):
                self._authorize(replacement, name, job)
            case (StepAction.REVOKE, name):
                self._revoke(replacement, name, job)
            case (StepAction.TRUST | StepAction.DISTRUST as action, name):
                new = replacement.read_new_ca()
                keep_old = action == StepAction.TRUST
                write_trusted_cas(self._nodes[name], job, old=replacement.old_ca, new=new, keep_old=keep_old)
            case (StepAction.SWITCH,):
                self._change_profile(partial(with_certificates, files=replacement.install_authority()))
            case (StepAction.REISSUE, name):
                signer = replacement.authority.unlock(self._credentials)
                reissue_certificates(self._nodes[name], replacement.old_ca, signer, job)
            case (StepAction.FINISH,):
                self._finish(replacement, job)
            case _:
                raise InvalidInput(_("“{command}” is not supported.").format(command=command))
        return Result(0, stdout="")

    def _change_profile(self, change: ProfileEdit) -> None:
        note_replaced_credentials(self._session.profile.name)
        self._session.change_profile(change)
        self._nodes.use_keys_of(self._session.profile)

    def _begin(self, stamp: str, revoked: Sequence[str]) -> None:
        profile = self._session.profile
        replacement = Replacement.find(profile) or Replacement.create(profile, ReplacementRecord(stamp))
        replacement.save(replace(replacement.record, revoked=tuple(revoked)))
        if not replacement.ssh_key.exists():
            create_key(replacement.ssh_key)
        # A key in the profile displaces the default ones and those of ssh_config, which are still needed.
        hops = (hop for node in profile.nodes if not node.identity_files for hop in self._nodes.route(node.name).hops)
        implicit_files = [path.as_posix() for hop in hops for path in hop.identity_files if path.exists()]

        def with_new_key(files: tuple[str, ...]) -> tuple[str, ...]:
            return tuple(dict.fromkeys((replacement.ssh_key.as_posix(), *(files or implicit_files))))

        self._change_profile(partial(with_key_files, change=with_new_key))

    def _authorize(self, replacement: Replacement, node: str, job: Job) -> None:
        hop = self._nodes.route(node).target
        listed = [key for key in read_logins(self._nodes, node, job).keys if key.user == hop.user]
        if public_key(replacement.ssh_key) in (key.blob for key in listed):
            return
        (line,) = public_key_lines(hop, replacement.ssh_key)
        own_keys = (key for blob in offered_keys(hop, self._credentials) for key in listed if key.blob == blob)
        if current := next(own_keys, None):
            command = addition_command(line, like=current)
        else:
            command = replace(shell(AUTHORIZE_SCRIPT, line), needs_root=False)
        run_checked(self._nodes[node], command, job)

    def _revoke(self, replacement: Replacement, node: str, job: Job) -> None:
        record = replacement.record
        revoked = set(record.revoked) - {fingerprint(public_key(replacement.ssh_key))}
        keys = [key for key in read_logins(self._nodes, node, job).keys if key.fingerprint in revoked]
        public_keys = {*record.public_keys, *(b64encode(key.blob).decode() for key in keys)}
        replacement.save(replace(record, public_keys=tuple(sorted(public_keys))))
        if revoked:
            run_checked(self._nodes[node], record_revocation_command(revoked), job)
        for key in keys:
            run_checked(self._nodes[node], removal_command(key), job)

    def _finish(self, replacement: Replacement, job: Job) -> None:
        if replacement.old_ca:
            self._change_profile(partial(with_certificates, files=replacement.install_client_files()))
        unused = () if jump_host_names(self._nodes) else replacement.record.revoked

        def without_old_keys(files: tuple[str, ...]) -> tuple[str, ...]:
            return tuple(file for file in files if fingerprint(public_key(Path(file).expanduser())) not in unused)

        self._change_profile(partial(with_key_files, change=without_old_keys))
        replacement.delete()
        text = _("The new SSH key is {file}. Back up the cluster now, and change the passwords and tokens.")
        job.set_result_summary(text.format(file=replacement.ssh_key), {"identity_file": str(replacement.ssh_key)})
