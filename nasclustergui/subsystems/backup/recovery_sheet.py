"""The recovery sheet: everything that is needed to restore a job's backups with restic alone."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from shlex import join, quote
from urllib import parse

from nasclustergui.core.errors import NasError, ReadOnly
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.local.files import save_text
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials
from nasclustergui.subsystems.backup.model import BackupJob, BackupTarget, JobStatus, TargetKind
from nasclustergui.subsystems.backup.read import read_credentials, sheet_record
from nasclustergui.subsystems.backup.targets import target_address, target_user
from nasclustergui.subsystems.backup.validation import credential_files, require_ready_node

_ATTACH_OPTIONS = {
    CredentialFile.PASSWORD: "--password-file",
    CredentialFile.TARGET_SECRET: "--target-secret-file",
    CredentialFile.SSH_KEY: "--ssh-key",
    CredentialFile.KNOWN_HOSTS: "--known-hosts",
    CredentialFile.CA_CERTIFICATE: "--ca-cert",
}


def save_recovery_sheet(nodes: Nodes, profile: Profile, status: JobStatus, file: Path, job: Job) -> None:
    """Write the sheet to a file that only its owner can read. Raises NasError."""
    if profile.read_only_reason:
        raise ReadOnly(profile.read_only_reason)
    require_ready_node(status)
    credentials = read_credentials(nodes, status, job)
    if CredentialFile.PASSWORD not in credentials:
        raise NasError(_("No node has the job's credentials."), hint=_("Edit the job, and enter them again."))
    save_text(file, recovery_sheet(profile.name, status.job, credentials).encode("utf-8", "surrogateescape"))
    with suppress(NasError):  # The sheet is saved, and is merely asked for again.
        save_text(sheet_record(profile.name, status.job), "")


def saved_sheet_text(file: Path) -> str:
    return _("Saved {file}. It contains the passwords: keep it safe, outside the cluster.").format(file=file)


def recovery_sheet(cluster: str, job: BackupJob, credentials: JobCredentials) -> str:
    """Return the sheet, which is also a shell script. It contains the credentials in plain text."""
    used = {file: credentials[file] for file in credential_files(job.target.kind) if file in credentials}
    restic = join(["restic", *_restic_options(job.target, used)])
    lines = [
        _comment(_("Recovery sheet for backup job {name} of cluster {cluster}").format(name=job.name, cluster=cluster)),
        _comment(_("Anyone who has this sheet can read and delete the backups. Keep it safe, outside the cluster.")),
        _comment(_("Run these commands as root in an empty folder, on any Linux machine with restic 0.14 or later.")),
        "",
        "umask 077",
        *(f"printf '%s\\n' {quote(secret.reveal())} > {file}" for file, secret in used.items()),
        f"export RESTIC_PASSWORD_FILE={CredentialFile.PASSWORD}",
        *_access_lines(job.target, used),
        "",
        _comment(_("Only backups with the tag “good” are complete. For an older one, replace “latest” with its ID.")),
        _comment(_("If none is listed, leave out “--tag good”. Such a backup may lack files.")),
        f"{restic} snapshots --tag good",
        f"{restic} restore latest --tag good --target restored --verify",
        "",
        _comment(_("The files are then in these folders. If one is missing, it was empty: use an older backup.")),
        *(_comment(f"  restored/volumes/{source.location}") for source in job.sources),
        _comment("  restored/configuration"),
        _comment(_("The configuration includes the hashes of the SMB passwords and the contents of etcd.")),
        "",
        _comment(
            _("The application also restores the users with their IDs and passwords, the shares and the exports.")
        ),
        _comment(_("Set up a cluster with SMB and the former volume names, but create no users or groups. Then run:")),
        _comment(f"  {join(_attach_command(job, used))}"),
        _comment(f"  nasclustergui restore all {job.name}"),
    ]
    return "\n".join(lines) + "\n"


def _comment(text: str) -> str:
    return f"# {printable(text)}"


def _access_lines(target: BackupTarget, credentials: JobCredentials) -> Iterator[str]:
    repository = target_address(target)
    if target.kind is TargetKind.DISK:
        yield f"mkdir -p disk && mount {quote(f'UUID={target.uuid}')} disk"
        repository = f"disk/{target.path}"
    elif target.kind is TargetKind.SFTP:
        repository = target_address(replace(target, path=f"/{target.path}"))  # restic needs two slashes
    elif target.kind is TargetKind.S3:
        yield f"export AWS_ACCESS_KEY_ID={quote(target.access_key)}"
        yield f'export AWS_SECRET_ACCESS_KEY="$(cat {CredentialFile.TARGET_SECRET})"'
        if target.region:
            yield f"export AWS_DEFAULT_REGION={quote(target.region)}"
    elif target.user and (secret := credentials.get(CredentialFile.TARGET_SECRET)):
        login = ":".join(parse.quote(part, safe="") for part in (target.user, secret.reveal()))
        repository = repository.replace("://", f"://{login}@", 1)
    yield f"export RESTIC_REPOSITORY={quote(repository)}"


def _restic_options(target: BackupTarget, credentials: JobCredentials) -> list[str]:
    if target.kind is TargetKind.SFTP:
        ssh = f"ssh -i {CredentialFile.SSH_KEY} -o UserKnownHostsFile={CredentialFile.KNOWN_HOSTS} -p {target.port}"
        return ["-o", f"sftp.command={ssh} -s -- {target.user}@{target.host} sftp"]
    return ["--cacert", CredentialFile.CA_CERTIFICATE] if CredentialFile.CA_CERTIFICATE in credentials else []


def _attach_command(job: BackupJob, credentials: JobCredentials) -> list[str]:
    options = {
        "--target": target_address(job.target),
        "--target-user": target_user(job.target),
        "--region": job.target.region,
        "--node": "NODE" if job.target.kind is TargetKind.DISK else "",
        **{_ATTACH_OPTIONS[file]: file.value for file in credentials},
    }
    words = (word for option, value in options.items() if value for word in (option, value))
    return ["nasclustergui", "backup", "attach", job.name, *words]
