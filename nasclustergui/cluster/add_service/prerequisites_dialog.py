"""The dialog that lists what a service needs first."""

from collections.abc import Sequence

from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.cluster.add_service.offers import ServiceOffer
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.plans.cards import icon_row
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Icon, Label, button, col, row


class PrerequisitesDialog(SmallDialog):
    """Shows the steps to the `goal` in order. Accepting it means to start with the first."""

    def __init__(
        self, goal: ServiceOffer, prerequisites: Sequence[ServiceOffer], profile: Profile, parent: QWidget
    ) -> None:
        subtitle = _("It builds on something that this cluster does not have yet. Set these up in order.")
        super().__init__(_(goal.title), subtitle, profile, width=560, parent=parent)
        steps = (_step_row(number, offer) for number, offer in enumerate((*prerequisites, goal), 1))
        self.start_button = button(_("Start with step 1…"), "primary", on_click=self.accept)
        self.start_button.setDefault(True)
        cancel = button(_("Cancel"), on_click=self.reject)
        self.set_body_and_footer(col(*steps, gap=12), row(FLEXIBLE_SPACE, cancel, self.start_button))
        self.start_button.setFocus()


def _step_row(number: int, offer: ServiceOffer) -> QLayout:
    title = Label(f"{number}. {_(offer.title)}", "strong", wrap=True)
    purpose = Label(_(offer.purpose), "caption", "text_secondary", wrap=True)
    return icon_row(Icon(offer.icon, "text_secondary", 16), title, purpose)
