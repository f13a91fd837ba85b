"""Opening a container shell from the Docker page in a terminal."""

from collections.abc import Iterator

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest

from nasclustergui.subsystems.terminal.model import TerminalPhase
from nasclustergui.subsystems.terminal.page.controller import TerminalController
from tests.lab.app import wait_for
from tests.lab.cluster import Lab
from tests.lab.swarm_app import CONTAINERS, SwarmApp

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 1, "disks": 0, "etcd": False, "peer": False, "docker": 1, "shell": "/bin/bash"}


@pytest.fixture
def app(cluster: Lab) -> Iterator[SwarmApp]:
    with SwarmApp.on(cluster) as window:
        yield window


def test_terminal_runs_in_container_and_ends_with_shell(cluster: Lab, app: SwarmApp) -> None:
    cluster.sh(1, "docker run -d --name site --hostname inside web:1")
    app.press(CONTAINERS, "node1/site", "shell")
    (tab,) = next(flow for flow in app.workspace.flows if isinstance(flow, TerminalController)).window.tabs

    def screen() -> str:
        return "\n".join(line.text for line in tab.view.frame.lines)

    assert wait_for(lambda: screen().rstrip().endswith("#") and "BusyBox" in screen(), 60), screen()
    assert tab.name() == "node1 · site"
    QTest.keyClicks(tab.view, "echo at-$(hostname); exit")
    QTest.keyClick(tab.view, Qt.Key.Key_Return)
    app.wait(
        lambda: tab.session.status.phase is TerminalPhase.ENDED and "at-inside" in screen(), "the end of the shell"
    )
