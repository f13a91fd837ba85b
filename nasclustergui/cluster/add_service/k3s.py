"""Add K3s: the first selected node becomes the server unless the cluster has one, and the others join as agents."""

from functools import partial

from nasclustergui.cluster.add_service.installer import ServiceInstaller
from nasclustergui.cluster.add_service.model import ServiceFacts, ServiceNodeFacts
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.service_catalog import K3S
from nasclustergui.remote.node import Nodes
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.k3s.install.model import InstallFacts, InstallTarget
from nasclustergui.subsystems.k3s.install.plans import install_consequences, install_steps
from nasclustergui.subsystems.k3s.install.read import read_agent_token, read_running_cluster, read_target


class K3sInstaller(ServiceInstaller):
    service = K3S
    subsystem = "k3s"
    summary = N_("Runs Kubernetes. The first node becomes the server unless there is one; the others join as agents.")
    needs_binary = True

    def is_installed(self, node: ServiceNodeFacts) -> bool:
        return bool(node.running_units)

    def read_details(self, nodes: Nodes, facts: ServiceFacts, job: Job) -> InstallFacts:
        relevant = [
            node
            for node in facts.nodes
            if node.name in (*facts.selected_names, *facts.profile.k3s.nodes) or self.is_installed(node)
        ]
        targets = gather_or_raise(
            {node.name: partial(read_target, nodes[node.name], node.address) for node in relevant}, job
        )
        server = _choose_server(facts, targets)
        return InstallFacts(
            server=server,
            agents=tuple(targets[name] for name in facts.selected_names if name != server.name),
            agent_token=read_agent_token(nodes[server.name], server.host, facts.profile.name, job),
            haproxy_nodes=facts.profile.balancers,
            running_cluster=read_running_cluster(nodes[server.name], server.host, job),
        )

    def setup_steps(self, facts: ServiceFacts) -> LifecycleSteps:
        assert facts.binary is not None
        details: InstallFacts = facts.installer_details
        steps = install_steps(details, facts.binary)
        server = details.server.name
        if server not in facts.profile.k3s.nodes:
            title = _("List {node} as a K3s server in the profile").format(node=server)
            steps += (profile_step(title, "k3s", "add", server),)
        return LifecycleSteps(steps, tuple(install_consequences(details)))


def _choose_server(facts: ServiceFacts, targets: dict[str, InstallTarget]) -> InstallTarget:
    """Return a running server, or the first selected node if nothing suggests that a K3s cluster exists."""
    listed = facts.profile.k3s.nodes
    running = [target for target in targets.values() if target.host.is_running]
    for target in running:
        if target.host.is_server and (not listed or target.name in listed):
            return target
    if listed or running:
        raise InvalidInput(_("No K3s server is ready."), hint=_("Agents can join only while a server is running."))
    return targets[facts.selected_names[0]]
