"""Keep the forms of running and failed plans, so that nothing has to be entered twice."""

from nasclustergui.core.job import Job
from nasclustergui.ui.dialogs.submission import SubmittedForm

MAX_FAILED_FORMS = 3


class KeptForms:
    """The hidden forms by their job. Their entries, which may be passwords, exist only in their widgets."""

    def __init__(self) -> None:
        self._forms: dict[Job, SubmittedForm] = {}
        self._failed_jobs: list[Job] = []

    def keep(self, job: Job, form: SubmittedForm) -> None:
        self._forms[job] = form
        form.on_plan_started(job)

    def on_plan_ended(self, job: Job, error: Exception | None) -> None:
        """Close the job's form unless its plan has failed. Only the forms of the latest failures are kept."""
        if form := self._forms.get(job):
            form.on_plan_ended(job, error)
        if error is None:
            self._close(job)
        elif job in self._forms:
            self._failed_jobs.append(job)
            if len(self._failed_jobs) > MAX_FAILED_FORMS:
                self._close(self._failed_jobs[0])

    def can_reopen(self, job: Job) -> bool:
        return job in self._failed_jobs and self._forms[job].is_waiting

    def reopen(self, job: Job) -> None:
        if form := self.take(job):
            form.reopen()

    def take(self, job: Job) -> SubmittedForm | None:
        """Hand over the job's form. The caller must reopen or close it later."""
        if job in self._failed_jobs:
            self._failed_jobs.remove(job)
        form = self._forms.pop(job, None)
        return form if form is not None and form.is_waiting else None

    def close_all(self) -> None:
        for job in list(self._forms):
            self._close(job)

    def _close(self, job: Job) -> None:
        if form := self.take(job):
            form.close()
