"""What the search finds of monitoring: its tabs, the alert rules and their actions."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.actions import RowAction, action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import open_row_action_id
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.monitoring import actions
from nasclustergui.subsystems.monitoring.model import MonitoringState


def search_items(state: MonitoringState) -> Iterator[SearchItem]:
    metrics = SearchItem("", "", SearchKind.PAGE, icon="activity", parent_name=_("Metrics"))
    alerts = SearchItem("", "", SearchKind.PAGE, icon="bell", parent_name=_("Alerts"))
    yield from _tab_items(metrics, "charts", _("Charts"), "graphs cpu memory disk usage network monitoring")
    yield from _tab_items(metrics, "live", _("Live"), "charts graphs real time")
    if not state.nodes:  # Recordings of earlier releases contain only charts
        return
    rule_actions = actions.rule_actions()
    yield from _tab_items(metrics, "targets", _("Targets"), "prometheus scrape", actions.target_actions())
    yield from _tab_items(metrics, "query", _("Query"), "prometheus promql")
    yield from _tab_items(
        metrics, "components", _("Components"), "prometheus alertmanager exporter", actions.component_actions()
    )
    yield from _tab_items(alerts, "rules", _("Rules"), "alert", rule_actions)
    yield from _tab_items(alerts, "silences", _("Silences"), "mute", actions.silence_actions(user=""))
    yield from _tab_items(
        alerts,
        "receivers",
        _("Receivers"),
        "notifications slack teams discord telegram ntfy",
        actions.receiver_actions(),
    )
    for rule in state.rules:
        name = rule.name
        open_rule = open_row_action_id("monitoring.tab:rules", name)
        yield SearchItem(name, open_rule, icon="bell", category=_("Alert rule"), keywords="rule")
        yield from object_action_items(rule_actions, "monitoring.tab:rules", rule, name, _("Alert rule"))


def _tab_items(
    page: SearchItem, tab_id: str, title: str, keywords: str, row_actions: Sequence[RowAction] = ()
) -> Iterator[SearchItem]:
    """Yield a tab and its actions. `page` has the icon and the name of the page that shows the tab."""
    action_id = f"monitoring.tab:{tab_id}"
    yield page._replace(title=title, action_id=action_id, keywords=f"{tab_id} {keywords}")
    yield from action_items(row_actions, action_id, parent_name=page.parent_name, category=title)
