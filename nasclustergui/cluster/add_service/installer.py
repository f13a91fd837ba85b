"""The base class for services that can be added to a cluster."""

from nasclustergui.cluster.add_service.model import ServiceFacts, ServiceNodeFacts
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.profile import Profile
from nasclustergui.machines.service_catalog import ServiceDefinition
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import LifecycleSteps


class ServiceInstaller:
    """How one service is set up once its packages are installed and its ports are open.

    Attributes:
        required_services: Other services that are installed along with it.
        subsystem: The ID of the subsystem that manages it.
        summary: What it is for. Not yet translated.
        needs_all_nodes: Whether it also changes the nodes that are not selected.
        needs_binary: Whether the user supplies its program, because distributions do not package it.
    """

    service: ServiceDefinition
    required_services: tuple[ServiceDefinition, ...] = ()
    subsystem: str
    summary: str
    needs_all_nodes = False
    needs_binary = False

    @property
    def packages(self) -> tuple[str, ...]:
        return tuple(package for service in (*self.required_services, self.service) for package in service.packages)

    @property
    def units(self) -> tuple[str, ...]:
        return tuple(unit for service in (*self.required_services, self.service) for unit in service.units)

    def default_nodes(self, profile: Profile) -> tuple[str, ...]:
        return tuple(node.name for node in profile.nodes)

    def is_installed(self, node: ServiceNodeFacts) -> bool:
        return not node.packages.missing(self.service.packages)

    def packages_for(self, facts: ServiceFacts, node: str) -> tuple[str, ...]:
        """Return those of `packages` that the node needs."""
        return self.packages if node in facts.selected_names else ()

    def read_details(self, nodes: Nodes, facts: ServiceFacts, job: Job) -> object:
        """Read whatever else the steps depend on. Raises NasError."""
        return None

    def pre_install_steps(self, facts: ServiceFacts) -> tuple[Step, ...]:
        """Return the steps that precede the installation, such as those that prompt the user."""
        return ()

    def setup_steps(self, facts: ServiceFacts) -> LifecycleSteps:
        """Return the remaining steps that configure and start the service. Raises InvalidInput."""
        return LifecycleSteps(start_steps(facts, self.service))


def start_steps(facts: ServiceFacts, service: ServiceDefinition) -> tuple[Step, ...]:
    """Return the steps that start and enable the service on those selected nodes where it is not running."""
    steps = (
        unit_step(node.name, _("Start and enable {unit}").format(unit=unit), UnitVerb.ENABLE_NOW, unit)
        for node in facts.selected_nodes
        for unit in service.units
        if unit not in node.running_units
    )
    return in_parallel(_("Start the services"), steps)
