"""Add etcd: the selected nodes become its members, and every node gets a certificate and a heartbeat."""

from collections.abc import Iterator
from typing import NoReturn

from nasclustergui.cluster.add_service.installer import ServiceInstaller
from nasclustergui.cluster.add_service.model import ServiceFacts
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.machines.service_catalog import ETCD
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.etcd.bootstrap.model import BootstrapFacts, EtcdNodeSpec, required_packages
from nasclustergui.subsystems.etcd.bootstrap.plans import bootstrap_steps
from nasclustergui.subsystems.etcd.bootstrap.read import read_bootstrap_facts
from nasclustergui.subsystems.etcd.node_roles.steps import set_profile_role

RECOMMENDED_MEMBERS = 3


class EtcdInstaller(ServiceInstaller):
    service = ETCD
    subsystem = "etcd"
    summary = N_("Stores shared settings and the cluster lock. The selected nodes become managers.")
    needs_all_nodes = True

    def default_nodes(self, profile: Profile) -> tuple[str, ...]:
        managers = [node.name for node in profile.nodes if node.role == NodeRole.MANAGER]
        workers = [node.name for node in profile.nodes if node.role not in (NodeRole.MANAGER, NodeRole.COMPUTE_ONLY)]
        return (*managers, *workers)[: max(RECOMMENDED_MEMBERS, len(managers))]

    def packages_for(self, facts: ServiceFacts, node: str) -> tuple[str, ...]:
        return required_packages(_role(facts, node))

    def read_details(self, nodes: Nodes, facts: ServiceFacts, job: Job) -> BootstrapFacts:
        if facts.profile.etcd.endpoints:
            _refuse_second_cluster(facts)
        specs = [EtcdNodeSpec(node.name, node.address, _role(facts, node.name)) for node in facts.nodes]
        return read_bootstrap_facts(nodes, facts.profile, specs, job)

    def pre_install_steps(self, facts: ServiceFacts) -> tuple[Step, ...]:
        return bootstrap_steps(facts.installer_details).ca_steps

    def setup_steps(self, facts: ServiceFacts) -> LifecycleSteps:
        bootstrap = bootstrap_steps(facts.installer_details)
        consequences = list(bootstrap.consequences)
        if len(facts.selected_names) < RECOMMENDED_MEMBERS:
            text = _("It takes three members to tolerate the failure of one.")
            consequences.insert(0, Consequence(Severity.WARN, _("etcd stops if one member fails"), text))
        # The endpoints are saved last, so that an interrupted plan can be run again.
        return LifecycleSteps((*_role_steps(facts), *bootstrap.steps), tuple(consequences))


def _role(facts: ServiceFacts, name: str) -> NodeRole:
    is_edge = any(node.name == name and node.role == NodeRole.COMPUTE_ONLY for node in facts.profile.nodes)
    if name not in facts.selected_names:
        return NodeRole.COMPUTE_ONLY if is_edge else NodeRole.WORKER
    if is_edge:
        raise InvalidInput(_("{node} is an edge node and cannot be an etcd member.").format(node=name), field="nodes")
    return NodeRole.MANAGER


def _role_steps(facts: ServiceFacts) -> Iterator[Step]:
    for node in facts.profile.nodes:
        role = _role(facts, node.name)
        if node.role != role:
            yield set_profile_role(node.name, role.value)


def _refuse_second_cluster(facts: ServiceFacts) -> NoReturn:
    text = _("The cluster already has etcd.")
    if all(node.running_units for node in facts.selected_nodes):
        raise AlreadyInEffect(text)
    raise InvalidInput(text, field="service", hint=_("To add a member, promote a node to manager."))
