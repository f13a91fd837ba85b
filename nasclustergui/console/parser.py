"""An argument parser that accepts options and positional arguments in any order."""

import argparse
import re
import sys
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from copy import copy
from types import MappingProxyType
from typing import Any, NoReturn

from nasclustergui.console.argparse_i18n import install_translations
from nasclustergui.console.commands import decimal_number, listed_commands, whole_number
from nasclustergui.console.exit_codes import INVALID_ERROR_CODE, Exit
from nasclustergui.console.path_arguments import resolve_paths
from nasclustergui.console.terminal import OutputError, handle_output_error, print_json, print_line
from nasclustergui.core.i18n import _

COMMAND_METAVAR = "-- COMMAND"  # The metavar of an argument that receives everything after "--".
# Marks a positional argument, even one that starts with "-". Real arguments cannot contain NUL.
_POSITIONAL_MARK = "\0"
_HELP_OPTIONS = ("-h", "--help")
# argparse would take any word with a dash and a digit at its start for a number, such as "-5MB".
_NEGATIVE_NUMBER = re.compile(r"-(\d+|\d*\.\d+)$")

install_translations()


class CommandParser(argparse.ArgumentParser):
    """A parser that allows options between positional arguments, and treats everything after "--" as positional.

    argparse consumes only the first run of positional arguments and drops a second "--". This parser therefore passes
    it all positional arguments first, marked as such, and then the options.

    Attributes:
        commands: The result of `add_subparsers`, or None if there are no subcommands.
        leading_options: Options that must precede the command, each with its metavar ("" for a flag).
        command_sections: The commands under each heading of the help. The others stay under the usual heading.
        build_complete_parser: If this parser lacks nested commands to save time, builds one that has them all.
    """

    commands: Any = None
    leading_options: Mapping[str, str] = MappingProxyType({})
    command_sections: Mapping[str, Sequence[str]] = MappingProxyType({})
    build_complete_parser: Callable[[], CommandParser] | None = None

    def __init__(self, **options: Any) -> None:
        """Disable abbreviations, so that `--y` is not taken for `--yes`, and argparse's colours."""
        options.update(allow_abbrev=False, color=False)
        super().__init__(**options)
        self._negative_number_matcher = _NEGATIVE_NUMBER
        self.register("type", int, whole_number)  # for error messages without Python's type names
        self.register("type", float, decimal_number)

    def add_argument(self, *names: str, **options: Any) -> argparse.Action:
        """Add the argument directly to its default group.

        The parser's own method also creates a help formatter for each argument, just to try its metavar. That takes
        a third of the time to build all commands.
        """
        group = self._optionals if names and names[0].startswith("-") else self._positionals
        return group.add_argument(*names, **options)

    def add_subparsers(self, **options: Any) -> Any:
        self.commands = super().add_subparsers(**options)
        return self.commands

    def format_help(self) -> str:
        """Format the help. If the commands are in sections, list them before the options."""
        if not self.command_sections:
            return super().format_help()
        entries = {entry.dest: entry for entry in self.commands._choices_actions}
        sections = {
            title: [entries.pop(name) for name in names if name in entries]
            for title, names in self.command_sections.items()
        }
        sections[_("other commands")] = list(entries.values())
        for group in self._action_groups:
            if self.commands not in group._group_actions:
                sections[group.title or ""] = group._group_actions
        formatter = self._get_formatter()
        formatter.add_usage(self.usage, self._actions, self._mutually_exclusive_groups)
        formatter.add_text(self.description)
        for title, actions in sections.items():
            formatter.start_section(title)
            formatter.add_arguments(actions)
            formatter.end_section()
        formatter.add_text(self.epilog)
        return formatter.format_help()

    def parse_known_args(self, args=None, namespace=None):  # type: ignore[no-untyped-def]
        """Parse the arguments.

        A parser with subcommands leaves everything after the subcommand's name to its subparser.
        """
        if args is not None and not args and self.commands is not None and self.commands.required:
            names = ", ".join(listed_commands(self.commands))
            self.error(_("a command is required (choose from {commands})").format(commands=names))
        if args is None or self.commands is not None:
            parsed, rest = super().parse_known_args(args, namespace)
            self._resolve_paths(parsed)
            return parsed, rest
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
            self.error(f"{_('unrecognized arguments: %s') % unknown}. {self._suggest_option(unknown) or hint}".strip())
        self._resolve_paths(parsed)
        return parsed, []

    def _resolve_paths(self, parsed: argparse.Namespace) -> None:
        try:
            for action in self._actions:
                if action.metavar != COMMAND_METAVAR:  # Those arguments belong to another local program.
                    resolve_paths(action, parsed)
        except argparse.ArgumentError as error:
            self.error(str(error))

    def _suggest_option(self, unknown: str) -> str:
        """Suggest an option for the first of the unknown arguments, or return ""."""
        from nasclustergui.console.suggestions import did_you_mean, similar_words

        if not unknown.startswith("--"):
            return ""
        listed = [option for option, action in self._option_string_actions.items() if action.help != argparse.SUPPRESS]
        return did_you_mean(similar_words(unknown.split()[0].partition("=")[0], listed))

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
        """For an unknown command, suggest similar ones, or else list the commands that the help lists."""
        if action is self.commands and value not in (action.choices or ()):
            from nasclustergui.console.suggestions import did_you_mean, similar_commands

            complete_parser = self.build_complete_parser() if self.build_complete_parser else self
            if question := did_you_mean(similar_commands(value, complete_parser.commands)):
                self.error(f"{_('“{name}” is not a command.').format(name=value)} {question}")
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
