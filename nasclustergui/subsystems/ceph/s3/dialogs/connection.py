"""Show the settings for S3 clients and, once, the secret of a new key."""

from dataclasses import replace
from pathlib import Path

from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QFileDialog, QLineEdit, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.ceph.s3.client_settings import (
    CLIENT_TITLES,
    SECRET_PLACEHOLDER,
    ClientAccess,
    settings_for,
)
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.fields import TextArea
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, button, col, combo, row, side_by_side

_TEXT_HEIGHT = 270  # Pixels


class ConnectionDialog(SmallDialog):
    def __init__(self, access: ClientAccess, user_id: str, profile: Profile, parent: QWidget) -> None:
        if access.secret:
            title = _("New key of {user}").format(user=user_id)
            subtitle = _("Copy the secret key now. It is not stored, and is not shown again.")
        else:
            title = _("Connection settings for {user}").format(user=user_id)
            subtitle = _("Replace {placeholder} with the secret key. If it is lost, rotate the key.")
            subtitle = subtitle.format(placeholder=SECRET_PLACEHOLDER)
        super().__init__(title, subtitle, profile, width=700, parent=parent)
        self._access = access
        self.client = combo((name, client) for client, name in CLIENT_TITLES.items())
        self.client.currentIndexChanged.connect(self._show_settings)
        self.settings = TextArea(mono=True)
        self.settings.setReadOnly(True)
        self.settings.setAccessibleName(_("Connection settings"))
        self.settings.setMinimumHeight(theme.px(_TEXT_HEIGHT))
        self.key_id = QLineEdit(access.key_id, readOnly=True)
        self.secret = QLineEdit(access.secret_text, readOnly=True)
        body = col(Field(_("Client"), self.client), self.settings, gap=12)
        if access.secret:
            keys = side_by_side(Field(_("Access key"), self.key_id), Field(_("Secret key"), self.secret))
            keys.setStretch(1, 2)
            body.insertLayout(0, keys)
        self.copy_button = button(_("Copy"), icon="copy", on_click=self._copy)
        buttons = [self.copy_button]
        if access.ca_certificate:
            note = _("Clients need the CA certificate. Save it, and the settings name its path.")
            body.addWidget(Label(note, "caption", "text_secondary", wrap=True))
            buttons.append(button(_("Save CA certificate…"), icon="download", on_click=self._save_certificate))
        self.close_button = button(_("Close"), "primary", on_click=self.accept)
        self.set_body_and_footer(body, row(*buttons, FLEXIBLE_SPACE, self.close_button))
        self._show_settings()

    def _show_settings(self) -> None:
        self.settings.setPlainText(settings_for(self.client.currentData(), self._access))

    def _copy(self) -> None:
        QGuiApplication.clipboard().setText(self.settings.toPlainText())

    def _save_certificate(self) -> None:
        proposed = str(Path.home() / self._access.ca_file)
        name, _filter = QFileDialog.getSaveFileName(self, _("Save CA certificate"), proposed, "*.pem")
        if not name:
            return
        try:
            Path(name).write_bytes(self._access.ca_certificate.encode())
        except OSError as error:
            text = _("{file} could not be written: {reason}").format(file=name, reason=os_error_text(error))
            show_error(self, NasError(text))
        else:
            self._access = replace(self._access, ca_path=name)
            self._show_settings()
