"""Names that are looked up by string, which the type checker cannot see, refer to something that exists."""

from argparse import ArgumentParser
from collections.abc import Iterator
from dataclasses import fields

from nasclustergui.cli.arguments import build_parser
from nasclustergui.cli.session import import_function
from nasclustergui.console.parser import CommandParser
from nasclustergui.core.state_cache import READ_TIME_FIELDS
from nasclustergui.registry import subsystems
from nasclustergui.subsystem import Subsystem
from nasclustergui.subsystem.binding import _LazyHook
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.gluster.model import GlusterState


def function_paths(parser: ArgumentParser) -> Iterator[str]:
    """Yield each "module:function" of the parser and of its subcommands."""
    for option in ("handler", "adapt"):
        if path := parser.get_default(option):
            yield path
    if isinstance(parser, CommandParser) and parser.commands is not None:
        for subparser in parser.commands.choices.values():
            yield from function_paths(subparser)


def test_every_command_handler_exists() -> None:
    paths = set(function_paths(build_parser()))
    assert paths
    for path in paths:
        assert callable(import_function(path)), path


def test_every_lazy_hook_exists_and_overrides_a_hook() -> None:
    for subsystem in subsystems():
        for name, value in vars(type(subsystem)).items():
            if isinstance(value, _LazyHook):
                assert hasattr(Subsystem, name)
                assert callable(getattr(subsystem, name))


def test_every_read_time_field_exists() -> None:
    assert set(READ_TIME_FIELDS) <= {field.name for field in (*fields(GlusterState), *fields(DockerState))}
