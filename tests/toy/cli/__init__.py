"""`toy silence NODE`."""

import argparse

from nasclustergui.console.words import Words, finish


def add(parser: argparse.ArgumentParser) -> None:
    """Its words."""
    words = Words(parser.add_subparsers(dest="kind", required=True, metavar="WORD"), __name__, finish)
    words.word("silence", "stop a bell", "run:silence", change=True).add_argument("node", metavar="NODE")
