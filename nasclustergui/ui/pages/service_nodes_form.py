"""The part of the profile form that lists the nodes of one service."""

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeService, Profile, with_service_nodes
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, col


class ServiceNodesForm(ProfileFormSection):
    """Edits the `nodes` key in a service's section of the profile."""

    def __init__(self, service: NodeService, *, title: str, hint: str) -> None:
        super().__init__()
        self._service = service
        self.nodes = LinesEdit(3)
        self.fields = {f"{service}.nodes": Field(_("Nodes"), self.nodes, hint)}
        self.setLayout(col(Label(title, "heading"), *self.fields.values(), FLEXIBLE_SPACE, gap=12))
        self.nodes.textChanged.connect(self.edited)

    def set_profile(self, profile: Profile) -> None:
        self.nodes.set_lines(profile.service(self._service).nodes)

    def apply_to(self, profile: Profile) -> Profile:
        return with_service_nodes(profile, self._service, self.nodes.lines())
