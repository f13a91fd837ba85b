"""Show the secret of a new S3 key when its plan has ended, on whichever page the user is."""

from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow


class NewKeyFlow(Flow):
    """Every window has one, so it imports the rest of the feature only when a plan has changed an S3 user."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._reader = BackgroundReader(jobs, lambda: session.require_manager(CEPH))

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        has_succeeded = error is None and job.state is not JobState.CANCELLED
        if not has_succeeded or not plan.first_locked_resource.startswith("s3/users/") or not plan.rebuild_recipe:
            return
        from nasclustergui.subsystems.ceph.model import CephState
        from nasclustergui.subsystems.ceph.s3.client_settings import ClientAccess
        from nasclustergui.subsystems.ceph.s3.dialogs.connection import ConnectionDialog
        from nasclustergui.subsystems.ceph.s3.new_key import read_new_access
        from nasclustergui.subsystems.ceph.s3.user_plans import created_key

        key = created_key(plan)
        state = plan.rebuild_recipe.args[0]
        if key is None or not isinstance(state, CephState):
            return

        def show(access: ClientAccess) -> None:
            self.dialog = ConnectionDialog(access, key.user, self._session.profile, self._window)
            self.dialog.finished.connect(partial(self._on_finished, self.dialog))
            self.dialog.open()

        self._reader.read(
            self,
            lambda manager, reading: read_new_access(manager, state, key, plan.cluster, reading),
            on_done=show,
            on_failed=partial(show_error, self._window),
        )
