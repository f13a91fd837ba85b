"""Registry login, unlocking and container shells on the Docker page, and the page without a leader."""

import shlex
from dataclasses import replace

from PySide6.QtWidgets import QLabel
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.docker.dialogs.access import RegistryLoginDialog, UnlockManagersDialog
from tests.gui.subsystems.docker.test_page import open_page
from tests.plans.docker import UNLOCK_KEY
from tests.recorded.docker_troubles import TROUBLES, mostly_locked
from tests.support import docker_states as states


def test_managers_can_be_unlocked_without_quorum(qtbot: QtBot) -> None:
    page = open_page(qtbot)
    page.set_state(mostly_locked())
    page.tabs.show_tab("nodes")
    part = page.tables["nodes"]
    part.tree.select_key("node3")
    assert part.trigger_action("unlock")
    dialog = part.dialog
    assert isinstance(dialog, UnlockManagersDialog)
    assert not dialog.review_button.isEnabled()
    dialog.key.setText(f" {UNLOCK_KEY.reveal()} ")
    assert dialog.plan.nodes == ("node3",)
    dialog.reject()


def test_login_targets_managers_unless_workers_are_selected(qtbot: QtBot) -> None:
    page = open_page(qtbot)
    page.set_state(states.busy())
    assert page.run_action("docker.login:node1")
    dialog = page.tables["nodes"].dialog
    assert isinstance(dialog, RegistryLoginDialog)
    dialog.registry.setText("hub.example.org")
    dialog.username.setText("ci")
    assert dialog.validation_error().startswith("Enter the password")
    dialog.password.setText("tr0ub4dor")
    assert dialog.plan.nodes == states.NODES[:3]
    dialog.all_nodes.setChecked(True)
    assert dialog.plan.nodes == states.NODES
    dialog.reject()


def test_shell_opens_on_node_of_container_or_task(qtbot: QtBot) -> None:
    page = open_page(qtbot)
    page.set_state(states.busy())
    actions: list[str] = []
    page.command_requested.connect(actions.append)
    page.tabs.show_tab("containers")
    page.tables["containers"].tree.select_key("node2/grafana")
    page.tables["containers"].trigger_action("shell")
    page.open_shell(page.body.state.services_by_name["shop_web"].tasks[2])
    container, task = (shlex.split(action.removeprefix("terminal.run:")) for action in actions)
    assert container[:2] == ["node2", "grafana"]
    assert "docker exec -it id-grafana" in " ".join(container)
    assert task[:2] == ["node3", "shop_web"]


def test_services_are_unknown_not_empty_without_leader(qtbot: QtBot) -> None:
    page = open_page(qtbot)
    page.set_state(replace(TROUBLES["managers run without a leader"], services=(), swarm_read_at=0.0))
    texts = [label.text() for label in page.body.findChildren(QLabel) if label.isVisible()]
    assert "It is unknown what the swarm is running" in texts
    assert page.body.empty_button.text() == "Refresh"
