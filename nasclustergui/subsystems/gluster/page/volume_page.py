"""The page of one volume: a summary, and its sections in groups."""

from collections.abc import Callable, Sequence
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import volume_path
from nasclustergui.subsystems.gluster.labels import volume_type_label
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData, section_tabs
from nasclustergui.subsystems.gluster.page.volume_rows import displayed_volume_badge
from nasclustergui.subsystems.gluster.page.volume_summary import VolumeSummary
from nasclustergui.subsystems.gluster.sections import volume_section_groups, volume_sections
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB, DetailPage
from nasclustergui.ui.pages.grouped_tabs import GroupedTabView, TabGroup
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.widgets.buttons import Button


class VolumePage(DetailPage):
    """Shows one volume at a time.

    Attributes:
        volume_name: The name of the displayed volume, or "".
    """

    tabs: GroupedTabView

    def __init__(self, context: StorageContext, buttons: Sequence[Button], menu: Callable[[], MenuGroups]) -> None:
        tabs = section_tabs(volume_sections(), context)
        super().__init__(_("Volumes"), partial(VolumeSummary, context), tabs, buttons, menu)
        self.volume_name = ""
        self._view: SectionData | None = None
        self.tabs.content_created.connect(self._on_section_created)
        self.setFocusProxy(self.tabs.group_bar)

    def create_tab_view(self, tabs: Sequence[Tab]) -> GroupedTabView:
        groups = [TabGroup(group.title, [spec.id for spec in group.sections]) for group in volume_section_groups()]
        return GroupedTabView(_("Details"), tabs, [TabGroup(_("Summary"), [SUMMARY_TAB]), *groups])

    def open(self, view: SectionData, tab_id: str) -> None:
        """Show a volume with this tab. The sections of another volume are discarded, together with their data."""
        assert view.volume is not None
        if view.volume.name != self.volume_name:
            self.volume_name = view.volume.name
            self._view = view
            self.tabs.discard_contents()
        self.set_section_data(view)
        self.tabs.show_tab(tab_id)

    def current_section(self) -> GlusterSection:
        """Return the section of the current tab."""
        section = self.tabs.current_content()
        assert isinstance(section, GlusterSection)
        return section

    def set_section_data(self, view: SectionData) -> None:
        """Show a newer reading of the displayed volume."""
        assert view.volume is not None
        self._view = view
        badge = displayed_volume_badge(view.volume, view.stale_label, view.state.peers)
        self.set_title(
            view.volume.name,
            badge.state,
            badge.label,
            volume_type_label(view.volume),
            path=volume_path(view.volume.name),
        )
        if not view.read_only_reason:  # Otherwise the banner of the GlusterFS page says how old the values are.
            self.show_freshness(exists=True)
        self.tabs.setEnabled(True)
        for section in self.tabs.created_widgets.values():
            assert isinstance(section, GlusterSection)
            section.set_section_data(view)

    def show_volume_gone(self) -> None:
        self.show_freshness(exists=False)
        self.tabs.setEnabled(False)

    def _on_section_created(self, section: GlusterSection) -> None:
        section.filter_reset_requested.connect(self.tabs.filter_field.clear)
        if self._view is not None:
            section.set_section_data(self._view)
