"""The parser of the `k3s` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options, non_negative_int
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.cli import changes
from nasclustergui.subsystems.k3s.cli.options import add_namespace_option


def add(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.subsystems.k3s", add_common_options)
    _add_list_commands(commands)
    _add_object_commands(commands)
    changes.add_commands(commands)


def _add_list_commands(commands: CommandGroup) -> None:
    handler = "cli.queries:list_objects"
    commands.add_list_command("node", _("list the Kubernetes nodes"), handler, listing="nodes").set_defaults(
        namespace=""
    )
    for name, text in {
        "workload": _("list deployments, stateful sets, daemon sets, jobs and cron jobs"),
        "pod": _("list the pods, with the reason for each that is not healthy"),
        "service": _("list services and ingresses"),
        "claim": _("list the persistent volume claims"),
        "config": _("list config maps and secrets, without their values"),
        "event": _("list the latest Kubernetes events"),
    }.items():
        add_namespace_option(commands.add_list_command(name, text, handler, listing=f"{name}s"))


def _add_object_commands(commands: CommandGroup) -> None:
    target = {"object": _("NAME or KIND/NAME, such as deployment/web")}
    text = _("print an object as YAML, with secret values hidden")
    add_namespace_option(commands.add_command("show", text, "cli.queries:show_object", target))
    logs = commands.add_command("logs", _("show the merged logs of a workload or pod"), "cli.queries:show_logs", target)
    add_namespace_option(logs)
    logs.add_argument("-c", "--container", metavar="NAME", default="", help=_("show only this container"))
    logs.add_argument(
        "--tail",
        type=non_negative_int,
        default=500,
        metavar="N",
        help=_("show the last N lines of each log (default: 500)"),
    )
    mode = logs.add_mutually_exclusive_group()
    mode.add_argument("-f", "--follow", action="store_true", help=_("keep printing new entries"))
    mode.add_argument(
        "--previous", action="store_true", help=_("show the logs from before each container's last restart")
    )
