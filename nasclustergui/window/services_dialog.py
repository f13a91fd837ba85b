"""The dialog that lists the supported services that this cluster does not have, and how to get them."""

from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.add_service.flow import INSTALL_ACTION
from nasclustergui.cluster.add_service.offers import ServiceOffer, missing_offers, missing_prerequisites
from nasclustergui.cluster.add_service.search import START_SETUP_ACTION
from nasclustergui.core.i18n import _
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Button, Icon, Label, as_widget, button, col, row, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.window.main_window import MainWindow


class ServicesDialog(DialogFrame):
    """Shows one line per missing service, and buttons for discovery and the cluster settings.

    Attributes:
        page_buttons: The buttons that show the page of a service that was not found on any node, by page ID.
        setup_buttons: The buttons that lead to a setup, by the ID of the offer.
    """

    def __init__(self, window: MainWindow, state: ClusterState) -> None:
        subtitle = _("Nothing is changed until you confirm a plan.")
        super().__init__(_("Add service"), subtitle, state.profile, size=QSize(720, 620), parent=window)
        self._window = window
        self._state = state
        self.page_buttons: dict[str, Button] = {}
        self.setup_buttons: dict[str, Button] = {}
        self.install_button = button(
            _("Install a service…"), icon="plus", small=True, on_click=partial(self._run, f"{INSTALL_ACTION}:")
        )
        more = Label(_("Add keepalived, or extend a service to more nodes."), "caption", "text_secondary", wrap=True)
        lines = (
            *map(self._offer_row, missing_offers(state)),
            as_widget(row(stretched(more), self.install_button, gap=10)),
        )
        self.edit_button = button(_("Open cluster settings…"), on_click=self.accept)
        self.edit_button.clicked.connect(window.edit_cluster_requested)
        self.discover_button = button(_("Discover services…"), icon="search", on_click=self.accept)
        self.discover_button.clicked.connect(window.discovery_requested)
        close = button(_("Close"), on_click=self.reject)
        service_list = FormScrollArea(as_widget(col(*lines, FLEXIBLE_SPACE, gap=12, margins=(24, 16, 24, 20))))
        footer = row(self.discover_button, self.edit_button, FLEXIBLE_SPACE, close, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(service_list), footer)
        self.finished.connect(self.deleteLater)

    def _offer_row(self, offer: ServiceOffer) -> QWidget:
        texts = [_(offer.purpose)]
        if prerequisites := missing_prerequisites(offer, self._state):
            names = ", ".join(_(prerequisite.title) for prerequisite in prerequisites)
            texts.append(_("Needs first: {services}").format(services=names))
        set_up = button(_("Set up…"), small=True, on_click=partial(self._run, f"{START_SETUP_ACTION}:{offer.id}"))
        set_up.setAccessibleDescription(_(offer.title))
        self.setup_buttons[offer.id] = set_up
        return self._service_row(offer.icon, _(offer.title), texts, [*self._page_button(offer.page_id), set_up])

    def _page_button(self, page_id: str) -> list[Button]:
        """Return the button that shows a page which the sidebar leaves out, if this is one."""
        is_hidden = any(entry.id == page_id for entry in self._window.missing_services())
        if not is_hidden or page_id not in self._window.pages:
            return []
        self.page_buttons[page_id] = button(_("Show page"), small=True, on_click=partial(self._show_page, page_id))
        return [self.page_buttons[page_id]]

    @staticmethod
    def _service_row(icon: str, title: str, texts: list[str], buttons: list[Button]) -> QWidget:
        captions = (Label(text, "caption", "text_secondary", wrap=True) for text in texts)
        description = col(Label(title, "strong"), *captions, gap=2)
        return as_widget(row(Icon(icon, "text_secondary", 16), stretched(description), *buttons, gap=10))

    def _run(self, action: str) -> None:
        self.accept()
        self._window.action_requested.emit(action)

    def _show_page(self, page_id: str) -> None:
        self.accept()
        self._window.show_page(page_id)
