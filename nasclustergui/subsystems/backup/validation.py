"""The defaults of a new job, and the checks of a job's settings."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput, NameTaken, ServiceDown, raise_first_invalid
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials
from nasclustergui.subsystems.backup.model import (
    BackupJob,
    BackupState,
    BackupTarget,
    DrillSettings,
    JobNode,
    JobStatus,
    Retention,
    RunSchedule,
    TargetKind,
)
from nasclustergui.subsystems.backup.schedule import with_rule
from nasclustergui.subsystems.backup.targets import target_address

JOB_NAME = re.compile(r"[a-z0-9][a-z0-9-]{0,31}")
DEFAULT_NODE_COUNT = 3
_TARGET_FILES = {
    TargetKind.DISK: (),
    TargetKind.SFTP: (CredentialFile.SSH_KEY, CredentialFile.KNOWN_HOSTS),
    TargetKind.S3: (CredentialFile.TARGET_SECRET, CredentialFile.CA_CERTIFICATE),
    TargetKind.REST: (CredentialFile.TARGET_SECRET, CredentialFile.CA_CERTIFICATE),
}


def credential_files(kind: TargetKind) -> tuple[CredentialFile, ...]:
    return (CredentialFile.PASSWORD, *_TARGET_FILES[kind])


def cluster_time_zone(state: BackupState) -> str:
    return next((node.time_zone for node in state.readable_nodes), "UTC")


def default_read_percent(kind: TargetKind) -> int:
    """Return how much of the data a drill reads. Providers of S3 storage charge for downloads."""
    return 10 if kind is TargetKind.S3 else 100


def default_job(state: BackupState, name: str, target: BackupTarget) -> BackupJob:
    zone = cluster_time_zone(state)
    nodes = state.readable_nodes
    peers = [node for node in nodes if node.volumes] or [node for node in nodes if node.can_run_jobs]
    possible_holders = [node for node in nodes if node.failover_addresses]
    return BackupJob(
        name,
        target,
        nodes=tuple(JobNode(node.name) for node in possible_holders or peers[:DEFAULT_NODE_COUNT]),
        retention=Retention(last=3, daily=7, weekly=4, monthly=12),
        schedule=with_rule(RunSchedule(), "01:00", zone),
        drill=with_rule(DrillSettings(read_percent=default_read_percent(target.kind)), "Sun 05:00", zone),
    )


def with_nodes(job: BackupJob, names: Iterable[str]) -> BackupJob:
    return replace(job, nodes=tuple(map(JobNode, dict.fromkeys(names))))


def require_ready_node(status: JobStatus) -> str:
    if not status.ready_nodes:
        raise ServiceDown(no_ready_node_text(status))
    return status.ready_nodes[0]


def no_ready_node_text(status: JobStatus) -> str:
    if status.broken_nodes:
        return _("The backup runner does not work on {nodes}.").format(nodes=", ".join(status.broken_nodes))
    text = _("None of its nodes responds and has the job's settings: {nodes}.")
    return text.format(nodes=", ".join(status.job.node_names))


def no_good_backup_text(status: JobStatus) -> str:
    """Return why nothing can be tested yet, or ""."""
    if not status.repository.lacks_good_backup:
        return ""
    return _("Backup job {name} has no good backup yet.").format(name=status.name)


def brick_disk_warnings(state: BackupState, job: BackupJob) -> Iterator[Consequence]:
    nodes = (node for node in state.nodes if node.name in job.node_names)
    if job.sources and any(job.target.uuid in node.brick_file_systems for node in nodes):
        title = _("Backup job {name} writes to a disk that holds a brick").format(name=job.name)
        text = _("The backups would be lost with the cluster's own storage, and can fill the volume.")
        yield Consequence(Severity.WARN, title, text)


def require_idle(status: JobStatus) -> None:
    if status.running:
        text = _("Backup job {name} is running.").format(name=status.name)
        raise InvalidInput(text, hint=_("Wait until it has finished, or cancel the run."))


def require_valid_name(name: str) -> None:
    if not JOB_NAME.fullmatch(name):
        raise InvalidInput(_("Enter a name of up to 32 lowercase letters, digits and hyphens."), field="name")


def validated_job(state: BackupState, job: BackupJob, credentials: JobCredentials) -> BackupJob:
    """Return the job with its nodes' UUIDs, and without sources that others contain. Raises InvalidInput."""
    require_valid_name(job.name)
    if job.target.kind is TargetKind.DISK and len(job.nodes) != 1:
        text = _("Select the one node to which the disk is connected.")
        raise InvalidInput(text, hint=_("On the command line, use --node."), field="node")
    raise_first_invalid(
        {
            "sources": (bool(job.schedule.calendar) and not job.sources, _("Select a volume or share.")),
            "nodes": (not job.nodes, _("Select at least one node.")),
            "exclude": (
                not all(map(_is_valid_pattern, job.excludes)),
                _("An exclusion is empty or excludes everything."),
            ),
            "drill-files": (job.drill.files < 1, _("A drill must restore at least one file.")),
            "drill-percent": (
                not 1 <= job.drill.read_percent <= 100,
                _("A drill must check 1 to 100 percent of the data."),
            ),
        }
    )
    _require_unambiguous_patterns(state, job)
    for other in state.jobs:
        if other.name != job.name and target_address(other.job.target) == target_address(job.target):
            raise NameTaken(_("Backup job {name} already uses this target.").format(name=other.name), field="target")
    _require_credentials(job.target, credentials)
    distinct = {source.location: source for source in reversed(job.sources)}.values()
    outermost = (source for source in distinct if sum(other.contains(source) for other in distinct) == 1)
    return replace(
        job,
        nodes=tuple(job_node(state, job, name) for name in job.node_names),
        sources=tuple(sorted(outermost, key=lambda source: source.location)),
    )


def _is_valid_pattern(pattern: str) -> bool:
    return bool(pattern.removeprefix("!").strip("/* ")) and pattern.isprintable()


def _require_unambiguous_patterns(state: BackupState, job: BackupJob) -> None:
    """Refuse new patterns that restic would take literally, so that they would exclude nothing."""
    installed = {pattern for status in state.jobs if status.name == job.name for pattern in status.job.excludes}
    for index, pattern in enumerate(job.excludes):
        if pattern not in installed and (hint := _pattern_hint(pattern, is_first=index == 0)):
            text = _("The exclusion “{pattern}” would not work as it seems to.").format(pattern=pattern)
            raise InvalidInput(text, field="exclude", hint=hint)


def _pattern_hint(pattern: str, *, is_first: bool) -> str:
    if is_first and pattern.startswith("!"):
        return _("Put it after the exclusion from which it makes an exception.")
    if pattern.removeprefix("!").startswith(("/srv/gluster/", "./", "//")):
        return _("Start the path at the volume or share that is backed up, as in /archive/2020.")
    if re.search(r"\\(\w|$|\*$|\*\.)", pattern):
        return _("Separate folders with “/”. To match a special character, put it in brackets, as in [*].")
    if re.search(r"[;|]|,\s*\*|\.\w+\s+\*\.|\{.*,.*\}", re.sub(r"\[.+?\]", "x", pattern)):
        return _("Enter each pattern by itself. To match a separator, put it in brackets, as in [;].")
    return ""


def job_node(state: BackupState, job: BackupJob, name: str) -> JobNode:
    node = state.node(name)
    if node is None:
        raise InvalidInput(_("There is no node {name} in the profile.").format(name=name), field="nodes")
    if node.error:
        raise ServiceDown(node.error, hint=_("Try again later, or leave {node} out of the job.").format(node=name))
    needs_ctdb = not node.uuid or bool(state.failover_volumes(job))
    if needs_ctdb and node.failover_addresses and node.ctdb_number is None:
        raise ServiceDown(_("CTDB does not respond on {node}.").format(node=name))
    if not node.can_run_jobs:
        raise InvalidInput(_("{node} is not in the GlusterFS pool.").format(node=name), field="nodes")
    for source in job.sources:
        if source.volume not in node.volumes:
            text = _("{node} knows no volume {volume}.").format(node=name, volume=source.volume)
            raise InvalidInput(text, field="sources")
    return JobNode(name, node.uuid, node.ctdb_number if needs_ctdb else None)


def _require_credentials(target: BackupTarget, credentials: JobCredentials) -> None:
    is_sftp = target.kind is TargetKind.SFTP
    has_login = not is_sftp and bool(target.user or target.access_key)
    raise_first_invalid(
        {
            CredentialFile.SSH_KEY: (
                is_sftp and "PRIVATE KEY" not in credentials.get(CredentialFile.SSH_KEY, ""),
                _("SFTP needs a private SSH key without a passphrase."),
            ),
            CredentialFile.KNOWN_HOSTS: (
                is_sftp and not credentials.get(CredentialFile.KNOWN_HOSTS),
                _("SFTP needs a known_hosts file with the server's key."),
            ),
            CredentialFile.TARGET_SECRET: (
                has_login and not credentials.get(CredentialFile.TARGET_SECRET),
                _("Enter the target's password or secret key."),
            ),
            CredentialFile.PASSWORD: (
                not credentials.get(CredentialFile.PASSWORD, "").strip(),
                _("Enter the repository's password."),
            ),
        }
    )
