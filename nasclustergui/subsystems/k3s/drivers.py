"""The modules that run and wait for the steps of K3s plans."""

from collections.abc import Callable, Mapping

from nasclustergui.core.job import Job
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.node import Nodes
from nasclustergui.session.driver_tables import DriverTables
from nasclustergui.subsystems.k3s.hosts.model import HostSurvey
from nasclustergui.subsystems.k3s.hosts.read import survey_hosts
from nasclustergui.subsystems.k3s.manifests.model import ApplyPreview
from nasclustergui.subsystems.k3s.manifests.read import preview_apply
from nasclustergui.subsystems.k3s.workloads.model import RolloutHistory
from nasclustergui.subsystems.k3s.workloads.read import read_history

DRIVER_TABLES = DriverTables(
    "nasclustergui.subsystems.k3s", "driver", "drain.driver", "manifests.driver", "workloads.driver"
)


def plan_input_readers(api: Callable[[Job], KubernetesClient], nodes: Nodes) -> Mapping[type, PlanInputReader]:
    """Return how to read the inputs of plans again, other than the state."""
    return {
        ApplyPreview: lambda old, replanner: preview_apply(api(replanner.job), old.request, replanner.job),
        RolloutHistory: lambda old, replanner: read_history(api(replanner.job), old.workload, replanner.job),
        HostSurvey: lambda _old, replanner: survey_hosts(nodes, replanner.job),
    }
