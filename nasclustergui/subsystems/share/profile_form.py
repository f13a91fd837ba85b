"""The part of the profile form that lists the share nodes."""

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeService
from nasclustergui.ui.pages.service_nodes_form import ServiceNodesForm


class ShareProfileForm(ServiceNodesForm):
    def __init__(self) -> None:
        hint = _("The nodes that run Samba or NFS-Ganesha, one per line.")
        super().__init__(NodeService.SHARE, title=_("Shares"), hint=hint)


PART = ShareProfileForm
