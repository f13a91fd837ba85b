"""Read what the plans for Grafana depend on, and find the Grafana to open."""

from typing import NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.machines.service_catalog import GRAFANA_PORT
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.monitoring.grafana.model import FOLDER_UID, GrafanaState
from nasclustergui.subsystems.monitoring.grafana.plans import is_up_to_date, require_server
from nasclustergui.subsystems.monitoring.grafana.read import read_grafana
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.subsystem import MONITORING

DASHBOARDS_PATH = f"/dashboards/f/{FOLDER_UID}"


class GrafanaFacts(NamedTuple):
    profile: Profile
    grafana: GrafanaState
    balancer: BalancerState | None = None


class RunningGrafana(NamedTuple):
    service: NodeHttpClient
    is_up_to_date: bool


def read_facts(session: Session, job: Job) -> GrafanaFacts:
    monitoring = session.require_manager(MONITORING)
    monitoring.invalidate_cache()
    return GrafanaFacts(
        profile=session.profile,
        grafana=read_grafana(session, monitoring.read(job), job, read_all_firewalls=True),
        balancer=session.require_manager(BALANCER).read_for_plan(job) if session.profile.balancers else None,
    )


def find_running_grafana(session: Session, job: Job) -> RunningGrafana:
    """Raises NotFound if it is not set up, or another NasError if it does not respond."""
    state = read_grafana(session, MonitoringState(), job)
    server = require_server(state)
    service = NodeHttpClient(session.nodes[server.node], GRAFANA_PORT)
    service.request("/api/health", job)
    return RunningGrafana(service, is_up_to_date(server, state.spec))
