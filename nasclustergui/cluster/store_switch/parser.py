"""The parser of the `store` commands."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _


def add_commands(parser: ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.cluster.store_switch", add_common_options)
    copy = commands.add_command(
        "copy", _("copy the cluster's key-value data and verify the copy"), "cli:copy", runs_plan=True
    )
    switch = commands.add_command(
        "switch", _("copy the keys and use the other store from now on"), "cli:switch", runs_plan=True
    )
    verify = commands.add_command("verify", _("exit with 1 if keys are missing or differ in the copy"), "cli:verify")
    verify.add_argument("--exact", action="store_true", help=_("also fail if the copy has extra keys"))
    for command in (copy, switch, verify):
        command.add_argument(
            "--to", choices=("etcd", "consul"), required=True, help=_("the key-value store to copy to")
        )
