"""Hand a form's plan over for review, and keep the form so that the user can go back to it."""

from typing import Any, Protocol, runtime_checkable

from PySide6.QtWidgets import QDialog
from shiboken6 import isValid

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan

_SUBMISSION = "submission"  # The property of a form that counts its submissions. It is absent before the first.
_unclaimed_forms: dict[int, QDialog] = {}  # By the `id` of the plan that the form is emitting right now


@runtime_checkable
class PlanFollower(Protocol):
    """A form that leads through several plans. It is hidden only while one is reviewed, and the user closes it."""

    def on_plan_started(self, job: Job) -> None: ...

    def on_plan_ended(self, job: Job, error: Exception | None) -> None: ...


class SubmittedForm:
    """A form that is hidden while its plan is reviewed and runs, or has failed. For its owner it is still open."""

    def __init__(self, form: QDialog) -> None:
        self._form = form
        self._submission = form.property(_SUBMISSION)

    @property
    def is_waiting(self) -> bool:
        """False once its owner has deleted the form, or has shown it again for another plan."""
        form = self._form
        return isValid(form) and is_submitted(form) and form.property(_SUBMISSION) == self._submission

    def reopen(self) -> None:
        if self.is_waiting:
            self._form.open()

    def close(self) -> None:
        if self.is_waiting:
            self._form.done(QDialog.DialogCode.Accepted)

    def on_plan_discarded(self) -> None:
        if isinstance(self._form, PlanFollower):
            self.reopen()
        else:
            self.close()

    def on_plan_started(self, job: Job) -> None:
        if self.is_waiting and isinstance(self._form, PlanFollower):
            self._form.on_plan_started(job)
            self.reopen()

    def on_plan_ended(self, job: Job, error: Exception | None) -> None:
        if isValid(self._form) and isinstance(self._form, PlanFollower):
            self._form.on_plan_ended(job, error)


def submit_plan(form: Any, plan: Plan) -> None:
    """Hide a dialog and emit its `plan_ready` signal. The dialog is closed unless a receiver calls `claim_form`."""
    form.hide()
    form.setProperty(_SUBMISSION, (form.property(_SUBMISSION) or 0) + 1)
    _unclaimed_forms[id(plan)] = form
    try:
        form.plan_ready.emit(plan)
    finally:
        if unclaimed := claim_form(plan):
            unclaimed.close()


def claim_form(plan: Plan) -> SubmittedForm | None:
    """Return the form that is submitting this plan, if any. The caller must reopen or close it later."""
    form = _unclaimed_forms.pop(id(plan), None)
    return SubmittedForm(form) if form is not None else None


def is_submitted(form: QDialog) -> bool:
    """Return whether the form is hidden for the sake of its plan. Its owner must not discard it for another dialog."""
    return form.isHidden() and bool(form.property(_SUBMISSION))
