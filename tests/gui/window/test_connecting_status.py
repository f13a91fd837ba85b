"""While connecting, the status bar names what it is waiting for."""

from dataclasses import replace

import pytest
from PySide6.QtWidgets import QApplication

from nasclustergui.subsystems.etcd.subsystem import SUBSYSTEM as ETCD
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession
from tests.support import cluster_scenes


@pytest.mark.extended
def test_status_bar_names_the_first_subsystem(qapp: QApplication) -> None:
    jobs = IdleJobs()
    window = MainWindow()
    workspace = Workspace(window, StaticSession(cluster_scenes.PROFILE), jobs)
    controller = workspace.controller
    try:
        controller.state = replace(controller.state, nodes=replace(controller.state.nodes, nodes=()))
        workspace.refresh()
        assert window.status_bar._detail.text() == "waiting for the volumes"
        controller.pollers = {ETCD.id: controller.pollers[ETCD.id]} | controller.pollers
        workspace.refresh()
        assert window.status_bar._detail.text() == "waiting for etcd"
    finally:
        workspace.close()
        jobs.close()
        window.close()
