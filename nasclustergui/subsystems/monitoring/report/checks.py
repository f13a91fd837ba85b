"""Check that Prometheus has loaded the rules for the report and the heartbeat."""

from dataclasses import dataclass
from typing import Annotated, Any

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.model import PORTS, PROMETHEUS_SERVER, ROUTINE_RULES_FILE
from nasclustergui.subsystems.monitoring.parse import parse_response


@dataclass(frozen=True)
class RoutineRulesLoaded(Check[Cluster], postcondition="routine_rules"):
    groups: Annotated[list[str], JSON]

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        response = NodeHttpClient(cluster.nodes[step.node], PORTS[PROMETHEUS_SERVER]).request("/api/v1/rules", job)
        if parse_response(step.node, response, _routine_groups) == set(self.groups):
            return ""
        text = _("Prometheus on {node} has not loaded the file. For the reason, see: journalctl -u prometheus")
        return text.format(node=step.node)


def _routine_groups(response: Any) -> set[str]:
    return {group["name"] for group in response["groups"] if group["file"] == ROUTINE_RULES_FILE}
