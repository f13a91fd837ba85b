"""The arguments of `cluster shutdown`, `cluster start` and `cluster ups`."""

from nasclustergui.console.commands import CommandGroup, duration_in_seconds
from nasclustergui.core.i18n import _


def add_power_commands(commands: CommandGroup) -> None:
    shutdown_help = _("stop all services in order and power off all nodes")
    shutdown = commands.add_command("shutdown", shutdown_help, "power.cli:shut_down", runs_plan=True)
    start_help = _("wake or wait for the nodes, start the services in order, and wait until the probes pass")
    start = commands.add_command("start", start_help, "power.cli:start", runs_plan=True)
    for parser in (shutdown, start):
        without = _("continue without this node if it does not respond; may be repeated")
        parser.add_argument("--without", action="append", default=[], metavar="NODE", help=without)
    timeout = _("how long to wait for the nodes, and then for the probes (default: 15m)")
    start.add_argument("--timeout", type=duration_in_seconds, metavar="DURATION", help=timeout)
    _add_ups_commands(commands)


def _add_ups_commands(commands: CommandGroup) -> None:
    commands.add_nested_command(
        "ups",
        "status",
        _("show the UPS and which nodes it protects"),
        "power.ups.cli:status",
        group_help=_("shut the cluster down automatically when the UPS battery is low"),
    )
    setup = commands.add_nested_command(
        "ups", "setup", _("set up Network UPS Tools on all nodes"), "power.ups.cli:setup", runs_plan=True
    )
    source = setup.add_mutually_exclusive_group(required=True)
    source.add_argument("--node", default="", help=_("the node to which the UPS is connected"))
    source.add_argument("--server", default="", metavar="UPS@HOST", help=_("a UPS on an existing NUT server"))
    setup.add_argument("--driver", default="", help=_("with --node: the NUT driver (default: usbhid-ups)"))
    setup.add_argument("--port", default="", help=_("with --node: the driver's port (default: auto)"))
    option = _("with --node: a further setting for ups.conf; may be repeated")
    setup.add_argument("--option", action="append", default=[], metavar="NAME[=VALUE]", help=option)
    setup.add_argument("--user", default="", help=_("with --server: the user for upsmon"))
    password = _("read the password from the first line of this file")
    setup.add_argument("--password-file", default="", metavar="FILE", help=password)
    commands.add_nested_command(
        "ups", "remove", _("remove the NUT configuration that the setup wrote"), "power.ups.cli:remove", runs_plan=True
    )
