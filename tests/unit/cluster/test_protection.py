"""What the Protection page says about volumes and shares."""

from __future__ import annotations

from dataclasses import replace

import pytest

from nasclustergui.cluster.protection.coverage import with_backups
from nasclustergui.cluster.protection.model import DataKind, Protection
from nasclustergui.cluster.protection.report import protection_report
from nasclustergui.subsystems.backup.model import BackupSource, RunKind
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot
from tests.support import cluster_scenes
from tests.support.backup_jobs import HOUR, JOB, NO_JOBS, failed, repository, state

SHARE = Protection(DataKind.SMB_SHARE, "team", source=BackupSource("data", "shares/team"))


@pytest.mark.parametrize(
    ("backups", "level", "at_risk"),
    [
        (None, "unknown", None),
        (NO_JOBS, "none", None),
        (state(), "proven", 7 * HOUR),
        (state(repository=repository(drill_time=None)), "unproven", 7 * HOUR),
        (state(repository=None), "none", None),
        (state(replace(JOB, sources=(BackupSource("data", "shares/te"),))), "none", None),
        (state(replace(JOB, sources=(BackupSource("data", "shares/team/a"),))), "partial", None),
        (failed(RunKind.BACKUP, "target-full"), "job-problem", 7 * HOUR),
        (failed(RunKind.DRILL, "repository-damaged"), "job-problem", None),
    ],
)
def test_only_good_backups_protect(backups, level, at_risk):
    item = with_backups(SHARE, backups)
    assert (item.level, item.seconds_at_risk) == (level, at_risk)


@pytest.mark.parametrize("pattern", ["/shares", "team", "/shares/team/*", "te*", "**/team", "/shares/**/team"])
def test_an_excluded_share_has_no_backup(pattern):
    assert with_backups(SHARE, state(replace(JOB, excludes=(pattern,)))).level == "none"


def test_other_exclusions_are_named():
    item = with_backups(SHARE, state(replace(JOB, excludes=("*.tmp", "/team"))))
    assert (item.level, item.details) == ("proven", "Excluded: *.tmp, /team")


def test_the_snapshot_of_a_running_backup_does_not_count():
    snapshots = [
        Snapshot("hourly", "1", "archive", active=True, created_at=10),
        Snapshot("nascluster-backup_nightly_archive", "2", "archive", active=True, created_at=20),
    ]
    item = next(item for item in protection_report(cluster_scenes.healthy(), snapshots) if item.name == "archive")
    assert (item.level, item.last_snapshot) == ("snapshots-only", 10)


@pytest.mark.parametrize("pattern", ["data", "shares", "team"])
def test_exclusions_apply_only_below_the_source(pattern):
    assert with_backups(SHARE, state(replace(JOB, sources=(SHARE.source,), excludes=(pattern,)))).level == "proven"


@pytest.mark.parametrize(
    ("stored", "level"),
    [
        ("data/**/team", "none"),
        ("data/**/[^x]e\\am/*", "none"),
        ("data/**/data", "proven"),
        ("data/shares/* !data/**/team", "proven"),
        ("data/shares !data/**/team", "none"),
        ("data/**/team !data/**/team/*", "none"),
        ("data/s*m", "proven"),
        ("data/shares/team/*/*", "proven"),
        ("data/shares/te\\*", "proven"),
    ],
)
def test_exclusions_of_the_backup_count_and_not_those_of_the_job(stored, level):
    saved = replace(repository().sources[0], excludes=tuple(stored.split()))
    assert with_backups(SHARE, state(repository=replace(repository(), sources=(saved,)))).level == level
