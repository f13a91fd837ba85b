"""Drives the real window against a lab with mouse and keyboard events, for the tour and the window tests."""

import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, Self

from PySide6.QtCore import QEvent, QEventLoop, QPoint, Qt, QTimer
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QDialog, QLabel, QLineEdit, QWidget

from nasclustergui.cluster.discovery.findings import unscanned_nodes
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.settings import Settings
from nasclustergui.local import profiles
from nasclustergui.local.credentials import Credentials
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.bricks.dialogs.add_bricks import AddBricksDialog
from nasclustergui.subsystems.gluster.dialogs.brick_layout import BrickLayoutDialog
from nasclustergui.subsystems.gluster.dialogs.draft import SlotPosition
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.garbage import GarbageCollector
from nasclustergui.ui.jobs.runner import JobRunner, is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.window.commands import NUMBERED_PAGES
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.menu_bar import MenuBar
from nasclustergui.window.workspace import Workspace
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.support.clicks import click_widget
from tests.support.storage_page import volume_menu_item

WAIT_TIMEOUT = 60.0  # seconds; only a failing test waits this long


def pause(milliseconds: int) -> None:
    """Run the event loop and worker threads for a while. QTest.qWait would hold the GIL in the meantime."""
    loop = QEventLoop()
    QTimer.singleShot(milliseconds, loop.quit)
    loop.exec()


def wait_for(until: Callable[[], object], seconds: float) -> bool:
    """Run the event loop until the condition holds. Return False on timeout."""
    started_at = time.monotonic()
    while not until():
        waited = time.monotonic() - started_at
        if waited > seconds:
            return False
        pause(int(min(250, max(50, 30 * waited))))  # poll less often as the wait gets longer, to save CPU time
    return True


class App:
    """The window, connected to one cluster. Use it from the thread that entered the lab's network namespace."""

    DETAILS_DELAY_MS = 600_000  # delay before reading a node's details, which costs 1 s of CPU time for 4 nodes
    SAMPLE_INTERVAL = 2.0  # seconds; half the application's default rate, to save CPU time

    def __init__(
        self,
        profile: Path,
        credentials: Credentials | None = None,
        size: tuple[int, int] = (1440, 900),
        recorder: Recorder | None = None,
    ) -> None:
        self.qt = QApplication.instance() or QApplication([])
        assert isinstance(self.qt, QApplication)
        style.install_style(self.qt)
        theme.apply_theme("light")
        self.jobs = JobRunner()
        self.frame = MainWindow()
        self.menu_bar = MenuBar(self.frame)
        self._size = size
        GarbageCollector(self.frame).start()  # as in the application: worker threads must never delete a widget
        self.frame.resize(*size)
        self.frame.show()
        self.session = Session(profiles.load_profile(profile), credentials)
        self.session.file = profile
        if recorder is not None:
            self.session.start_recording(recorder)
        self.workspace = Workspace(self.frame, self.session, self.jobs, 1000 * Settings().poll_seconds)
        self.controller = self.workspace.controller
        self.workspace.machine_monitor._delayed_poll.setInterval(self.DETAILS_DELAY_MS)
        self.session.nodes_manager._sampler.interval = self.SAMPLE_INTERVAL
        self.workspace.start()

    @classmethod
    @contextmanager
    def on(
        cls, lab: Lab, profile: Path | None = None, credentials: Credentials | None = None, **more: Any
    ) -> Iterator[Self]:
        """Open a window on the lab's workstation, wait until it has read the cluster, and always close it."""
        with on_hub(lab.name), closing(cls(profile or lab.profile_path, credentials, **more)) as window:
            window.wait_open()
            yield window

    def close(self) -> None:
        """Close the window, even if jobs are still running."""
        self.workspace.close()
        self.jobs.close()
        self.frame.close()
        self.frame.deleteLater()
        # otherwise it would still exist when the next window is created
        self.qt.sendPostedEvents(None, QEvent.Type.DeferredDelete)

    def reset(self) -> None:
        """Reset the window to its initial state: no dialogs, no toasts, and the overview page."""
        for dialog in self.dialogs():
            dialog.reject()
        for toast in tuple(self.frame.toasts.visible_toasts):
            toast.close_toast()
        self.workspace.dock.hide()
        self.frame.resize(*self._size)
        if self.session.has_subsystem(GLUSTER):
            self.workspace.services["gluster"].show_table()
        self.page("overview")

    def read_for_planning(self) -> None:
        """Wait until volumes, etcd and daemons have all been read again after this call."""
        pollers = {name: poller for name, poller in self.controller.pollers.items() if name in ("gluster", "etcd")}
        for name in pollers:
            self.session.managers()[name].invalidate_cache()
        pollers["discovery"] = self.controller.discovery_poller
        for poller in pollers.values():
            poller.poll_now()
        self.wait(lambda: not any(poller.job for poller in pollers.values()), "a new reading")
        self.controller._merge()  # don't wait for other pollers
        self.wait_open()

    # ---- Waiting

    def wait(self, until: Callable[[], object], what: str, seconds: float = WAIT_TIMEOUT) -> None:
        """Run the event loop until the condition holds, or fail the test."""
        if not wait_for(until, seconds):
            raise AssertionError(f"timed out after {seconds:.0f} s waiting for {what}; {self.describe()}")

    def describe(self) -> str:
        """Describe the application's current state, for the message of a failed test."""
        state = self.controller.state
        volumes = [
            (v.name, str(v.status), [b.online for b in v.bricks], v.heal_pending, [str(t.state) for t in v.tasks])
            for v in (state.state_of(GLUSTER).volumes if state.state_of(GLUSTER) else ())
        ]
        jobs = [(j.title, str(j.state), j.activity_text, str(j.error or "")) for j in self.jobs.listed_jobs[:4]]
        errors = {name: str(error) for name, error in state.read_errors.items()}
        links = {n.name: (str(n.connection_state), n.error) for n in state.nodes.nodes}
        status = state.state_of(GLUSTER).status_error if state.state_of(GLUSTER) else ""
        dialog_texts = [[text.text() for text in dialog.findChildren(QLabel)[:3]] for dialog in self.dialogs()]
        return (
            f"verdict {self.controller.verdict.title!r}, {links}, {volumes}, {jobs}, {errors}, {status!r}, "
            f"{dialog_texts}"
        )

    def wait_open(self) -> None:
        """Wait until the window is ready for a test to start."""
        self.wait_ready()

    def wait_ready(self) -> None:
        """Wait until all nodes are online and volumes, etcd, disks and daemons have been read and probed."""

        def ready() -> bool:
            state = self.controller.state
            online = all(node.online for node in state.nodes.nodes)
            has_storage = state.state_of(GLUSTER) is not None and bool(self.controller.disks)
            read = (has_storage or not self.session.has_subsystem(GLUSTER)) and not unscanned_nodes(state)
            return online and read and state.probes.is_complete and not state.read_errors

        self.wait(ready, "the cluster to be read")
        if self.session.has_subsystem(ETCD):
            self.wait(lambda: self.controller.state.state_of(ETCD) is not None, "etcd to be read")

    def volume(self, name: str) -> Volume | None:
        """Return the volume as the application currently sees it."""
        gluster = self.controller.state.state_of(GLUSTER)
        return gluster.volume(name) if gluster is not None else None

    def wait_volume(
        self, name: str, like: Callable[[Volume], object], what: str, seconds: float = WAIT_TIMEOUT
    ) -> Volume:
        """Wait until the volume satisfies the condition, and return it."""
        self.wait(lambda: (v := self.volume(name)) is not None and like(v), f"{name}: {what}", seconds)
        found = self.volume(name)
        assert found is not None
        return found

    # ---- Input

    def page(self, name: str) -> None:
        """Go to a page with its keyboard shortcut."""
        if name in NUMBERED_PAGES:
            position = NUMBERED_PAGES.index(name) + 1
            QTest.keyClick(self.frame, getattr(Qt.Key, f"Key_{position}"), Qt.KeyboardModifier.ControlModifier)
        # without a window manager, shortcuts may not arrive
        if self.frame.current_page() is not self.frame.pages[name]:
            self.frame.show_page(name)
        self.qt.processEvents()

    def click(self, widget: QWidget) -> None:
        click_widget(widget)
        self.qt.processEvents()

    def type(self, field: QLineEdit, text: str) -> None:
        """Replace the field's text by typing."""
        field.setFocus()
        field.selectAll()
        QTest.keyClicks(field, text)
        self.qt.processEvents()

    def choose_volume(self, name: str) -> None:
        """Select a volume on the storage page."""
        self.page("gluster")
        self.workspace.services["gluster"].show_table()
        self.wait(lambda: self.workspace.services["gluster"].tree.select_key(name), f"a row of {name}")

    def ask(self, action: VolumeAction, name: str) -> PlanDialog:
        """Trigger a volume action through the "Actions" menu, and return the plan dialog."""
        self.choose_volume(name)
        storage = self.workspace.services["gluster"]
        if action in (VolumeAction.START, VolumeAction.STOP):
            self.wait(lambda: volume_menu_item(storage, action).isEnabled(), f"{action} to be offered", 30)
        self.trigger(action)
        return self.plan()

    def trigger(self, action: VolumeAction) -> None:
        """Trigger an item of the current volume's "Actions" menu."""
        page = self.workspace.services["gluster"]
        wait_for(lambda: volume_menu_item(page, action).isEnabled(), 60)  # a late brick status disables it briefly
        item = volume_menu_item(page, action)
        assert item.isEnabled(), f"{action} is disabled: {item.toolTip()}"
        item.trigger()

    def open_add_bricks(self, name: str) -> AddBricksDialog:
        """Open the dialog that adds bricks."""
        self.choose_volume(name)
        self.trigger(VolumeAction.ADD_BRICKS)
        dialog = self.workspace.services["gluster"].proposals.add_bricks_dialog
        assert dialog is not None
        self.wait(dialog.isVisible, "the dialog", 10)
        return dialog

    def plan(self) -> PlanDialog:
        """Wait for the plan dialog.

        It opens after its data has been read, which can take a while if GlusterFS is busy.
        """
        self.wait(lambda: self.workspace.plan_dialog is not None, "a plan dialog")
        assert self.workspace.plan_dialog is not None
        return self.workspace.plan_dialog

    def agree(self, dialog: PlanDialog) -> Job:
        """Type the confirmation if the plan requires one, and run it."""
        if dialog.confirm_field is not None:
            assert not dialog.run_button.isEnabled()
            self.type(dialog.confirm_field, dialog.plan.confirmation_name or self.session.profile.name)
        before = {job.number for job in self.jobs.listed_jobs}
        self.click(dialog.run_button)
        self.wait(lambda: {job.number for job in self.jobs.listed_jobs} - before, "the job", 10)
        return self.jobs.listed_jobs[0]

    def finish(self, job: Job, seconds: float = 2 * WAIT_TIMEOUT) -> Job:
        """Wait until the job has ended, and assert that it succeeded."""
        self.wait(lambda: is_finished(job), f"the end of {job.title}", seconds)
        assert job.state is JobState.DONE, f"{job.title}: {job.state}, {job.error!r}, {job.output}"
        return job

    def do(self, action: VolumeAction, name: str, seconds: float = 2 * WAIT_TIMEOUT) -> Job:
        """Trigger an action, confirm its plan and wait for the job."""
        return self.finish(self.agree(self.ask(action, name)), seconds)

    # ---- Creating volumes

    def open_create(self) -> CreateVolumeDialog:
        """Open the create-volume dialog with its button."""
        self.page("gluster")
        storage = self.workspace.services["gluster"]
        self.wait(lambda: storage.create_button.isEnabled(), "the button Create volume…", 30)
        self.click(storage.create_button)
        dialog = storage.proposals.create_dialog
        assert dialog is not None
        self.wait(dialog.isVisible, "the dialog", 10)
        return dialog

    def fill_volume_form(self, dialog: CreateVolumeDialog, name: str, kind: VolumeType, **counts: int) -> None:
        """Enter the name, the volume type and the counts (replicas, data_bricks, redundancy)."""
        self.type(dialog.form.name, name)
        dialog.form.type.setCurrentIndex(dialog.form.type.findData(kind))
        for field, n in counts.items():
            box = getattr(dialog.form, field)
            box.setCurrentIndex(box.findData(n))
        self.qt.processEvents()

    def assign(self, dialog: BrickLayoutDialog, disks: Sequence[str]) -> None:
        """Assign disks ("node1:/bricks/d1") to the next suitable slots with the keyboard."""
        for key in disks:
            self.wait(lambda k=key: dialog.disk_tree.select_key(k), f"the disk {key}", 30)
            QTest.keyClick(dialog.disk_tree, Qt.Key.Key_Return)
            self.qt.processEvents()

    def drag_disk(self, dialog: BrickLayoutDialog, key: str, number: int) -> None:
        """Drag a disk with the real mouse (xdotool) to slot `number` of the first set."""
        assert dialog.disk_tree.select_key(key), f"no disk {key}"
        dialog.disk_tree.scrollTo(dialog.disk_tree.currentIndex())
        self.qt.processEvents()
        row = dialog.disk_tree.visualRect(dialog.disk_tree.currentIndex())
        start = dialog.disk_tree.viewport().mapToGlobal(row.center())
        end = dialog.set_editor.mapToGlobal(dialog.set_editor.slot_rect(SlotPosition(0, number)).center().toPoint())
        before = len(list(dialog.draft.assignments()))
        mouse = subprocess.Popen(["xdotool", *drag_arguments(start, end)])
        try:
            self.wait(lambda: len(list(dialog.draft.assignments())) > before, f"{key} in slot {number}", 15)
        finally:
            self.wait(lambda: mouse.poll() is not None, "the mouse", 15)

    def review(self, dialog: BrickLayoutDialog) -> PlanDialog:
        """Continue to the plan dialog."""
        self.wait(dialog.review_button.isEnabled, f"a complete volume; {dialog.missing_input_text()}", 10)
        self.click(dialog.review_button)
        return self.plan()

    def create(self, name: str, kind: VolumeType, disks: Sequence[str], **counts: int) -> Job:
        """Create a volume from these disks through the dialog, and wait for the job."""
        dialog = self.open_create()
        self.fill_volume_form(dialog, name, kind, **counts)
        self.assign(dialog, disks)
        job = self.finish(self.agree(self.review(dialog)))
        self.wait_volume(name, lambda v: all(b.online for b in v.bricks), "created and started")
        return job

    # ---- Inspection

    def dialogs(self) -> list[QDialog]:
        """Return the open dialogs."""
        return [dialog for dialog in self.qt.topLevelWidgets() if isinstance(dialog, QDialog) and dialog.isVisible()]

    def shot(self, folder: Path, name: str, widget: QWidget | None = None) -> Path:
        """Save a screenshot of the window, or of `widget`."""
        return save_when_settled(widget or self.frame, folder / f"{name}.png")


def save_when_settled(widget: QWidget, path: Path) -> Path:
    """Save a screenshot after several turns of the event loop, which nested layouts need even on a busy machine."""
    path.parent.mkdir(parents=True, exist_ok=True)
    for _turn in range(10):
        pause(15)
    assert widget.grab().save(str(path), "PNG", 80)  # fast to write, and only slightly larger
    return path


def drag_arguments(start: QPoint, end: QPoint, steps: int = 14) -> list[str]:
    """Return the xdotool arguments that drag from `start` to `end`."""
    words = ["mousemove", str(start.x()), str(start.y()), "sleep", "0.1", "mousedown", "1", "sleep", "0.1"]
    for k in range(1, steps + 1):
        at = start + (end - start) * (k / steps)
        words += ["mousemove", str(at.x()), str(at.y()), "sleep", "0.03"]
    return [*words, "sleep", "0.15", "mouseup", "1"]
