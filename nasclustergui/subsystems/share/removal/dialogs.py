"""The dialog that removes clustered SMB."""

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.dialogs import FactsForm
from nasclustergui.subsystems.share.removal.plans import plan_remove_smb
from nasclustergui.subsystems.share.setup.model import SmbSetupFacts
from nasclustergui.subsystems.share.setup.read import read_smb_facts
from nasclustergui.subsystems.share.table import ShareDialogContext


class RemoveSmbDialog(FactsForm[SmbSetupFacts]):
    def __init__(self, context: ShareDialogContext) -> None:
        super().__init__(context, _("Remove clustered SMB"), _("Samba and CTDB are stopped on all share nodes."))
        self.build_form()
        self.read_facts(read_smb_facts)

    def make_plan(self) -> Plan:
        return plan_remove_smb(self._state, self.require_facts())
