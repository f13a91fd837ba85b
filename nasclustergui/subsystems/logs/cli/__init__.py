"""The argument parsers of the `logs` commands. To read the nodes' own logs, use `node logs`."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options, non_negative_int
from nasclustergui.console.path_arguments import set_local_when
from nasclustergui.console.server_commands import add_server_commands
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import ServerKind
from nasclustergui.subsystems.logs.model import LogSeverity


def add(parser: argparse.ArgumentParser) -> None:
    commands = CommandGroup(
        parser.add_subparsers(dest="kind", required=True, metavar="COMMAND"),
        "nasclustergui.subsystems.logs",
        add_common_options,
    )
    arguments = {"node": _("the node to use as the log collector")}
    collect = commands.add_command(
        "collect", _("collect the logs of all nodes on one node"), "collect.cli:collect", arguments, runs_plan=True
    )
    address_help = _("the address to which the nodes send their logs (default: the receiving node's first address)")
    collect.add_argument("--address", metavar="IP", default="", help=address_help)
    collect.add_argument("--days", type=int, metavar="N", default=0, help=_("retention in days (default: 30)"))
    arguments = {"node": _("the node that runs Loki")}
    promtail_help = _("send the logs of all nodes to Loki with Promtail")
    commands.add_command("promtail", promtail_help, "collect.cli:promtail", arguments, runs_plan=True).add_argument(
        "--address", metavar="IP", help=address_help
    )
    search = commands.add_command(
        "search", _("search Loki, or the collected logs if there is no Loki"), "cli.search:search"
    )
    search.add_argument(
        "query",
        nargs="?",
        default="",
        metavar="LOGQL",
        help=_("a LogQL query to use instead of labels, text and severity"),
    )
    label = _("show only lines with this label; can be repeated")
    search.add_argument("--label", action="append", default=[], metavar="NAME=VALUE", help=label)
    search.add_argument("--text", default="", help=_("show only lines that contain this text, ignoring case"))
    severities = [severity.name.lower() for severity in LogSeverity]
    search.add_argument("--severity", choices=severities, default="debug", help=_("minimum severity"))
    time_help = _("start time: 15m, 2h, 3d, today, 14:30, “2026-11-23 14:30” or a Unix time")
    search.add_argument("--since", default="", metavar="TIME", help=time_help)
    search.add_argument("--until", default="", metavar="TIME", help=_("end time, in the same formats"))
    search.add_argument(
        "-n",
        "--number",
        type=non_negative_int,
        default=100,
        metavar="N",
        help=_("show the last N lines (default: 100)"),
    )
    search.add_argument("--follow", action="store_true", help=_("keep printing new entries"))
    search.add_argument(
        "--on", default="", metavar="NODE", help=_("the node that runs Loki (default: the first one found)")
    )
    search.set_defaults(corrected=False)  # no clock skew correction; the shared printing code reads this option
    commands.add_command(
        "stop-collecting", _("remove log collection, including the collected logs"), "collect.cli:stop", runs_plan=True
    )
    add_server_commands(commands, ServerKind.LOKI)
    _add_loki_commands(commands, address_help)


def _add_loki_commands(commands: CommandGroup, address_help: str) -> None:
    text = _("set up Loki on one node and Grafana Alloy on all nodes")
    setup = commands.add_command(
        "setup-loki", text, "loki_setup.cli:set_up", {"node": _("the node that runs Loki")}, runs_plan=True
    )
    setup.add_argument("--address", metavar="IP", help=address_help)
    setup.add_argument("--days", type=int, metavar="N", help=_("retention in days (default: 30)"))
    setup.add_argument("--storage", metavar="DIR", help=_("store the logs below this directory (default: /var/lib)"))
    setup.add_argument("--add-repository", action="store_true", help=_("agree to add Grafana's package repository"))
    for name in ("loki", "alloy"):
        setup.add_argument(f"--{name}-file", metavar="PATH", help=_("install from this .deb file on the nodes"))
        setup.add_argument(f"--{name}-sha256", metavar="HEX", help=_("the checksum of that file"))
        set_local_when(setup, f"{name}_file", lambda options: options.upload)
    setup.add_argument("--upload", action="store_true", help=_("upload the .deb files from this workstation"))
    commands.add_command("remove-loki", _("remove Loki, its logs and Alloy"), "loki_setup.cli:remove", runs_plan=True)
