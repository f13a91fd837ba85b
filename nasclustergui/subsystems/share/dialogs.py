"""The base of the forms that must ask the nodes before they can plan."""

from collections.abc import Callable

from PySide6.QtCore import QSize

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.plans.state_form import StateForm


class FactsForm[F](StateForm[ShareState]):
    """Subclasses call `build_form` and `read_facts`, and plan from `require_facts`."""

    def __init__(self, context: ShareDialogContext, title: str, description: str) -> None:
        super().__init__(context, title, description, QSize(680, 0))
        self._reader = context.reader
        self._facts: F | NasError = InvalidInput(_("Checking the nodes…"))

    def read_facts(self, read: Callable[[Cluster, Job], F]) -> None:
        reading = self._reader.read(
            self, lambda manager, job: read(manager.cluster, job), on_done=self.show_facts, on_failed=self.show_facts
        )
        self.finished.connect(lambda _result: reading.cancel())

    def show_facts(self, facts: F | NasError) -> None:
        self._facts = facts
        self.refresh()

    def require_facts(self) -> F:
        if isinstance(self._facts, NasError):
            raise self._facts
        return self._facts
