"""The dialog that turns TLS on or off, or issues a client's certificate (Qt)."""

from pathlib import Path

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QRadioButton, QWidget

from nasclustergui.cluster.gluster_tls.plans import plan_disable_tls, plan_enable_tls
from nasclustergui.cluster.membership.leave.dialogs import FactsReader, PlanCheckDialog
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.certificates.plans import plan_add_gluster_client
from nasclustergui.ui.widgets.parts import Field, as_widget, col, row, stretched


class GlusterTlsDialog(PlanCheckDialog):
    def __init__(self, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        about = _("Encrypts the connections of GlusterFS with certificates from the cluster's CA.")
        super().__init__(_("TLS for GlusterFS"), about, read_facts, profile, size=QSize(720, 600), parent=parent)
        self._cluster_profile = profile
        self.enable_choice = QRadioButton(_("Turn on TLS, or repair the nodes' certificates"))
        self.disable_choice = QRadioButton(_("Turn off TLS"))
        self.client_choice = QRadioButton(_("Issue a certificate for a client"))
        self.enable_choice.setChecked(True)
        self.name = QLineEdit()
        self.directory = QLineEdit(str(Path.home()))
        fields = (Field(_("Name"), self.name), Field(_("Create the folder in"), self.directory))
        client = as_widget(row(*map(stretched, fields)))
        self.client_choice.toggled.connect(client.setVisible)
        choices = (self.enable_choice, self.disable_choice, self.client_choice)
        for signal in (*(choice.toggled for choice in choices), self.name.textChanged, self.directory.textChanged):
            signal.connect(lambda _value: self.refresh())
        self.lay_out_and_check(as_widget(col(*choices, client, gap=6)))
        client.hide()

    def make_plan(self) -> Plan:
        if self.client_choice.isChecked():
            name = self.name.text().strip()
            folder = Path(self.directory.text().strip(), f"glusterfs-{name}")
            return plan_add_gluster_client(self._cluster_profile, name, str(folder))
        return plan_enable_tls(self.facts) if self.enable_choice.isChecked() else plan_disable_tls(self.facts)
