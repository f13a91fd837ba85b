"""The arguments of the commands that hold a lock or a leadership."""

import argparse

from nasclustergui.console.parser import COMMAND_METAVAR
from nasclustergui.core.i18n import _


def add_command_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--dry-run", action="store_true", help=_("show the plan without running it"))
    parser.add_argument(
        "argv",
        nargs="*",
        metavar=COMMAND_METAVAR,
        help=_("a local command to run while holding the lock or the leadership"),
    )
