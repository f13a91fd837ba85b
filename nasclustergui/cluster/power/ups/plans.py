"""Plan to set up and remove Network UPS Tools. No I/O."""

from collections.abc import Iterator

from nasclustergui.cluster.power.shutdown_plans import order_obstacles
from nasclustergui.cluster.power.steps import require_known_names, store_mac_addresses_steps
from nasclustergui.cluster.power.ups import files
from nasclustergui.cluster.power.ups.checks import node_is_protected
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec, UpsFacts, UpsLogin
from nasclustergui.cluster.power.ups.steps import (
    DRIVER_UNIT,
    MONITOR_UNIT,
    SERVER_UNIT,
    config_step,
    monitor_steps,
    server_configuration_steps,
    server_host,
)
from nasclustergui.cluster.power.ups.timetable import shutdown_seconds
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.units import format_duration
from nasclustergui.machines.files import files_deleted_postcondition, with_backups, write_files_step
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import install_step, missing_apt_error
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import NUT_PORT
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.machines.ups import NutState

_SERVER_UNITS = (DRIVER_UNIT, SERVER_UNIT)
_IS_ON_MAINS = (
    'status=$(timeout 5 upsc "$1" ups.status) && echo "$status" && echo "$status" | grep -w OL | grep -qvwE "OB|FSD"'
)


@rebuildable_from_fresh_state
def plan_ups_setup(facts: UpsFacts, spec: AttachedUpsSpec | UpsLogin) -> Plan:
    """Plan to protect all nodes with a UPS on one of them, or on an existing server. Raises InvalidInput."""
    power = facts.cluster.power
    server = spec.node if isinstance(spec, AttachedUpsSpec) else None
    _require_possible(facts, server)
    installs = (install_step(node, ("nut-client",)) for node in power.nodes)
    steps = [*in_parallel(_("Install {packages}").format(packages="NUT"), installs), *store_mac_addresses_steps(power)]
    consequences = list(_consequences(facts, has_own_server=server is not None))
    if isinstance(spec, AttachedUpsSpec):
        host = server_host(power.profile, spec.node, facts.addresses[spec.node])
        address = f"{files.UPS_NAME}@{host}"
        logins = dict.fromkeys(power.nodes, UpsLogin(address, files.SECONDARY_USER, spec.secondary_password))
        logins[spec.node] = UpsLogin(address, files.PRIMARY_USER, spec.primary_password, is_primary=True)
        if firewall := facts.firewalls.get(spec.node):
            rules = [PortRule(NUT_PORT, sources=tuple(peer for node in power.nodes for peer in facts.addresses[node]))]
            steps += firewall_steps(spec.node, firewall, rules)
            consequences += firewall_warnings(spec.node, firewall, rules)
        steps += server_configuration_steps(spec, host)
        title = _("Start the UPS driver and the NUT server")
        steps.append(unit_step(spec.node, title, UnitVerb.ENABLE_AND_RESTART, *_SERVER_UNITS))
    else:
        logins = dict.fromkeys(power.nodes, spec)
    title = _("Install the shutdown script")
    steps += in_parallel(title, (_script_step(facts, spec, node, login, title) for node, login in logins.items()))
    monitors = (step for node, login in logins.items() for step in monitor_steps(node, login, node_is_protected(node)))
    steps += in_parallel(_("Start {service}").format(service="upsmon"), monitors)
    return Plan(
        title=_("Set up the UPS"),
        cluster=power.profile.name,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=_("Remove the UPS setup."),
        locked_resources=_resources(facts),
        icon="plug",
    )


def _resources(facts: UpsFacts) -> tuple[str, ...]:
    return tuple(resource_path("node", node, "system") for node in facts.nut)


def _require_readable(facts: UpsFacts) -> None:
    if errors := [*facts.cluster.power.missing.values(), *(nut.error for nut in facts.nut.values() if nut.error)]:
        raise InvalidInput(join_sentences(errors[0]), hint=_("All nodes must respond."))


def _require_no_foreign_files(node: str, nut: NutState) -> None:
    if nut.foreign_files:
        text = _("{node} has its own NUT configuration, which is not overwritten: {files}.")
        hint = _("Keep using it, or move these files away first.")
        raise InvalidInput(text.format(node=node, files=", ".join(nut.foreign_files)), hint=hint)


def _require_possible(facts: UpsFacts, server: str | None) -> None:
    require_known_names(facts.cluster.power.profile, () if server is None else (server,))
    _require_readable(facts)
    for node, nut in facts.nut.items():
        _require_no_foreign_files(node, nut)
        if nut.is_managed_server and node != server:
            text = _("The UPS is set up on {node}.").format(node=node)
            raise InvalidInput(text, hint=_("Remove the UPS setup."), field="node")
        for device in nut.devices:
            if "OB" in device.flags:  # upsmon would take a restart of the server for an empty battery.
                raise InvalidInput(join_sentences(_("UPS {ups} is on battery").format(ups=device.address)))
    if facts.nodes_without_apt:
        raise missing_apt_error(facts.nodes_without_apt, hint="")
    if obstacle := next(order_obstacles(facts.cluster), None):
        raise InvalidInput(join_sentences(obstacle.title, obstacle.text))


def _script_step(facts: UpsFacts, spec: AttachedUpsSpec | UpsLogin, node: str, login: UpsLogin, title: str) -> Step:
    """Its postcondition keeps upsmon from starting on any node while it might shut that node down at once."""
    scripts = files.shutdown_files(facts.cluster.power, node, is_primary=login.is_primary)
    scripts[files.DRIVER_COPY] = "\n".join(files.driver_settings(spec)) if isinstance(spec, AttachedUpsSpec) else ""
    description = _("UPS {ups} responds and is on mains power").format(ups=login.address)
    is_on_mains = command_succeeds(description, shell(_IS_ON_MAINS, login.address), timeout=45.0)
    return write_files_step(node, title, scripts).with_postconditions(is_on_mains)


def _consequences(facts: UpsFacts, *, has_own_server: bool) -> Iterator[Consequence]:
    seconds = shutdown_seconds(sum(files.stage_seconds(facts.cluster.power).values()))
    title = _("The UPS must supply power for {time} after it reports a low battery")
    if has_own_server:
        text = _("Raise its threshold if necessary. It is told to cut the power when the last node halts.")
    else:
        text = _("Raise its threshold if necessary, and make the NUT server wait that long (FINALDELAY).")
    yield Consequence(Severity.WARN, title.format(time=format_duration(seconds)), text)
    text = _("This works while the application is closed. The network switch must be on the UPS too.")
    yield Consequence(Severity.INFO, _("On low battery, all nodes stop their services in order and power off"), text)


@rebuildable_from_fresh_state
def plan_ups_removal(facts: UpsFacts) -> Plan:
    """Plan to stop NUT and delete what the setup wrote, the server last. Raises InvalidInput."""
    _require_readable(facts)
    steps: list[Step] = []
    for node, nut in sorted(facts.nut.items(), key=lambda item: item[1].is_managed_server):
        if not nut.managed_files:
            continue
        _require_no_foreign_files(node, nut)
        steps += removal_steps(node, nut)
    if not steps:
        raise AlreadyInEffect(_("The application has not set up a UPS on these nodes."))
    text = _("The packages and the firewall rule are kept.")
    return Plan(
        title=_("Remove the UPS setup"),
        cluster=facts.cluster.power.profile.name,
        steps=tuple(steps),
        consequences=(Consequence(Severity.WARN, _("The nodes no longer shut down on low battery"), text),),
        undo_text=_("Set up the UPS again."),
        locked_resources=_resources(facts),
        icon="unplug",
    )


def removal_steps(node: str, nut: NutState) -> Iterator[Step]:
    units = (MONITOR_UNIT, *(_SERVER_UNITS if nut.is_managed_server else ()))
    title = _("Stop {service}").format(service="NUT")
    yield unit_step(node, title, UnitVerb.DISABLE_NOW, *units, risk=Risk.CAUTION)
    yield config_step(node, "nut.conf", ["MODE=none"])
    paths = [f"/etc/nut/{name}" for name in nut.managed_files]
    command = Command(("rm", "-rf", "--", files.SCRIPT_DIRECTORY, *with_backups(*paths)))
    delete = Step(_("Delete the NUT configuration and the shutdown script"), node, command, driver="nodes")
    yield delete.with_postconditions(files_deleted_postcondition(*paths))
