"""The dialogs that adopt a share or the NFS exports."""

from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.adoption.model import NfsFiles, SambaFiles
from nasclustergui.subsystems.share.adoption.nfs_plans import plan_adopt_exports, translate_exports
from nasclustergui.subsystems.share.adoption.read import read_nfs_files, read_samba_files
from nasclustergui.subsystems.share.adoption.smb_plans import plan_adopt_share
from nasclustergui.subsystems.share.dialogs import FactsForm
from nasclustergui.subsystems.share.table import ShareDialogContext


class AdoptShareDialog(FactsForm[tuple[SambaFiles, ...]]):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        description = _("The share moves from smb.conf to Samba's registry, and can then be edited here.")
        super().__init__(context, _("Adopt share {name}").format(name=name), description)
        self._name = name
        self.build_form()
        self.read_facts(lambda cluster, job: read_samba_files(cluster.nodes, context.state, job))

    def make_plan(self) -> Plan:
        return plan_adopt_share(self._state, self._name, self.require_facts(), self._cluster_name)


class AdoptExportsDialog(FactsForm[tuple[NfsFiles, ...]]):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("The exports of a running Ganesha, or else those in /etc/exports, can then be edited here.")
        super().__init__(context, _("Adopt NFS exports"), description)
        self.accepts_differences = QCheckBox(_("Accept these differences"), self)
        self.revalidate_on_change(self.accepts_differences)
        self.build_layout(self.consequences_panel, self.accepts_differences)
        self.read_facts(lambda cluster, job: read_nfs_files(cluster.nodes, context.state, job))

    def make_plan(self) -> Plan:
        return plan_adopt_exports(self._state, self.require_facts(), self._cluster_name, accept_differences=True)

    def validation_error(self) -> str:
        """Keep the plan while its differences are not accepted, so that its consequences list them."""
        error = super().validation_error()
        differs = not error and bool(translate_exports(self._state, self.require_facts()).differences)
        self.accepts_differences.setVisible(differs)
        return _("Not everything can be kept.") if differs and not self.accepts_differences.isChecked() else error
