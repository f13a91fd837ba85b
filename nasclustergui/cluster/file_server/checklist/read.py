"""Read the checklist's evidence. Call it in a worker thread."""

import posixpath
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from nasclustergui.cluster.backup.reminder import load_record
from nasclustergui.cluster.file_server.checklist.model import ChecklistEvidence
from nasclustergui.cluster.file_server.protection.model import ProtectionFacts
from nasclustergui.cluster.file_server.protection.read import read_protection_facts
from nasclustergui.cluster.file_server.protection.sources import share_sources
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AuditFailed, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.local.audit import AuditKind
from nasclustergui.local.audit_reader import AuditChangeReader, AuditedChange, read_entries_at
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.read import is_sheet_saved
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER_CONFIG_FILE
from nasclustergui.subsystems.share.subsystem import SHARE

_AUDIT_TAIL_BYTES = 20_000_000
_FIND_SECONDS = 5
_TEST_COMMAND = "alertname=test"  # Part of the test's command in the audit log


class EvidenceReader:
    """Reads one cluster's evidence. Not thread-safe."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._audit = AuditChangeReader(session.audit.path, session.profile.name, _AUDIT_TAIL_BYTES)
        self._has_files: bool | None = None

    def read(self, state: ClusterState, job: Job) -> ChecklistEvidence:
        cluster = self._session.profile.name
        backups = state.state_of(BACKUP)
        jobs = [status.job for status in backups.jobs] if backups else []
        self._has_files = self._has_files or read_has_files(self._session.nodes, state, job)
        try:
            is_tested = is_mail_tested(self._audit.path, self._audit.read(job))
        except AuditFailed:
            is_tested = False
        return ChecklistEvidence(
            has_files=self._has_files,
            is_mail_tested=is_tested,
            jobs_with_sheet=frozenset(each.name for each in jobs if is_sheet_saved(cluster, each)),
            cluster_backup=load_record(cluster),
            protection=read_protection_facts(self._session, state, job) if jobs else ProtectionFacts(),
        )


def is_mail_tested(audit_log: Path, changes: Sequence[AuditedChange]) -> bool:
    """Return whether the latest test has passed, and no later change has touched the receivers. Raises AuditFailed."""
    for change in changes:
        if _TEST_COMMAND in change.search_text:
            entries = read_entries_at(audit_log, change.offsets)
            tests = [entry for entry in entries if _TEST_COMMAND in str(entry.get("command"))]
            outcomes = {entry.get("outcome") for entry in tests if entry.get("kind") == AuditKind.STEP_RESULT}
            return change.ended_at is not None and outcomes == {"done"}
        if ALERTMANAGER_CONFIG_FILE in change.search_text:
            return False
    return False


def read_has_files(nodes: Nodes, state: ClusterState, job: Job) -> bool | None:
    """Return whether a share contains a file, or None if that is unknown."""
    from nasclustergui.subsystems.share.mounts import volume_root

    shares = state.fresh_state_of(SHARE)
    if shares is None:
        return None
    readable = [node for node in shares.nodes if not node.error]
    paths: dict[str, list[str]] = {}
    is_complete = True
    for source in (source for source in share_sources(shares) if source.volume):
        node = next((node for node in readable if volume_root(node, source.volume)), None)
        if node is None:
            is_complete = False
        else:
            paths.setdefault(node.name, []).append(posixpath.join(volume_root(node, source.volume), source.path))
    tasks = {name: partial(_has_files_on, nodes[name], directories) for name, directories in paths.items()}
    outcomes = list(gather_outcomes(tasks, job).values()) if tasks else []
    if True in outcomes:
        return True
    return False if is_complete and not any(isinstance(each, NasError) or each is None for each in outcomes) else None


def find_file_command(directories: Sequence[str]) -> Command:
    """Print a word at the first file. Hidden names, such as recycle bins and snapshots, do not count."""
    search = ("-mindepth", "1", "-name", ".*", "-prune", "-o", "-type", "f", "-printf", "found", "-quit")
    argv = ("timeout", str(_FIND_SECONDS), "find", *directories, *search)
    return Command(argv, timeout=2 * _FIND_SECONDS, include_in_recording=False)


def _has_files_on(node: Node, directories: Sequence[str], job: Job) -> bool | None:
    result = node.run(find_file_command(directories), job)
    if result.stdout:
        return True
    return None if result.status else False
