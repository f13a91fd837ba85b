"""Keep the checklist up to date. It reads its evidence only while it is wanted and the Overview is shown."""

from functools import partial

from PySide6.QtCore import QObject, Signal

from nasclustergui.cluster.file_server.checklist.items import checklist_items, is_file_server
from nasclustergui.cluster.file_server.checklist.model import ChecklistEvidence, StepProgress
from nasclustergui.cluster.file_server.checklist.read import EvidenceReader
from nasclustergui.cluster.file_server.checklist.record import is_checklist_hidden, set_checklist_hidden
from nasclustergui.cluster.file_server.protection.read import volume_queries
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState

EVIDENCE_INTERVAL_MS = 15_000
EVIDENCE_DEADLINE_MS = 60_000


class ChecklistController(QObject):
    """Once all steps are done, the checklist stays hidden: later gaps are the business of the alerts.

    Signals:
        items_changed: Carries the items to show, or ().
        toast_requested: Carries the state and text of a toast.
    """

    items_changed = Signal(object)
    toast_requested = Signal(str, str)

    def __init__(self, session: Session, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._jobs = jobs
        self._cluster = session.profile.name
        self._state = ClusterState(session.profile)
        self._evidence: ChecklistEvidence | None = None
        self._queries: object = None
        self._is_hidden = True  # Until the record has been read
        self._is_page_shown = False
        self._was_shown = False
        reader = EvidenceReader(session)
        self._poller = Poller(
            jobs,
            lambda job: reader.read(self._state, job),
            EVIDENCE_INTERVAL_MS,
            name="checklist",
            deadline_ms=EVIDENCE_DEADLINE_MS,
            parent=self,
        )
        self._poller.result_ready.connect(self._on_evidence)
        if session.playback is None:
            jobs.submit_unlisted(self, partial(is_checklist_hidden, self._cluster), on_done=self._set_hidden)

    def set_state(self, state: ClusterState) -> None:
        self._state = state
        self._update()

    def set_page_shown(self, shown: bool) -> None:
        self._is_page_shown = shown
        self._update()

    def refresh(self) -> None:
        self._poller.poll_now()

    def dismiss(self) -> None:
        self._store_hidden(hidden=True)
        self.toast_requested.emit(DisplayState.INFO, _("View → First steps shows the list again."))

    def bring_back(self) -> None:
        if not is_file_server(self._state):
            self.toast_requested.emit(DisplayState.INFO, _("The first steps are for clusters that serve SMB or NFS."))
            return
        self._was_shown = True
        self._store_hidden(hidden=False)

    def _store_hidden(self, *, hidden: bool) -> None:
        self._jobs.submit_unlisted(
            self,
            partial(set_checklist_hidden, self._cluster, hidden=hidden),
            on_failed=lambda error: self.toast_requested.emit(DisplayState.WARNING, str(error)),
            locked_resources=("checklist",),
        )
        self._set_hidden(hidden)

    def _set_hidden(self, hidden: bool) -> None:
        self._is_hidden = hidden
        self._evidence = None
        self._poller.stop()
        self._update()

    def _on_evidence(self, evidence: ChecklistEvidence) -> None:
        self._evidence = evidence
        self._update()

    def _update(self) -> None:
        is_wanted = not self._is_hidden and is_file_server(self._state)
        if not is_wanted:
            self.items_changed.emit(())
        if not (is_wanted and self._is_page_shown):
            self._poller.stop()
            return
        queries = volume_queries(self._state)
        if queries != self._queries:
            self._queries = queries
            self._poller.poll_now()
        self._poller.start()
        if self._evidence is not None:
            self._show_items(self._evidence)

    def _show_items(self, evidence: ChecklistEvidence) -> None:
        items = checklist_items(self._state, evidence)
        progress = {item.progress for item in items}
        if progress == {StepProgress.DONE}:
            if self._was_shown:
                self.toast_requested.emit(DisplayState.OK, _("All first steps are done."))
            self._store_hidden(hidden=True)
        elif self._was_shown or StepProgress.OPEN in progress:
            self._was_shown = True
            self.items_changed.emit(items)
