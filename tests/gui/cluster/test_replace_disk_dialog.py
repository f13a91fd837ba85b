"""The dialog that replaces a disk."""

from dataclasses import replace

from pytestqt.qtbot import QtBot

from nasclustergui.cluster.search.sources import sources_from_state
from nasclustergui.cluster.storage.replace_disk.dialog import ReplaceDataDiskDialog
from nasclustergui.core.job import Job
from nasclustergui.session.state import ClusterState
from tests.support.data_disk_dialogs import FactsReader
from tests.support.data_disk_states import NEW, TB, dead_osd, facts_of, office_ceph, with_brick, with_osd


def test_dialog_waits_for_the_new_disk_and_prefers_one_that_fits(qtbot: QtBot) -> None:
    reader = FactsReader(facts_of(dead_osd()))
    dialog = ReplaceDataDiskDialog(ClusterState(dead_osd().profile), "node3", "wx12", reader, None)
    qtbot.addWidget(dialog)
    assert "is known yet" in dialog.validation_error()
    dialog.set_state(dead_osd())
    assert "WX12" in dialog.old_box.currentText()
    assert "has no blank disk yet" in dialog.validation_error()

    reader.facts = facts_of(dead_osd(), replace(NEW, path="/dev/sdc", serial="SMALL", size=TB), NEW)
    dialog.check_button.click()
    assert (dialog.new_box.currentData(), dialog.plan.title) == (NEW.serial, "Replace disk WX12 of node3")
    dialog.new_box.setCurrentIndex(1)
    assert "too small" in dialog.validation_error()


def test_working_disk_is_not_preselected_and_can_be_taken_out(qtbot: QtBot) -> None:
    state = with_osd(office_ceph())
    dialog = ReplaceDataDiskDialog(state, "", "", FactsReader(facts_of(state)), None)
    qtbot.addWidget(dialog)
    assert dialog.validation_error() == "Select a disk."
    dialog.old_box.setCurrentIndex(dialog.old_box.count() - 1)
    assert dialog.plan.title == "Take disk WX12 of node3 out"


def test_more_options_lead_to_the_wizard_of_the_volume(qtbot: QtBot) -> None:
    dialog = ReplaceDataDiskDialog(with_brick(), "node3", "WX12", FactsReader(facts_of(with_brick())), None)
    qtbot.addWidget(dialog)
    with qtbot.waitSignal(dialog.command_requested) as requested:
        dialog.options_button.click()
    assert requested.args == ["gluster.failed-disk:data"]


def test_search_offers_the_replacement() -> None:
    items = (item for source in sources_from_state(dead_osd()) for item in source.load(Job("search")))
    assert "storage.replace-disk" in [item.action_id for item in items if item.title == "Replace disk…"]
