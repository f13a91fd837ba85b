"""The base class of Ceph's dialogs."""

from PySide6.QtCore import QSize

from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.form import PlanForm

CephDialogContext = DialogContext[CephState, CephManager]
_SIZE = QSize(600, 0)


class CephForm(PlanForm):
    """A form that plans from the state with which it was opened."""

    def __init__(self, context: CephDialogContext, title: str, description: str) -> None:
        super().__init__(title, description, profile=context.profile, size=_SIZE, parent=context.parent)
        self._state = context.state
