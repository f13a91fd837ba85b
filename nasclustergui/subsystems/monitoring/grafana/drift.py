"""Report a Grafana that is stopped or out of date, or whose package can start a second one."""

from collections.abc import Iterator

from nasclustergui.core.drift import Drift
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.machines.grafana_packages import key_drift
from nasclustergui.subsystems.monitoring.grafana.data_sources import with_data_sources
from nasclustergui.subsystems.monitoring.grafana.model import STOCK_UNIT, GrafanaState
from nasclustergui.subsystems.monitoring.grafana.plans import is_up_to_date, plan_set_up_grafana, stock_unit_text


def grafana_drift(state: GrafanaState, profile: Profile) -> Iterator[Drift]:
    server = state.server
    if server is None:
        return

    def plan_setup(_cluster: str) -> Plan:
        return plan_set_up_grafana(state, state.spec, profile)

    if server.needs_new_repository_key:
        yield key_drift("monitoring", server.node)
    if server.must_block_stock_unit:
        yield Drift(
            key=f"monitoring/{STOCK_UNIT}/{server.node}",
            setting=STOCK_UNIT,
            node=server.node,
            desired_value=_("kept from starting"),
            running_value=_("Running") if server.is_stock_unit_running else _("starts at the next upgrade"),
            explanation=stock_unit_text(),
            enforce_plan_factory=plan_setup,
        )
    if not is_up_to_date(server, with_data_sources(state, state.spec, profile)):
        yield Drift(
            key=f"monitoring/grafana/{server.node}",
            setting="Grafana",
            node=server.node,
            desired_value=_("as configured"),
            running_value=_("other dashboards or settings") if server.is_running else _("Stopped"),
            explanation=_("The setup writes the current dashboards and data sources, and restarts Grafana."),
            enforce_plan_factory=plan_setup,
        )
