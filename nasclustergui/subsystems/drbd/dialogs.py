"""The base classes of the dialogs that change a resource."""

from collections.abc import Callable

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QComboBox

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import DrbdState, Replica
from nasclustergui.ui.dialogs.form import DialogContext, FormDialog
from nasclustergui.ui.widgets.parts import combo

DrbdDialogContext = DialogContext[DrbdState, DrbdManager]


class ResourceDialog(FormDialog):
    def __init__(self, context: DrbdDialogContext, name: str, *, title: str, description: str) -> None:
        """`title` may contain {resource}."""
        super().__init__(title.format(resource=name), description, context.profile, QSize(680, 0), context.parent)
        self._state = context.state
        self._resource = context.state.resource(name)

    def _build_node_box(self, selected: str, is_suitable: Callable[[Replica], bool]) -> QComboBox:
        """List the resource's nodes. It starts with a suitable one, preferably the one selected in the table."""
        replicas = self._resource.replicas
        box = combo((_node_label(replica), replica.node) for replica in replicas)
        first = max(replicas, key=lambda replica: (is_suitable(replica), replica.node == selected))
        box.setCurrentIndex(replicas.index(first))
        return box


def _node_label(replica: Replica) -> str:
    states = dict.fromkeys((replica.role, *(volume.disk_state for volume in replica.volumes)))
    return f"{replica.node} ({', '.join(states)})" if replica.is_up else replica.node


class BackgroundDiskReader[T]:
    """Examines disks in the background for a dialog, which is refreshed when the result or an error arrives."""

    def __init__(self, dialog: FormDialog, context: DrbdDialogContext, on_result: Callable[[T], object]) -> None:
        self._dialog = dialog
        self._reader = context.reader
        self._on_result = on_result
        self._outcome: T | NasError | None = None
        self._latest_request = 0

    def start(self, read: Callable[[DrbdManager, Job], T]) -> None:
        """Start reading. The result of an earlier call is discarded."""
        self._outcome = None
        self._latest_request += 1
        request = self._latest_request

        def finish(outcome: T | NasError) -> None:
            if request != self._latest_request:
                return
            self._outcome = outcome
            if not isinstance(outcome, NasError):
                self._on_result(outcome)
            self._dialog.refresh()

        job = self._reader.read(self._dialog, read, on_done=finish, on_failed=finish)
        self._dialog.finished.connect(lambda _result: job.cancel())

    def result(self) -> T:
        """Return the result, or raise NasError with the reason why there is none."""
        if self._outcome is None:
            raise NasError(_("Examining the disks…"))
        if isinstance(self._outcome, NasError):
            raise self._outcome
        return self._outcome
