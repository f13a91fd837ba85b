"""Backup jobs on each kind of target, and the commands that change them."""

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.app import App
from tests.lab.backup_commands import (
    PASSWORD,
    assert_sheet_restores,
    distant_schedules,
    job_problems,
    password_option,
    private_file,
    run_json,
)
from tests.lab.backup_runner import WAIT_SECONDS, disk_target, fill_folder
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.test_backup_targets import SECRET, s3_target, servers  # noqa: F401

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.usefixtures("servers")]
LAB = dict(nodes=2, disks=1, etcd=False)


def login_options(lab: Lab) -> str:
    return f"--target-user=nas --target-secret-file={private_file(lab, 'secret', SECRET)} {password_option(lab)}"


def rest_options(lab: Lab, folder: str) -> str:
    certificate = private_file(lab, "ca.pem", lab.exec(2, "cat", "/srv/ca.pem").stdout)
    return f"--target=rest:https://node2:8000/{folder} --ca-cert={certificate} {login_options(lab)}"


def create(lab: Lab, name: str, options: str) -> None:
    run_json(lab, f"backup create {name} --volume=data --exclude=/large {distant_schedules()} {options} --yes")


def test_disk_of_a_brick_is_an_unsafe_target(cluster: Lab) -> None:
    disk = disk_target(cluster)
    cluster.exec(1, "mount", "--mkdir", disk["device"], "/bricks/shared")
    cluster.sh(1, "gluster volume create inside node1:/bricks/shared/inside")
    options = f"--target=disk:{disk['uuid']}/backups --node=node1 {password_option(cluster)}"
    assert "holds a brick" in str(run_json(cluster, f"backup create inside --volume=data {options} --dry-run"))
    create(cluster, "inside", options)
    assert job_problems(cluster, "inside") == ["brick-disk"]
    run_json(cluster, "backup delete inside --yes --confirm inside")
    cluster.sh(1, "gluster --mode=script volume delete inside")


def test_edit_repair_delete_and_attach(cluster: Lab) -> None:
    create(cluster, "rest", rest_options(cluster, "a"))
    run_json(cluster, "backup run rest --yes")
    refused = run_json(cluster, f"backup set rest {password_option(cluster, 'mistyped')} --yes", status=Exit.FAILED)
    assert "password is wrong" in refused["error"]
    assert job_problems(cluster, "rest") == []
    assert_sheet_restores(cluster, "rest")

    cluster.sh(2, "systemctl disable nascluster-backup@rest.timer")
    assert job_problems(cluster, "rest") == ["repair"]
    cluster.sh(2, "rm /usr/local/sbin/nascluster-backup")
    run_json(cluster, "backup install --yes")
    run_json(cluster, "backup repair rest --yes")
    assert job_problems(cluster, "rest") == []
    run_json(cluster, "backup set rest --node=node2 --drill-schedule=off --yes")
    assert job_problems(cluster, "rest") == []

    run_json(cluster, "backup delete rest --yes --confirm=rest")
    missing = run_json(cluster, f"backup attach rest {rest_options(cluster, 'typo')} --yes", status=Exit.FAILED)
    assert "no repository" in missing["error"]
    for n in (1, 2):
        assert cluster.sh(n, "find /etc/nasclustergui /etc/systemd -name 'rest*' -o -name '*@rest.*'").stdout == ""
    run_json(cluster, f"backup attach rest {rest_options(cluster, 'a')} --yes")
    run_json(cluster, "backup drill rest --yes")


@pytest.mark.usefixtures("s3_target")
def test_unusual_changes_pause_retention(cluster: Lab) -> None:
    create(cluster, "bucket", f"--target=s3:http://node2:9000/backups/b --node=node1 {login_options(cluster)}")
    run_json(cluster, "backup run bucket --yes")
    fill_folder(cluster, "/mnt/data/docs", text="encrypted")
    run_json(cluster, "backup run bucket --yes")
    assert job_problems(cluster, "bucket") == ["unusual"]
    preview = run_json(cluster, "backup retention bucket --keep-last=1 --keep-daily=0 --keep-weekly=0 --keep-monthly=0")
    assert (preview["paused"], len(preview["keep"]), len(preview["remove"])) == (True, 1, 1)
    run_json(cluster, "backup resume-retention bucket --yes")
    assert job_problems(cluster, "bucket") == []
    assert_sheet_restores(cluster, "bucket")


def test_cancel_and_unlock(cluster: Lab) -> None:
    options = f"--volume=data --limit-upload=20 {distant_schedules()} {rest_options(cluster, 'c')}"
    run_json(cluster, f"backup create slow {options} --yes")

    def start_and_lock() -> None:
        cluster.sh(1, "systemctl start nascluster-backup-now@slow")
        assert wait_until(lambda: cluster.sh(2, "ls /srv/targets/rest/c/locks").stdout, WAIT_SECONDS)

    start_and_lock()
    run_json(cluster, "backup cancel slow --yes")
    assert run_json(cluster, "backup show slow")["runs"][-1]["outcome"] == "cancelled"
    start_and_lock()
    cluster.sh(1, "systemctl kill --signal=KILL nascluster-backup-now@slow", check=False)
    assert wait_until(lambda: job_problems(cluster, "slow") == ["failed"], WAIT_SECONDS)
    run_json(cluster, "backup unlock slow --yes")
    assert cluster.sh(2, "ls /srv/targets/rest/c/locks").stdout == ""
    run_json(cluster, "backup delete slow --yes --confirm=slow")


def test_disk_job_in_the_window(cluster: Lab) -> None:
    uuid = disk_target(cluster)["uuid"]
    with App.on(cluster) as app:
        page = app.workspace.protection_page
        app.page("protection")
        app.wait(page.create_button.isEnabled, "the jobs")
        app.click(page.create_button)
        dialog = page.jobs.dialog
        app.type(dialog.name, "usb")
        app.wait(lambda: dialog.target.disk.findData(f"node1 {uuid}") >= 0, "the disk")
        dialog.fields["node"].set_value(f"node1 {uuid}")
        for name in ("schedule-frequency", "drill-frequency"):
            dialog.fields[name].set_value("off")
        next(iter(dialog.sources.boxes.values())).click()
        for edit in (dialog.target.password.first_edit, dialog.target.password.repeat_edit):
            app.type(edit, PASSWORD)
        app.click(dialog.review_button)
        app.finish(app.agree(app.plan()), WAIT_SECONDS)
        app.wait(lambda: page.run_action("backup.show:usb"), "the job")
        for action in ("run", "drill"):
            app.wait(page.jobs.action_set.button(action).isEnabled, "the job to be idle")
            page.jobs.trigger_action(action)
            app.finish(app.agree(app.plan()), WAIT_SECONDS)
        app.wait(lambda: [item.lacks_recovery_sheet for item in page.data.items] == [True], "the proof")
    assert_sheet_restores(cluster, "usb")
    assert [(item["job"], item["level"]) for item in run_json(cluster, "backup protection")] == [("usb", "proven")]
