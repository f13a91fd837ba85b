"""Warn before Grafana's node leaves the cluster."""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.monitoring.grafana.model import SETTINGS_FILE

_FIND_SETTINGS = Command(("ls", SETTINGS_FILE), read_only=True)


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    """See `Subsystem.read_lifecycle_steps`. Grafana is not removed, because it may hold the users' own dashboards."""
    if event is not LifecycleEvent.LEAVE or not _has_grafana(cluster, node, job):
        return LifecycleSteps()
    title = _("Grafana and its database stay on {node}").format(node=node)
    text = _(
        "Grafana loses access to the cluster's metrics and logs, and the application can no longer open or remove "
        "it. Export your own dashboards and remove Grafana first."
    )
    return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, text),))


def _has_grafana(cluster: Cluster, node: str, job: Job) -> bool:
    """Return False for a node that cannot be read, so that it can still be removed."""
    try:
        return node in cluster.nodes and SETTINGS_FILE in cluster.nodes[node].run(_FIND_SETTINGS, job).stdout
    except NasError:
        job.raise_if_cancelled()
        return False
