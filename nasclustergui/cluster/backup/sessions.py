"""The sessions whose plan only writes files on this workstation. Call their methods in a worker thread."""

import os
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path

from nasclustergui.cluster.backup.driver import DRIVER, BackupDriver
from nasclustergui.cluster.backup.file import MAX_BYTES, read_intact_file, write_backup
from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.backup.plans import (
    plan_backup,
    plan_extraction,
    plan_workstation_restore,
    revoked_credentials_text,
)
from nasclustergui.cluster.backup.read import read_backup
from nasclustergui.cluster.backup.reminder import BackupRecord, has_revoked_credentials, save_record
from nasclustergui.cluster.backup.workstation import extracted_files, restored_files, restored_profile
from nasclustergui.cluster.rebuild.driver import RebuildDriver
from nasclustergui.cluster.rebuild.model import DRIVER as REBUILD_DRIVER
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, NameTaken, PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.profile_validation import validate_profile
from nasclustergui.core.units import format_size
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file, save_text
from nasclustergui.local.new_files import check_new_path
from nasclustergui.session.session import Session


class BackupSession(Session):
    """Writes one backup, which a read-only profile allows as well."""

    def __init__(self, profile: Profile, credentials: Credentials | None) -> None:
        super().__init__(profile, credentials)
        self.executor.profile = replace(profile, read_only=False)
        self.drivers.builtin[REBUILD_DRIVER] = RebuildDriver(self)

    def read_and_plan(self, file: Path, passphrase: Secret, job: Job) -> Plan:
        check_new_path(file)
        backup = read_backup(self, job)

        def write(running: Job) -> None:
            write_backup(file, backup, passphrase)
            _remember(backup, file)
            size = file.stat().st_size
            text = _("Saved {file} ({size}).").format(file=file, size=format_size(size))
            running.set_result_summary(text, {"file": str(file), "size": size})

        def find_damage(_job: Job) -> str:
            read_intact_file(file)
            return ""

        self.drivers.builtin[DRIVER] = BackupDriver(run=write, find_difference=find_damage)
        return plan_backup(backup, file)


class LocalRestoreSession(Session):
    """Restores this workstation, or extracts the backup. It connects to no node."""

    def __init__(self, backup: ClusterBackup, source: Path) -> None:
        profile = restored_profile(backup)
        validate_profile(profile)
        super().__init__(replace(profile, read_only=False))
        self._backup = backup
        self._source = source
        self._audit_history = b""

    def prepare_restore(self, *, may_replace: bool) -> Plan:
        """Raises AlreadyInEffect, or NameTaken if a file has other content and may not be replaced."""
        files = restored_files(self._backup)
        self.file = list(files)[-1]  # The profile
        present = {path: _read_if_present(path) for path in files}
        new = [path for path, content in present.items() if content is None]
        replaced = [path for path, content in present.items() if content not in (None, files[path])]
        if not new and not replaced:
            raise AlreadyInEffect(_("This workstation already has all files of the backup."))
        is_revoked = has_revoked_credentials(self.profile.name, self._backup.created_at)
        if replaced and not may_replace:
            text = _("These files exist with other content: {files}.").format(files=", ".join(map(str, replaced)))
            hint = _("Nothing was changed. You can choose to replace them (--replace).")
            raise NameTaken(text, hint=revoked_credentials_text() if is_revoked else hint)

        def write(_job: Job) -> None:
            _write_files(files, expected=present)
            _remember(self._backup, self._source)

        self._audit_history = self._backup.workstation.audit_log
        self.drivers.builtin[DRIVER] = BackupDriver(run=write, find_difference=partial(_find_difference, files))
        return plan_workstation_restore(self._backup, self._source, new=new, replaced=replaced, is_revoked=is_revoked)

    def prepare_extraction(self, folder: Path) -> Plan:
        check_new_path(folder)
        files = extracted_files(self._backup, folder)
        self.drivers.builtin[DRIVER] = BackupDriver(
            run=lambda _job: _write_files(files, expected={}), find_difference=partial(_find_difference, files)
        )
        return plan_extraction(self._backup, self._source, folder)

    def _preflight(self, plan: Plan, job: Job) -> None:
        """Continue the saved audit log if there is none. After the plan's first entry, the chains cannot be joined."""
        if self._audit_history and not os.path.lexists(self.audit.path):
            save_text(self.audit.path, self._audit_history)


def _remember(backup: ClusterBackup, file: Path) -> None:
    record = BackupRecord(backup.created_at, str(file), is_complete=not backup.gaps, items=backup.items)
    is_revoked = has_revoked_credentials(backup.profile.name, backup.created_at)
    save_record(backup.profile.name, replace(record, has_old_credentials=is_revoked))


def _read_if_present(path: Path) -> bytes | None:
    return read_file(path, MAX_BYTES) if os.path.lexists(path) else None


def _write_files(files: Mapping[Path, bytes], *, expected: Mapping[Path, bytes | None]) -> None:
    for path in files:
        if _read_if_present(path) != expected.get(path):
            raise PlanOutdated(_("{file} has changed since the plan was made.").format(file=path))
    for path, content in files.items():
        old = expected.get(path)
        if old == content:
            continue
        if old is not None:
            names = (Path(f"{path}.before-restore-{number}") for number in count(1))
            save_text(next(name for name in names if not os.path.lexists(name)), old)
        save_text(path, content)


def _find_difference(files: Mapping[Path, bytes], _job: Job) -> str:
    for path, content in files.items():
        if _read_if_present(path) != content:
            return _("{file} has been changed in the meantime.").format(file=path)
    return ""
