"""The first step of the connect dialog: the address of one node, and the login."""

from collections.abc import Iterable
from dataclasses import replace

from PySide6.QtCore import QStringListModel, Qt, Signal
from PySide6.QtWidgets import QCheckBox, QCompleter, QLineEdit, QWidget

from nasclustergui.cluster.discovery.address import parse_address
from nasclustergui.core import profile_validation
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput, LoginRefused, NasError, NodeError, SudoRefused
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeProfile, Profile, SshDefaults
from nasclustergui.ui.dialogs.errors import ErrorDetails
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Banner, Field, as_widget, col, side_by_side
from nasclustergui.ui.widgets.password_fields import password_edit
from nasclustergui.window.connection_test import error_sentence


class AddressStep(QWidget):
    """The form for address and login, below the reason why the last attempt failed.

    Signals:
        edited: A value has changed.
    """

    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.address = QLineEdit()
        self.address.setPlaceholderText("admin@nas1.example.org")
        self._aliases = QStringListModel(self)
        self.address.setCompleter(QCompleter(self._aliases, self))
        self.user = QLineEdit()
        self.password = password_edit()
        self.key = PathField(_("Private key"), _("Select a private key"), _("If empty, your agent and default keys."))
        self.jump = QLineEdit()
        self.remember_check = QCheckBox(_("Save in the system keyring"))
        self.remember_check.setEnabled(False)
        self.error_details = ErrorDetails()
        detail_buttons = as_widget(col(self.error_details.toggle_button, self.error_details.copy_button, gap=0))
        self.error_banner = Banner(DisplayState.CRITICAL, title="", buttons=[detail_buttons])
        self.error_banner.hide()
        address_hint = _("A host name, an IP address or an alias from ~/.ssh/config, optionally as user@host:port.")
        self.fields = {
            "address": Field(_("Address of any node"), self.address, address_hint),
            "ssh.user": Field(_("User"), self.user, _("root, or a user who may use sudo.")),
            "ssh.identity_files": self.key,
            "nodes[0].jump": Field(_("Jump host"), self.jump, _("Optional, as user@host:port.")),
        }
        password = Field(_("Password"), self.password, _("Optional. Used for the login and sudo on all nodes."))
        password.column_layout.addWidget(self.remember_check)
        self.setLayout(
            col(
                self.error_banner,
                self.error_details,
                self.fields["address"],
                side_by_side(self.fields["ssh.user"], password),
                side_by_side(self.key, self.fields["nodes[0].jump"]),
                FLEXIBLE_SPACE,
                gap=14,
            )
        )
        for edit in (self.address, self.user, self.password, self.key.edit, self.jump):
            edit.textChanged.connect(self._on_edited)
        self._on_edited()

    def set_aliases(self, aliases: Iterable[str]) -> None:
        """Set the hosts that are suggested while the address is typed."""
        self._aliases.setStringList(list(aliases))

    def set_keyring_error(self, reason: str) -> None:
        """Offer to save the password, unless there is a reason why that is impossible."""
        self.remember_check.setEnabled(not reason)
        self.remember_check.setToolTip(reason)

    def entered_password(self) -> Secret | None:
        return Secret(self.password.text()) if self.password.text() else None

    def profile(self) -> Profile:
        """Return a profile with the one node. What the address says overrides the other fields. Raises InvalidInput."""
        if not self.address.text().strip():
            raise InvalidInput(_("Enter the address of a node."), field="address")
        node = parse_address(self.address.text())
        key_file = self.key.edit.text().strip()
        ssh = SshDefaults(
            user=node.user or self.user.text().strip(),
            identity_files=node.identity_files or ((key_file,) if key_file else ()),
        )
        node = replace(node, user="", identity_files=(), jump=node.jump or self.jump.text().strip())
        profile = Profile(node.name, (node,), ssh=ssh)
        profile_validation.validate_profile(profile)
        return profile

    def validate(self) -> Profile | None:
        """Return the profile, or mark and focus the field that is invalid."""
        try:
            return self.profile()
        except InvalidInput as error:
            field = self.fields.get(error.field, self.fields["address"])
            field.set_error_text(error.message_with_hint)
            field.editor.setFocus(Qt.FocusReason.OtherFocusReason)
            return None

    def show_error(self, error: NasError) -> None:
        """Show why connecting failed, and focus the field that most likely needs another value."""
        is_login_error = isinstance(error, LoginRefused | SudoRefused)
        if is_login_error:
            self.password.clear()  # Enter alone must not send a rejected password again.
        text = error_sentence(error.node, error) if isinstance(error, NodeError) else str(error)
        self.error_banner.set_message(DisplayState.CRITICAL, text, error.hint)
        self.error_banner.show()
        self.error_details.set_error(error)
        (self.password if is_login_error else self.address).setFocus(Qt.FocusReason.OtherFocusReason)

    def clear_error(self) -> None:
        self.error_banner.hide()
        self.error_details.set_error(None)

    def _on_edited(self) -> None:
        for field in self.fields.values():
            field.set_error_text("")
        try:
            node = parse_address(self.address.text())
        except InvalidInput:
            node = NodeProfile(name="", host="")
        _show_override(self.user, node.user, placeholder=_("root, or as configured"))
        _show_override(self.key.edit, ", ".join(node.identity_files))
        _show_override(self.jump, node.jump)
        self.remember_check.setVisible(bool(self.password.text()))
        self.edited.emit()


def _show_override(edit: QLineEdit, value: str, placeholder: str = "") -> None:
    """Disable a field whose value is part of the address, and show that value in it."""
    if value:
        edit.clear()
    edit.setEnabled(not value)
    edit.setPlaceholderText(value or placeholder)
