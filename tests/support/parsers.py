"""Argument parsers that tests share, because building one takes far longer than parsing a command."""

from argparse import ArgumentParser
from collections.abc import Callable
from functools import cache

from nasclustergui.cli.arguments import build_parser


@cache
def application_parser(command: str) -> ArgumentParser:
    """Return the application's parser for arguments that start with `command`, such as "gluster"."""
    return build_parser(argv=[command])


@cache
def subsystem_parser(add_commands: Callable[[ArgumentParser], None]) -> ArgumentParser:
    """Return a plain parser with only the commands of one subsystem."""
    parser = ArgumentParser()
    add_commands(parser)
    return parser
