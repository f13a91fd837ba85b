"""The HAProxy menu: edit or restore the configuration, show statistics, start and stop."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial

from PySide6.QtWidgets import QMenu

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.balancer.dialogs.configuration import HaproxyConfigDialog
from nasclustergui.subsystems.balancer.dialogs.versions import ConfigHistoryDialog
from nasclustergui.subsystems.balancer.page.table import BalancersSection
from nasclustergui.subsystems.balancer.service_plans import plan_start, plan_stop
from nasclustergui.ui.pages.section import MenuEntry
from nasclustergui.ui.theme import manager as theme


class HaproxyMenu(QMenu):
    """Rebuilt from the section's latest state each time it opens."""

    def __init__(self, section: BalancersSection, show_statistics: Callable[[], object]) -> None:
        super().__init__(section)
        self._section = section
        self._show_statistics = show_statistics
        self.setToolTipsVisible(True)
        self.aboutToShow.connect(self._fill)

    def _fill(self) -> None:
        self.clear()
        section = self._section
        edit = partial(section.open_dialog, HaproxyConfigDialog, section.reader)
        self._add(MenuEntry("file-text", _("Edit configuration…"), edit, section.disabled_reason))
        history = partial(section.open_dialog, ConfigHistoryDialog, section.reader)
        self._add(MenuEntry("file-diff", _("Configuration history…"), history, section.disabled_reason))
        self._add(MenuEntry("table", _("Frontends, queues and certificates…"), self._show_statistics))
        self.addSeparator()
        for entry in self._start_stop_entries():
            self._add(entry)

    def _start_stop_entries(self) -> Iterator[MenuEntry]:
        section = self._section
        for host in section.state.hosts:
            if host.running:
                icon = "circle-stop"
                text = _("Stop HAProxy on {node}…")
                planner = plan_stop
            else:
                icon = "play"
                text = _("Start HAProxy on {node}…")
                planner = plan_start
            disabled_reason = section.disabled_reason or section.planning_error(
                partial(planner, section.state, host.node, cluster="")
            )
            yield MenuEntry(
                icon, text.format(node=host.node), partial(section.propose_plan, planner, host.node), disabled_reason
            )

    def _add(self, entry: MenuEntry) -> None:
        action = self.addAction(theme.icon(entry.icon), entry.text)
        action.triggered.connect(lambda: entry.callback())
        action.setEnabled(not entry.disabled_reason)
        action.setToolTip(entry.disabled_reason)
