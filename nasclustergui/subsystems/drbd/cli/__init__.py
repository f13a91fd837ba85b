"""The parser of the `drbd` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.cli.change_arguments import add_change_commands


def add(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.subsystems.drbd", add_common_options)
    resource = {"resource": _("the name of the DRBD resource")}
    commands.add_command("list", _("list the resources with their state on each node"), "cli.show:list_resources")
    commands.add_command("show", _("show the details and problems of a resource"), "cli.show:show_resource", resource)
    commands.add_command("split-brain", _("compare the sides of a split-brain"), "split_brain.cli:show_sides", resource)
    text = _("resolve a split-brain by discarding the changes of one side")
    resolve = commands.add_command("resolve", text, "split_brain.cli:resolve", resource, runs_plan=True)
    resolve.add_argument("--keep", required=True, metavar="NODE", help=_("the node whose data survives"))
    check = commands.add_command(
        "check",
        _("check a local configuration file and list its resources; needs no cluster"),
        "config.cli:check_file",
        {"file": _("drbd.conf or a .res file")},
    )
    check.set_defaults(needs_cluster=False)
    add_change_commands(commands)
