"""What the search finds on the Metrics page: its tabs, the alert rules and their actions."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.monitoring.model import MonitoringState


def search_items(state: MonitoringState) -> Iterator[SearchItem]:
    tab = partial(SearchItem, kind=SearchKind.PAGE, icon="activity", parent_name=_("Metrics"))
    action = partial(SearchItem, kind=SearchKind.ACTION)
    yield tab(_("Charts"), "monitoring.tab:charts", keywords="charts graphs cpu memory disk network monitoring")
    if not state.nodes:  # Recordings of earlier releases contain only charts
        return
    yield tab(_("Targets"), "monitoring.tab:targets", keywords="prometheus scrape targets")
    yield tab(_("Query"), "monitoring.tab:query", keywords="prometheus promql query")
    yield tab(_("Rules"), "monitoring.tab:rules", keywords="alert rules")
    yield tab(_("Silences"), "monitoring.tab:silences", keywords="silences mute")
    keywords = "receivers notifications slack teams discord telegram ntfy"
    yield tab(_("Receivers"), "monitoring.tab:receivers", keywords=keywords)
    yield action(_("New receiver…"), "monitoring.new-receiver", icon="plus", keywords=f"new add {keywords}")
    yield tab(_("Components"), "monitoring.tab:components", keywords="components prometheus alertmanager exporter")
    yield action(_("Set up Prometheus…"), "monitoring.setup", icon="activity", keywords="set up install prometheus")
    yield action(_("Sync targets…"), "monitoring.sync-targets", icon="refresh-cw", keywords="sync scrape targets")
    yield action(_("Grafana dashboards…"), "monitoring.dashboards", icon="download", keywords="export dashboards")
    yield action(_("Open in Grafana"), "grafana.open", icon="layout-dashboard", keywords="open grafana dashboards")
    yield action(_("Set up Grafana…"), "grafana.setup", icon="plus", keywords="set up install update grafana")
    yield action(_("Push dashboards…"), "grafana.push", icon="upload", keywords="push dashboards existing grafana")
    yield action(_("Remove Grafana…"), "grafana.remove", icon="trash-2", keywords="remove grafana", destructive=True)
    yield action(_("New rule…"), "monitoring.new-rule", icon="plus", keywords="new create alert rule")
    keywords = "set up notifications email mail webhook smtp alertmanager receivers"
    yield action(_("Set up notifications…"), "notifications.setup", icon="bell", keywords=keywords)
    for rule in state.rules:
        name = rule.name
        yield SearchItem(name, f"monitoring.open-rule:{name}", icon="bell", category=_("Alert rule"), keywords="rule")
        rule_action = partial(action, parent_name=name, category=_("Alert rule"))
        yield rule_action(_("Edit…"), f"monitoring.edit-rule:{name}", icon="pencil", keywords="edit rule threshold")
        yield rule_action(
            _("Delete…"), f"monitoring.delete-rule:{name}", icon="trash-2", keywords="delete rule", destructive=True
        )
