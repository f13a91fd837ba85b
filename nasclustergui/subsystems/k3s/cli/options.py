"""Options that several `k3s` commands share."""

import argparse

from nasclustergui.core.i18n import _


def add_namespace_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("-n", "--namespace", default="", help=_("look only in this namespace (default: all)"))
