"""The Drift page: where the nodes differ from the desired configuration."""

from nasclustergui.cluster.drift.view import DriftSection
from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import Tab


class DriftPage(Page):
    page_id = "drift"

    def __init__(self, section: DriftSection) -> None:
        super().__init__()
        self.set_page_layout(PageLayout(_("Drift"), [Tab("drift", _("Drift"), section)]))
        self.set_subtitle(_("Where the nodes differ from the desired configuration"))
        self.forward_requests(section)

    def run_action(self, action: str) -> bool:
        """Accept "alerts.drift", which only shows the page."""
        return action == "alerts.drift"
