"""The dialog that shows how to connect to a share."""

from PySide6.QtCore import QSize

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.smb.connect import connection_texts, server_names
from nasclustergui.subsystems.share.smb.server_name import NameAnswers, NameRoute, look_up_server_name, name_route
from nasclustergui.subsystems.share.storage.lookup import storage_of
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.widgets.fields import combo
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, CopyableLine, Field, Label, button, col, row


class ConnectDialog(DialogFrame):
    """`lines` has the text to copy for each operating system. The server's name is added once it has resolved."""

    def __init__(self, context: ShareDialogContext, name: str) -> None:
        state = context.state
        profile = context.profile
        share = state.require_share(name)
        subtitle = _("Copy these settings to the client machines; nothing is changed here")
        super().__init__(
            _("Connect to {name}").format(name=share.name), subtitle, profile, QSize(760, 0), parent=context.parent
        )
        self._state = state
        self._share = share
        self._route = NameRoute()
        self.address = combo((name, name) for name in server_names(state, share, profile))
        instructions = {
            "Windows": _("Windows: in the address bar of File Explorer"),
            "macOS": _("macOS: in the Finder, under Go › Connect to Server"),
            "Linux": _("Linux: with the package cifs-utils"),
        }
        self.lines = {system: CopyableLine("") for system in instructions}
        self.address_field = Field(_("Server"), self.address)
        sections = (col(Label(text, "body"), self.lines[system], gap=4) for system, text in instructions.items())
        body = col(self.address_field, *sections, gap=14, margins=(24, 16, 24, 16))
        self.set_body_and_footer(
            body, row(FLEXIBLE_SPACE, button(_("Close"), on_click=self.accept), margins=(24, 12, 24, 12))
        )
        self.address.currentTextChanged.connect(self._show_address)
        self._show_address(self.address.currentText())
        context.reader.read(self, lambda _manager, _job: look_up_server_name(state), self._show_name, self._show_name)

    def _show_name(self, answers: NameAnswers | NasError) -> None:
        self._route = NameRoute() if isinstance(answers, NasError) else name_route(self._state, self._share, answers)
        if self._route.name:
            self.address.insertItem(0, self._route.name, self._route.name)
            self.address.setCurrentIndex(0)
        self._show_address(self.address.currentText())

    def _hint(self, address: str) -> str:
        state = self._state
        share = self._share
        hidden = _("The share is hidden, so users must enter its full path.") if share_spec(share).hidden else ""
        if address == self._route.name:
            return join_sentences(hidden, self._route.remark)
        hint = ""
        if storage_of(state, share).dns_name():
            hint = _("Clients that use this name log in with Kerberos. The address keeps working, with NTLM.")
        elif share.share_volume.has_holder:
            hint = _("This address leads directly to the node that holds the volume.")
        elif len(state.general_addresses) > 1 and self._route == NameRoute():
            hint = _("To spread the clients, give all floating addresses one DNS name.")
        return join_sentences(hidden, hint, "" if self._route.name else self._route.remark)

    def _show_address(self, address: str) -> None:
        self.address_field.set_hint(self._hint(address))
        for system, text in connection_texts(self._share, address).items():
            self.lines[system].set_text(text)
