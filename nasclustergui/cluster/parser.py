"""The `cluster …` commands, which act on the cluster as a whole.

Each feature has a function that adds its commands to the group, with handlers named relative to this package.
A handler is called with (session, options). For a command that works without a profile, call
`parser.set_defaults(needs_cluster=False)`; its handler gets only the options.
"""

import argparse
from collections.abc import Callable

from nasclustergui.cluster.administrators.parser import add_administrator_commands
from nasclustergui.cluster.backup.parser import add_backup_commands
from nasclustergui.cluster.credentials.parser import add_credentials_commands
from nasclustergui.cluster.gluster_tls.parser import add_gluster_tls_commands
from nasclustergui.cluster.power.parser import add_power_commands
from nasclustergui.cluster.update.parser import add_update_command
from nasclustergui.console.commands import CommandGroup, add_common_options

# In the order of the help text.
_FEATURES: list[Callable[[CommandGroup], None]] = [
    add_update_command,
    add_power_commands,
    add_backup_commands,
    add_credentials_commands,
    add_gluster_tls_commands,
    add_administrator_commands,
]


def add_commands(parser: argparse.ArgumentParser) -> None:
    parsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(parsers, "nasclustergui.cluster", add_common_options)
    for add_feature_commands in _FEATURES:
        add_feature_commands(commands)
