"""The window on a lab with Docker, for the tests of its page."""

from __future__ import annotations

from typing import Any

from PySide6.QtWidgets import QComboBox, QLineEdit, QSpinBox

from nasclustergui.core.job import Job, JobState
from nasclustergui.subsystems.docker.model import DockerState, Member, Service
from nasclustergui.subsystems.docker.page import DockerPage
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.ui.asking import FormDialog
from nasclustergui.ui.jobs import is_over
from nasclustergui.ui.lines_field import LinesEdit
from nasclustergui.ui.parts import Button
from nasclustergui.ui.plan_dialog import PlanDialog
from tests.lab.app import App
from tests.lab.cluster import Lab

SERVICES, NODES, CONTAINERS, THINGS = range(4)  # the page's tabs
# Updates that don't take longer than they must.
QUICK = {
    f"{flag}-{what}": value
    for flag in ("update", "rollback")
    for what, value in (("parallelism", "0"), ("monitor", "1s"))
}


class SwarmApp(App):
    """It stands on the page of Docker."""

    SAMPLES = 1.0  # by them it finds out that a node is lost

    def wait_open(self) -> None:
        """Docker is read."""
        self.page("docker")
        self.wait(lambda: self.controller.state.of(DOCKER) is not None, "Docker to be read")

    @property
    def docker(self) -> DockerPage:
        shown = self.space.services["docker"]
        assert isinstance(shown, DockerPage)
        return shown

    @property
    def state(self) -> DockerState:
        now = self.controller.state.of(DOCKER)
        assert now is not None
        return now

    def service(self, name: str) -> Service:
        return self.state.by_name[name]

    def member(self, name: str) -> Member:
        return next(member for member in self.state.members if member.name == name)

    def nodes_of(self, service: str) -> list[str]:
        """Where its tasks run, sorted."""
        found = self.state.by_name.get(service)
        return sorted(self.state.by_id[task.member].name for task in found.running) if found else []

    # ---- hands

    def button(self, place: int, key: str, verb: str) -> Button:
        """Choose the row; its button."""
        part = self.docker.parts[place]
        self.docker.tabs.setCurrentIndex(place)
        self.wait(lambda: part.tree.select_key(key), f"a row of {key}")
        return next(button for button in part.buttons.present() if part.verbs[button].id == verb)

    def press(self, place: int, key: str, verb: str) -> None:
        """Choose the row, and press its button."""
        button = self.button(place, key, verb)
        self.wait(button.isEnabled, f"{verb} of {key}; {button.toolTip()}", 30)
        button.click()  # it may be in the menu of those that have no room

    def why_not(self, place: int, key: str, verb: str) -> str:
        """What a button says that can't be pressed."""
        button = self.button(place, key, verb)
        self.wait(lambda: not button.isEnabled(), f"{verb} of {key} to be refused", 30)
        return button.toolTip()

    def form(self, place: int = SERVICES, key: str = "", verb: str = "", *, action: str = "") -> Any:
        """The dialog behind a row's button, or that an action opens."""
        if action:
            assert self.docker.run_action(action), action
        else:
            self.press(place, key, verb)
        return self.opened()

    def new_service(self) -> Any:
        """The dialog of a new service."""
        self.click(self.docker.starters[1])
        return self.opened()

    def new_stack(self) -> Any:
        """The dialog of a stack."""
        self.click(self.docker.starters[0])
        return self.opened()

    def opened(self) -> Any:
        """The dialog that is open."""
        found = [dialog for part in self.docker.parts if isinstance(dialog := part.dialog, FormDialog)]
        assert found, "no dialog"
        return found[0]

    def act(self, place: int, key: str, verb: str) -> PlanDialog:
        """The plan that a row's button proposes."""
        self.press(place, key, verb)
        return self.plan()

    def fill(self, dialog: FormDialog, **values: str | bool) -> PlanDialog:
        """Type these into the form, by the names of Docker's flags, and go on to the plan."""
        for name, value in values.items():
            editor = dialog.fields[name.replace("_", "-")].editor
            if isinstance(editor, QComboBox):
                editor.setCurrentIndex(editor.findData(value))
            elif isinstance(editor, LinesEdit):
                editor.set_lines(str(value).splitlines())
            elif isinstance(editor, QSpinBox):
                editor.setValue(int(value))
            else:
                assert isinstance(editor, QLineEdit)
                editor.setText(str(value))
        return self.review(dialog)

    def review(self, dialog: FormDialog) -> PlanDialog:  # type: ignore[override]
        self.wait(dialog.go_button.isEnabled, f"a complete form; {dialog.missing()}", 10)
        self.click(dialog.go_button)
        return self.plan()

    def fails(self, job: Job, seconds: float = 60) -> str:
        """What it says in the end."""
        self.wait(lambda: is_over(job), f"the end of {job.title}", seconds)
        assert job.state is JobState.FAILED, f"{job.title}: {job.state}"
        return f"{job.error} {getattr(job.error, 'hint', '')}"


def page_of(lab: Lab, n: int, port: int = 8081) -> str:
    """What a container on that node serves."""
    return lab.hub("curl", "-s", "-m", "1", f"{lab.address(n)}:{port}", check=False).stdout
