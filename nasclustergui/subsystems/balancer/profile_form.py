"""The part of the profile form that lists the HAProxy nodes."""

from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, col


class BalancerProfileForm(ProfileFormSection):
    """Edits the list of HAProxy nodes in a cluster profile."""

    def __init__(self) -> None:
        super().__init__()
        self.nodes = LinesEdit(3)
        hint = _("The nodes that run HAProxy, one per line. Leave empty if the cluster has no load balancer.")
        self.fields = {"balancers": Field(_("Nodes"), self.nodes, hint)}
        self.setLayout(col(Label(_("Load balancers"), "heading"), *self.fields.values(), FLEXIBLE_SPACE, gap=12))
        self.nodes.textChanged.connect(self.edited)

    def set_profile(self, profile: Profile) -> None:
        self.nodes.set_lines(profile.balancers)

    def apply_to(self, profile: Profile) -> Profile:
        return replace(profile, balancers=self.nodes.lines())


PART = BalancerProfileForm
