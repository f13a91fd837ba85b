"""Check and verify restarts of K3s."""

from __future__ import annotations

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.remote.kubernetes.client import ApiError
from nasclustergui.subsystems.k3s.hosts.model import CERT_RENEWAL_WINDOW_SECONDS
from nasclustergui.subsystems.k3s.hosts.plans import OTHER_SERVERS_READY
from nasclustergui.subsystems.k3s.hosts.read import read_host
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef


def check_other_servers(manager: K3sManager, step: Step, job: Job) -> None:
    """Refuse to restart a server while another is down, which could cost the quorum."""
    state = manager.read_once(job)
    down = {server.profile_node for server in state.api_servers if server.error}
    down.update(node.display_name for node in state.nodes if node.is_etcd_member and not node.is_ready)
    if others := sorted(down - {step.node}):
        text = _("{node} is not restarted while these servers are not ready: {nodes}.")
        raise PlanOutdated(text.format(node=step.node, nodes=summarize_names(others)))


def verify_renewed(manager: K3sManager, condition: Postcondition, job: Job) -> str:
    host = read_host(manager.cluster.nodes[condition.args["node"]], job)
    if host.cert_expires_at is None or host.cert_expires_before(wall_time() + CERT_RENEWAL_WINDOW_SECONDS):
        return _("The node still has a certificate that expires within 90 days.")
    return ""


def verify_kubelet(manager: K3sManager, condition: Postcondition, job: Job) -> str:
    """Ask the kubelet itself, since a node counts as ready for a while after its kubelet has stopped."""
    node = ObjectRef(Kind.NODE, namespace="", name=condition.args["name"])
    try:
        manager.find_ready_client(job).request("GET", f"{node.api_path}/proxy/healthz", job)
    except ApiError as error:
        return str(error)
    return ""


PRECONDITIONS = {OTHER_SERVERS_READY: check_other_servers}
VERIFIERS = {"renewed": verify_renewed, "kubelet": verify_kubelet}
