"""The ways from “Add service”, the search and an error to the setup of what a cluster lacks."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.add_service.guide import SetupGuideFlow
from nasclustergui.cluster.add_service.offers import CLUSTER_SETTINGS_ACTION, OFFERS
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import Profile
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.search.action_launcher import find_action_set
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.services_dialog import ServicesDialog
from tests.gui.demo_window import demo_window
from tests.recorded.ceph_states import CEPH_PROFILE
from tests.support import cluster_scenes, storage_scenes

pytestmark = pytest.mark.extended

PROFILE = Profile("lab", cluster_scenes.PROFILE.nodes)
GLUSTER_ONLY = ClusterState(PROFILE, states_by_subsystem={"gluster": storage_scenes.pool()})


@pytest.fixture
def window(qapp: QApplication) -> Iterator[MainWindow]:
    opened = MainWindow()
    opened.set_cluster(PROFILE, "")
    yield opened
    opened.close()


def test_s3_leads_through_ceph_and_continues_in_the_reopened_cluster(
    window: MainWindow, qtbot: QtBot, output: Path
) -> None:
    guide = SetupGuideFlow(GLUSTER_ONLY, window)
    window.action_requested.connect(guide.run_action)
    services = ServicesDialog(window, GLUSTER_ONLY)
    services.open()
    services.grab().save(str(output / "add-service.png"))
    services.setup_buttons["s3"].click()
    guide.dialog.grab().save(str(output / "add-service-prerequisites.png"))
    with qtbot.waitSignal(guide.item_chosen) as chosen:
        guide.dialog.start_button.click()
    assert chosen.args[0].action_id == "service.install:ceph"
    with qtbot.waitSignal(guide.action_deferred) as deferred:
        guide.on_plan_ended(Mock(), Mock(), error=None)

    reopened = SetupGuideFlow(GLUSTER_ONLY, window)
    reopened.run_action(deferred.args[0])
    with qtbot.assertNotEmitted(reopened.follow_up_suggested):
        reopened.set_state(GLUSTER_ONLY)
    with qtbot.waitSignal(reopened.follow_up_suggested) as suggested:
        reopened.set_state(replace(GLUSTER_ONLY, profile=replace(PROFILE, ceph=CEPH_PROFILE)))
    assert suggested.args[2] == "service.start-setup:s3"


def test_error_about_a_missing_package_has_an_install_button(window: MainWindow, qtbot: QtBot) -> None:
    assert ErrorDialog(InvalidInput("No."), window).install_button.isHidden()
    dialog = ErrorDialog(InvalidInput("No LVM.").with_missing_packages("lvm2"), window)
    dialog.open()
    assert dialog.install_button.text() == "Install lvm2…"
    with qtbot.waitSignal(window.action_requested) as requested:
        dialog.install_button.click()
    assert (requested.args, dialog.isVisible()) == (["packages.install:lvm2"], False)


def test_every_offer_leads_to_an_action_that_exists(qtbot: QtBot) -> None:
    with demo_window(qtbot) as demo:
        for offer in OFFERS:
            item = offer.setup_item(demo.workspace.controller.state)
            assert item is not None, offer.id
            if item.action_id == CLUSTER_SETTINGS_ACTION:
                assert item.action_id in demo.opener.search._commands
                continue
            assert demo.workspace.run_action(item.action_id), offer.id
            assert not item.row_action_id or find_action_set(demo.window, item), offer.id
            while dialog := QApplication.activeModalWidget():
                dialog.done(0)
