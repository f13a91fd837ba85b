"""Handle “Add node…” in a cluster that the setup has created, and continue an addition that was interrupted."""

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, LockHeld
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, with_node, without_node
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

if TYPE_CHECKING:
    from nasclustergui.cluster.membership.add.describe import SetupHistory
    from nasclustergui.cluster.membership.add.workflow import AdditionWorkflow


class InstallNodeFlow(Flow):
    """Opens the dialog, and runs its plan over the connections with which it was made.

    `join_flow` gets the action "node.join:NAME" unless the setup has started on that node.
    """

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget, join_flow: Flow) -> None:
        super().__init__(window)
        self._session = session
        self._jobs = jobs
        self._window = window
        self._join_flow = join_flow
        self._workflows: dict[float, AdditionWorkflow] = {}  # by `Plan.created_at`, which the window's copies keep

    def add_node(self, otherwise: Callable[[], object]) -> None:
        """Open the dialog, or call `otherwise` if the setup cannot extend this cluster."""

        def on_read(history: SetupHistory) -> None:
            if history.can_extend:
                self._open_dialog(history, next(iter(history.unfinished_nodes), ""))
            else:
                otherwise()

        self._read_history(on_read)

    def run_action(self, action: str) -> bool:
        verb, _colon, node = action.partition(":")
        if verb != "node.join":
            return False

        def on_read(history: SetupHistory) -> None:
            if node in history.unfinished_nodes:
                self._open_dialog(history, node)
            else:
                self._join_flow.run_action(action)

        self._read_history(on_read)
        return True

    def _read_history(self, on_read: Callable[[SetupHistory], None]) -> None:
        from nasclustergui.cluster.membership.add import describe

        if not describe.may_have_setup_history(self._session):
            on_read(describe.SetupHistory())
            return
        read = partial(describe.read_setup_history, self._session)
        self._jobs.submit(self, Job("", unlisted=True), read, on_read, partial(show_error, self._window))

    def _open_dialog(self, history: SetupHistory, node: str) -> None:
        from nasclustergui.cluster.membership.add.workflow import AdditionWorkflow
        from nasclustergui.window.install_node_dialog import InstallNodeDialog

        if self.has_open_dialog:
            return
        profile = self._session.profile
        workflow = AdditionWorkflow(self._session, self._session.credentials)
        reader = BackgroundReader(self._jobs, lambda: workflow)
        dialog = InstallNodeDialog(profile, history.unfinished_nodes, reader, self._window)
        if unfinished := profile.node(node):
            dialog.continue_with(unfinished)
        dialog.host_key_review_requested.connect(self._review_host_key)
        dialog.plan_ready.connect(lambda plan: self._workflows.update({plan.created_at: workflow}))
        dialog.discarded.connect(lambda: workflow.close())
        self._open_plan_dialog(dialog)

    def _review_host_key(self, node: NodeProfile, error: HostKeyUnknown | HostKeyChanged) -> None:
        from nasclustergui.window.connection_test import store_host_keys
        from nasclustergui.window.host_key_dialog import show_changed_key_dialog, verify_host_keys

        profile = with_node(without_node(self._session.profile, node.name), node)
        if isinstance(error, HostKeyUnknown):
            save = partial(store_host_keys, profile)
            verify_host_keys([error], profile, self._jobs, self.dialog, save_keys=save, on_done=self.dialog.check)
        else:
            show_changed_key_dialog(error, profile, self.dialog, on_retry=self.dialog.check)

    def plan_runner(self, plan: Plan) -> Callable[..., object] | None:
        workflow = self._workflows.get(plan.created_at)
        return workflow.run if workflow else None

    def on_plan_discarded(self, plan: Plan) -> None:
        if workflow := self._workflows.pop(plan.created_at, None):
            workflow.close()

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        if not isinstance(error, LockHeld):  # The window offers to run the same plan later.
            self.on_plan_discarded(plan)

    def close(self) -> None:
        super().close()
        for workflow in self._workflows.values():
            workflow.close()
