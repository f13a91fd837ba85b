"""A subsystem's page that is shown as a tab of another subsystem's page, its host.

The host is named by `registry.RegistryEntry.parent_page_id`.
"""

from collections.abc import Sequence

from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import TabContent


class ObjectTab(TabContent):
    """A tab that an embedded page contributes to the detail page of one of its host's objects."""

    def show_object(self, name: str) -> None:
        """Show the object with this name."""
        raise NotImplementedError


class EmbeddedPage(ServicePage, TabContent):
    """A page within a host page. The window updates it directly, so the host needs to know nothing about it."""

    def set_host_objects(self, names: Sequence[str]) -> None:
        """Receive the names of the host's objects that this page can act on, such as services."""

    def create_object_tab(self) -> ObjectTab | None:
        """Create a tab for the host's detail page, if this page has something to show there."""
        return None
