"""The stack dialog: override files, pulling images, and the source that is saved for the next deployment."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtWidgets import QApplication, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.subsystems.docker.compose.source import StackSource, load_stack_source, save_stack_source
from nasclustergui.subsystems.docker.dialogs import DockerDialogContext
from nasclustergui.subsystems.docker.dialogs.stack import StackDialog
from nasclustergui.subsystems.docker.page import FLOW
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import style
from tests.gui.cluster.membership.test_join_dialogs import screenshot
from tests.support.docker_states import PROFILE
from tests.support.stack_states import one_service, swarm_running

Opener = Callable[[], StackDialog]
NO_SESSION: Any = None


@pytest.fixture
def jobs(qapp: QApplication) -> Iterator[JobRunner]:
    style.install_style(qapp)
    made = JobRunner()
    yield made
    made.close()


@pytest.fixture
def open_dialog(qtbot: QtBot, jobs: JobRunner, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Opener:
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    (tmp_path / "compose.yml").write_text(one_service("environment:\n      DB_PASSWORD: ${PW:-changeme}"))
    (tmp_path / "prod.yml").write_text("services: {app: {image: 'wiki:$TAG'}}")
    parent = QWidget()
    qtbot.addWidget(parent)

    def make() -> StackDialog:
        dialog = StackDialog(
            DockerDialogContext(swarm_running(), PROFILE, parent, BackgroundReader(jobs, lambda: NO_SESSION)), "wiki"
        )
        dialog.show()
        return dialog

    return make


def test_dialog_is_prefilled_from_last_deployment(
    open_dialog: Opener, jobs: JobRunner, qtbot: QtBot, tmp_path: Path
) -> None:
    first = open_dialog()
    first.file.edit.setText(str(tmp_path / "compose.yml"))
    first.overrides.lines_edit.set_lines([str(tmp_path / "prod.yml")])
    first.variables.set_lines(["TAG=4", "PW=hunter2"])
    first.pull.setChecked(True)
    qtbot.waitUntil(first.review_button.isEnabled)
    assert first.plan is not None
    assert "--resolve-image always" in str(first.plan.steps[-1].command)

    flow = FLOW(NO_SESSION, jobs, first)
    flow.on_plan_ended(Job("deploy"), first.plan, None)
    qtbot.waitUntil(lambda: load_stack_source(PROFILE.name, "wiki") is not None)
    files = (str(tmp_path / "compose.yml"), str(tmp_path / "prod.yml"))
    assert load_stack_source(PROFILE.name, "wiki") == StackSource(files, {"TAG": "4"}, ("PW",))

    second = open_dialog()
    qtbot.waitUntil(lambda: "not saved: PW" in second.validation_error())
    assert (second.variables.lines(), second.overrides.lines_edit.lines()) == (("TAG=4", "PW="), files[1:])
    screenshot(qtbot, second, tmp_path / "filled-in.png")
    second.variables.set_lines(["TAG=4", "PW=hunter2"])
    qtbot.waitUntil(second.review_button.isEnabled)
    assert second.plan is not None
    assert second.plan.steps[-1].command.stdin == first.plan.steps[-1].command.stdin


def test_source_is_not_saved_if_deployment_did_not_run(open_dialog: Opener, qtbot: QtBot) -> None:
    class NoJobs:
        def submit(self, *_arguments: object) -> None:
            submitted.append(True)

    submitted: list[bool] = []
    jobs: Any = NoJobs()
    dialog = open_dialog()
    dialog.text.setPlainText(one_service())
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert dialog.plan is not None
    FLOW(NO_SESSION, jobs, dialog).on_plan_ended(Job("deploy"), dialog.plan, PlanOutdated("changed"))
    assert submitted == []


def test_missing_saved_file_is_reported(open_dialog: Opener, qtbot: QtBot, tmp_path: Path) -> None:
    save_stack_source(PROFILE.name, "wiki", StackSource((str(tmp_path / "gone.yml"),)))
    dialog = open_dialog()
    qtbot.waitUntil(lambda: "gone.yml could not be read" in dialog.file.error_text)
    assert not dialog.review_button.isEnabled()


def test_screenshot(open_dialog: Opener, qtbot: QtBot, output: Path) -> None:
    dialog = open_dialog()
    dialog.text.setPlainText(one_service("ports: ['127.0.0.1:8080:80']\n    environment:\n      MODE: $MODE"))
    qtbot.waitUntil(dialog.review_button.isEnabled)
    screenshot(qtbot, dialog, output / "docker-stack.png")
