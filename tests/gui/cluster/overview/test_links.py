"""Everything on the Overview opens its own page in the whole window."""

import pytest
from PySide6.QtCore import QSize, Qt
from pytestqt.qtbot import QtBot

from tests.gui.whole_window import open_window, settle
from tests.recorded.states import having
from tests.support import docker_states

pytestmark = pytest.mark.extended

PAGES_BY_CELL = {
    ("nodes", "node3"): "nodes",
    ("gluster/data/2", ""): "gluster",
    ("etcd/members", "node1"): "config",
    ("docker/swarm", ""): "docker",
    ("balancer/hosts", ""): "balancer",
    ("balancer/backend/web-ui", "node3"): "balancer",
}


def test_topology_opens_the_page_of_each_object(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    opener = open_window(monkeypatch, QSize(1920, 1080))
    workspace = opener.workspace
    assert workspace is not None
    window = opener.main_window
    workspace.controller.state = having(workspace.controller.state, docker=docker_states.busy())
    workspace.controller.merge_machine_readings({})
    settle(opener.jobs)
    view = workspace.overview.topology_view
    virtual_ip = next(row.key for row in view.topology.rows if row.key.startswith("balancer/vip/"))
    opened = {}
    for cell in (*PAGES_BY_CELL, (virtual_ip, "")):
        window.show_page("overview")
        settle(opener.jobs)
        position = view.visualRect(view.find_cell(*cell)).center()
        qtbot.mouseClick(view.viewport(), Qt.MouseButton.LeftButton, pos=position)
        settle(opener.jobs)
        opened[cell] = next(page_id for page_id, page in window.pages.items() if page is window.current_page())
    opener.close()
    window.close()
    assert opened == PAGES_BY_CELL | {(virtual_ip, ""): "balancer"}
