"""The part of the profile form that lists the K3s servers."""

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeService
from nasclustergui.ui.pages.service_nodes_form import ServiceNodesForm


class K3sProfileForm(ServiceNodesForm):
    def __init__(self) -> None:
        hint = _("The K3s servers, one per line. Agents are found through them.")
        super().__init__(NodeService.K3S, title="K3s", hint=hint)


PART = K3sProfileForm
