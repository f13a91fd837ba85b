"""Check and verify restarts of K3s."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.kubernetes.client import ApiError
from nasclustergui.subsystems.k3s.hosts.model import CERT_RENEWAL_WINDOW_SECONDS
from nasclustergui.subsystems.k3s.hosts.read import read_host
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef


@dataclass(frozen=True)
class OtherServersReady(Check[K3sManager], precondition="servers"):
    """No other server is down, so a restart cannot cost the quorum."""

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        state = manager.read_once(job)
        down = {server.profile_node for server in state.api_servers if server.error}
        down.update(node.display_name for node in state.nodes if node.is_etcd_member and not node.is_ready)
        if others := sorted(down - {step.node}):
            text = _("{node} is not restarted while these servers are not ready: {nodes}.")
            return text.format(node=step.node, nodes=summarize_names(others))
        return ""


@dataclass(frozen=True)
class CertificatesRenewed(Check[K3sManager], postcondition="renewed"):
    node: str

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        host = read_host(manager.cluster.nodes[self.node], job)
        if host.cert_expires_at is None or host.cert_expires_before(wall_time() + CERT_RENEWAL_WINDOW_SECONDS):
            return _("The node still has a certificate that expires within 90 days.")
        return ""


@dataclass(frozen=True)
class KubeletResponds(Check[K3sManager], postcondition="kubelet"):
    """The kubelet itself is asked, since a node counts as ready for a while after its kubelet has stopped."""

    name: str

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        node = ObjectRef(Kind.NODE, namespace="", name=self.name)
        try:
            manager.find_ready_client(job).request("GET", f"{node.api_path}/proxy/healthz", job)
        except ApiError as error:
            return str(error)
        return ""
