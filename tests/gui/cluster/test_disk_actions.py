"""The Disks tab's action bar, and the dialog that prepares a disk."""

from pytestqt.qtbot import QtBot

from nasclustergui.cluster.disks.dialog import PrepareDiskDialog
from nasclustergui.cluster.disks.view import DiskActionBar
from nasclustergui.core.profile import Profile
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.support.disk_surveys import disk_output, survey_of

PROFILE = Profile("lab", ())


def test_failed_survey_disables_both_actions(qtbot: QtBot) -> None:
    bar = DiskActionBar(BackgroundReader(), PROFILE)
    qtbot.addWidget(bar)
    bar.read("node1")
    assert "unknown" in bar.status()
    assert not bar.prepare_button.isEnabled()
    assert not bar.wipe_button.isEnabled()


def test_only_an_interrupted_replacement_takes_over_an_fstab_entry(qtbot: QtBot) -> None:
    disks = disk_output("sdb") + disk_output("sdc", "signature xfs abc")
    survey = survey_of(disks, "@record abc /bricks/d1", "@fstab /bricks/d1 UUID=old")
    dialog = PrepareDiskDialog(survey, "/dev/sdb", PROFILE, None)
    qtbot.addWidget(dialog)
    assert dialog.mount_point.text() == "/bricks/sdb"
    dialog.mount_point.setText("/bricks/d1")
    assert "already lists another disk" in dialog.validation_error()
    dialog.disk_box.setCurrentIndex(dialog.disk_box.findData("/dev/sdc"))
    assert "UUID=old is no longer mounted at /bricks/d1" in [item.title for item in dialog.make_plan().consequences]
