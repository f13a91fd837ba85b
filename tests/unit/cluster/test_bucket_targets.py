"""Backup jobs whose target is a bucket of the same cluster."""

from dataclasses import replace

from nasclustergui.cluster.file_server.protection.buckets import target_warnings, with_target_warnings
from nasclustergui.core.job import Job
from nasclustergui.core.recipe import Replanner
from nasclustergui.subsystems.backup.model import BackupJob
from nasclustergui.subsystems.backup.plans.jobs import plan_create_job
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.backup.targets import parse_target
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import user_plans
from nasclustergui.subsystems.ceph.s3.bucket_plans import BucketChanges, plan_change_bucket, plan_delete_bucket
from nasclustergui.subsystems.ceph.s3.model import ExpiryRule
from nasclustergui.subsystems.ceph.s3.rule_plans import plan_set_rule
from tests.recorded.ceph_troubles.s3 import BACKUP_KEY, WEB_KEY, with_bucket, with_store
from tests.support import backup_jobs

ON_SAME_MACHINES = "The bucket is on the machines that it protects"


def job_to(address: str, key: str = WEB_KEY) -> BackupJob:
    return replace(backup_jobs.JOB, target=parse_target(f"s3:{address}", user=key))


def titles(job: BackupJob, ceph: CephState) -> list[str]:
    return [warning.title for warning in target_warnings(job, ceph, backup_jobs.NO_JOBS)]


def test_own_bucket_is_recognized_by_key_or_address() -> None:
    assert titles(job_to("https://alias.example.org/staging"), with_store()) == [ON_SAME_MACHINES]
    assert titles(job_to("http://10.0.0.2:7480/new", key="LDAP"), with_store()) == [ON_SAME_MACHINES]
    assert titles(job_to("https://s3.example.com/staging", key="OTHER"), with_store()) == []
    elsewhere = replace(with_store(), osds=tuple(replace(osd, node="") for osd in with_store().osds))
    assert titles(job_to("https://alias.example.org/staging"), elsewhere) == ["The bucket belongs to the same cluster"]


def test_expiry_rule_that_reaches_the_repository_is_named() -> None:
    ceph = with_bucket("staging", rules=(ExpiryRule("logs", prefix="logs/", days=7),))
    assert "Expiry rules would damage the repository" in titles(job_to("https://a.test/staging"), ceph)
    assert "Expiry rules would damage the repository" in titles(job_to("https://a.test/staging/logs/nas"), ceph)
    assert titles(job_to("https://a.test/staging/restic"), ceph) == [ON_SAME_MACHINES]


def test_warning_survives_replanning() -> None:
    plan = plan_create_job(backup_jobs.NO_JOBS, backup_jobs.JOB, backup_jobs.credentials(), "lab")
    warnings = target_warnings(job_to("https://a.test/staging"), with_store(), backup_jobs.NO_JOBS)
    rebuilt = Replanner({}, Job("replan")).replan(with_target_warnings(plan, warnings))
    assert (rebuilt.consequences[0].title, rebuilt.steps) == (ON_SAME_MACHINES, plan.steps)


def test_plans_that_would_break_a_job_name_it() -> None:
    ceph = with_store()
    backups = backup_jobs.state(job_to("https://a.test/staging"))
    for plan in (
        user_plans.plan_revoke_key(ceph, WEB_KEY, "lab"),
        user_plans.plan_suspend_user(ceph, "web", "lab"),
        plan_delete_bucket(ceph, "staging", "lab", purge=True),
        plan_set_rule(ceph, "staging", ExpiryRule("old", days=30), "lab", is_new=True),
    ):
        assert BACKUP.plan_consequence(backups, plan).title.endswith(": nightly")
    for plan in (
        user_plans.plan_revoke_key(ceph, BACKUP_KEY, "lab"),
        plan_change_bucket(ceph, "staging", BucketChanges(versioning=True), "lab"),
    ):
        assert BACKUP.plan_consequence(backups, plan) is None
