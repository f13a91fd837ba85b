"""Plan the installation of a service: packages, firewall, then the service's own steps."""

from collections.abc import Iterator
from ipaddress import ip_address

from nasclustergui.cluster.add_service.installer import ServiceInstaller
from nasclustergui.cluster.add_service.model import ServiceFacts
from nasclustergui.cluster.add_service.services import find_installer
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import PackageManager, install_step, missing_apt_error
from nasclustergui.subsystem import LifecycleSteps


@rebuildable_from_fresh_state
def plan_add_service(facts: ServiceFacts) -> Plan:
    """Plan the steps that are still needed. Raises AlreadyInEffect if there are none, or InvalidInput."""
    installer = find_installer(facts.service)
    firewall = _open_ports(facts, installer)
    setup = installer.setup_steps(facts)
    preparation = in_parallel(_("Prepare the nodes"), (*_package_steps(facts, installer), *firewall.steps))
    steps = (*installer.pre_install_steps(facts), *preparation, *setup.steps)
    names = {"service": installer.service.title, "nodes": summarize_names(facts.selected_names)}
    if not steps:
        raise AlreadyInEffect(_("{service} is already set up on {nodes}.").format(**names))
    summary = Consequence(Severity.INFO, installer.service.title, _(installer.summary))
    changed_nodes = dict.fromkeys(step.node for step in steps if step.node)
    return Plan(
        title=_("Install {service} on {nodes}").format(**names),
        cluster=facts.profile.name,
        steps=steps,
        consequences=(*firewall.consequences, *setup.consequences, summary),
        undo_text=_("Remove the packages and firewall rules on the nodes, and the service from the cluster settings."),
        cancel_effect_text=_(
            "Even if you cancel, a package installation that has started runs to its end. "
            "Add the service again to continue."
        ),
        locked_resources=(installer.subsystem, *(f"node/{name}/system" for name in changed_nodes)),
        icon="plus",
    )


def _package_steps(facts: ServiceFacts, installer: ServiceInstaller) -> Iterator[Step]:
    for node in facts.nodes:
        missing = node.packages.missing(installer.packages_for(facts, node.name))
        if missing and node.packages.manager is not PackageManager.APT:
            raise missing_apt_error([node.name], hint=_("Install the service manually, then use “Discover services…”."))
        if missing:
            yield install_step(node.name, missing)


def _open_ports(facts: ServiceFacts, installer: ServiceInstaller) -> LifecycleSteps:
    """Let the selected nodes reach each other and the nodes that already have the service, and the other way round."""
    service = installer.service
    if not service.peer_ports and not service.client_ports:
        return LifecycleSteps()
    peers = [node for node in facts.nodes if node.name in facts.selected_names or installer.is_installed(node)]
    steps: list[Step] = []
    warnings: list[Consequence] = []
    for node in peers:
        if ip_address(node.address).is_loopback and len(peers) > 1:
            text = _("{node} is reached at a loopback address, which the other nodes cannot use.")
            hint = _("In the cluster settings, enter the node's address on the cluster network.")
            raise InvalidInput(text.format(node=node.name), field="nodes", hint=hint)
        if node.name in facts.selected_names:
            rules = service.port_rules([peer.address for peer in peers])
        else:
            rules = service.peer_rules([peer.address for peer in facts.selected_nodes])
        steps += firewall_steps(node.name, node.firewall, rules)
        warnings += firewall_warnings(node.name, node.firewall, rules)
    read = {node.name for node in facts.nodes}
    if unread := [node.name for node in facts.profile.nodes if node.name not in read]:
        title = _("Could not be queried: {nodes}").format(nodes=summarize_names(unread))
        text = _(
            "No ports are opened for these nodes. If they run the service, add it again when they are back online."
        )
        warnings.append(Consequence(Severity.WARN, title, text))
    return LifecycleSteps(tuple(steps), tuple(warnings))
