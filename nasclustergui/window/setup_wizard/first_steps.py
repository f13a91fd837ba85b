"""What to do in a new cluster: a first user and share, and notifications."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.monitoring.alerts.readiness import SETUP_ACTION
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Button,
    CopyableLine,
    Label,
    as_widget,
    button,
    col,
    row,
    stretched,
)


@dataclass(frozen=True)
class FirstStepRequest:
    """The action that was chosen on the wizard's last page, to be started once the cluster is open."""

    cluster: str
    action: str
    smb_addresses: tuple[str, ...]


class FirstSteps(QWidget):
    """`action_requested` carries the action ID of the clicked button."""

    action_requested = Signal(str)

    def __init__(self) -> None:
        super().__init__()
        self.user_button = self._button(_("Add user…"), "user-plus", "share.users.create")
        self.domain_button = self._button(_("Join domain…"), "link", "share.users.join-domain")
        self.share_button = self._button(_("Create share…"), "plus", "share.smb.create")
        self.alerts_button = self._button(_("Set up notifications…"), "send", SETUP_ACTION)
        self.smb_line = CopyableLine("", prompt="")
        text = _("Add a user or join a domain, then create a share. Clients connect to this address:")
        smb = _section(_("Share files over SMB"), text, self.user_button, self.domain_button, self.share_button)
        self._smb = as_widget(col(smb, self.smb_line))
        text = _("Choose email, chat or a push service to learn of failures while the application is closed.")
        self.setLayout(col(self._smb, _section(_("Where should alerts go?"), text, self.alerts_button), gap=14))

    def _button(self, text: str, icon: str, action: str) -> Button:
        return button(text, icon=icon, on_click=partial(self.action_requested.emit, action))

    def show_smb_addresses(self, addresses: tuple[str, ...]) -> None:
        self._smb.setVisible(bool(addresses))
        if addresses:
            self.smb_line.set_text("\\\\" + addresses[0].partition("/")[0])


def _section(title: str, text: str, *buttons: Button) -> QLayout:
    texts = col(Label(title, "heading", wrap=True), Label(text, "body", "text_secondary", wrap=True), gap=4)
    return row(stretched(texts), col(*buttons, gap=6))


class FirstStepsDialog(DialogFrame):
    """Keeps the steps at hand beside their forms and plans. The requested one starts when the shares have been read."""

    def __init__(self, request: FirstStepRequest, profile: Profile, parent: QWidget | None) -> None:
        super().__init__(_("First steps"), subtitle="", profile=profile, size=QSize(760, 0), parent=parent)
        self.setModal(False)
        self._pending_action = request.action
        self.steps = FirstSteps()
        self.steps.show_smb_addresses(request.smb_addresses)
        self.steps.setEnabled(False)
        self._status = Label(_("Reading cluster status…"), "body", "text_secondary", wrap=True)
        footer = row(stretched(self._status), button(_("Close"), on_click=self.reject), margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(self.steps, FLEXIBLE_SPACE, margins=(24, 16, 24, 16)), footer)

    def set_state(self, state: ClusterState) -> None:
        was_read = state.state_of(SHARE) is not None or SHARE.id in state.read_errors
        if self._pending_action and was_read and self.isVisible():
            action = self._pending_action
            self._pending_action = ""
            self._status.set_text("")
            self.steps.setEnabled(True)
            self.steps.action_requested.emit(action)
