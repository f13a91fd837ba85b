"""Lead to the setup of a service, by way of whatever it needs first."""

from functools import partial

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.add_service.offers import OFFERS_BY_ID, ServiceOffer, missing_prerequisites
from nasclustergui.cluster.add_service.search import START_SETUP_ACTION
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState

_AWAIT_ACTION = "service.await"


class SetupGuideFlow(Flow):
    """Handles "service.start-setup:OFFER", and suggests the next step once a prerequisite has been set up.

    Signals:
        item_chosen: Carries the SearchItem that opens a setup.
        action_deferred: The action that continues the guide if the cluster is reopened with a new service.
    """

    item_chosen = Signal(object)
    action_deferred = Signal(str)

    def __init__(self, state: ClusterState, window: QWidget) -> None:
        super().__init__(window)
        self._state = state
        self._window = window
        self._awaited: tuple[ServiceOffer, ServiceOffer] | None = None  # A prerequisite, and what it is for

    def run_action(self, action: str) -> bool:
        verb, _colon, subject = action.partition(":")
        if verb == START_SETUP_ACTION:
            self._start(OFFERS_BY_ID[subject])
        elif verb == _AWAIT_ACTION:
            prerequisite, _slash, goal = subject.partition("/")
            self._awaited = (OFFERS_BY_ID[prerequisite], OFFERS_BY_ID[goal])
        return verb in (START_SETUP_ACTION, _AWAIT_ACTION)

    def set_state(self, state: ClusterState) -> None:
        self._state = state
        if self._awaited is None or not self._awaited[0].is_set_up(state):
            return
        prerequisite, goal = self._awaited
        self._awaited = None
        if not goal.is_set_up(state):
            text = _("Set up: {prerequisite}. You can now continue with {service}.")
            text = text.format(prerequisite=_(prerequisite.title), service=_(goal.title))
            self.follow_up_suggested.emit(text, _("Continue…"), f"{START_SETUP_ACTION}:{goal.id}")

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        if self._awaited is not None and error is None:
            prerequisite, goal = self._awaited
            self.action_deferred.emit(f"{_AWAIT_ACTION}:{prerequisite.id}/{goal.id}")

    def _start(self, goal: ServiceOffer) -> None:
        from nasclustergui.cluster.add_service.prerequisites_dialog import PrerequisitesDialog

        prerequisites = missing_prerequisites(goal, self._state)
        if not prerequisites:
            self._open_setup(goal)
            return
        dialog = self.dialog = PrerequisitesDialog(goal, prerequisites, self._state.profile, self._window)
        dialog.finished.connect(partial(self._on_finished, dialog))
        dialog.accepted.connect(partial(self._open_prerequisite, prerequisites[0], goal))
        dialog.open()

    def _open_prerequisite(self, prerequisite: ServiceOffer, goal: ServiceOffer) -> None:
        self._awaited = (prerequisite, goal)
        self._open_setup(prerequisite)

    def _open_setup(self, offer: ServiceOffer) -> None:
        if item := offer.setup_item(self._state):
            self.item_chosen.emit(item)
        else:
            text = _("{service} status is unavailable").format(service=offer.subsystem.name)
            self.toast_requested.emit(DisplayState.WARNING, text)
