"""The Docker dialogs: each produces a plan and reports errors at the offending field."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtCore import QMimeData, QPointF, Qt, QUrl
from PySide6.QtGui import QDragEnterEvent, QDropEvent
from PySide6.QtWidgets import QApplication, QLabel, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.docker.dialogs import DockerDialogContext
from nasclustergui.subsystems.docker.dialogs.forms import (
    CreateObjectDialog,
    CreateSwarmDialog,
    JoinSwarmDialog,
    NodeLabelsDialog,
    ScaleServiceDialog,
)
from nasclustergui.subsystems.docker.dialogs.service import ConvertContainerDialog, ServiceDialog
from nasclustergui.subsystems.docker.dialogs.stack import StackDialog
from nasclustergui.subsystems.docker.model import DockerState, ServiceSpec
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.tables.cell import Row
from tests.support import docker_states as states
from tests.support.docker_specs import spec

DialogOpener = Callable[..., FormDialog]


@pytest.fixture
def opened(qtbot: QtBot) -> DialogOpener:
    parent = QWidget()
    qtbot.addWidget(parent)

    def make(
        kind: Callable[..., FormDialog], state: DockerState, *about: object, desk: BackgroundReader[Any] | None = None
    ) -> FormDialog:
        dialog = kind(DockerDialogContext(state, states.PROFILE, parent, desk or BackgroundReader()), *about)
        dialog.show()
        return dialog

    return make


def plan_commands(dialog: FormDialog) -> list[str]:
    """Return the commands of the dialog's plan."""
    return [str(step.command) for step in dialog.plan.steps] if dialog.plan else []


def consequence_titles(dialog: FormDialog) -> list[str]:
    return [line.title for line in dialog.plan.consequences] if dialog.plan else []


# ---- Services


def test_new_service_needs_name_and_image(opened: DialogOpener) -> None:
    dialog = opened(ServiceDialog, states.busy())
    assert dialog.validation_error() == "A service needs a name and an image."
    assert not dialog.review_button.isEnabled()
    assert dialog.fields["name"].error_text == ""  # an empty field is not an error yet
    dialog.fields["name"].editor.setText("web")
    dialog.fields["image"].editor.setText("nginx:1")
    dialog.fields["publish"].editor.setPlainText("8081:80")
    (line,) = plan_commands(dialog)
    assert line.startswith("docker service create --detach")
    assert line.endswith("nginx:1")
    assert "8081" in line


def test_invalid_line_is_reported_at_its_field(opened: DialogOpener) -> None:
    dialog = opened(ServiceDialog, states.busy(), "shop_web")
    dialog.fields["publish"].editor.setPlainText("8080:80\n80:x")
    assert dialog.fields["publish"].error_text == "Line 2, “80:x”: use the form “8080:80”."
    assert dialog.plan is None
    dialog.fields["publish"].editor.setPlainText("8080:80\n8443:443")
    assert dialog.fields["publish"].error_text == ""
    assert consequence_titles(dialog) == ["The tasks of shop_web are replaced in a rolling update", "Published ports"]


@pytest.mark.extended
def test_edit_dialog_starts_from_current_settings(opened: DialogOpener) -> None:
    for service in states.busy().services:
        dialog = opened(ServiceDialog, states.busy(), service.name)
        assert dialog.validation_error() == f"{service.name} already has these settings."
        assert dialog.fields["replicas"].isEnabled() == (not service.spec.is_global)


def test_nodes_without_shared_directory_are_reported_and_excluded(opened: DialogOpener) -> None:
    dialog = opened(ServiceDialog, states.busy(), "shop_web")
    assert isinstance(dialog, ServiceDialog)
    dialog.suggest_shared_mounts({"/data": ("node1", "node2"), "/data/sh": ()})
    assert (
        dialog.mount_warning.text()
        == "/data is not mounted on node3, node4: tasks there fail or write to the node's local disk."
    )
    dialog.exclude_button.click()
    assert dialog.exclude_button.isHidden() or not dialog.exclude_button.isVisible()
    assert dialog.fields["constraint"].editor.lines() == ("node.hostname!=node3", "node.hostname!=node4")
    dialog.suggestion_fields["mount"].add_button.menu().actions()[0].trigger()
    assert dialog._spec["mount"] == (
        "type=bind,source=/data,target=/data",
        "type=bind,source=/data/shop,target=/srv/data",
    )


def test_existing_swarm_objects_are_offered(opened: DialogOpener) -> None:
    dialog = opened(ServiceDialog, states.busy())
    assert isinstance(dialog, ServiceDialog)
    offered = {
        flag: [action.text() for action in field.add_button.menu().actions()]
        for flag, field in dialog.suggestion_fields.items()
    }
    assert offered["network"] == ["shop_net"]
    assert offered["secret"] == ["shop_key"]
    assert not dialog.suggestion_fields["mount"].add_button.isEnabled()
    assert offered["constraint"][:2] == ["node.labels.disk==ssd", "node.hostname==node1"]


# ---- The swarm


def test_create_swarm_advertises_selected_nodes_address(opened: DialogOpener) -> None:
    dialog = opened(CreateSwarmDialog, states.no_swarm(), "node2")
    assert plan_commands(dialog) == ["docker swarm init --advertise-addr 10.20.0.12"]
    dialog.fields["node"].editor.setCurrentIndex(2)
    assert plan_commands(dialog) == ["docker swarm init --advertise-addr 10.20.0.13"]


def test_join_dialog_shows_fault_tolerance(opened: DialogOpener) -> None:
    state = states.busy()
    outside = [replace(engine, local_node_state="inactive", swarm_node_id="") for engine in state.engines[2:]]
    state = replace(state, engines=(*state.engines[:2], *outside), manager_count=2, reachable_manager_count=2)
    dialog = opened(JoinSwarmDialog, state)
    assert [name for name, check in dialog.nodes.items() if check.isChecked()] == ["node3", "node4"]
    assert dialog.role.currentData() is True
    dialog.nodes["node4"].setChecked(False)
    dialog.fields["manager"].editor.setCurrentIndex(1)
    assert "3 managers tolerate the loss of one" in consequence_titles(dialog)
    dialog.nodes["node3"].setChecked(False)
    assert dialog.validation_error() == "Select the nodes to join."


def test_labels_dialog_proposes_update(opened: DialogOpener) -> None:
    dialog = opened(NodeLabelsDialog, states.busy(), "node1")
    assert dialog.labels_edit.lines() == ("disk=ssd",)
    dialog.labels_edit.setPlainText("disk=hdd\nrack=a")
    assert plan_commands(dialog) == ["docker node update --label-add disk=hdd --label-add rack=a m1"]


def test_scale_dialog_proposes_new_replica_count(opened: DialogOpener) -> None:
    dialog = opened(ScaleServiceDialog, states.busy(), "shop_web")
    assert not dialog.review_button.isEnabled()
    dialog.replicas.setValue(5)
    assert plan_commands(dialog) == ["docker service scale --detach shop_web=5"]


# ---- Networks, secrets and configs


def test_network_is_created_with_options(opened: DialogOpener) -> None:
    dialog = opened(CreateObjectDialog, states.busy(), "network")
    dialog.name.setText("shop_net")
    assert dialog.fields["name"].error_text == "The name “shop_net” is already in use."
    dialog.name.setText("back")
    dialog.options["--internal"].setChecked(True)
    assert plan_commands(dialog) == ["docker network create --driver overlay --internal back"]


def test_secret_is_never_shown(opened: DialogOpener, tmp_path: Path) -> None:
    dialog = opened(CreateObjectDialog, states.busy(), "secret")
    dialog.name.setText("key")
    dialog.content_edit.setText("hunter2")
    assert dialog.plan is not None
    assert dialog.plan.steps[0].command.stdin_with_secret() == b"hunter2"
    assert "hunter2" not in repr(dialog.plan)
    (tmp_path / "key").write_bytes(b"\xff\x00")
    dialog.file.edit.setText(str(tmp_path / "key"))
    assert dialog.plan.steps[0].command.stdin_with_secret() == b"\xff\x00"
    dialog.file.edit.setText(str(tmp_path / "none"))
    assert "none could not be read" in dialog.file.error_text


# ---- Stacks

COMPOSE = """\
services:
  web:
    image: nginx:1.25
    environment: ["TAG=${TAG}"]
    ports: ["127.0.0.1:8081:80"]
"""


class FakeDockerManager:
    """A fake with the manager methods that the dialogs call."""

    def shared_paths(self, _job: Job) -> dict[str, tuple[str, ...]]:
        return {"/data": ("node1", "node2", "node3", "node4")}

    def read_container_spec(self, node: str, container: str, _job: Job) -> tuple[ServiceSpec, tuple[str, ...]]:
        if container == "registry":
            return spec(container, f"{node}/registry:2"), ("Its links get lost.",)
        raise Unreachable(node)


@pytest.fixture
def desk() -> Iterator[BackgroundReader[FakeDockerManager]]:
    jobs = JobRunner()
    yield BackgroundReader(jobs, FakeDockerManager)
    jobs.close()


def test_stack_dialog_previews_consequences_while_typing(
    opened: DialogOpener, desk: BackgroundReader[FakeDockerManager], qtbot: QtBot
) -> None:
    dialog = opened(StackDialog, states.busy(), "new", desk=desk)
    assert isinstance(dialog, StackDialog)
    dialog.text.setPlainText(COMPOSE)
    assert dialog.validation_error() == "Reading…"
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert dialog.variables.lines() == ("TAG=",)
    shown = [row.cells[0].text for row in finding_rows(dialog)]
    assert shown[0] == "Variable TAG has no value."
    assert shown[1].startswith("Line 5: ")
    assert "new_web is new" in shown
    dialog.findings.setCurrentIndex(dialog.findings.tree_model.index(1, 0))
    dialog.findings.clicked.emit(dialog.findings.currentIndex())
    assert dialog.text.textCursor().block().text().strip().startswith("ports:")
    dialog.variables.setPlainText("TAG=b")
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert dialog.plan is not None
    assert b'"TAG": "b"' in dialog.plan.steps[-1].command.stdin


def test_stack_dialog_lists_all_errors(
    opened: DialogOpener, desk: BackgroundReader[FakeDockerManager], qtbot: QtBot
) -> None:
    dialog = opened(StackDialog, states.busy(), "new", desk=desk)
    assert isinstance(dialog, StackDialog)
    dialog.text.setPlainText(COMPOSE + "    imag: a\n    replica: 3\n")
    qtbot.waitUntil(lambda: len(finding_rows(dialog)) == 2)
    assert dialog.fields["text"].error_text.startswith("Line 6: ")
    assert not dialog.review_button.isEnabled()


def test_selected_file_fills_in_text_and_name(
    opened: DialogOpener, desk: BackgroundReader[FakeDockerManager], qtbot: QtBot, tmp_path: Path
) -> None:
    folder = tmp_path / "Shop"
    folder.mkdir()
    (folder / "compose.yml").write_text(COMPOSE + "    env_file: web.env\n", encoding="utf-8")
    (folder / "web.env").write_text("MODE=live\n", encoding="utf-8")
    dialog = opened(StackDialog, states.busy(), "", desk=desk)
    assert isinstance(dialog, StackDialog)
    dialog.file.edit.setText(str(folder / "none.yml"))
    qtbot.waitUntil(lambda: "could not be read" in dialog.file.error_text)
    dialog.file.edit.setText(str(folder / "compose.yml"))
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert dialog.name.text() == "shop"
    assert dialog.plan is not None
    assert b"live" in dialog.plan.steps[-1].command.stdin


def test_file_can_be_dropped_anywhere_on_dialog(
    opened: DialogOpener, desk: BackgroundReader[FakeDockerManager], qtbot: QtBot, tmp_path: Path
) -> None:
    (tmp_path / "compose.yml").write_text(COMPOSE, encoding="utf-8")
    dialog = opened(StackDialog, states.busy(), "new", desk=desk)
    assert isinstance(dialog, StackDialog)
    files = QMimeData()
    files.setUrls([QUrl.fromLocalFile(str(tmp_path / "compose.yml"))])
    at = QPointF(5, 5)
    copy = Qt.DropAction.CopyAction
    left = Qt.MouseButton.LeftButton
    plain = Qt.KeyboardModifier(0)
    for kind in (QDragEnterEvent(at, copy, files, left, plain), QDropEvent(at, copy, files, left, plain)):
        QApplication.sendEvent(dialog.text.viewport(), kind)
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert dialog.text.toPlainText() == COMPOSE


def finding_rows(dialog: StackDialog) -> list[Row]:
    model = dialog.findings.tree_model
    found = (model.row(model.index(n, 0)) for n in range(model.rowCount()))
    return [row for row in found if row is not None]


# ---- Converting a container to a service


def test_container_is_converted_to_service(
    opened: DialogOpener, desk: BackgroundReader[FakeDockerManager], qtbot: QtBot
) -> None:
    dialog = opened(ConvertContainerDialog, states.busy(), "node1", "registry", desk=desk)
    assert dialog.validation_error() == "Inspecting the container…"
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert [label.text() for label in dialog.findChildren(QLabel) if "links" in label.text()] == ["Its links get lost."]
    assert "docker stop registry" in plan_commands(dialog)


def test_unreadable_container_shows_reason(
    opened: DialogOpener, desk: BackgroundReader[FakeDockerManager], qtbot: QtBot
) -> None:
    dialog = opened(ConvertContainerDialog, states.busy(), "node2", "grafana", desk=desk)
    qtbot.waitUntil(lambda: dialog.validation_error().startswith("node2: unreachable"))
    assert not dialog.review_button.isEnabled()
