"""The Protection page and the form of a backup job."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.file_server.protection.page import ProtectionPage
from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.backup.commands import CredentialFile
from nasclustergui.subsystems.backup.dialogs.job import BackupJobDialog
from nasclustergui.subsystems.backup.model import BackupSource, RunKind, TargetDisk
from nasclustergui.subsystems.backup.targets import parse_target
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.gui.page_pictures import save_screenshot
from tests.recorded.ceph_troubles import s3
from tests.support import backup_jobs, cluster_scenes


@pytest.fixture
def page(qtbot) -> ProtectionPage:
    page = ProtectionPage(Mock(profile=cluster_scenes.PROFILE), jobs=None)
    qtbot.addWidget(page)
    page.show()
    return page


def show(page, backups, **errors) -> None:
    state = cluster_scenes.healthy()
    states = {**state.states_by_subsystem, "backup": backups}
    page.set_cluster_state(replace(state, states_by_subsystem=states, read_errors=errors), ())


def test_a_failure_shows_its_cause_on_the_volume_and_the_job(page):
    show(page, backup_jobs.failed(RunKind.BACKUP, "target-full"))
    page.data.tree.select_key("volume/data")
    assert "The target is full" in page.data.status_text()
    assert page.run_action("backup.show:nightly")
    assert "Free space on the target" in page.jobs.details.values_by_name()["Failed"]


def test_an_old_proof_is_shown_as_stale(page):
    show(page, backup_jobs.state(), backup=ServiceDown("no answer"))
    assert all(row.cells[1].stale for row in page.data.tree.tree_model.visible_rows())
    assert page.gaps_banner.isVisible()


def test_a_disk_job_runs_on_the_node_of_its_disk(page):
    show(page, backup_jobs.NO_JOBS)
    page.create_new()
    dialog = page.jobs.dialog
    dialog.name.setText("usb")
    dialog.target.add_disks((TargetDisk("node3", "/dev/sdx1", "ab-12", "", 2**40, ""),))
    assert dialog.validation_error() == "Select a disk."
    dialog.target.disk.setCurrentIndex(0)
    dialog.sources.boxes[BackupSource("data")].click()
    for edit in (dialog.target.password.first_edit, dialog.target.password.repeat_edit):
        edit.setText("typed-in-8f3a")
    assert [step.node for step in dialog.plan.steps if "init" in step.command.argv] == ["node3"]
    dialog.reject()


def test_without_a_suitable_disk_the_form_says_what_to_do(page):
    show(page, backup_jobs.NO_JOBS)
    page.create_new()
    dialog = page.jobs.dialog
    for disks in ((), (TargetDisk("node3", "/dev/sdx1", "ab-12", "", 2**40, ""),)):
        dialog.target.add_disks(disks)
        dialog.refresh()
        assert dialog.target.no_disk_notice.isHidden() == bool(disks)
    dialog.reject()


def test_the_button_of_a_volume_without_backup_selects_it(page):
    show(page, backup_jobs.with_failover_volume(backup_jobs.NO_JOBS))
    assert page.run_action("backup.create:fast")
    assert [source for source, box in page.jobs.dialog.sources.boxes.items() if box.isChecked()] == [
        BackupSource("fast")
    ]
    page.jobs.dialog.reject()


@pytest.mark.parametrize("address", ["disk:ab-12/a", "rest:https://vault.test/a"])
def test_the_form_keeps_all_settings(page, address):
    job = replace(backup_jobs.JOB, target=parse_target(address), nodes=backup_jobs.JOB.nodes[1:], excludes=("*.tmp",))
    context = DialogContext(backup_jobs.state(job), cluster_scenes.PROFILE, page, BackgroundReader())
    dialog = BackupJobDialog(context, name=job.name, stored=backup_jobs.credentials())
    assert dialog.validation_error() == "Nothing has changed."


def test_a_bucket_of_the_cluster_fills_in_the_target(page, output):
    state = cluster_scenes.healthy()
    ceph = replace(s3.with_store(), gateway_service=GatewayService("https://s3.example.org", "PEM"))
    states = {**state.states_by_subsystem, "backup": backup_jobs.NO_JOBS, "ceph": ceph}
    page.set_cluster_state(replace(state, states_by_subsystem=states), ())
    page.create_new()
    dialog = page.jobs.dialog
    dialog.name.setText("local")
    dialog.sources.boxes[BackupSource("data")].click()
    dialog.target.kind_combo.setCurrentIndex(dialog.target.kind_combo.findData("s3"))
    dialog.target.bucket.setCurrentIndex(dialog.target.bucket.findData("staging"))
    for edit in (dialog.target.secret, dialog.target.password.first_edit, dialog.target.password.repeat_edit):
        edit.setText("typed-in-8f3a")
    assert (dialog.target.address.text(), dialog.target.user.text()) == ("https://s3.example.org/staging", s3.WEB_KEY)
    assert dialog.target.credentials()[CredentialFile.CA_CERTIFICATE] == "PEM"
    assert dialog.plan.consequences[0].title == "The bucket is on the machines that it protects"
    save_screenshot(dialog, output / "backup-job-bucket.png")
    dialog.target.address.setText("https://elsewhere.example.com/staging")
    assert CredentialFile.CA_CERTIFICATE not in dialog.target.credentials()
    dialog.reject()
