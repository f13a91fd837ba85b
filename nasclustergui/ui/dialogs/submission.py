"""Hand a form's plan over for review, and keep the form so that the user can go back to it."""

from __future__ import annotations

from typing import Any

from PySide6.QtWidgets import QDialog
from shiboken6 import isValid

from nasclustergui.core.plan import Plan

_unclaimed_forms: dict[int, QDialog] = {}  # By the `id` of the plan that the form is emitting right now


class SubmittedForm:
    """A form that is hidden while its plan is reviewed. For its owner it is still open."""

    def __init__(self, form: QDialog) -> None:
        self._form = form

    def reopen(self) -> None:
        if isValid(self._form):
            self._form.open()

    def close(self) -> None:
        if isValid(self._form):
            self._form.done(QDialog.DialogCode.Accepted)


def submit_plan(form: Any, plan: Plan) -> None:
    """Hide a dialog and emit its `plan_ready` signal. The dialog is closed unless a receiver calls `claim_form`."""
    form.hide()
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
