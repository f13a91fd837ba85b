"""What a job's plan says about its exclusions and drills."""

from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.backup.model import (
    BackupJob,
    BackupSource,
    BackupState,
    BackupTarget,
    DrillSettings,
    StoredBackup,
    TargetKind,
)
from nasclustergui.subsystems.backup.plans.consequences import drill_cost_consequences, exclusion_consequences
from nasclustergui.subsystems.backup.validation import default_job

JOB = BackupJob("nightly", BackupTarget(TargetKind.S3), sources=(BackupSource("data", "team"),))


def test_exclusions_are_spelled_out():
    (consequence,) = exclusion_consequences(replace(JOB, excludes=("/team/old", "*.log", "!keep.log")))
    anchored, anywhere, exception = consequence.text.splitlines()
    assert anchored.endswith("Left out: data/team/team/old")
    assert anywhere.endswith("*.log, at any depth")
    assert "Kept" in exception


def test_a_drill_that_holds_up_backups_for_days_is_a_warning():
    backup = StoredBackup("", time=0, bytes=4 * 10**12)
    (whole,) = drill_cost_consequences(JOB, backup)
    (tenth,) = drill_cost_consequences(replace(JOB, drill=DrillSettings(read_percent=10)), backup)
    assert (whole.severity, tenth.severity) == (Severity.WARN, Severity.INFO)
    assert "3 d 16 h" in " ".join(whole.text.split())
    assert "stops reading after about 6 h" in " ".join(whole.text.split())


def test_a_new_job_reads_a_tenth_of_a_bucket_and_all_of_a_disk():
    jobs = (default_job(BackupState(), "office", BackupTarget(kind)) for kind in (TargetKind.S3, TargetKind.DISK))
    assert [job.drill.read_percent for job in jobs] == [10, 100]
