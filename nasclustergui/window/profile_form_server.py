"""The part of the profile form for an existing Prometheus or Loki."""

from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile, ServerKind, ServerProfile, with_server
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, as_widget, col, side_by_side


class ServerForm(ProfileFormSection):
    """Shows only the URL until one is entered."""

    def __init__(self, kind: ServerKind) -> None:
        super().__init__()
        self._kind = kind
        ca = PathField(_("CA certificate"), _("Select the CA certificate"), _("If empty, the system's CAs are used."))
        self.edits = {key: QLineEdit() for key in ("url", "node", "user", "tenant", "node_label")} | {"ca": ca.edit}
        self.edits["url"].setPlaceholderText(f"https://monitoring.example.org/{kind}")
        self.token = QCheckBox(_("Log in with a token"))
        fields = {
            "url": Field(_("Server URL"), self.edits["url"], _("If empty, the server is looked for on the nodes.")),
            "node": Field(_("Connect via node"), self.edits["node"], _("Empty for a direct connection")),
            "user": Field(_("User"), self.edits["user"], _("You are prompted for the password")),
            "tenant": Field(_("Tenant"), self.edits["tenant"]),
            "node_label": Field(_("Label that names the node"), self.edits["node_label"]),
            "ca": ca,
        }
        self.fields = {f"{kind}.{key}": field for key, field in fields.items()}
        access = side_by_side(fields["user"], fields["node"])
        data = side_by_side(fields["tenant"], fields["node_label"])
        self._details = as_widget(col(access, self.token, ca, data, gap=12))
        title = _("Existing Loki") if kind is ServerKind.LOKI else _("Existing Prometheus or VictoriaMetrics")
        self.setLayout(col(Label(title, "heading"), fields["url"], self._details, FLEXIBLE_SPACE, gap=12))
        for signal in (self.token.toggled, *(edit.textChanged for edit in self.edits.values())):
            signal.connect(self._on_edited)
        self._on_edited()

    def set_profile(self, profile: Profile) -> None:
        server = profile.server(self._kind)
        for key, edit in self.edits.items():
            edit.setText(getattr(server, key))
        self.token.setChecked(server.token)

    def apply_to(self, profile: Profile) -> Profile:
        texts = {key: edit.text().strip() for key, edit in self.edits.items()}
        server = ServerProfile(token=self.token.isChecked(), **texts) if texts["url"] else ServerProfile()
        return with_server(profile, self._kind, server)

    def _on_edited(self) -> None:
        self._details.setVisible(bool(self.edits["url"].text().strip()))
        self.edited.emit()
