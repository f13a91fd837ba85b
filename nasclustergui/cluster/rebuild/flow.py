"""Handle the actions "node.rebuild:NAME", "node.replace:OLD" and "node.replace:OLD/NEW"."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.rebuild.health import REBUILD_ACTION, REPLACE_ACTION
from nasclustergui.core.errors import LockHeld
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

if TYPE_CHECKING:
    from nasclustergui.cluster.rebuild.model import RebuildRequest
    from nasclustergui.cluster.rebuild.workflow import RebuildWorkflow


class RebuildFlow(Flow):
    """Opens the dialog, and runs its plan over the connections with which it was made."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._jobs = jobs
        self._window = window
        self._workflows: dict[float, RebuildWorkflow] = {}  # by `Plan.created_at`, which the window's copies keep

    def run_action(self, action: str) -> bool:
        verb, _colon, subject = action.partition(":")
        if verb not in (REBUILD_ACTION, REPLACE_ACTION):
            return False
        from nasclustergui.cluster.rebuild.model import RebuildRequest

        former, _slash, machine = subject.partition("/")
        self._open_dialog(RebuildRequest(former, former if verb == REBUILD_ACTION else machine))
        return True

    def _open_dialog(self, request: RebuildRequest) -> None:
        from nasclustergui.cluster.rebuild.dialog import RebuildDialog
        from nasclustergui.cluster.rebuild.workflow import RebuildWorkflow

        workflow = RebuildWorkflow(self._session)
        reader = BackgroundReader(self._jobs, lambda: workflow)
        dialog = RebuildDialog(request, self._session.profile, reader, self._window)
        dialog.plan_ready.connect(lambda plan: self._workflows.update({plan.created_at: workflow}))
        dialog.discarded.connect(lambda: workflow.close())
        self._open_plan_dialog(dialog)

    def plan_runner(self, plan: Plan) -> Callable[..., object] | None:
        workflow = self._workflows.get(plan.created_at)
        return workflow.run if workflow else None

    def on_plan_discarded(self, plan: Plan) -> None:
        if workflow := self._workflows.pop(plan.created_at, None):
            workflow.close()

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        workflow = self._workflows.get(plan.created_at)
        if workflow is None or isinstance(error, LockHeld):  # The window offers to run the same plan later.
            return
        self.on_plan_discarded(plan)
        has_succeeded = error is None and job.state is not JobState.CANCELLED
        if has_succeeded and workflow.session and workflow.session.is_plan_preliminary:
            self._open_dialog(workflow.session.request)
            self.dialog.accept()

    def close(self) -> None:
        super().close()
        for workflow in self._workflows.values():
            workflow.close()
