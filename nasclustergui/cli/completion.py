"""Tab completion. The shell's script runs the application, with the line in its environment, to get the candidates."""

import glob
import os
import re
from argparse import Namespace

import argcomplete

from nasclustergui.cli.arguments import build_parser
from nasclustergui.console.commands import listed_commands
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.parser import CommandParser
from nasclustergui.console.table import print_message
from nasclustergui.core.i18n import set_language
from nasclustergui.local.profiles import list_profiles

_KEYWORD_LIST = re.compile(r"[a-z-]+(\|[a-z-]+)+")  # A placeholder such as "start|stop"


def print_script(options: Namespace) -> Exit:
    # With its defaults, Bash offers file names wherever there is no candidate, such as for the name of a volume.
    script = argcomplete.shellcode(["nasclustergui"], shell=options.shell, use_defaults=False)
    return print_message(options, {"script": script}, script)


def complete_and_exit() -> None:
    """Send the candidates to the shell, and end the process."""
    set_language(None)
    parser = build_parser(argv=os.environ.get("COMP_LINE", "").split())
    _prepare(parser)
    argcomplete.autocomplete(parser, always_complete_options=False, default_completer=argcomplete.SuppressCompleter())


def _prepare(parser: CommandParser) -> None:
    """Remove the hidden commands, and mark the arguments that are paths, profiles or keywords."""
    for action in parser._actions:
        placeholder = str(action.metavar or action.dest.upper())
        if placeholder in ("FILE", "FOLDER") or placeholder.endswith("_FILE"):
            action.completer = _complete_path  # type: ignore[attr-defined]
        elif placeholder == "PROFILE":
            action.completer = _complete_profile  # type: ignore[attr-defined]
        elif action.choices is None and _KEYWORD_LIST.fullmatch(placeholder):
            action.choices = placeholder.split("|")
    if parser.commands is not None:
        parser.commands.required = False  # the line is unfinished
        parser.commands.choices = listed_commands(parser.commands)
        for subparser in parser.commands.choices.values():
            _prepare(subparser)


def _complete_profile(prefix: str, **_context: object) -> list[str]:
    """Return the names of the stored profiles that start with the prefix, or else the paths that do."""
    names = (stored.profile.name for stored in list_profiles() if stored.profile is not None)
    return [name for name in names if name.startswith(prefix)] or _complete_path(prefix)


def _complete_path(prefix: str, **_context: object) -> list[str]:
    """Return the paths that start with the prefix. argcomplete's own completer needs bash, which Windows lacks."""
    expanded = os.path.expanduser(prefix)
    paths = glob.glob(f"{glob.escape(expanded)}*")
    return [prefix + path[len(expanded) :] + ("/" if os.path.isdir(path) else "") for path in paths]
