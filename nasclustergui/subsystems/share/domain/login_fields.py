"""The fields for a domain administrator's login."""

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.domain import DEFAULT_USER, DomainLogin
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import as_widget, side_by_side
from nasclustergui.ui.widgets.password_fields import password_edit


class DomainLoginFields:
    """Adds the fields "user" and "password" to a form, side by side in `widget`."""

    def __init__(self, form: FormDialog) -> None:
        self.user = QLineEdit(DEFAULT_USER)
        self.password = password_edit()
        user = form.add_field("user", _("Domain user"), self.user, _("Must be allowed to manage computer accounts."))
        password = form.add_field("password", _("Password"), self.password, _("Used for this plan, and not stored."))
        self.widget = as_widget(side_by_side(user, password))

    def login(self) -> DomainLogin:
        return DomainLogin(self.user.text().strip(), Secret(self.password.text()))
