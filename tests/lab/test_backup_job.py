"""A backup job from its creation to a proven restore."""

import pytest

from tests.lab.backup_commands import assert_sheet_restores, distant_schedules, password_option, run_json, sftp_options
from tests.lab.backup_runner import WAIT_SECONDS, create_volume
from tests.lab.cluster import Lab

pytestmark = pytest.mark.lab
LAB = dict(nodes=1, disks=1, etcd=False)


def test_create_run_and_drill(cluster: Lab) -> None:
    create_volume(cluster, "data", "node1:/bricks/d1/data")
    options = f"{sftp_options(cluster, 1, '/srv/restic')} {password_option(cluster)} {distant_schedules()}"
    run_json(cluster, f"backup create nightly --volume data {options} --yes")
    assert run_json(cluster, "backup run nightly --yes")["result"]["files"] >= 60
    assert [item["level"] for item in run_json(cluster, "backup protection")] == ["unproven"]
    assert run_json(cluster, "backup drill nightly --yes")["result"]["files"] > 0
    status = run_json(cluster, "status")
    (job,) = status["backup_jobs"]
    assert job["last_proven_restore"] >= job["last_backup"]
    assert [problem for problem in status["problems"] if problem["key"].startswith("backup/")] == []
    assert [item["level"] for item in run_json(cluster, "backup protection")] == ["unproven"]
    assert_sheet_restores(cluster, "nightly")
    assert [item["level"] for item in run_json(cluster, "backup protection")] == ["proven"]
    cluster.exec(1, "systemctl", "is-active", "nascluster-backup-refresh.timer")
    cluster.sh(1, "rm /srv/restic/snapshots/*")
    cluster.exec(1, "systemctl", "start", "nascluster-backup-refresh.service", timeout=WAIT_SECONDS)
    assert run_json(cluster, "status")["backup_jobs"][0]["problems"] == ["missing"]
