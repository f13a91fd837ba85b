"""Options that several `consul` commands share."""

import argparse

from nasclustergui.core.i18n import _


def add_datacenter_option(parser: argparse.ArgumentParser) -> None:
    help_text = _("use this datacenter instead of the agents' own")
    parser.add_argument("--datacenter", metavar="NAME", type=str.lower, default="", help=help_text)
