"""The dialogs for shutting down the cluster and for its UPS."""

from nasclustergui.cluster.power.dialogs import ShutdownClusterDialog
from nasclustergui.cluster.power.ups.dialogs import UpsSetupDialog, UpsStatusDialog
from tests.recorded.power_states import RUNNING, shutdown_facts, ups_facts, with_ups
from tests.support.cluster_scenes import PROFILE


def test_a_silent_node_must_be_left_out(qtbot):
    dialog = ShutdownClusterDialog(lambda done, _failed: done(shutdown_facts(RUNNING, "node2")), PROFILE)
    qtbot.addWidget(dialog)
    dialog.run_check()
    assert not dialog.review_button.isEnabled()
    assert not dialog.without["node1"].isEnabled()
    dialog.without["node2"].setChecked(True)
    assert dialog.review_button.isEnabled()


def test_an_existing_server_needs_a_login(qtbot):
    dialog = UpsSetupDialog(lambda done, _failed: done(ups_facts()), PROFILE)
    qtbot.addWidget(dialog)
    dialog.run_check()
    assert dialog.review_button.isEnabled()
    dialog.source.setCurrentIndex(dialog.source.count() - 1)
    for editor, text in ((dialog.server, "ups@nut"), (dialog.user, "monitor"), (dialog.password, "tangerine")):
        assert not dialog.review_button.isEnabled()
        editor.setText(text)
    assert not any("nut-server" in step.title for step in dialog.make_plan().steps)


def test_the_status_follows_the_ups(qtbot):
    dialog = UpsStatusDialog(PROFILE)
    qtbot.addWidget(dialog)
    for status, label in (("OL", "On mains power"), ("OB", "On battery")):
        dialog.set_state(with_ups(status))
        assert label in dialog.summary.text()
