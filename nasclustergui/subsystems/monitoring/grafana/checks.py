"""Checks of the steps that log in to Grafana."""

import json
from abc import abstractmethod
from dataclasses import dataclass
from typing import Annotated, Any

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import flag
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards, dashboard_json
from nasclustergui.subsystems.monitoring.grafana.config_files import LOKI_UID, PROMETHEUS_UID
from nasclustergui.subsystems.monitoring.grafana.driver import GrafanaDriver


@stored_as(needs_new_password="login")
@dataclass(frozen=True)
class LoginPromptAllowed(Check[Cluster], precondition="login"):
    """Always holds. It lets the next prompt appear even if one was dismissed before, or if a password is saved."""

    needs_new_password: Annotated[bool, flag("new", "")] = False

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        cluster.nodes.server_credentials.reset_dismissed_prompts()
        if self.needs_new_password:
            GrafanaDriver(cluster, step.node, step.command).connect().forget_secret()
        return ""


@dataclass(frozen=True)
class GrafanaCheck(Check[Cluster]):
    @abstractmethod
    def compare(self, grafana: GrafanaDriver, job: Job) -> str: ...

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        grafana = GrafanaDriver(cluster, step.node, step.command)
        with grafana.translate_parse_errors():
            return self.compare(grafana, job)


class CanQueryPrometheus(GrafanaCheck, postcondition="grafana-data-source"):
    def compare(self, grafana: GrafanaDriver, job: Job) -> str:
        health = grafana.request(f"/api/datasources/uid/{PROMETHEUS_UID}/health", job)
        return "" if health["status"] == "OK" else f"{health['status']}: {health['message']}"


class CanQueryLoki(GrafanaCheck, postcondition="grafana-loki-data-source"):
    def compare(self, grafana: GrafanaDriver, job: Job) -> str:
        # Older versions of the plugin forward this request only if it has a query string.
        labels = grafana.request(f"/api/datasources/uid/{LOKI_UID}/resources/labels?since=5m", job)
        return "" if labels["status"] == "success" else json.dumps(labels)


class HasDashboards(GrafanaCheck, postcondition="grafana-dashboards"):
    def compare(self, grafana: GrafanaDriver, job: Job) -> str:
        for expected in map(dashboard_json, all_dashboards()):
            stored = grafana.request(f"/api/dashboards/uid/{expected['uid']}", job)["dashboard"]
            if _queries(stored) != _queries(expected):
                text = _("The queries of dashboard {title} differ from the expected ones.")
                return text.format(title=expected["title"])
        return ""


def _queries(dashboard: Any) -> list[str]:
    return sorted(target["expr"] for panel in dashboard["panels"] for target in panel["targets"])
