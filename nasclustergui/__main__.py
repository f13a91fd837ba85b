"""Entry point: open the window, or run one command without loading Qt.

All other imports happen inside `main`, where Ctrl-C no longer causes a traceback.
"""

import atexit
import gc
import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from types import ModuleType
from typing import TYPE_CHECKING, NoReturn

if TYPE_CHECKING:
    from argparse import Namespace

# New objects between two garbage collections in a command. Most commands end before the first one.
COMMAND_GC_THRESHOLD = 300_000


def main(argv: Sequence[str] | None = None) -> int:
    """Run with the given arguments (default: `sys.argv`) and return the exit status."""
    if argv is not None:
        options = _parse_arguments(argv)
        return _run_window(options) if options.command is None else _run_command(options)
    default_thresholds = gc.get_threshold()
    gc.set_threshold(COMMAND_GC_THRESHOLD)
    try:
        if "_ARGCOMPLETE" in os.environ:  # set by the script that `completion` prints
            from nasclustergui.cli.completion import complete_and_exit

            complete_and_exit()
        options = _parse_arguments(sys.argv[1:])
        if options.command is not None:
            exit_immediately(_run_command(options))
    except SystemExit as exit_request:  # --help, --version or a usage error
        if isinstance(exit_request.code, str):  # from a library
            print(exit_request.code, file=sys.stderr)
        exit_immediately(_requested_status(exit_request))
    except KeyboardInterrupt:  # interrupted while importing
        from nasclustergui.cli.main import report_interrupt

        exit_immediately(report_interrupt())
    gc.set_threshold(*default_thresholds)
    return _run_window_without_finalization(options)


def _run_window_without_finalization(options: Namespace) -> int:
    """Run the window, and have the process end before the interpreter is finalized.

    Python ends a daemon thread that wakes during finalization with pthread_exit(). If the thread is inside C++ code
    (Qt, gRPC), that aborts the process. Exit handlers run just before finalization, after non-daemon threads were
    joined, and in reverse order: this one is registered before those of the window's modules, so they still run.
    """
    status = 1  # what Python reports for an uncaught exception
    atexit.register(lambda: exit_immediately(status))
    try:
        status = _run_window(options)
    except SystemExit as exit_request:
        status = _requested_status(exit_request)
        raise
    except KeyboardInterrupt:  # interrupted while importing
        from nasclustergui.cli.main import report_interrupt

        status = report_interrupt()
    return status


def _requested_status(exit_request: SystemExit) -> int:
    """Return the status that Python would exit with. A message instead of a number means failure."""
    return exit_request.code if isinstance(exit_request.code, int) else int(exit_request.code is not None)


def _parse_arguments(args: Sequence[str]) -> Namespace:
    from nasclustergui.cli.arguments import (
        build_parser,
        expand_recording_argument,
        language_option,
        update_exported_command,
    )
    from nasclustergui.console.parser import arguments_before_double_dash
    from nasclustergui.core.i18n import set_language

    args = update_exported_command(expand_recording_argument(args))
    set_language(language_option(args))
    return build_parser("--json" in arguments_before_double_dash(args), args).parse_args(args)


def _run_command(options: Namespace) -> int:
    from nasclustergui.cli import main as command_line

    return command_line.run(options)


def _run_window(options: Namespace) -> int:
    from dataclasses import fields

    from nasclustergui.core.settings import LaunchOptions

    values = vars(options)
    launch = LaunchOptions(**{field.name: values[field.name] for field in fields(LaunchOptions)})
    return int(_load_window().main(launch))


def _load_window() -> ModuleType:
    """Import the Qt application. Qt's system libraries may be missing on a server."""
    gc.disable()  # Imports leave no garbage worth finding. `ui.garbage` takes over once everything is loaded.
    try:
        from nasclustergui import app
    except ImportError as error:
        from nasclustergui.local import display

        if library := display.missing_library(error):
            display.exit_with_error(display.missing_library_error(library))
        raise
    return app


def exit_immediately(status: int) -> NoReturn:
    """Exit immediately. Normal interpreter shutdown sometimes crashes while connections are still being opened."""
    for stream in (sys.stdout, sys.stderr):
        with suppress(OSError, ValueError):  # broken pipe or closed stream
            if stream is not None:  # None if it was closed at startup
                stream.flush()
    os._exit(status)


if __name__ == "__main__":
    sys.exit(main())
