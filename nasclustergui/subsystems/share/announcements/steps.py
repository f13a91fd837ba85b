"""The steps that set up and remove the announcements. All are safe to repeat."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Risk, Step, in_parallel
from nasclustergui.core.ports import IpProtocol, PortRule
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.firewall.steps import firewall_steps
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.programs.catalog import ANNOUNCEMENTS
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import ServiceDefinition
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.share.announcements.model import (
    ANNOUNCER,
    ANNOUNCER_PROGRAM,
    is_announced,
)
from nasclustergui.subsystems.share.model.state import ShareState

PORT_RULES = (
    PortRule(3702),  # wsdd2
    PortRule(5357),  # wsdd
    PortRule(3702, protocol=IpProtocol.UDP),
    PortRule(5353, protocol=IpProtocol.UDP),
)
ANNOUNCER_SERVICE = ServiceDefinition(
    key=ANNOUNCER,
    title="WS-Discovery, mDNS",
    packages=("wsdd2", "avahi-daemon"),
    units=(ANNOUNCER,),
    client_ports=PORT_RULES,
)
CHECK_COMMAND = shell(
    'systemctl is-active "$1" && python3 -ISB "$2" check', ANNOUNCER, ANNOUNCER_PROGRAM
).as_side_effect_free()
_UNITS = ANNOUNCEMENTS.units
_UNIT_FILES = tuple(f"/etc/systemd/system/{unit}" for unit in _UNITS)
_STOCK_UNITS = ("avahi-daemon.socket", "avahi-daemon.service", "wsdd2.service", "wsdd.service", "wsdd-server.service")
# All are disabled first, since smbd would start Avahi again through D-Bus.
_DISABLE = """for verb in disable stop; do
  for unit; do ! systemctl cat "$unit" >/dev/null 2>&1 || systemctl $verb "$unit" || exit; done
done"""


def announcer_steps(node: str, firewall: FirewallFacts | None) -> Iterator[Step]:
    yield install_step(node, ANNOUNCER_SERVICE.packages)
    yield _disable_step(node, _("Stop the node's own announcements"), _STOCK_UNITS)
    if firewall is not None:
        yield from firewall_steps(node, firewall, PORT_RULES)
    title = _("Install the service that announces the cluster")
    yield replace(program_step(ANNOUNCEMENTS, node, title), driver_args=SHOW_STDIN)
    title = _("Start and enable {unit}").format(unit=ANNOUNCER)
    yield unit_step(node, title, UnitVerb.ENABLE_AND_RESTART, ANNOUNCER, undo=UnitVerb.DISABLE_NOW)


def verified_setup_steps(node: str, firewall: FirewallFacts | None) -> list[Step]:
    """Like `announcer_steps`, for a node on which CTDB already runs."""
    *steps, start = announcer_steps(node, firewall)
    expected = _("The node with the lowest floating address listens for WS-Discovery and mDNS")
    return [*steps, start.with_postconditions(command_succeeds(expected, CHECK_COMMAND, timeout=90.0))]


def member_announcer_steps(state: ShareState | None, node: str, firewall: FirewallFacts) -> Iterator[Step]:
    """Yield the steps for a node that joins or is rebuilt, since the announced address can move to it."""
    if state is not None and is_announced(state):
        yield from announcer_steps(node, firewall)


def removal_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    title = _("Stop announcing the cluster")
    paths = (*ANNOUNCEMENTS.paths, *_UNIT_FILES)
    steps = []
    for node in nodes:
        command = shell('rm -rf -- "$@" && systemctl daemon-reload', *paths)
        delete = Step(_("Delete the service that announces the cluster"), node, command, driver="nodes")
        steps += [_disable_step(node, title, _UNITS), delete.with_postconditions(files_deleted_postcondition(*paths))]
    return in_parallel(title, steps)


def _disable_step(node: str, title: str, units: tuple[str, ...]) -> Step:
    step = Step(title, node, shell(_DISABLE, *units, timeout=180.0), driver="nodes", risk=Risk.CAUTION)
    return step.with_postconditions(*map(unit_is_stopped, units))
