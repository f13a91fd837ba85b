"""The toasts that report how a plan ended, with links to what can be done next."""

from collections.abc import Callable
from functools import partial

from nasclustergui.cluster.side_effects.scope import is_own_node
from nasclustergui.core.errors import LockHeld, NasError
from nasclustergui.core.events import Action
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_changes import PlanChanged
from nasclustergui.core.undo import undo_plan
from nasclustergui.registry import subsystems
from nasclustergui.ui.dialogs.errors import ErrorDialog, describe_error
from nasclustergui.ui.dialogs.submission import SubmittedForm
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.toast import ToastAction
from nasclustergui.window.kept_forms import KeptForms
from nasclustergui.window.main_window import MainWindow


class PlanToasts:
    """Shows the toasts in a window. Their links call `propose`, `run_action` or `show_jobs`."""

    def __init__(
        self,
        window: MainWindow,
        forms: KeptForms,
        *,
        propose: Callable[[Plan, SubmittedForm | None], object],
        run_action: Callable[[str], object],
        show_jobs: Callable[[], object],
    ) -> None:
        self._window = window
        self._forms = forms
        self._propose = propose
        self._run_action = run_action
        self._show_jobs = show_jobs

    def show_outcome(self, job: Job, plan: Plan, error: Exception | None) -> None:
        toasts = self._window.toasts
        if isinstance(error, PlanChanged):
            toasts.show(DisplayState.WARNING, str(error), (_("Show"), partial(self._propose_again, job, error.plan)))
        elif isinstance(error, LockHeld):  # someone else took the lock between the dialog and the job
            retry = (_("Wait and run…"), partial(self._propose_again, job, plan))
            toasts.show(DisplayState.WAITING, str(error), retry, *self._form_links(job))
        elif error is not None:
            self._show_failure(job, error)
        elif job.state is JobState.CANCELLED:
            toasts.show(DisplayState.INFO, _("Cancelled: {title}").format(title=plan.title))
        else:
            self._show_success(job, plan)

    def suggest(self, text: str, link_text: str, action_id: str) -> None:
        self._window.toasts.show(DisplayState.INFO, text, (link_text, partial(self._run_action, action_id)))

    def _propose_again(self, job: Job, plan: Plan) -> None:
        self._propose(plan, self._forms.take(job))

    def _form_links(self, job: Job) -> list[ToastAction]:
        return [(_("Back to the form"), partial(self._forms.reopen, job))] if self._forms.can_reopen(job) else []

    def _show_failure(self, job: Job, error: Exception) -> None:
        form_links = self._form_links(job)
        if remedy := _remedy(error):
            self._window.toasts.show(DisplayState.CRITICAL, str(error), self._link(remedy), *form_links)
        else:
            details = (_("Details"), partial(self._show_details, job, error))
            self._window.toasts.show(DisplayState.CRITICAL, describe_error(error).title, details, *form_links)

    def _show_details(self, job: Job, error: Exception) -> None:
        reopen_form = partial(self._forms.reopen, job) if self._forms.can_reopen(job) else None
        ErrorDialog(error, self._window, reopen_form=reopen_form).open()

    def _show_success(self, job: Job, plan: Plan) -> None:
        """Report a finished plan, with links to the next step and to its undo."""
        reverse_plan = undo_plan(plan)
        undo = [(_("Undo…"), partial(self._propose, reverse_plan, None))] if reverse_plan is not None else []
        if job.side_effects.outages:
            text = _("Applied, but there is a new outage: {title}").format(title=job.side_effects.outages[0].title)
            self._window.toasts.show(DisplayState.CRITICAL, text, (_("Show"), self._show_jobs), *undo)
            return
        if job.side_effects.failed_checks:
            text = _("Applied, but the result does not work: {title}")
            text = text.format(title=job.side_effects.failed_checks[0].title)
            self._window.toasts.show(DisplayState.CRITICAL, text, (_("Show"), self._show_jobs), *undo)
            return
        # A node that the plan has shut down is meant to be gone.
        problems = [
            problem
            for problem in job.side_effects.problems
            if not (problem.unreachable_node and is_own_node(plan, problem.unreachable_node))
        ]
        if problems:
            text = _("Done, with a new problem: {title}").format(title=problems[0].title)
            self._window.toasts.show(DisplayState.WARNING, text, (_("Show"), self._show_jobs), *undo)
        follow_up = next(filter(None, (subsystem.next_action(plan) for subsystem in subsystems())), None)
        if follow_up is not None:
            text, action = follow_up
            self._window.toasts.show(DisplayState.OK, text, self._link(action), *undo)
        elif job.result_text or not problems:
            text = job.result_text or _("Done: {title}").format(title=plan.title)
            self._window.toasts.show(DisplayState.OK, text, (_("Show"), self._show_jobs), *undo)

    def _link(self, action: Action) -> ToastAction:
        return action.label, partial(self._run_action, action.command)


def _remedy(error: Exception) -> Action | None:
    if isinstance(error, NasError) and error.missing_packages is not None:
        return error.missing_packages.action
    return next(filter(None, (subsystem.error_action(error) for subsystem in subsystems())), None)
