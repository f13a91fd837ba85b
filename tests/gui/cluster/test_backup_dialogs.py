"""Back up and restore in the window."""

from contextlib import closing

import pytest

from nasclustergui.cluster.backup import sessions
from nasclustergui.cluster.backup.dialogs.restore import ClusterRestoreDialog, UnconfirmedHostKeys
from nasclustergui.cluster.backup.flow import BackupFlow
from nasclustergui.cluster.overview.page import OverviewPage
from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.profiles import list_profiles
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from tests.support.cluster_backups import BACKUP, PROFILE, SAMPLE_FILE, SAMPLE_PASSPHRASE

TIMEOUT_MS = 120_000


@pytest.fixture
def jobs():
    with closing(JobRunner()) as runner:
        yield runner


def review_and_run(qtbot, dialog):
    dialog.review_button.click()
    qtbot.waitUntil(lambda: dialog.plan_dialog is not None, timeout=TIMEOUT_MS)
    dialog.plan_dialog.run_button.click()
    qtbot.waitUntil(lambda: dialog.plan_dialog is None, timeout=TIMEOUT_MS)
    assert dialog.banner.state == DisplayState.OK


@pytest.mark.extended
def test_a_backup_ends_the_reminder(qtbot, jobs, monkeypatch, output):
    monkeypatch.setattr(sessions, "read_backup", lambda *_arguments: BACKUP)
    monkeypatch.setattr("nasclustergui.cluster.backup.reminder.wall_time", lambda: BACKUP.created_at)
    page = OverviewPage()
    qtbot.addWidget(page)
    page.show()
    with closing(Session(PROFILE)) as session:
        flow = BackupFlow(session, jobs, page)
        flow.reminder_changed.connect(page.show_backup_reminder)
        page.command_requested.connect(flow.run_action)
        qtbot.waitUntil(page.backup_card.isVisible, timeout=TIMEOUT_MS)
        page.backup_button.click()
        for edit in (flow.dialog.passphrase, flow.dialog.repeated):
            assert not flow.dialog.review_button.isEnabled()
            edit.setText(SAMPLE_PASSPHRASE)
        review_and_run(qtbot, flow.dialog)
        page.grab().save(str(output / "cluster-backup-reminder.png"))
        flow.dialog.grab().save(str(output / "cluster-backup.png"))
        flow.dialog.reject()
        qtbot.waitUntil(page.backup_card.isHidden, timeout=TIMEOUT_MS)


@pytest.mark.extended
def test_restores_the_workstation_and_asks_about_each_host_key(qtbot, jobs, output):
    theme.apply_theme("dark", 1.0)
    dialog = ClusterRestoreDialog(jobs, lambda _profile: Credentials(), None)
    qtbot.addWidget(dialog)
    dialog.show()
    dialog.file.edit.setText(str(SAMPLE_FILE))
    dialog.passphrase.setText("not the right words")
    dialog.review_button.click()
    qtbot.waitUntil(lambda: dialog.banner.state == DisplayState.CRITICAL, timeout=TIMEOUT_MS)
    assert not list_profiles()
    dialog.passphrase.setText(SAMPLE_PASSPHRASE)
    review_and_run(qtbot, dialog)

    dialog.nodes.setChecked(True)
    keys = [HostKeyUnknown(f"node{n}", "host", "ssh-ed25519", f"SHA256:{n * 43}", "AAAA") for n in "123"]
    dialog.show_failure(UnconfirmedHostKeys(keys))
    qtbot.waitUntil(lambda: all(box.isVisible() for box in dialog.key_boxes.values()), timeout=TIMEOUT_MS)
    assert [box.isChecked() for box in dialog.key_boxes.values()] == [False] * 3
    dialog.grab().save(str(output / "cluster-restore.png"))
    with qtbot.waitSignal(dialog.open_requested) as opened:
        dialog.open_button.click()
    assert opened.args == [list_profiles()[0].path]
