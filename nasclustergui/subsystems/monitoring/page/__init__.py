"""The page of monitoring: charts, what runs on the nodes, questions to Prometheus, and rules."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from PySide6.QtWidgets import QSplitter

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.series import SeriesBook
from nasclustergui.core.units import size
from nasclustergui.nodes.model import NodesState
from nasclustergui.registry import present
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.model import SERVER, MonitoringState
from nasclustergui.subsystems.monitoring.page import tables
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from nasclustergui.subsystems.monitoring.page.flow import AlertsFlow
from nasclustergui.subsystems.monitoring.page.query import QuerySection
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.ui.desk import Desk
from nasclustergui.ui.jobs import Jobs
from nasclustergui.ui.layout import col, row
from nasclustergui.ui.page import ServicePage
from nasclustergui.ui.parts import Panel
from nasclustergui.ui.section import split, tabbed
from nasclustergui.ui.verb_table import VerbTable

FLOW = AlertsFlow


def make(session: Session, jobs: Jobs) -> MonitoringPage:
    """For the window of a cluster."""
    past = Desk(jobs, lambda: session.of(MONITORING).history)
    return MonitoringPage(session.profile, past, Desk(jobs, lambda: session.of(MONITORING)), jobs, session.user)


class MonitoringPage(ServicePage):
    """`charts`: of the whole cluster; the handle of their desk is a `Past`, that of the others the manager."""

    page_id = "monitoring"

    def __init__(self, profile: Profile, past: Desk[Any], desk: Desk[Any], jobs: Jobs, user: str = "") -> None:
        super().__init__()
        self._desks = past, desk
        self._shown: tuple[MonitoringState | None, NasError | None] = None, None
        others = {what: charts for each in present(profile) for what, charts in each.charts().items()}
        self.charts = ChartsSection(past, jobs, others=others)
        self.query = QuerySection(desk, jobs)
        self.stations, self.targets = tables.Stations(desk, profile), tables.targets(desk, profile)
        self.rules, self.silences = tables.Rules(desk, profile), tables.silences(desk, profile, user)
        parts = {
            _("Charts"): self.charts,
            _("Targets"): _halves({self.stations: 1, self.targets: 1}),
            _("Query"): self.query,
            _("Rules"): _halves({self.rules: 3, self.silences: 2}),
        }
        self.tabs, pages = tabbed(_("Parts of Monitoring"), parts)
        self.take(self.stations, self.targets, self.query, self.rules, self.silences)
        self.setLayout(col(row(self.tabs, None), (pages, 1), gap=12, margins=(24, 4, 24, 12)))

    def set_cluster(self, nodes: NodesState, book: SeriesBook, events: Sequence[Event]) -> None:
        """See `ServicePage`; likewise the others."""
        self.charts.show_cluster(nodes, book, events)

    def set_state(self, state: MonitoringState | None, error: NasError | None = None) -> None:
        if (state, error) != self._shown:  # it comes whenever anything was read
            self._shown = state, error
            if state is not None:
                self.tabs.setVisible(bool(state.stations))  # recordings of earlier releases have nothing but charts
                self.tabs.setCurrentIndex(self.tabs.currentIndex() if state.stations else 0)
                self.set_facts(facts(state))
                self.charts.show_limits(state.rules)
            for section in (self.stations, self.targets, self.query):
                section.show_state(state, error)
            if error is None and state is not None and state.doubt:
                error = ServiceDown(state.doubt)  # etcd, which keeps the rest, can't be read
            for part in (self.rules, self.silences):
                part.show_state(state, error)

    def run_action(self, action: str) -> bool:
        if action not in ("monitoring.targets", "monitoring.setup"):
            return False
        self.tabs.setCurrentIndex(1)
        if action == "monitoring.setup":
            self.stations.press("setup")
        return True

    def look_again(self) -> None:
        for desk in self._desks:
            desk.changed.emit()


def _halves(parts: Mapping[VerbTable, int]) -> QSplitter:
    """One table above the other, each with its share of the room."""
    out = split({Panel(col((part, 1), margins=(1, 1, 1, 8))): share for part, share in parts.items()})
    out.setFocusProxy(next(iter(parts)))
    return out


def facts(state: MonitoringState) -> str:
    """ "Prometheus on 4 nodes · node1 gathers all · kept for 15 days · up to 1.2 GiB on a node"."""
    if not (n := sum(each.program(SERVER).running for each in state.stations)):
        return _("No Prometheus: charts show what this program has seen itself") if state.stations else ""
    parts = (
        ngettext("Prometheus on {n} node", "Prometheus on {n} nodes", n).format(n=n),
        _("{node} gathers all").format(node=state.top) if state.top else "",
        ngettext("kept for {n} day", "kept for {n} days", round(state.days)).format(n=round(state.days)),
        _("up to {size} on a node").format(size=size(state.used)) if state.used else "",
    )
    return " · ".join(filter(None, parts))
