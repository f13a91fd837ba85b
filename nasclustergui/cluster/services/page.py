"""The Service discovery page. Its table is imported and built when the page is first shown."""

from typing import TYPE_CHECKING

from PySide6.QtGui import QShowEvent

from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.buttons import Button

if TYPE_CHECKING:
    from nasclustergui.cluster.services.view import ServicesSection


class ServiceDiscoveryPage(Page):
    page_id = "services"

    def __init__(self, session: Session, jobs: JobRunner) -> None:
        super().__init__()
        self.section: ServicesSection | None = None
        self._reader = BackgroundReader(jobs, lambda: session)
        self._cluster_state = ClusterState(session.profile)
        self.set_subtitle(_("What is registered in etcd, and whether it is healthy"))

    def set_state(self, state: ClusterState) -> None:
        self._cluster_state = state

    def showEvent(self, event: QShowEvent) -> None:
        if self.section is None:
            from nasclustergui.cluster.services.view import ServicesSection

            self.section = ServicesSection(self._reader, lambda: self._cluster_state)
            self.forward_requests(self.section)
            tabs = [Tab("services", _("Services"), self.section)]
            self.set_page_layout(PageLayout(_("Services"), tabs, banners=self._consul_banners()))
            self.page_layout.show()  # Qt would do so later, after the search has looked for the actions.
        super().showEvent(event)

    def _consul_banners(self) -> list[Banner]:
        if not self._cluster_state.profile.consul.nodes:
            return []
        show = Button(_("Show"), small=True, on_click=lambda: self.command_requested.emit("consul.show:services"))
        return [Banner(DisplayState.INFO, _("The services in Consul are listed on the Consul page"), buttons=[show])]

    def create_new(self) -> None:
        if self.section is not None:
            self.section.create_new()

    def refresh_now(self) -> None:
        self._reader.invalidated.emit()
