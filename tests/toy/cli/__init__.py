"""The command `toy silence NODE`."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options


def add(parser: argparse.ArgumentParser) -> None:
    parsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(parsers, __name__, add_common_options)
    commands.add_command("silence", "stop a bell", "run:silence", {"node": "the node"}, runs_plan=True)
