"""Steps that keep a machine's clock synchronised. A time service that is already installed is used."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.setup.model import SystemFacts
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command

TIMESYNCD = "systemd-timesyncd"
_UNITS = ("chrony", "chronyd", "ntpsec", "ntp", "openntpd", TIMESYNCD)
# By unit: the file with the servers, its first lines, and the line for one server.
_SERVER_FILES = {
    TIMESYNCD: ("/etc/systemd/timesyncd.conf.d/nascluster.conf", "[Time]\n", "NTP={}\n"),
    "chrony": ("/etc/chrony/sources.d/nascluster.sources", "", "server {} iburst\n"),
}
_READ_SERVERS = r"""cat "$@" 2>/dev/null | sed -n 's/^NTP=//p; s/^server \([^ ]*\).*/\1/p'"""
# systemd skips the time service in a container, which has the clock of its host.
_IS_RUNNING = 'systemctl is-active "$1" || [ "$(systemctl show -p ConditionResult --value "$1")" = no ]'


def _time_unit(system: SystemFacts) -> str:
    """Return the time service that runs, or else one that is installed, or else the one to install."""
    candidates = (unit for units in (system.active_units, system.installed_units) for unit in _UNITS if unit in units)
    return next(candidates, TIMESYNCD)


def has_time_service(system: SystemFacts) -> bool:
    return not system.enabled_units.isdisjoint(_UNITS)


def read_time_servers_command() -> Command:
    """Return the command that prints the servers that `time_steps` has configured, one per line."""
    paths = (path for path, _header, _line in _SERVER_FILES.values())
    return shell(_READ_SERVERS, *paths).as_side_effect_free()


def time_packages(system: SystemFacts) -> tuple[str, ...]:
    return (TIMESYNCD,) if _time_unit(system) == TIMESYNCD else ()


def time_steps(node: str, system: SystemFacts, servers: Sequence[str]) -> Iterator[Step]:
    unit = _time_unit(system)
    if servers and unit in _SERVER_FILES:
        path, header, line = _SERVER_FILES[unit]
        text = header + "".join(line.format(server) for server in servers)
        yield replace_file_step(node, _("Set the time servers"), path, text, mode="644")
    elif system.is_active_and_enabled(unit):
        return
    expected = _("{unit} is running, unless the machine is a container").format(unit=unit)
    start = unit_command(UnitVerb.ENABLE_AND_RESTART, unit)
    step = Step(_("Start time synchronization"), node, start, driver="nodes")
    yield step.with_postconditions(unit_is_enabled(unit), command_succeeds(expected, shell(_IS_RUNNING, unit)))


def time_warnings(node: str, system: SystemFacts, servers: Sequence[str]) -> Iterator[Consequence]:
    unit = _time_unit(system)
    if servers and unit not in _SERVER_FILES:
        title = _("{node} keeps its own time servers").format(node=node)
        yield Consequence(
            Severity.WARN,
            title,
            _("Enter the cluster's time servers in the configuration of {unit}.").format(unit=unit),
        )
