"""The steps that restore a node's metadata servers and its gateway of the S3 setup. Neither keeps data on the node."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.local.certificates import names_cover_host
from nasclustergui.machines.service_catalog import ServiceNodes
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystem.rebuild_refusals import require_address
from nasclustergui.subsystems.ceph.cephfs import server_steps
from nasclustergui.subsystems.ceph.gateways import steps as gateway_steps
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways, new_gateway
from nasclustergui.subsystems.ceph.gateways.model import Gateway, S3Settings
from nasclustergui.subsystems.ceph.key_steps import delete_key_step
from nasclustergui.subsystems.ceph.model import DRIVER, CephState
from nasclustergui.subsystems.ceph.rebuild.configuration import short_hostname
from nasclustergui.subsystems.ceph.rebuild.model import CephRebuildFacts


def service_steps(facts: CephRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """The steps need ceph.conf, the admin keyring and working pools. Raises InvalidInput."""
    parts = (_metadata_server_steps(facts, target), _gateway_steps(facts, target), _other_daemons(facts, target))
    return RebuildSteps.combine(RebuildStage.STORAGE, parts)


def _metadata_server_steps(facts: CephRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """A lost server's key is deleted last, because it tells a later run that the node had one."""
    replaced = [name for name in facts.former.metadata_servers if name not in facts.current.metadata_servers]
    names = facts.current.metadata_servers
    if replaced and not names:
        names = (server_steps.metadata_server_name(short_hostname(target)),)
    steps: list[Step] = []
    for name in names:
        if f"ceph-mds@{name}" not in facts.active_units:
            steps += server_steps.metadata_server_steps(target.machine.name, name, is_installed=True)
    steps += (delete_key_step(facts.state, f"mds.{name}", risk=Risk.CAUTION) for name in replaced)
    consequences = []
    if len(replaced) > len(names):
        title = _("One metadata server takes the place of {names}").format(names=summarize_names(replaced))
        consequences.append(Consequence(Severity.WARN, title, _("Check that enough standbys remain.")))
    packages = (server_steps.PACKAGE,) if names else ()
    return RebuildSteps(packages=packages, steps=tuple(steps), consequences=tuple(consequences))


def _gateway_steps(facts: CephRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """The record in Ceph tells a later run what is left to do, so it changes last."""
    state = facts.state
    recorded = state.gateway_service.settings
    former = facts.former.gateway
    if recorded is None or not (former or facts.current.gateway):
        return RebuildSteps()
    gateway = facts.current.gateway or new_gateway(target.machine.name)
    settings = _settings_with_machine(recorded, former, gateway, target)
    steps = [] if gateway.unit in facts.active_units else list(gateway_steps.gateway_steps(gateway))
    if former and former != gateway:
        steps += (delete_key_step(state, former.entity), gateway_steps.record_step(state, settings))
    service = gateway_steps.gateway_service_definition(settings)
    others = (other.node for other in managed_gateways(state) if other.node in target.survivor_names)
    return RebuildSteps(
        packages=service.packages,
        services=(ServiceNodes(service, (*others, gateway.node)),),
        steps=tuple(steps),
        consequences=tuple(_address_warnings(recorded, settings)),
        left_out=tuple(_certificate_obstacles(state, settings)) if _is_endpoint(settings, gateway) else (),
    )


def _is_endpoint(settings: S3Settings, gateway: Gateway) -> bool:
    return not settings.has_balancer and settings.gateways[0] == gateway.name


def _settings_with_machine(
    recorded: S3Settings, former: Gateway | None, gateway: Gateway, target: RebuildTarget
) -> S3Settings:
    if former is None:
        return recorded
    names = (gateway.name if name == former.name else name for name in recorded.gateways)
    address = require_address(target, recorded.address, "S3") if _is_endpoint(recorded, former) else recorded.address
    return replace(recorded, gateways=tuple(dict.fromkeys(names)), address=address)


def _address_warnings(recorded: S3Settings, settings: S3Settings) -> Iterator[Consequence]:
    if settings.url != recorded.url:
        title = _("Clients reach S3 at {url}").format(url=settings.url)
        yield Consequence(Severity.WARN, title, _("Change the clients that use {url}.").format(url=recorded.url))
    elif settings.address != recorded.address:
        title = _("{name} must resolve to {address}").format(name=settings.dns_name, address=settings.address)
        yield Consequence(Severity.WARN, title)


def _certificate_obstacles(state: CephState, settings: S3Settings) -> Iterator[Problem]:
    certificate = state.gateway_service.certificate
    if certificate and not names_cover_host(certificate.names, settings.host):
        title = _("The S3 certificate is not valid for {address}.").format(address=settings.host)
        yield rebuild_obstacle(DRIVER, title, _("Set up S3 again with a new certificate."))


def _other_daemons(facts: CephRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """Name the gateways that were set up in another way, and the daemons that may have been on the node."""
    own_unit = (facts.current.gateway or new_gateway(target.machine.name)).unit
    is_running = any(unit.startswith("ceph-radosgw@") for unit in facts.active_units - {own_unit})
    advice = _("Set it up on the machine by hand, and then run this plan again.")
    left_out = (
        rebuild_obstacle(DRIVER, _("{service} cannot be restored automatically.").format(service=entity), advice)
        for entity in (() if is_running else facts.former.other_gateways)
    )
    consequences = []
    if facts.unassigned_daemons:
        title = _("These Ceph daemons do not run, and are not restored: {names}")
        text = _("Their names do not tell which node they were on.")
        names = summarize_names(facts.unassigned_daemons)
        consequences.append(Consequence(Severity.WARN, title.format(names=names), text))
    return RebuildSteps(consequences=tuple(consequences), left_out=tuple(left_out))
