"""The stages of an office's first day, in the window alone, that both kinds of volume have in common.

A test handles only the hardware and the operating system, and judges by what an SMB client and a mail server see.
"""

from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest
from PySide6.QtWidgets import QAbstractButton, QFileDialog

from nasclustergui.cluster.backup.dialogs.backup import ClusterBackupDialog
from nasclustergui.cluster.file_server.checklist.model import ChecklistStep, StepProgress
from nasclustergui.cluster.maintenance.dialog import MaintenanceDialog
from nasclustergui.cluster.overview.page import OverviewPage
from nasclustergui.cluster.storage.replace_disk.dialog import ReplaceDataDiskDialog
from nasclustergui.subsystems.backup.dialogs.job import BackupJobDialog
from nasclustergui.subsystems.backup.model import TargetKind
from nasclustergui.subsystems.monitoring.dialogs.notifications import NotifyMeDialog
from nasclustergui.subsystems.share.users.dialogs import AddSmbUserDialog
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.setup_wizard.services_step import DEFAULT_SHARE
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.app import wait_for
from tests.lab.cluster import Lab
from tests.lab.disk_replacement import serial_of
from tests.lab.full_window import FullWindow
from tests.lab.inside import start_on_hub
from tests.lab.mail_sink import SMARTD_SOURCE, MailSink, fill_in_mail_form
from tests.lab.netns import on_hub
from tests.lab.package_updates import PackageSource
from tests.lab.paths import HUB_ADDRESS
from tests.lab.restic import RESTIC_SOURCE, debian13_program
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.setup_wizard import NUMBERS, TIMEOUT, answer_prompt, confirm_plan, log_in, wait_for_next
from tests.lab.smb_cluster import smbclient
from tests.lab.test_lifecycle import finish_installation
from tests.lab.test_shares_from_bare import run_form, run_plan

PASSPHRASE = "a long passphrase"
BACKUP_SERVER = f"{HUB_ADDRESS}:8000"


@dataclass(frozen=True)
class Office:
    lab: Lab
    window: FullWindow
    mail: MailSink
    folder: Path
    addresses: tuple[str, ...]
    pictures: Path
    picture_prefix: str

    @property
    def overview(self) -> OverviewPage:
        assert self.window.opener.workspace is not None
        return self.window.opener.workspace.overview

    def show_overview(self) -> None:
        self.window.frame.show_page(self.overview.page_id)

    def take_picture(self, name: str) -> None:
        self.window.shot(self.pictures, f"{self.picture_prefix}-{name}")

    def click_on_overview(self, label: str) -> None:
        """Wait until the Overview offers a button, and click it."""

        def buttons() -> list[QAbstractButton]:
            found = self.overview.findChildren(QAbstractButton)
            return [button for button in found if button.isVisible() and button.text() == label]

        self.show_overview()
        self.window.wait(buttons, f"the button “{label}”", TIMEOUT)
        self.window.click(buttons()[0])

    def wait_until_done(self, step: ChecklistStep) -> None:
        def is_done() -> bool:
            return any(
                item.step is step and item.progress is StepProgress.DONE for item in self.overview.checklist.items
            )

        self.show_overview()
        self.window.wait(is_done, f"the step {step}", 120)

    def wait_for_answers(self, *sentences: str) -> None:
        def are_shown() -> bool:
            answers = self.overview.verdict.answers
            return all(sentence in f"{answers.headline}. {answers.text}" for sentence in sentences)

        self.show_overview()
        self.window.wait(are_shown, " ".join(sentences), TIMEOUT)

    def wait_for_mail(self, subject: str) -> None:
        wait_for(lambda: subject in self.mail.subjects(), TIMEOUT)
        assert subject in self.mail.subjects()

    def assert_people_can_work(self, name: str) -> None:
        """Write a file through every address, and read the first one of the day."""
        file = self.folder / name
        file.write_text(name)
        for address in self.addresses:
            result = smbclient(self.lab, address, f"put {file} {name}; get offer -", share=DEFAULT_SHARE)
            assert (result.returncode, result.stdout[:5]) == (0, "offer"), result.stdout + result.stderr


@contextmanager
def open_office(
    cluster: Lab, tmp_path: Path, addresses: tuple[str, ...], pictures: Path, picture_prefix: str
) -> Iterator[Office]:
    folder = tmp_path / "office"
    folder.mkdir()
    for source in (RESTIC_SOURCE, SMARTD_SOURCE):
        source.add_to(cluster)
    for n in NUMBERS:
        finish_installation(cluster, n)
    program = debian13_program("restic-rest-server", cluster.spec.system)
    server = (str(program), "--no-auth", f"--listen={BACKUP_SERVER}", f"--path={folder}")
    start_on_hub(cluster.paths, server, folder / "backup-server.log")
    with on_hub(cluster.name), closing(FullWindow()) as window:
        yield Office(cluster, window, MailSink(cluster, folder), folder, addresses, pictures, picture_prefix)


def set_up(office: Office, *, uses_failover_volume: bool) -> None:
    """Accept all defaults, of which a failover volume is one, or choose GlusterFS instead."""
    window = office.window
    assert window.opener.welcome is not None
    window.click(window.opener.welcome.setup_button)
    wizard = window.dialog(SetupWizard)
    log_in(window, wizard, office.folder, is_office=True)
    window.click(wizard.next_button)
    window.click(wizard.disks_step.select_all_button)
    window.click(wizard.next_button)
    if not uses_failover_volume:
        window.click(wizard.storage_step.gluster.radio)
    assert wizard.storage_step.failover.radio.isChecked() is uses_failover_volume, window.describe()
    window.click(wizard.next_button)
    services = wizard.services_step
    window.type(
        services.failover.address if uses_failover_volume else services.smb_addresses, ", ".join(office.addresses)
    )
    window.click(wizard.next_button)
    wait_for_next(window, wizard)
    confirm_plan(window, wizard)
    answer_prompt(window, PASSPHRASE)
    answer_prompt(window, PASSPHRASE)
    window.wait(lambda: wizard.job is None, "the setup", 3 * TIMEOUT)
    assert wizard.step is wizard.done_step, window.describe()
    window.click(wizard.next_button)
    window.wait(lambda: window.opener.workspace, "the cluster to open")


def add_user(office: Office) -> None:
    window = office.window
    office.click_on_overview("Add user…")
    form = window.dialog(AddSmbUserDialog)
    window.type(form.name, SMB_USER)
    window.type(form.password.first_edit, SMB_PASSWORD)
    window.type(form.password.repeat_edit, SMB_PASSWORD)
    run_form(window, form)
    office.wait_until_done(ChecklistStep.PEOPLE)


def save_first_files(office: Office) -> None:
    office.wait_for_answers("All shares work.")
    office.assert_people_can_work("offer")
    office.assert_people_can_work("draft")
    listing = smbclient(office.lab, office.addresses[0], f"del draft; ls .recycle-{SMB_USER}/*", share=DEFAULT_SHARE)
    assert "draft" in listing.stdout, listing.stdout + listing.stderr
    office.wait_until_done(ChecklistStep.FILES)


def send_test_mail(office: Office) -> None:
    window = office.window
    office.click_on_overview("Set up…")
    form = window.dialog(NotifyMeDialog)
    fill_in_mail_form(window, form)
    assert form.standby_node.currentData() == "nas2"
    run_form(window, form)
    assert office.mail.has_subject("test"), office.mail.subjects()
    office.wait_until_done(ChecklistStep.TEST_MAIL)


def back_up_and_prove_a_restore(office: Office) -> None:
    window = office.window
    office.click_on_overview("Create job…")
    form = window.dialog(BackupJobDialog, TIMEOUT)
    window.type(form.name, "nightly")
    form.target.kind_combo.setCurrentIndex(form.target.kind_combo.findData(TargetKind.REST.value))
    window.type(form.target.address, f"http://{BACKUP_SERVER}/nightly")
    window.type(form.target.password.first_edit, PASSPHRASE)
    window.type(form.target.password.repeat_edit, PASSPHRASE)
    run_form(window, form)
    for label, step in (("Back up now…", ChecklistStep.BACKUP), ("Run drill…", ChecklistStep.RESTORE)):
        office.click_on_overview(label)
        run_plan(window)
        office.wait_until_done(step)


def save_recovery_sheet(office: Office) -> None:
    sheet = office.folder / "sheet.txt"
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(QFileDialog, "getSaveFileName", lambda *_arguments: (str(sheet), ""))
        office.click_on_overview("Save…")
        office.wait_until_done(ChecklistStep.RECOVERY_SHEET)
    assert PASSPHRASE in sheet.read_text()


def back_up_the_cluster(office: Office) -> None:
    window = office.window
    office.click_on_overview("Back up cluster…")
    form = window.dialog(ClusterBackupDialog)
    window.type(form.file.edit, str(office.folder / "office.nasbackup"))
    window.type(form.passphrase, PASSPHRASE)
    window.type(form.repeated, PASSPHRASE)
    window.click(form.review_button)
    window.click(window.dialog(PlanDialog, TIMEOUT).run_button)
    window.wait(form.review_button.isHidden, "the cluster backup", TIMEOUT)
    window.click(form.cancel_button)
    office.show_overview()
    window.wait(lambda: not office.overview.checklist.items, "the end of the checklist", 120)


@contextmanager
def node_unplugged(office: Office, n: int) -> Iterator[None]:
    office.lab.unplug(n)
    try:
        office.wait_for_answers(f"nas{n} is down", "All shares work.")
        office.take_picture("node-down")
        office.assert_people_can_work(f"without-nas{n}")
        yield
        office.wait_for_mail(f"office: nas{n} is down; files remain available")
    finally:
        office.lab.plug(n)
    office.wait_for_answers("All shares work.", "All copies are online.")


def replace_dead_disk(office: Office, *, kill: str) -> None:
    """Pull the disk of nas3. A loop device keeps working while it is open, so the script `kill` ends its use."""
    serial = serial_of(office.lab, 3, "/dev/sdb")
    office.lab.add_disk(3)  # A kernel gives it another name, since the old disk is still open.
    office.lab.remove_disk(3, "/dev/sdb")
    office.lab.sh(3, kill)
    office.wait_for_answers(f"Disk {serial} in nas3 has failed", "All shares work.", "Two of three copies are left.")
    office.take_picture("failed-disk")
    office.assert_people_can_work("without-a-disk")
    office.wait_for_mail("office: a disk in nas3 has failed; files remain available")
    office.click_on_overview("Replace disk…")
    run_form(office.window, office.window.dialog(ReplaceDataDiskDialog))
    office.wait_for_answers("All shares work.", "All copies are online.")


def unplug_the_central_node(office: Office) -> None:
    with node_unplugged(office, 1):
        pass


def update_all_nodes(office: Office) -> None:
    window = office.window
    sources = [PackageSource(office.lab, n) for n in NUMBERS]
    for source in sources:
        source.add_outdated("lab-tool")
    window.frame.action_requested.emit("node.maintain:nas1")
    form = window.dialog(MaintenanceDialog)
    for box in (*form.nodes.values(), form.upgrade_box):
        box.setChecked(True)

    def is_safe() -> bool:
        if not form.review_button.isEnabled() and form.recheck_button.isEnabled():
            window.click(form.recheck_button)
        return form.review_button.isEnabled()

    window.wait(is_safe, "the reboot check", TIMEOUT)
    run_form(window, form, seconds=3 * TIMEOUT)
    assert [source.installed_version("lab-tool") for source in sources] == ["2"] * len(NUMBERS)
    office.wait_for_answers("All shares work.", "All copies are online.")
    office.assert_people_can_work("after-the-update")


def run_day(office: Office, *stages: Callable[[Office], None]) -> None:
    for stage in stages:
        stage(office)
    false_alarms = [subject for subject in office.mail.subjects() if "do not work" in subject]
    assert not false_alarms
