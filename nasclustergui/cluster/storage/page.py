"""The Storage page: the space of the volumes, and the disks below them."""

from collections.abc import Callable, Sequence

from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.storage.actions import (
    ADD_SPACE_ACTION,
    PAGE_ID,
    REPLACE_DISK_ACTION,
    SHOW_DISKS_ACTION,
    SHOW_VOLUMES_ACTION,
)
from nasclustergui.cluster.storage.model import StorageReport, VolumeKind
from nasclustergui.cluster.storage.read import storage_report
from nasclustergui.cluster.storage.space_view import SpaceCard
from nasclustergui.cluster.storage.view import StorageDisksTable, StorageVolumesTable
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Button

_TABS = {SHOW_DISKS_ACTION: "disks", SHOW_VOLUMES_ACTION: "volumes"}


class StoragePage(ServicePage):
    page_id = PAGE_ID

    def __init__(self, profile: Profile, read_disks: Callable[[], object]) -> None:
        super().__init__()
        self.report = StorageReport()
        self._state = ClusterState(profile)
        self._read_disks = read_disks
        self.disks = StorageDisksTable(profile)
        self.volumes = StorageVolumesTable(profile)
        self.connect_sections(self.disks, self.volumes)
        self.cards = {kind: SpaceCard(kind, self.command_requested.emit) for kind in VolumeKind}
        self.add_button = Button(_("Add space…"), "primary", "plus", on_click=self.create_new)
        self.gaps_banner = Banner(DisplayState.UNKNOWN, _("This page may be incomplete"))
        tabs = [Tab("disks", _("Disks"), self.disks), Tab("volumes", _("Volumes"), self.volumes)]
        cards = list(self.cards.values())
        self.set_page_layout(PageLayout(_("Storage"), tabs, banners=[self.gaps_banner], cards=cards))
        for widget in (self.gaps_banner, *cards):
            widget.hide()
        self.set_subtitle(_("Disks, volumes and usable space"))

    def header_actions(self) -> list[QWidget]:
        return [self.add_button]

    def set_cluster_state(self, state: ClusterState, problems: Sequence[Problem]) -> None:
        """The badge counts the problems that this page's tasks cure."""
        self._state = state
        tasks = (ADD_SPACE_ACTION, REPLACE_DISK_ACTION)
        self.set_problems([problem for problem in problems if problem.action and problem.action.id in tasks])
        self.update_when_shown(self._show_state)

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._read_disks()

    def refresh_now(self) -> None:
        if self.isVisible():
            self._read_disks()

    def create_new(self) -> None:
        if self.add_button.isEnabled():
            self.command_requested.emit(ADD_SPACE_ACTION)

    def run_action(self, action: str) -> bool:
        tab_id = _TABS.get(action.partition(":")[0])
        if tab_id is not None:
            self._show_state()
            self.page_layout.close_detail()
            self.page_layout.tabs.show_tab(tab_id)
        return tab_id is not None

    def _show_state(self) -> None:
        report = storage_report(self._state)
        if report.disks != self.report.disks:
            self.disks.show_state(report.disks)
        if report.volumes or all(each.id in self._state.read_errors for each in self._state.never_read_subsystems):
            self.volumes.show_state(report.volumes)
        self.report = report
        spaces = {space.kind: space for space in report.spaces}
        for kind, card in self.cards.items():
            card.setVisible(kind in spaces)
            if kind in spaces:
                card.show_space(spaces[kind])
        self.add_button.set_enabled(bool(report.volumes), disabled_reason=_("Create a volume first."))
        self.gaps_banner.set_message(DisplayState.UNKNOWN, _("This page may be incomplete"), report.gaps)
        self.gaps_banner.setVisible(bool(report.gaps))
