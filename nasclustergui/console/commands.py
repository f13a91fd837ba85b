"""Helpers with which subsystems add their commands to the command line."""

import argparse
import math
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from nasclustergui.core.i18n import _, languages

# Adds the common options; the flag is True for a command that makes changes.
AddCommonOptions = Callable[[argparse.ArgumentParser, bool], None]


def add_global_options(parser: argparse.ArgumentParser, **defaults: str) -> None:
    """Add the options that are valid before and after the command.

    Only the top-level parser gets defaults, because a subparser's default would override the value given earlier.
    """
    help_text = _("name of the cluster, or path to its profile")
    cluster, language = (defaults.get(name, argparse.SUPPRESS) for name in ("cluster", "language"))
    parser.add_argument("--cluster", metavar="PROFILE", default=cluster, help=help_text)
    parser.add_argument(
        "--language", choices=languages(), default=language, help=_("use this language instead of the system language")
    )


def add_common_options(parser: argparse.ArgumentParser, runs_plan: bool) -> None:
    """Add the options of every command. With `runs_plan`, also add those for running a plan, such as --dry-run."""
    add_global_options(parser)
    parser.add_argument("--json", action="store_true", help=_("print the result as JSON"))
    if runs_plan:
        _add_change_options(parser)


def _add_change_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group(_("options for changes"))
    mode = group.add_mutually_exclusive_group()
    mode.add_argument("--dry-run", action="store_true", help=_("show the plan without running it"))
    mode.add_argument("--script", action="store_true", help=_("print the plan as a shell script"))
    mode.add_argument("--yes", action="store_true", help=_("do not ask for confirmation"))
    group.add_argument(
        "--confirm", metavar="NAME", default="", help=_("confirm a risky change with the name that it asks for")
    )
    wait_help = _("wait this long for the cluster lock instead of failing immediately")
    ensure_help = _("exit with status 0 if the change is already in effect, and with status 8 if the name is taken")
    group.add_argument("--ensure", action="store_true", help=ensure_help)
    group.add_argument("--wait-lock", metavar="SECONDS", type=non_negative_seconds, default=0.0, help=wait_help)


class InvalidValue(argparse.ArgumentTypeError, ValueError):
    """An argument that cannot be parsed. For a plain ValueError, argparse would print the parsing function's name."""


def whole_number(text: str) -> int:
    try:
        return int(text)
    except ValueError:
        raise InvalidValue(_("“{text}” is not a whole number").format(text=text)) from None


def decimal_number(text: str) -> float:
    try:
        return float(text)
    except ValueError:
        raise InvalidValue(_("“{text}” is not a number").format(text=text)) from None


def non_negative_number(text: str) -> float:
    number = decimal_number(text)
    if not 0 <= number < math.inf:
        raise InvalidValue(_("“{text}” is not a finite number of 0 or more").format(text=text))
    return number


def non_negative_seconds(text: str) -> float:
    """Parse a non-negative number of seconds."""
    return non_negative_number(text)


def duration_in_seconds(text: str) -> float:
    """Parse a positive duration such as "90", "90s", "15m", "2h", "3d" or "1w" into seconds."""
    unit = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}.get(text[-1:])
    with suppress(InvalidValue):
        if number := non_negative_seconds(text[:-1] if unit else text):
            return number * (unit or 1)
    raise InvalidValue(_("“{text}” is not a duration such as 90s, 15m, 2h or 3d").format(text=text))


def non_negative_int(text: str) -> int:
    """Parse a non-negative count, such as of entries, lines or replicas."""
    number = whole_number(text)
    if number < 0:
        raise InvalidValue(_("must not be negative"))
    return number


def add_positional_words(parser: argparse.ArgumentParser, *arguments: tuple[str, str]) -> None:
    """Add positional arguments that are collected in the list `options.words`.

    Each is given as (metavar, help text).
    """
    for metavar, text in arguments:
        parser.add_argument("words", action="append", metavar=metavar, help=text)


def complete_keywords(argument: argparse.Action, *keywords_by_position: str) -> None:
    """Let the Tab key offer keywords in an argument that takes several words, until one of them has been given.

    Each string has the keywords of one position, separated by spaces.
    """
    positions = [keywords.split() for keywords in keywords_by_position]

    def complete(parsed_args: argparse.Namespace, **_context: object) -> list[str]:
        given = getattr(parsed_args, argument.dest, None) or ()
        has_keyword = any(word in keywords for word, keywords in zip(given, positions, strict=False))
        return [] if has_keyword or len(given) >= len(positions) else positions[len(given)]

    argument.completer = complete  # type: ignore[attr-defined]


class CommandGroup:
    """The subcommands of one top-level command. `package` is the package that contains their handlers."""

    def __init__(self, parsers: Any, package: str, finish: AddCommonOptions) -> None:
        """`parsers` is argparse's subparsers object, and `finish` adds the common options to each new command."""
        self._parsers = parsers
        self._package = package
        self._add_common_options = finish
        self._groups: dict[str, CommandGroup] = {}

    def add_command(
        self,
        name: str,
        help_text: str,
        handler: str,
        positionals: Mapping[str, str] = {},
        *,
        runs_plan: bool = False,
        hidden: bool = False,
    ) -> argparse.ArgumentParser:
        """Add a subcommand, such as `etcd get`.

        `handler` is "module:function" within the package, and is called with (session, options). `positionals` maps the
        names of the required positional arguments to their help texts. `runs_plan` marks a command that runs a plan. A
        `hidden` command is for the application's own use, and is not listed.
        """
        parser = _add_subcommand(self._parsers, name, help_text, hidden=hidden)
        self._add_common_options(parser, runs_plan)
        parser.set_defaults(handler=f"{self._package}.{handler}")
        for option, option_help in positionals.items():
            parser.add_argument(option, metavar=option.upper(), help=option_help)
        return parser

    def add_nested_command(
        self,
        group: str,
        name: str,
        help_text: str,
        handler: str,
        positionals: Mapping[str, str] = {},
        *,
        runs_plan: bool = False,
        group_help: str = "",
    ) -> argparse.ArgumentParser:
        """Add a nested subcommand, such as `etcd member add`. `group_help` is used with the group's first command."""
        return self.subgroup(group, group_help).add_command(name, help_text, handler, positionals, runs_plan=runs_plan)

    def add_list_command(
        self, group: str, help_text: str, handler: str, *, group_help: str = "", listing: str = ""
    ) -> argparse.ArgumentParser:
        """Add `GROUP list`. A handler that serves several groups tells them apart by `options.listing`.

        Without `group_help`, the group is described by `help_text`.
        """
        parser = self.add_nested_command(group, "list", help_text, handler, group_help=group_help or help_text)
        parser.set_defaults(listing=listing)
        return parser

    def add_show_command(self, help_text: str, list_handler: str, metavar: str = "NAME") -> argparse.ArgumentParser:
        """Add `show NAME`, which is served by the handler of `list`. See `console.objects`."""
        parser = self.add_command("show", help_text, list_handler)
        parser.add_argument("shown_name", metavar=metavar, help=_("the name, as shown by “list”"))
        return parser

    def subgroup(self, name: str, help_text: str = "", *, default_handler: str = "") -> CommandGroup:
        """Return a group of nested commands, such as `etcd member`. The first call adds it, with its help text.

        With a `default_handler`, the group's name is also a command that changes nothing.
        """
        if name not in self._groups:
            parser = _add_subcommand(self._parsers, name, help_text)
            if default_handler:
                parser.add_argument("--json", action="store_true", help=_("print the result as JSON"))
                parser.set_defaults(handler=f"{self._package}.{default_handler}")
            parsers = parser.add_subparsers(dest="action", required=not default_handler, metavar="COMMAND")
            self._groups[name] = CommandGroup(parsers, self._package, self._add_common_options)
        return self._groups[name]

    def with_handlers_in(self, package: str) -> CommandGroup:
        """Return a group that adds to the same top-level command, with handlers from another package."""
        return CommandGroup(self._parsers, package, self._add_common_options)


def _add_subcommand(subparsers: Any, name: str, text: str, *, hidden: bool = False) -> argparse.ArgumentParser:
    """Add a parser to argparse's subparsers object."""
    listing = {} if hidden else {"help": text}
    parser: argparse.ArgumentParser = subparsers.add_parser(name, description=text, **listing)
    return parser


def listed_commands(subparsers: Any) -> dict[str, Any]:
    """Return the parsers in argparse's subparsers object by name, without hidden commands."""
    return {entry.dest: subparsers.choices[entry.dest] for entry in subparsers._choices_actions}
