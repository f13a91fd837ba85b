"""The Consul section of the profile form."""

from dataclasses import replace
from typing import Any

from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import ConsulProfile, Profile
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, as_widget, col


class ConsulProfileForm(ProfileFormSection):
    """`switches` and `tls_edits` hold the controls by the name of their profile key."""

    def __init__(self) -> None:
        super().__init__()
        self.nodes = LinesEdit(3)
        self.port = QSpinBox()
        self.port.setRange(0, 65535)
        self.port.setSpecialValueText(_("Default"))
        self.switches = {
            "anonymous": QCheckBox(_("Do not ask for an ACL token")),
            "cluster_store": QCheckBox(_("Use instead of etcd")),
            "tls": QCheckBox(_("Connect with TLS")),
        }
        self.switches["cluster_store"].setToolTip(_("Keep the cluster lock and the shared settings in Consul."))
        path_hint = _("A path on the nodes.")
        tls_texts = {
            "ca_file": (_("CA certificate"), path_hint),
            "cert_file": (_("Client certificate"), path_hint),
            "key_file": (_("Client key"), path_hint),
            "server_name": (_("Server name"), _("The name in the agents' certificates, if it is not localhost.")),
        }
        self.tls_edits = {key: QLineEdit() for key in tls_texts}
        tls_fields = {
            f"consul.{key}": Field(title, self.tls_edits[key], hint) for key, (title, hint) in tls_texts.items()
        }
        nodes_hint = _("The Consul servers, one per line. If they run elsewhere, list nodes with a client agent.")
        main_fields = {
            "consul.nodes": Field(_("Nodes"), self.nodes, nodes_hint),
            "consul.port": Field(_("Port"), self.port),
        }
        self.fields = main_fields | tls_fields
        tls_box = as_widget(col(*tls_fields.values(), gap=12))
        tls_box.hide()
        self.setLayout(
            col(
                Label("Consul", "heading"),
                *main_fields.values(),
                *self.switches.values(),
                tls_box,
                FLEXIBLE_SPACE,
                gap=12,
            )
        )
        self.switches["tls"].toggled.connect(tls_box.setVisible)
        self.nodes.textChanged.connect(self.edited)
        self.port.valueChanged.connect(self.edited)
        for switch in self.switches.values():
            switch.toggled.connect(self.edited)
        for edit in self.tls_edits.values():
            edit.textChanged.connect(self.edited)

    def set_profile(self, profile: Profile) -> None:
        self.nodes.set_lines(profile.consul.nodes)
        self.port.setValue(profile.consul.port)
        for key, switch in self.switches.items():
            switch.setChecked(getattr(profile.consul, key))
        for key, edit in self.tls_edits.items():
            edit.setText(getattr(profile.consul, key))

    def apply_to(self, profile: Profile) -> Profile:
        values: dict[str, Any] = {key: switch.isChecked() for key, switch in self.switches.items()}
        values |= {key: edit.text().strip() for key, edit in self.tls_edits.items()}
        return replace(profile, consul=ConsulProfile(nodes=self.nodes.lines(), port=self.port.value(), **values))


PART = ConsulProfileForm
