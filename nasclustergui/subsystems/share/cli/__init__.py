"""The parser of the `share` commands."""

from __future__ import annotations

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.subsystems.share.cli import (
    adoption_arguments,
    domain_arguments,
    import_arguments,
    move_arguments,
    nfs_arguments,
    permission_arguments,
    setup_arguments,
    smb_arguments,
    snapshot_arguments,
    speed_arguments,
)


def add(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.subsystems.share", add_common_options)
    setup_arguments.add_commands(commands)
    smb_arguments.add_commands(commands)
    snapshot_arguments.add_commands(commands)
    speed_arguments.add_commands(commands)
    permission_arguments.add_commands(commands)
    import_arguments.add_commands(commands)
    move_arguments.add_commands(commands)
    domain_arguments.add_commands(commands)
    nfs_arguments.add_commands(commands)
    adoption_arguments.add_commands(commands)
