"""The cluster backup and the backup repository of an earlier release still restore."""

import shlex
from pathlib import Path

import pytest

from tests.bench.watched_lab import checkout_of
from tests.lab import recovery
from tests.lab.backup_commands import private_file
from tests.lab.backups import PASSPHRASE, reinstall_all, run_with_backup
from tests.lab.new_cluster import Workstation
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.long]
RELEASE = "dd2d39091"


def test_both_kinds_of_backup_restore(tmp_path: Path) -> None:
    file = tmp_path / "lab.nasbackup"
    with checkout_of(RELEASE) as checkout, recovery.new_machines(1) as former:
        if checkout is None:
            pytest.skip("needs the Git history")

        def run_release(line: str) -> None:
            program = ("env", f"--chdir={checkout}", f"PYTHONPATH={checkout}", *PROGRAM)
            former.hub(*program, f"--cluster={former.profile_path}", *shlex.split(line), "--yes", timeout=1200)

        recovery.create_office(former, run_release)
        run_release("backup run nightly")
        run_release(f"cluster backup {file} --passphrase-file={private_file(former, 'passphrase', PASSPHRASE)}")
        repository = recovery.take_repository(former)

        laptop = Workstation(former, tmp_path)
        run_with_backup(laptop, "restore", file)
        run_with_backup(laptop, "restore", file, "--nodes", *reinstall_all(former))
        recovery.assert_office_works(former)

    with recovery.new_machines(1) as new:
        recovery.attach_repository(new, repository)
        assert "lacks the users' SIDs" in recovery.change(new, "restore all nightly")
        recovery.assert_office_works(new)
