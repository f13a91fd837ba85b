"""The etcd section of the profile editor."""

from collections.abc import Iterable
from dataclasses import replace

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.machines.service_catalog import ETCD_CLIENT_PORT
from nasclustergui.remote.ssh.route import SshConfig
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.list_fields import LinesField, PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, button, col

DEFAULT_MEMBER_COUNT = 3  # by default, etcd runs on the first three nodes


def default_endpoints(profile: Profile) -> tuple[str, ...]:
    """Return the default endpoints: the first nodes, with TLS.

    Blocks to resolve SSH host aliases, which the etcd client does not know.
    """
    config = SshConfig(profile.ssh)
    nodes = [node for node in profile.nodes if node.host]
    hosts = [_resolve_host(config, node) for node in nodes[:DEFAULT_MEMBER_COUNT]]
    return tuple(
        f"https://[{host}]:{ETCD_CLIENT_PORT}" if ":" in host else f"https://{host}:{ETCD_CLIENT_PORT}"
        for host in hosts
    )


def _resolve_host(config: SshConfig, node: NodeProfile) -> str:
    try:
        return config.route(node).target.host
    except Unreachable:
        return node.host


class EtcdForm(ProfileFormSection):
    """The form for etcd's endpoints, TLS files and user."""

    def __init__(self) -> None:
        super().__init__()
        self.user = QLineEdit()
        self.fill_button = button(
            _("Fill from nodes"), "quiet", "combine", small=True, on_click=self.autofill_requested.emit
        )
        hint = _("One per line. Leave empty to use the application without etcd.")
        self.endpoints = LinesField(_("Endpoints"), 3, self.fill_button, hint)
        self.ca = PathField(_("CA certificate"), _("Select CA certificate"))
        self.cert = PathField(_("Client certificate"), _("Select client certificate"))
        self.key = PathField(_("Client key"), _("Select client key"))
        self.fields = {
            "etcd.endpoints": self.endpoints,
            "etcd.ca": self.ca,
            "etcd.cert": self.cert,
            "etcd.key": self.key,
            "etcd.user": Field(_("etcd user"), self.user, _("Required only if etcd authentication is enabled.")),
        }
        self.setLayout(col(Label(_("etcd"), "heading"), *self.fields.values(), FLEXIBLE_SPACE, gap=12))
        self.endpoints.lines_edit.textChanged.connect(self.edited)
        for edit in (self.ca.edit, self.cert.edit, self.key.edit, self.user):
            edit.textChanged.connect(self.edited)

    def set_profile(self, profile: Profile) -> None:
        etcd = profile.etcd
        self.endpoints.lines_edit.set_lines(etcd.endpoints)
        for field, text in ((self.ca, etcd.ca), (self.cert, etcd.cert), (self.key, etcd.key)):
            field.edit.setText(text)
        self.user.setText(etcd.user)

    def apply_to(self, profile: Profile) -> Profile:
        ca, cert, key = (field.edit.text().strip() for field in (self.ca, self.cert, self.key))
        etcd = EtcdProfile(
            endpoints=self.endpoints.lines_edit.lines(), ca=ca, cert=cert, key=key, user=self.user.text().strip()
        )
        return replace(profile, etcd=etcd)

    def read_autofill_values(self, profile: Profile) -> tuple[str, ...]:
        """Return the endpoints for "Fill from nodes", which are then passed to `apply_autofill_values`. May block."""
        return default_endpoints(profile)

    def apply_autofill_values(self, discovered: Iterable[str]) -> None:
        self.endpoints.lines_edit.set_lines(discovered)


PART = EtcdForm  # the profile editor finds a subsystem's form under this name
