"""Report a Grafana that is stopped, or whose dashboards or data sources are out of date."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.drift import Drift
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.monitoring.grafana.data_sources import with_data_sources
from nasclustergui.subsystems.monitoring.grafana.model import GrafanaState
from nasclustergui.subsystems.monitoring.grafana.plans import is_up_to_date, plan_set_up_grafana


def grafana_drift(state: GrafanaState, profile: Profile) -> Iterator[Drift]:
    server = state.server
    if server and not is_up_to_date(server, with_data_sources(state, state.spec, profile)):
        yield Drift(
            key=f"monitoring/grafana/{server.node}",
            setting="Grafana",
            node=server.node,
            desired_value=_("as configured"),
            running_value=_("other dashboards or settings") if server.is_running else _("Stopped"),
            explanation=_("The setup writes the current dashboards and data sources, and restarts Grafana."),
            enforce_plan_factory=lambda _cluster: plan_set_up_grafana(state, state.spec, profile),
        )
