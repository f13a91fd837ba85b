"""The Metrics page: charts, scrape targets, PromQL queries and components."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import format_size
from nasclustergui.machines.model import NodesState
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringState
from nasclustergui.subsystems.monitoring.page import tables
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from nasclustergui.subsystems.monitoring.page.flow import AlertsFlow
from nasclustergui.subsystems.monitoring.page.live import LiveChartsTab
from nasclustergui.subsystems.monitoring.page.query import QuerySection
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.pages.tabs import Tab

FLOW = AlertsFlow  # Handles the monitoring actions that start outside this page


def make(session: Session, jobs: JobRunner) -> MonitoringPage:
    """Create the page for a cluster's window."""
    history_reader = BackgroundReader(jobs, lambda: session.require_manager(MONITORING).history)
    return MonitoringPage(
        profile=session.profile,
        history_reader=history_reader,
        reader=BackgroundReader(jobs, lambda: session.require_manager(MONITORING)),
        jobs=jobs,
    )


class MonitoringPage(ServicePage):
    """The Metrics page. `history_reader` reads from a `MetricHistory`, `reader` from the manager."""

    page_id = "monitoring"

    def __init__(
        self,
        profile: Profile,
        history_reader: BackgroundReader[Any],
        reader: BackgroundReader[Any],
        jobs: JobRunner,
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
        self.live = LiveChartsTab()
        self.query = QuerySection(reader, jobs)
        self.components = tables.ComponentsTable(reader, profile)
        self.targets = tables.TargetsTable(reader, profile)
        tabs = [
            Tab("charts", _("Charts"), self.charts),
            Tab("live", _("Live"), self.live),
            Tab("targets", _("Targets"), self.targets),
            Tab("query", _("Query"), self.query),
            Tab("components", _("Components"), self.components),
        ]
        self.set_page_layout(PageLayout(_("Monitoring tabs"), tabs))
        self.tabs = self.page_layout.tabs
        self.connect_sections(self.components, self.targets, self.query)

    def set_cluster(self, nodes: NodesState, series_store: SeriesStore, events: Sequence[Event]) -> None:
        """Pass the node data on to the charts."""
        self.charts.show_cluster(nodes, series_store, events)
        self.live.show_nodes([node.name for node in nodes.nodes], series_store)

    def set_state(self, state: MonitoringState | None, error: NasError | None = None) -> None:
        if (state, error) != self._shown:  # Called after every reading of any subsystem
            self._shown = state, error
            if state is not None:
                if not state.nodes and self.tabs.current_content() not in (self.charts, self.live):
                    self.tabs.show_tab("charts")
                for tab_id in self.tabs.ids[2:]:  # Recordings of earlier releases contain only charts
                    self.tabs.set_tab_visible(tab_id, bool(state.nodes))
                self.set_subtitle(summary_line(state))
                self.charts.show_thresholds(state.rules)
            for section in (self.components, self.targets, self.query):
                section.show_state(state, error)

    def create_new(self) -> None:
        section = self.tabs.current_content()
        if isinstance(section, Section):
            section.create_new()

    def run_action(self, action: str) -> bool:
        """Run an action such as "monitoring.tab:query" or "monitoring.setup"."""
        action_id, _colon, subject = action.partition(":")
        if action_id == "monitoring.tab" and subject in self.tabs.ids:
            self.tabs.show_tab(subject)
        elif action_id == "monitoring.targets":
            self.tabs.show_tab("targets")
        elif action_id == "monitoring.setup":
            self.tabs.show_tab("components")
            self.components.trigger_action("setup")
        else:
            return False
        return True

    def reload_data(self) -> None:
        for reader in self._readers:
            reader.invalidated.emit()


def summary_line(state: MonitoringState) -> str:
    """Return the summary line, such as "Prometheus on 4 nodes · central server on node1 · retention 15 days"."""
    if state.external_server:
        text = _("{server} cannot be queried") if state.external_error else _("Metrics from {server}")
        return text.format(server=state.external_server)
    if not (n := sum(node_state.component(PROMETHEUS_SERVER).running for node_state in state.nodes)):
        return _("No Prometheus: charts show only what the application has recorded") if state.nodes else ""
    parts = (
        ngettext("Prometheus on {n} node", "Prometheus on {n} nodes", n).format(n=n),
        _("central server on {node}").format(node=state.central_node) if state.central_node else "",
        ngettext("retention {n} day", "retention {n} days", round(state.retention_days)).format(
            n=round(state.retention_days)
        ),
        _("using up to {size} per node").format(size=format_size(state.used_bytes)) if state.used_bytes else "",
    )
    return " · ".join(filter(None, parts))
