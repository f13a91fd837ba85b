"""The base of forms that an action opens with a `DialogContext`."""

from typing import Any

from PySide6.QtCore import QSize

from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.form import PlanForm


class StateForm[S](PlanForm):
    """A form that plans from the state with which it was opened."""

    def __init__(self, context: DialogContext[S, Any], title: str, description: str, size: QSize) -> None:
        super().__init__(title, description, context.profile, size, context.parent)
        self._state = context.state
