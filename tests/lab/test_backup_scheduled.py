"""On Debian 13, a job's plan installs restic, and its timer backs up files and etcd without the application."""

import math
import time

import pytest

from tests.lab.backup_commands import job_problems, password_option, run_json
from tests.lab.backup_runner import WAIT_SECONDS, create_volume, disk_target
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.restic import RESTIC_SOURCE

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=1, disks=1, os="debian13", etcd_auth=True)
RESTORE_ETCD = """cd /root
nascluster-backup restic usb restore latest --tag good --include /configuration --target restored
etcdutl snapshot restore restored/configuration/etcd.db --data-dir data
grep -q /cluster/config/smb/workgroup data/member/snap/db"""


def schedule_soon(lab: Lab) -> float:
    """Schedule the backup for a minute that is still ahead when the timer has started. Return that time."""
    lead_seconds = 20
    while True:
        due = 60 * math.ceil((time.time() + lead_seconds) / 60)
        local_time = lab.exec(1, "date", f"--date=@{due}", "+%H:%M").stdout.strip()
        run_json(lab, f"backup set usb --schedule={local_time} --yes")
        if time.time() < due:
            return due
        assert wait_until(lambda: not run_json(lab, "backup show usb")["running"], WAIT_SECONDS, pause=5)
        lead_seconds *= 4


def test_plan_installs_restic_and_the_timer_backs_up(cluster: Lab) -> None:
    RESTIC_SOURCE.add_to(cluster)
    assert cluster.sh(1, "command -v restic", check=False).stdout == ""
    create_volume(cluster, "data", "node1:/bricks/d1/data")
    target = f"--target=disk:{disk_target(cluster)['uuid']}/a {password_option(cluster)}"
    run_json(cluster, f"backup create usb --volume=data {target} --schedule=off --drill-schedule=off --yes")

    time.sleep(max(0, schedule_soon(cluster) - time.time()))
    assert wait_until(lambda: run_json(cluster, "backup show usb")["runs"], WAIT_SECONDS, pause=5)
    run = run_json(cluster, "backup show usb")["runs"][0]
    assert (run["outcome"], run["files"], run["warnings"]) == ("succeeded", 60, []), run
    assert job_problems(cluster, "usb") == []
    cluster.exec(1, "sh", "-ec", RESTORE_ETCD, timeout=WAIT_SECONDS)
