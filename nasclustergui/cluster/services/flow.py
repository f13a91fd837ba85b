"""Handle "services.follow:STORE/SERVICE", which lets a load balancer follow a service of either store."""

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.services import FOLLOW_SERVICE_ACTION
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState


class FollowServiceFlow(Flow):
    def __init__(self, session: Session, window: QWidget) -> None:
        super().__init__(window)
        self._state = ClusterState(session.profile)
        self._window = window

    def set_state(self, state: ClusterState) -> None:
        self._state = state

    def run_action(self, action: str) -> bool:
        action_id, _colon, subject = action.partition(":")
        if action_id != FOLLOW_SERVICE_ACTION:
            return False
        from nasclustergui.subsystems.balancer.following.dialogs import FollowServiceDialog
        from nasclustergui.subsystems.balancer.following.model import ServiceFollowerSettings

        balancers = self._state.state_of(BALANCER)
        if balancers is None or not balancers.balancers:
            self.toast_requested.emit(DisplayState.WARNING, _("Create a load balancer first."))
            return True
        store, _slash, service = subject.partition("/")
        suggestion = ServiceFollowerSettings(service, StoreKind(store))
        self._open_plan_dialog(FollowServiceDialog(balancers, self._state.profile, self._window, suggestion=suggestion))
        return True
