"""Set up Prometheus in a lab and run the queries of the dashboards."""

import math

from nasclustergui.core.dashboards import RATE_INTERVAL
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.plans import plan_setup
from nasclustergui.subsystems.monitoring.subsystem import MONITORING

JOB = Job("test", unlisted=True)
SCRAPE_OFTEN = "sed -i s/15s/3s/g /etc/prometheus/nascluster-prometheus/config.yml && systemctl reload prometheus"


def read(session: Session) -> MonitoringState:
    session.require_manager(MONITORING).invalidate_cache()
    return session.require_manager(MONITORING).read(JOB)


def set_up(session: Session, sources: tuple[str, ...] | None = None) -> None:
    session.executor.run(plan_setup(read(session), "node1", 15, session.profile.name, allowed_sources=sources), JOB)
    read(session)


def empty_panels(session: Session, dashboards: set[str]) -> list[str]:
    def has_data(query: str) -> bool:
        query = query.replace(RATE_INTERVAL, "5m").replace("$node", "node2")
        return any(
            math.isfinite(series.values[0]) for series in session.require_manager(MONITORING).query_instant(query, JOB)
        )

    return [
        panel.query
        for dashboard in all_dashboards()
        for panel in dashboard.panels
        # Virtual machines have no temperature sensors.
        if dashboard.name in dashboards and "hwmon" not in panel.query and not has_data(panel.query)
    ]
