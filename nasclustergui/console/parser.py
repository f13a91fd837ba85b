"""An argument parser that accepts options and positional arguments in any order."""

from __future__ import annotations

import argparse
import sys
from collections import deque
from collections.abc import Mapping, Sequence
from copy import copy
from types import MappingProxyType
from typing import Any, NoReturn

from nasclustergui.console.argparse_i18n import install_translations
from nasclustergui.console.commands import decimal_number, listed_commands, whole_number
from nasclustergui.console.exit_codes import INVALID_ERROR_CODE, Exit
from nasclustergui.console.terminal import OutputError, handle_output_error, print_json, print_line
from nasclustergui.core.i18n import _

COMMAND_METAVAR = "-- COMMAND"  # The metavar of an argument that receives everything after "--".
# Marks a positional argument, even one that starts with "-". Real arguments cannot contain NUL.
_POSITIONAL_MARK = "\0"
_HELP_OPTIONS = ("-h", "--help")

install_translations()


class CommandParser(argparse.ArgumentParser):
    """A parser that allows options between positional arguments, and treats everything after "--" as positional.

    argparse consumes only the first run of positional arguments and drops a second "--". This parser therefore passes
    it all positional arguments first, marked as such, and then the options.

    Attributes:
        commands: The result of `add_subparsers`, or None if there are no subcommands.
        leading_options: Options that must precede the command, each with its metavar ("" for a flag).
    """

    commands: Any = None
    leading_options: Mapping[str, str] = MappingProxyType({})

    def __init__(self, **options: Any) -> None:
        """Disable abbreviations, so that `--y` is not taken for `--yes`."""
        super().__init__(**options, allow_abbrev=False)
        self.register("type", int, whole_number)  # for error messages without Python's type names
        self.register("type", float, decimal_number)

    def add_subparsers(self, **options: Any) -> Any:
        self.commands = super().add_subparsers(**options)
        return self.commands

    def parse_known_args(self, args=None, namespace=None):  # type: ignore[no-untyped-def]
        """Parse the arguments.

        A parser with subcommands leaves everything after the subcommand's name to its subparser.
        """
        if args is None or self.commands is not None:
            return super().parse_known_args(args, namespace)
        positionals, options, trailing = self._split_arguments(args)
        command = next((action for action in self._actions if action.metavar == COMMAND_METAVAR), None)
        if command is None:
            positionals += trailing
        parsed, rest = super().parse_known_args(
            [*(_POSITIONAL_MARK + argument for argument in positionals), *options], namespace
        )
        if command is not None:
            setattr(parsed, command.dest, [*(getattr(parsed, command.dest) or ()), *trailing])
        if misplaced := next((argument for argument in rest if argument.partition("=")[0] in self.leading_options), ""):
            option = misplaced.partition("=")[0]
            program, _blank, names = self.prog.partition(" ")
            example = " ".join(filter(None, (program, option, self.leading_options[option], names)))
            self.error(_("{option} must come before the command: {example}").format(option=option, example=example))
        if rest:
            arguments = list(args)
            unknown = " ".join(
                sorted((argument.removeprefix(_POSITIONAL_MARK) for argument in rest), key=arguments.index)
            )
            hint = _("An argument that starts with “-” must come after “--”.") if unknown.startswith("-") else ""
            self.error(f"{_('unrecognized arguments: %s') % unknown}. {hint}".strip())
        return parsed, []

    def _split_arguments(self, args: Sequence[str]) -> tuple[list[str], list[str], list[str]]:
        """Split the arguments into positional ones, options with their values, and everything after "--"."""
        positionals: list[str] = []
        options: list[str] = []
        remaining = deque(args)
        while remaining and (argument := remaining.popleft()) != "--":
            if not self._is_option(argument):
                positionals.append(argument)
                continue
            if argument in _HELP_OPTIONS:
                return [], [argument], []  # Show the help even if other arguments are invalid.
            options.append(argument)
            action = self._option_string_actions.get(argument)
            if action is not None and action.nargs is None and remaining and not self._is_option(remaining[0]):
                options.append(remaining.popleft())
        return positionals, options, list(remaining)

    def _is_option(self, argument: str) -> bool:
        """Return whether argparse treats this as an option. "-", "-5" and "-a b" are not options."""
        return self._parse_optional(argument) is not None

    def _print_message(self, message: str, file: Any = None) -> None:
        """Print help and version like any other output, because argparse ignores write errors."""
        if file is not sys.stdout:
            super()._print_message(message, file)
            return
        try:
            print_line(message.removesuffix("\n"))
        except (BrokenPipeError, OutputError) as error:
            self.exit(handle_output_error(error))

    def _check_value(self, action: argparse.Action, value: Any) -> None:
        """Leave aliases and hidden commands out of the choices that an error message lists."""
        if action is self.commands and value not in (action.choices or ()):
            action = copy(action)
            action.choices = listed_commands(self.commands)
        super()._check_value(action, value)

    def _get_value(self, action: argparse.Action, arg_string: str) -> Any:
        return super()._get_value(action, arg_string.removeprefix(_POSITIONAL_MARK))


class JsonParser(CommandParser):
    """A parser that reports usage errors as JSON, like all other errors of a command run with --json."""

    def error(self, message: str) -> NoReturn:
        try:
            print_json(
                {"error": message, "hint": self.format_usage().strip(), "details": "", "code": INVALID_ERROR_CODE}
            )
        except (BrokenPipeError, OutputError) as error:
            handle_output_error(error)
        self.exit(Exit.INVALID.value)


def arguments_before_double_dash(argv: Sequence[str]) -> Sequence[str]:
    """Return the arguments before "--". The rest are names or belong to another program."""
    return argv[: argv.index("--")] if "--" in argv else argv
