"""Give a joined, rebuilt or replaced node the UPS configuration of the others. No I/O. See docs/design/power.md."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.power.steps import store_mac_addresses_steps
from nasclustergui.cluster.power.ups import files
from nasclustergui.cluster.power.ups.checks import node_is_protected
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec, UpsExtension, UpsExtensionFacts, UpsLogin
from nasclustergui.cluster.power.ups.report import unprotected_reason
from nasclustergui.cluster.power.ups.steps import (
    DRIVER_UNIT,
    SERVER_UNIT,
    monitor_steps,
    server_configuration_steps,
    server_host,
)
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.machines.files import write_files_step
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.service_catalog import NUT_PORT
from nasclustergui.machines.units import UnitVerb, unit_step


def extend_ups(facts: UpsExtensionFacts) -> UpsExtension:
    """Return what the new nodes still lack. Raises InvalidInput during a power failure."""
    new_server = _new_server(facts)
    logins = _pending_logins(facts, new_server)
    left_out = [node for node in logins if facts.nut[node].foreign_files or node in facts.nodes_without_apt]
    postconditions = tuple(map(node_is_protected, logins))
    text = _("It has its own NUT configuration, or does not use apt. Configure upsmon there yourself.")
    consequences = [
        Consequence(Severity.WARN, _("{node} is not protected by the UPS").format(node=node), text) for node in left_out
    ]
    logins = {node: login for node, login in logins.items() if node not in left_out}
    if not logins or (new_server and new_server.node in left_out):
        return UpsExtension(consequences=tuple(consequences), postconditions=postconditions)
    _require_mains_power(facts)
    steps = list(store_mac_addresses_steps(facts.power))
    rules = [PortRule(NUT_PORT, sources=tuple(address for own in facts.addresses.values() for address in own))]
    for node, firewall in facts.firewalls.items():
        if node == (new_server.node if new_server else facts.server):
            steps += firewall_steps(node, firewall, rules)
            consequences += firewall_warnings(node, firewall, rules)
    for node, login in logins.items():
        if new_server and node == new_server.node:
            steps += _server_steps(new_server, login.host)
            title = _("Connect the UPS's data cable to {node}").format(node=node)
            consequences.append(Consequence(Severity.WARN, title, _("Until then, no node is protected.")))
        if node in facts.new_nodes:
            steps += (install_step(node, ("nut-client",)), _script_step(facts, node, login))
            title = _("{node} shuts down when the battery of UPS {ups} is low").format(node=node, ups=login.address)
            consequences.append(Consequence(Severity.INFO, title))
        steps += monitor_steps(node, login)
    return UpsExtension(tuple(steps), tuple(consequences), postconditions)


def _new_server(facts: UpsExtensionFacts) -> AttachedUpsSpec | None:
    """Return the server's settings if a new node takes the place of the one with the UPS."""
    settings = facts.settings
    if facts.server or not settings.driver_settings:
        return None
    former_addresses = facts.former.addresses if facts.former else ()
    for node in facts.new_nodes:
        if settings.login.host in (*facts.addresses[node], *former_addresses):
            spec = files.parse_driver_settings(node, settings.driver_settings)
            return replace(spec, secondary_password=settings.login.password)
    return None


def _pending_logins(facts: UpsExtensionFacts, new_server: AttachedUpsSpec | None) -> dict[str, UpsLogin]:
    """Return the login of each node that is not protected yet, the server first."""
    login = facts.settings.login
    logins = dict.fromkeys(facts.new_nodes, login)
    if new_server:
        node = new_server.node
        if login.host not in facts.addresses[node]:
            host = server_host(facts.power.profile, node, facts.addresses[node])
            login = replace(login, address=f"{files.UPS_NAME}@{host}")
        clients = (name for name, nut in facts.nut.items() if nut.is_managed or name in facts.new_nodes)
        logins = dict.fromkeys((node, *clients), login)
        logins[node] = UpsLogin(login.address, files.PRIMARY_USER, new_server.primary_password, is_primary=True)
    return {node: login for node, login in logins.items() if unprotected_reason(facts.nut[node])}


def _require_mains_power(facts: UpsExtensionFacts) -> None:
    """Refuse while upsmon might shut the node down as soon as it starts."""
    for device in (device for nut in facts.nut.values() for device in nut.devices):
        if {"OB", "FSD"}.intersection(device.flags):
            text = _("UPS {ups} is on battery") if "OB" in device.flags else _("UPS {ups} reports a forced shutdown")
            raise InvalidInput(join_sentences(text.format(ups=device.address)))


def _server_steps(spec: AttachedUpsSpec, host: str) -> Iterator[Step]:
    """The driver is not waited for: it fails while the cable is missing, and systemd keeps trying."""
    yield from server_configuration_steps(spec, host)
    title = _("Start {service}").format(service=spec.driver)
    yield unit_step(spec.node, title, UnitVerb.RESTART, DRIVER_UNIT, wait=False)
    yield unit_step(spec.node, _("Start {service}").format(service="upsd"), UnitVerb.ENABLE_AND_RESTART, SERVER_UNIT)


def _script_step(facts: UpsExtensionFacts, node: str, login: UpsLogin) -> Step:
    name_in_profile = facts.former.name if facts.former else node
    scripts = files.shutdown_files(
        facts.power, name_in_profile, is_primary=login.is_primary, reserved=facts.settings.stage_seconds
    )
    scripts[files.DRIVER_COPY] = facts.settings.driver_settings
    return write_files_step(node, _("Install the shutdown script"), scripts)
