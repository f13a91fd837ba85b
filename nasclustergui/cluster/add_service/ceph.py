"""Add Ceph: monitors and managers on the first selected nodes, and the packages and configuration on all of them."""

from nasclustergui.cluster.add_service.installer import ServiceInstaller
from nasclustergui.cluster.add_service.model import ServiceFacts
from nasclustergui.core.i18n import N_
from nasclustergui.core.job import Job
from nasclustergui.machines.service_catalog import CEPH
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.setup.model import CephSetupFacts
from nasclustergui.subsystems.ceph.setup.read import read_setup_facts
from nasclustergui.subsystems.ceph.setup.steps import ceph_setup_steps


class CephInstaller(ServiceInstaller):
    service = CEPH
    subsystem = "ceph"
    summary = N_("Provides replicated block storage on three or more nodes. You can then add OSDs on blank disks.")

    def read_details(self, nodes: Nodes, facts: ServiceFacts, job: Job) -> CephSetupFacts:
        return read_setup_facts(nodes, {node.name: node.address for node in facts.nodes}, job)

    def setup_steps(self, facts: ServiceFacts) -> LifecycleSteps:
        return ceph_setup_steps(facts.profile, facts.installer_details, facts.selected_names)
