"""A driver for the window on a lab with Docker, for tests of the Docker page."""

from typing import Any

from PySide6.QtWidgets import QComboBox, QLineEdit, QSpinBox

from nasclustergui.core.job import Job, JobState
from nasclustergui.subsystems.docker.model import DockerState, SwarmNode, SwarmService
from nasclustergui.subsystems.docker.page import DockerPage
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import Button
from tests.lab.app import App
from tests.lab.cluster import Lab

# The page's tabs.
SERVICES = "services"
NODES = "nodes"
CONTAINERS = "containers"
OBJECTS = "objects"
# Settings that make updates finish as fast as possible.
FAST_UPDATES = {
    f"{flag}-{what}": value
    for flag in ("update", "rollback")
    for what, value in (("parallelism", "0"), ("monitor", "1s"))
}


class SwarmApp(App):
    """The application, showing the Docker page."""

    SAMPLE_INTERVAL = 1.0  # node samples are how a lost node is detected

    def wait_open(self) -> None:
        """Wait until Docker has been read."""
        self.page("docker")
        self.wait(lambda: self.controller.state.state_of(DOCKER) is not None, "Docker to be read")

    @property
    def docker(self) -> DockerPage:
        shown = self.workspace.services["docker"]
        assert isinstance(shown, DockerPage)
        return shown

    @property
    def state(self) -> DockerState:
        current = self.controller.state.state_of(DOCKER)
        assert current is not None
        return current

    def service(self, name: str) -> SwarmService:
        return self.state.services_by_name[name]

    def member(self, name: str) -> SwarmNode:
        return next(member for member in self.state.members if member.name == name)

    def nodes_of(self, service: str) -> list[str]:
        """Return the sorted nodes on which the service's tasks run."""
        found = self.state.services_by_name.get(service)
        return sorted(self.state.members_by_id[task.node_id].name for task in found.running_tasks) if found else []

    # ---- User actions

    def button(self, tab: str, key: str, verb: str) -> Button:
        """Select the row and return its button."""
        part = self.docker.tables[tab]
        assert self.docker.run_action(f"docker.tab:{tab}")
        self.wait(lambda: part.tree.select_key(key), f"a row of {key}")
        return next(button for button in part.applicable_buttons() if part.actions_by_button[button].id == verb)

    def press(self, tab: str, key: str, action_id: str) -> None:
        """Select the row and press its button."""
        button = self.button(tab, key, action_id)
        self.wait(lambda: self._is_enabled(tab, button), f"{action_id} of {key}; {button.toolTip()}", 30)
        button.click()  # it may be in the overflow menu

    def disabled_reason(self, tab: str, key: str, verb: str) -> str:
        """Wait until the button is disabled, and return its tooltip."""
        button = self.button(tab, key, verb)
        self.wait(lambda: not self._is_enabled(tab, button), f"{verb} of {key} to be refused", 30)
        return button.toolTip()

    def _is_enabled(self, tab: str, button: Button) -> bool:
        """Return whether the action would be enabled in a menu that is opened now."""
        return button in self.docker.tables[tab].applicable_buttons() and button.isEnabled()

    def form(self, tab: str = SERVICES, key: str = "", verb: str = "", *, action: str = "") -> Any:
        """Return the dialog that a row's button or an action opens."""
        if action:
            assert self.docker.run_action(action), action
        else:
            self.press(tab, key, verb)
        return self.open_dialog()

    def new_service(self) -> Any:
        """Open the dialog for a new service."""
        self.click(self.docker.header_buttons[1])
        return self.open_dialog()

    def new_stack(self) -> Any:
        """Open the dialog for a new stack."""
        self.click(self.docker.header_buttons[0])
        return self.open_dialog()

    def open_dialog(self) -> Any:
        """Return the open dialog, and not the hidden form that a failed job has kept."""
        dialogs = (part.dialog for part in self.docker.tables.values())
        found = [dialog for dialog in dialogs if isinstance(dialog, FormDialog) and dialog.isVisible()]
        assert found, "no dialog"
        return found[0]

    def act(self, tab: str, key: str, verb: str) -> PlanDialog:
        """Return the plan dialog that a row's button opens."""
        self.press(tab, key, verb)
        return self.plan()

    def fill(self, dialog: FormDialog, **values: str | bool) -> PlanDialog:
        """Enter the values, named after Docker's flags, and continue to the plan."""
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
        self.wait(dialog.review_button.isEnabled, f"a complete form; {dialog.validation_error()}", 10)
        self.click(dialog.review_button)
        return self.plan()

    def wait_for_failure(self, job: Job, seconds: float = 60) -> str:
        """Wait for the job to fail and return its error and hint."""
        self.wait(lambda: is_finished(job), f"the end of {job.title}", seconds)
        assert job.state is JobState.FAILED, f"{job.title}: {job.state}"
        return f"{job.error} {getattr(job.error, 'hint', '')}"


def fetch_page(lab: Lab, n: int, port: int = 8081) -> str:
    """Return the web page that a container on the node serves."""
    return lab.hub("curl", "-s", "-m", "1", f"{lab.address(n)}:{port}", check=False).stdout
