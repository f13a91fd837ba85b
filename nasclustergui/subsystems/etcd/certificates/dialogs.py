"""The dialogs that renew certificates, import a CA and add an administrator."""

from pathlib import Path

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.certificates import plans
from nasclustergui.subsystems.etcd.certificates.model import CertificateInventory
from nasclustergui.subsystems.etcd.certificates.renewal import plan_renew
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE
from nasclustergui.ui.widgets.list_fields import PathField

_SIZE = QSize(680, 0)


class RenewCertificatesDialog(FormDialog):
    def __init__(self, inventory: CertificateInventory, profile: Profile, parent: QWidget | None) -> None:
        description = _("The stored CA signs the certificates again, valid for two years.")
        super().__init__(_("Renew certificates"), description, profile, _SIZE, parent)
        self._inventory = inventory
        self._cluster_profile = profile
        self.scope = QComboBox()
        self.scope.addItem(_("All nodes and this workstation"))
        self.scope.addItems([node.name for node in profile.nodes])
        self.include_ca = QCheckBox(_("Also renew the CA certificate, which restarts the etcd members"))
        self.revalidate_on_change(self.include_ca)
        self.build_layout(self.add_field("node", _("Certificates"), self.scope), self.include_ca, FLEXIBLE_SPACE)

    def make_plan(self) -> Plan:
        nodes = [self.scope.currentText()] if self.scope.currentIndex() else []
        return plan_renew(self._inventory, self._cluster_profile, nodes, include_ca=self.include_ca.isChecked())


class AddAdministratorDialog(FormDialog):
    def __init__(self, profile: Profile, parent: QWidget | None) -> None:
        description = _("Creates a folder with a profile and a personal etcd certificate.")
        super().__init__(_("Add an administrator"), description, profile, _SIZE, parent)
        self._cluster_profile = profile
        self.name = QLineEdit()
        self.directory = QLineEdit(str(Path.home()))
        self.build_layout(
            self.add_field("name", _("Name"), self.name, _("With etcd authentication, this is the etcd user.")),
            self.add_field("folder", _("Create the folder in"), self.directory),
            FLEXIBLE_SPACE,
        )

    def make_plan(self) -> Plan:
        name = self.name.text().strip()
        folder = Path(self.directory.text().strip(), plans.administrator_folder_name(self._cluster_profile, name))
        return plans.plan_add_administrator(self._cluster_profile, name, str(folder))


class ImportAuthorityDialog(FormDialog):
    def __init__(self, profile: Profile, parent: QWidget | None) -> None:
        description = _("This workstation needs the CA to renew and issue certificates.")
        super().__init__(_("Import the certificate authority"), description, profile, _SIZE, parent)
        self._cluster_profile = profile
        self.certificate = PathField(_("CA certificate"), _("Select the CA certificate"))
        self.key = PathField(_("CA key"), _("Select the CA key"))
        self.revalidate_on_change(self.certificate.edit, self.key.edit)
        self.build_layout(self.certificate, self.key, FLEXIBLE_SPACE)

    def make_plan(self) -> Plan:
        certificate = self.certificate.edit.text().strip()
        return plans.plan_import_authority(self._cluster_profile, certificate, self.key.edit.text().strip())
