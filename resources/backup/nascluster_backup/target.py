"""How restic reaches each kind of target. Secrets are passed in files and in the environment only."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import quote

from nascluster_node.isolation import enter_private_namespace

from nascluster_backup import system
from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.job import Job, relative_path

_SYSTEM_DIRECTORIES = ("/", "/boot", "/usr", "/var")
_SSH_OPTIONS = (
    "BatchMode=yes",
    "IdentitiesOnly=yes",
    "StrictHostKeyChecking=yes",
    "GlobalKnownHostsFile=/dev/null",
    "UpdateHostKeys=no",
    "ConnectTimeout=20",
    "ServerAliveInterval=30",
    "ServerAliveCountMax=6",
)


@dataclass(frozen=True)
class Target:
    repository: str
    options: tuple[str, ...] = ()
    environment: dict[str, str] = field(default_factory=dict)
    secrets: tuple[str, ...] = ()
    ssh_command: tuple[str, ...] = ()
    mount_point: Path | None = None


def open_target(job: Job) -> Target:
    openers = {"disk": _mount_disk, "sftp": _sftp, "s3": _s3, "rest": _rest}
    try:
        return openers[job.target["kind"]](job)
    except (KeyError, ValueError, TypeError) as error:
        raise BackupError(Cause.BAD_JOB, f"target: {error}") from error


def _mount_disk(job: Job) -> Target:
    uuid = _word(job.target["uuid"])
    path = relative_path(job.target.get("path", ""))
    device = Path("/dev/disk/by-uuid", uuid)
    if not device.is_block_device():
        device = Path(system.run_program("findfs", f"UUID={uuid}", cause=Cause.TARGET_ABSENT).strip())
    if any(uuid == _file_system_uuid(directory) for directory in _SYSTEM_DIRECTORIES if Path(directory).is_dir()):
        raise BackupError(Cause.TARGET_IS_SYSTEM_DISK, str(device))
    enter_private_namespace(system.PRIVATE)
    mount_point = system.PRIVATE / "disk"
    mount_point.mkdir()
    # --internal-only: the daemon of a FUSE helper such as ntfs-3g would outlive the run and keep the disk in use.
    options = ("--internal-only", "-o", "nosuid,nodev,noexec")
    system.run_program("mount", *options, device, mount_point, cause=Cause.TARGET_UNREACHABLE)
    repository = (mount_point / path).resolve()
    if not repository.is_relative_to(mount_point):
        raise ValueError(f"{path} is a link that leaves the disk")
    return Target(str(repository), mount_point=mount_point)


def _file_system_uuid(directory: str) -> str:
    return system.run_program("findmnt", "--noheadings", "--output=UUID", "--target", directory).strip()


def _sftp(job: Job) -> Target:
    command = ["ssh", "-F", "/dev/null", "-i", f"{job.directory}/ssh_key"]
    command += [f"-o{option}" for option in (*_SSH_OPTIONS, f"UserKnownHostsFile={job.directory}/known_hosts")]
    command += ["-p", str(int(job.target.get("port") or 22)), "-l", _word(job.target["user"])]
    command += [_word(job.target["host"]), "-s", "sftp"]
    # With its own command, restic ignores the host in the location.
    return Target(
        f"sftp:target:{job.target['path']}",
        options=("-o", f"sftp.command={' '.join(command)}"),
        ssh_command=tuple(command),
    )


def _s3(job: Job) -> Target:
    secret = job.secret("target_secret")
    if not secret or not job.target["access_key"]:  # restic would look for credentials elsewhere
        raise ValueError("the access key or the secret key is empty")
    environment = {
        "AWS_ACCESS_KEY_ID": job.target["access_key"],
        "AWS_SECRET_ACCESS_KEY": secret,
        "AWS_DEFAULT_REGION": job.target.get("region", ""),
    }
    parts = (job.target["url"].rstrip("/"), job.target["bucket"], relative_path(job.target.get("path", "")))
    location = "/".join(filter(None, parts))
    return Target(f"s3:{location}", options=_tls_options(job), environment=environment, secrets=(secret,))


def _rest(job: Job) -> Target:
    url = job.target["url"]
    if not job.target.get("user"):
        return Target(f"rest:{url}", options=_tls_options(job))
    secret = job.secret("target_secret")
    quoted_secret = quote(secret, safe="")
    # restic 0.14 takes the login only as part of the URL.
    url = url.replace("://", f"://{quote(job.target['user'], safe='')}:{quoted_secret}@", 1)
    return Target(f"rest:{url}", options=_tls_options(job), secrets=(quoted_secret, secret))


def _tls_options(job: Job) -> tuple[str, ...]:
    certificate = job.directory / "ca.pem"
    return ("--cacert", str(certificate)) if certificate.exists() and certificate.stat().st_size else ()


def _word(text: str) -> str:
    if not re.fullmatch(r"[\w:][\w.:@%+-]*", text):
        raise ValueError(f"{text!r} is not a valid name")
    return text
