"""Plan the S3 setup and the removal of a gateway. Steps that an earlier run has finished are left out."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.s3_setup import balancer
from nasclustergui.cluster.s3_setup.certificate import certificate_change, require_name
from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.cluster.s3_setup.settings import desired_gateways, desired_settings
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import PackageManager, install_step, missing_apt_error
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.ceph.gateways import steps as gateway_steps
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways, require_managed_gateway
from nasclustergui.subsystems.ceph.gateways.data_pool import bounded_data_pool
from nasclustergui.subsystems.ceph.gateways.model import PACKAGE, Gateway, S3Settings
from nasclustergui.subsystems.ceph.gateways.plans import (
    LOCKED_RESOURCE,
    require_available_pools,
    restart_consequence,
    setup_refusal,
)
from nasclustergui.subsystems.ceph.key_steps import delete_key_step
from nasclustergui.subsystems.ceph.safeguards.steps import exemption_steps

_LOCKED_RESOURCES = (LOCKED_RESOURCE, "balancer")


@rebuildable_from_fresh_state
def plan_set_up_s3(facts: S3Facts, spec: S3SetupSpec) -> Plan:
    """Plan the setup, preceded by the installation of HAProxy and keepalived if that is needed.

    Raises AlreadyInEffect if the endpoint is as specified and answers, or InvalidInput.
    """
    setup = _plan_gateways(facts, spec)
    if not spec.has_balancer:
        return setup
    gateways = desired_gateways(facts, spec)
    state = balancer.expected_state(facts, [gateway.node for gateway in gateways])
    installation = balancer.plan_installation(facts, state, desired_settings(facts, spec, gateways))
    if installation is None:
        return setup
    nodes = summarize_names([host.node for host in state.responding_hosts])
    note = Consequence(Severity.INFO, _("HAProxy and keepalived run on {nodes}").format(nodes=nodes))
    warnings = (item for item in installation.consequences if item.severity >= Severity.WARN)
    *first_steps, last_step = installation.steps
    return replace(
        setup,
        steps=(*first_steps, replace(last_step, risk=setup.risk)),  # The first plan asks for the confirmation of both.
        consequences=sort_by_severity((*setup.consequences, *warnings, note)),
        locked_resources=installation.locked_resources,
        follow_up_recipe=setup.rebuild_recipe,
    )


@rebuildable_from_fresh_state
def _plan_gateways(facts: S3Facts, spec: S3SetupSpec) -> Plan:
    if refusal := setup_refusal(facts.ceph):
        raise refusal
    require_available_pools(facts.ceph)
    gateways = desired_gateways(facts, spec)
    settings = desired_settings(facts, spec, gateways)
    reachable = [gateway for gateway in gateways if gateway.node in facts.gateway_nodes]
    nodes = [gateway.node for gateway in reachable]
    state = balancer.expected_state(facts, nodes) if spec.has_balancer else BalancerState()
    certificate = certificate_change(facts, spec, settings, nodes)
    parts = (
        bounded_data_pool(facts.ceph),
        LifecycleSteps(exemption_steps(facts.ceph, (settings.port, settings.gateway_port))),
        _preparation(facts, settings, nodes, state),
        balancer.virtual_ip_steps(state, spec, settings) if spec.has_balancer else LifecycleSteps(),
        certificate,
        LifecycleSteps(tuple(_settings_steps(facts, settings))),
        _daemon_steps(facts, settings, reachable, has_new_certificate=bool(certificate.steps)),
        _balancer_change(facts, settings, gateways, state),
    )
    steps = tuple(step for part in parts for step in part.steps)
    if not steps and facts.endpoint_error:
        hint = _("Its settings are complete. Check the problems of Ceph and of the load balancer.")
        raise InvalidInput(facts.endpoint_error, hint=hint)
    if not steps:
        raise AlreadyInEffect(_("S3 is already set up at {url}.").format(url=settings.url))
    consequences = [*_endpoint_consequences(facts, settings), *_unreachable_warning(gateways, reachable)]
    consequences += (item for part in parts for item in part.consequences)
    plan = Plan(
        title=_("Set up S3"),
        cluster=facts.profile.name,
        steps=steps,
        consequences=sort_by_severity(consequences),
        undo_text=_("Remove the gateways. Buckets, users and the virtual IP stay."),
        cancel_effect_text=_("What is done stays. Set up S3 again to continue."),
        locked_resources=(*_LOCKED_RESOURCES, *(f"node/{node}/system" for node in nodes)),
        icon="globe",
    )
    return plan.with_postconditions(*_final_postconditions(facts, settings, reachable, state))


def _preparation(facts: S3Facts, settings: S3Settings, nodes: Sequence[str], state: BalancerState) -> LifecycleSteps:
    """Install the package, and open the ports of the gateways and of the virtual IP."""
    steps: list[Step] = []
    warnings: list[Consequence] = []
    for node in nodes:
        packages = facts.gateway_nodes[node].packages
        if packages.missing([PACKAGE]) and packages.manager is not PackageManager.APT:
            raise missing_apt_error([node], hint=_("Install {package} there by hand.").format(package=PACKAGE))
        if packages.missing([PACKAGE]):
            steps.append(install_step(node, [PACKAGE]))
    for node, machine in facts.machines.items():
        rules = list(gateway_steps.gateway_service_definition(settings).client_ports) if node in nodes else []
        rules += [PortRule(settings.port)] if state.host(node) else []
        steps += firewall_steps(node, machine.firewall, rules)
        warnings += firewall_warnings(node, machine.firewall, rules)
    return LifecycleSteps(in_parallel(_("Prepare the nodes"), steps), tuple(warnings))


def _settings_steps(facts: S3Facts, settings: S3Settings) -> Iterator[Step]:
    if facts.frontend_setting != gateway_steps.frontend_setting(settings):
        yield gateway_steps.frontend_step(facts.ceph, settings)
    if facts.settings != settings:
        yield gateway_steps.record_step(facts.ceph, settings)


def _daemon_steps(
    facts: S3Facts, settings: S3Settings, gateways: Sequence[Gateway], *, has_new_certificate: bool
) -> LifecycleSteps:
    """Start the stopped gateways first, then restart the others one at a time."""
    recorded = facts.settings.gateways if facts.settings else ()
    keeps_port = facts.settings is not None and facts.settings.gateway_port == settings.gateway_port
    balanced = facts.balancer.balancer(balancer.NAME) if keeps_port else None
    servers = {server.name for server in balanced.servers} if balanced else set()
    steps: list[Step] = []
    has_restart = False
    for node in sorted((facts.gateway_nodes[gateway.node] for gateway in gateways), key=lambda node: node.is_active):
        gateway = node.gateway
        is_intact = node.serves_certificate and gateway.name in recorded
        needs_restart = node.is_active and (has_new_certificate or not keeps_port or not is_intact)
        if not (is_intact and node.is_enabled):
            steps += gateway_steps.gateway_steps(gateway, restart=needs_restart)
        elif needs_restart:
            steps.append(gateway_steps.restart_step(gateway))
        else:
            continue
        has_restart |= needs_restart
        if balancer.server_name(gateway) in servers:  # It must get clients again before the next one stops.
            steps[-1] = steps[-1].with_postconditions(*balancer.servers_are_up(facts.balancer, [gateway]))
    in_service = (gateway for gateway in gateways if not balancer.is_taken_out(facts.balancer, gateway))
    has_fallback = sum(balancer.server_name(gateway) in servers for gateway in in_service) > 1
    return LifecycleSteps(tuple(steps), (restart_consequence(has_fallback=has_fallback),) if has_restart else ())


def _balancer_change(
    facts: S3Facts, settings: S3Settings, gateways: Sequence[Gateway], state: BalancerState
) -> LifecycleSteps:
    if settings.has_balancer:
        return balancer.balancer_steps(facts, state, settings, gateways)
    return balancer.balancer_deletion_steps(facts.balancer) if _has_own_balancer(facts) else LifecycleSteps()


def _has_own_balancer(facts: S3Facts) -> bool:
    """Return whether the load balancer exists, or a run that deletes it was interrupted."""
    has_pending = any(host.pending_config for host in facts.balancer.hosts)
    return facts.settings is not None and (has_pending or facts.balancer.balancer(balancer.NAME) is not None)


def _final_postconditions(
    facts: S3Facts, settings: S3Settings, gateways: Sequence[Gateway], state: BalancerState
) -> Iterator[Postcondition]:
    yield from balancer.servers_are_up(state, gateways)
    if not facts.ceph.statistics_error:  # The manager keeps the list.
        yield gateway_steps.gateways_are_listed(gateways)
    nodes = list(facts.gateway_nodes)
    for node in dict.fromkeys((nodes[0], nodes[-1])):  # At least one of two has to cross the network.
        yield gateway_steps.endpoint_answers(settings, node)


def _endpoint_consequences(facts: S3Facts, settings: S3Settings) -> Iterator[Consequence]:
    title = _("Clients reach S3 at {url}").format(url=settings.url)
    if facts.settings and facts.settings.url != settings.url:
        text = _("Change the clients that use {url}.").format(url=facts.settings.url)
        yield Consequence(Severity.WARN, title, text)
    elif facts.settings is None:
        yield Consequence(Severity.INFO, title, _("The gateways create their own pools in Ceph."))
    if settings.dns_name and (facts.settings is None or facts.settings.dns_name != settings.dns_name):
        title = _("{name} must resolve to {address}").format(name=settings.dns_name, address=settings.address)
        yield Consequence(Severity.INFO, title, _("Add it to your DNS. The setup does not check that."))
    if not settings.has_balancer:
        text = _("A client gets no answer while the gateway that it uses is down.")
        yield Consequence(Severity.WARN, _("There is no failover without a load balancer"), text)
    elif len(settings.gateways) == 1:
        yield _single_gateway_warning()


def _single_gateway_warning() -> Consequence:
    return Consequence(Severity.WARN, _("There is only one gateway"), _("S3 is unavailable while it is down."))


def _unreachable_warning(gateways: Sequence[Gateway], reachable: Sequence[Gateway]) -> Iterator[Consequence]:
    for gateway in gateways:
        if gateway not in reachable:
            title = _("{node} is unavailable and is left unchanged").format(node=gateway.node)
            yield Consequence(Severity.WARN, title, _("Set up S3 again when it is back online."))


# ---- Removing a gateway


@rebuildable_from_fresh_state
def plan_remove_gateway(facts: S3Facts, name: str) -> Plan:
    """Plan the removal of a gateway, also of one whose node is lost. The endpoint goes with the last one."""
    gateway = require_managed_gateway(facts.ceph, name)
    assert facts.settings is not None
    remaining = [other for other in managed_gateways(facts.ceph) if other != gateway]
    settings = _settings_after_removal(facts, facts.settings, remaining)
    if not _has_own_balancer(facts):
        frontend = LifecycleSteps()
    elif remaining:
        frontend = balancer.server_removal_steps(facts, remaining)
    else:
        frontend = balancer.balancer_deletion_steps(facts.balancer)
    steps = list(frontend.steps)
    steps += gateway_steps.stop_steps(gateway) if gateway.node in facts.gateway_nodes else ()
    steps.append(delete_key_step(facts.ceph, gateway.entity))
    steps += (
        [gateway_steps.record_step(facts.ceph, settings)]
        if remaining
        else gateway_steps.delete_record_steps(facts.ceph)
    )
    consequences = (*_removal_consequences(facts, gateway, remaining, settings), *frontend.consequences)
    plan = Plan(
        title=_("Remove the gateway on {node}").format(node=gateway.node),
        cluster=facts.profile.name,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=_("Set up S3 on that node again."),
        locked_resources=(*_LOCKED_RESOURCES, f"node/{gateway.node}/system"),
        icon="trash-2",
    )
    if facts.endpoint_error or not any(_is_serving(facts, other) for other in remaining):
        return plan
    return plan.with_postconditions(gateway_steps.endpoint_answers(settings, facts.ceph.admin_node))


def _is_serving(facts: S3Facts, gateway: Gateway) -> bool:
    node = facts.gateway_nodes.get(gateway.node)
    return node is not None and node.serves_certificate and not balancer.is_taken_out(facts.balancer, gateway)


def _settings_after_removal(facts: S3Facts, before: S3Settings, remaining: Sequence[Gateway]) -> S3Settings:
    settings = replace(before, gateways=tuple(gateway.name for gateway in remaining))
    if before.has_balancer or not remaining or remaining[0].name == before.gateways[0]:
        return settings
    successor = facts.machines.get(remaining[0].node)
    if successor is None:
        raise InvalidInput(_("{node} is currently unavailable.").format(node=remaining[0].node))
    settings = replace(settings, address=successor.address)
    if certificate := facts.ceph.gateway_service.certificate:
        require_name(certificate, settings)
    return settings


def _removal_consequences(
    facts: S3Facts, gateway: Gateway, remaining: Sequence[Gateway], settings: S3Settings
) -> Iterator[Consequence]:
    url = facts.ceph.gateway_service.url
    if not any(_is_serving(facts, other) for other in remaining):
        text = _("Clients of {url} get no answer.").format(url=url)
        title = _("No running gateway remains")
        if any(balancer.is_taken_out(facts.balancer, other) for other in remaining):
            title = _("No gateway remains to which HAProxy sends clients")
        yield Consequence(Severity.CRITICAL, title, text)
    elif not settings.has_balancer:
        title = _("Clients that use {node} no longer get an answer").format(node=gateway.node)
        yield Consequence(Severity.WARN, title, _("Point them to {address}.").format(address=settings.address))
    elif len(remaining) == 1:
        yield _single_gateway_warning()
    if not remaining:
        yield Consequence(Severity.WARN, _("The certificate and its key are deleted from Ceph"))
    if gateway.node not in facts.gateway_nodes:
        title = _("{node} is unavailable and is left unchanged").format(node=gateway.node)
        text = _("Run “systemctl disable --now {unit}” there.").format(unit=gateway.unit)
        yield Consequence(Severity.WARN, title, text)
    yield Consequence(Severity.OK, _("Buckets, objects and users stay"))
