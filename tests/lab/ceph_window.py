"""Run Ceph operations through the window, and check their results with Ceph's own tools."""

import json
from collections.abc import Callable
from typing import Any

from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit

from nasclustergui.core.job import Job, JobState
from nasclustergui.subsystems.ceph.form import CephForm
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.app import App
from tests.lab.cluster import Lab

TIMEOUT = 400.0


def rbd_json(lab: Lab, *arguments: str) -> Any:
    return json.loads(lab.exec(1, "rbd", "--format=json", *arguments).stdout)


def start_of_image(lab: Lab, spec: str) -> str:
    """Return the text at the start of the image."""
    return lab.exec(1, "rbd", "export", spec, "-").stdout.partition("\0")[0]


class CephWindow(App):
    """Actions are given as "TAB.ACTION:ROW", and a dialog's input by the attribute names of its editors."""

    def wait_open(self) -> None:
        self.wait_state(lambda state: state.images_loaded)
        self.page("ceph")

    def wait_state(self, condition: Callable[[CephState], object]) -> None:
        self.wait(lambda: (state := self.controller.state.state_of(CEPH)) and condition(state), "Ceph's state", TIMEOUT)

    def refresh(self) -> None:
        """Show the cluster as it is now, without waiting for the next poll."""
        current = self.session.require_manager(CEPH).read_once(Job("read"))
        self.workspace.services["ceph"].set_state(current)

    def press(self, action: str) -> None:
        self.refresh()
        assert self.workspace.services["ceph"].run_action(f"ceph.{action}"), action

    def open_form(self, action: str, **inputs: Any) -> Any:
        self.press(action)
        [form] = [dialog for dialog in self.dialogs() if isinstance(dialog, CephForm)]
        for name, value in inputs.items():
            editor = getattr(form, name)
            if isinstance(editor, QLineEdit):
                self.type(editor, value)
            elif isinstance(editor, QComboBox):
                editor.setCurrentIndex(editor.findData(value))
            elif isinstance(editor, QCheckBox):
                editor.setChecked(value)
            else:
                editor.setValue(value)
        return form

    def submit(self, form: CephForm) -> Job:
        self.click(form.review_button)
        return self.finish(self.agree(self.plan()), TIMEOUT)

    def start(self, action: str, **inputs: Any) -> Job:
        if inputs:
            self.click(self.open_form(action, **inputs).review_button)
        else:
            self.press(action)
        return self.agree(self.plan())

    def run(self, action: str, **inputs: Any) -> Job:
        return self.finish(self.start(action, **inputs), TIMEOUT)

    def failure_of(self, action: str, **inputs: Any) -> str:
        """Run an action that must fail, and return the message."""
        job = self.start(action, **inputs)
        self.wait(lambda: is_finished(job), "the refusal", TIMEOUT)
        assert job.state is JobState.FAILED
        for dialog in self.dialogs():
            dialog.reject()
        return str(job.error)

    def add_osds(self, *disks: tuple[str, str]) -> None:
        form = self.open_form("osds.create")
        self.wait(lambda: form.disks, "the blank disks", TIMEOUT)
        for disk in disks:
            form.disks[disk].setChecked(True)
        self.submit(form)
