"""The part of the profile form that lists the DRBD nodes."""

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeService
from nasclustergui.ui.pages.service_nodes_form import ServiceNodesForm


class DrbdProfileForm(ServiceNodesForm):
    def __init__(self) -> None:
        hint = _("The nodes that run DRBD, one per line. Leave empty if the cluster has no DRBD.")
        super().__init__(NodeService.DRBD, title="DRBD", hint=hint)


PART = DrbdProfileForm
