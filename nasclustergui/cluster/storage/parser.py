"""The parser of the `storage` commands."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _


def add_commands(parser: ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.cluster.storage", add_common_options)
    commands.add_command("show", _("show the disks, the volumes on them, and the usable space"), "cli:show")
