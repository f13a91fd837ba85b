"""The dialog that finishes the connection to an etcd with TLS. It changes only the profile."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.etcd_tls import EtcdTlsSpec, finish_connection
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, button, col, row, side_by_side, stretched


class EtcdTlsDialog(DialogFrame):
    """Is accepted once the profile has been saved."""

    def __init__(self, reader: BackgroundReader[Session], profile: Profile, parent: QWidget | None) -> None:
        subtitle = _("Only this workstation's profile is changed.")
        super().__init__(_("Finish the connection to etcd"), subtitle, profile, QSize(720, 0), parent=parent)
        self._query = LatestQuery(reader, self)
        self.ca = PathField(_("CA certificate"), _("CA certificate"), _("Leave empty to fetch it from a node."))
        self.cert = PathField(_("Client certificate"), _("Client certificate"))
        self.key = PathField(_("Client key"), _("Client key"))
        hint = _("It issues a client certificate, and is not stored. Whoever set up the cluster has it.")
        self.ca_key = PathField(_("Or the CA key"), _("Select the CA key"), hint)
        for field, path in ((self.ca, profile.etcd.ca), (self.cert, profile.etcd.cert), (self.key, profile.etcd.key)):
            field.edit.setText(path)
        self.note = Label("", "body", "text_secondary", wrap=True, selectable=True)
        self.connect_button = button(_("Connect"), "primary", on_click=self._connect)
        self.submit_on_enter(self.connect_button)
        fields = (side_by_side(self.cert, self.key), self.ca_key, self.ca)
        buttons = (button(_("Cancel"), on_click=self.reject), self.connect_button)
        self.set_body_and_footer(
            col(*fields, FLEXIBLE_SPACE, gap=12, margins=(24, 16, 24, 16)),
            row(stretched(self.note), *buttons, margins=(24, 12, 24, 12)),
        )

    def reject(self) -> None:
        self._query.cancel()
        super().reject()

    def _connect(self) -> None:
        spec = EtcdTlsSpec(*(field.edit.text().strip() for field in (self.ca, self.cert, self.key, self.ca_key)))
        self.note.set_text(_("Connecting…"))
        self.connect_button.set_enabled(False, _("Connecting…"))
        self._query.start(
            lambda session, job: finish_connection(session, spec, job), lambda _none: self.accept(), self._show_error
        )

    def _show_error(self, error: NasError) -> None:
        self.note.set_text(str(error))
        self.connect_button.set_enabled(True)
        self.fit_to_content()
