"""The Metrics page: charts, components and scrape targets, PromQL queries, and alert rules."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from PySide6.QtWidgets import QSplitter

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import size
from nasclustergui.machines.model import NodesState
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringState
from nasclustergui.subsystems.monitoring.page import tables
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from nasclustergui.subsystems.monitoring.page.flow import AlertsFlow
from nasclustergui.subsystems.monitoring.page.query import QuerySection
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import Jobs
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import build_splitter, build_tabs
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.widgets.layout import col, row
from nasclustergui.ui.widgets.parts import Panel

FLOW = AlertsFlow


def make(session: Session, jobs: Jobs) -> MonitoringPage:
    """Create the page for a cluster's window."""
    history_reader = BackgroundReader(jobs, lambda: session.of(MONITORING).history)
    return MonitoringPage(
        profile=session.profile,
        history_reader=history_reader,
        reader=BackgroundReader(jobs, lambda: session.of(MONITORING)),
        jobs=jobs,
        user=session.user,
    )


class MonitoringPage(ServicePage):
    """The Metrics page. `history_reader` reads from a `MetricHistory`, `reader` from the manager."""

    page_id = "monitoring"

    def __init__(
        self,
        profile: Profile,
        history_reader: BackgroundReader[Any],
        reader: BackgroundReader[Any],
        jobs: Jobs,
        user: str = "",
    ) -> None:
        super().__init__()
        self._readers = history_reader, reader
        self._shown: tuple[MonitoringState | None, NasError | None] = None, None
        subsystem_charts = {
            group: charts
            for subsystem in configured_subsystems(profile)
            for group, charts in subsystem.charts().items()
        }
        self.charts = ChartsSection(history_reader, jobs, subsystem_charts=subsystem_charts)
        self.query = QuerySection(reader, jobs)
        self.components = tables.ComponentsTable(reader, profile)
        self.targets = tables.targets_table(reader, profile)
        self.rules = tables.AlertRulesTable(reader, profile)
        self.silences = tables.silences_table(reader, profile, user)
        parts = {
            _("Charts"): self.charts,
            _("Targets"): _stacked_tables({self.components: 1, self.targets: 1}),
            _("Query"): self.query,
            _("Rules"): _stacked_tables({self.rules: 3, self.silences: 2}),
        }
        self.tabs, pages = build_tabs(_("Monitoring tabs"), parts)
        self.connect_sections(self.components, self.targets, self.query, self.rules, self.silences)
        self.setLayout(col(row(self.tabs, None), (pages, 1), gap=12, margins=(24, 4, 24, 12)))

    def set_cluster(self, nodes: NodesState, series_store: SeriesStore, events: Sequence[Event]) -> None:
        """Pass the node data on to the charts."""
        self.charts.show_cluster(nodes, series_store, events)

    def set_state(self, state: MonitoringState | None, error: NasError | None = None) -> None:
        if (state, error) != self._shown:  # Called after every reading of any subsystem
            self._shown = state, error
            if state is not None:
                self.tabs.setVisible(bool(state.nodes))  # Recordings of earlier releases contain only charts
                self.tabs.setCurrentIndex(self.tabs.currentIndex() if state.nodes else 0)
                self.set_subtitle(summary_line(state))
                self.charts.show_thresholds(state.rules)
            for section in (self.components, self.targets, self.query):
                section.show_state(state, error)
            if error is None and state is not None and state.etcd_error:
                error = ServiceDown(state.etcd_error)  # etcd, which stores rules and silences, is unavailable
            for part in (self.rules, self.silences):
                part.show_state(state, error)

    def run_action(self, action: str) -> bool:
        if action not in ("monitoring.targets", "monitoring.setup"):
            return False
        self.tabs.setCurrentIndex(1)
        if action == "monitoring.setup":
            self.components.press("setup")
        return True

    def reload_data(self) -> None:
        for reader in self._readers:
            reader.changed.emit()


def _stacked_tables(parts: Mapping[ActionTable, int]) -> QSplitter:
    """Stack the tables in a splitter, each with its stretch factor."""
    splitter = build_splitter({Panel(col((part, 1), margins=(1, 1, 1, 8))): stretch for part, stretch in parts.items()})
    splitter.setFocusProxy(next(iter(parts)))
    return splitter


def summary_line(state: MonitoringState) -> str:
    """Return the summary line, such as "Prometheus on 4 nodes · central server on node1 · retention 15 days"."""
    if not (n := sum(node_state.component(PROMETHEUS_SERVER).running for node_state in state.nodes)):
        return _("No Prometheus: charts show only what the application has recorded") if state.nodes else ""
    parts = (
        ngettext("Prometheus on {n} node", "Prometheus on {n} nodes", n).format(n=n),
        _("central server on {node}").format(node=state.central_node) if state.central_node else "",
        ngettext("retention {n} day", "retention {n} days", round(state.retention_days)).format(
            n=round(state.retention_days)
        ),
        _("up to {size} per node").format(size=size(state.used_bytes)) if state.used_bytes else "",
    )
    return " · ".join(filter(None, parts))
