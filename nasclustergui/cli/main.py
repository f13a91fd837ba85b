"""Run one command and turn every error into a message and an exit status."""

from argparse import Namespace
from collections.abc import Callable
from importlib import import_module

from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.console.job_runner import Interrupted, defer_interrupts_during_imports
from nasclustergui.console.terminal import (
    OutputError,
    configure_streams,
    error_data,
    handle_output_error,
    print_error,
    print_json,
    print_stderr,
)
from nasclustergui.core import bugs
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError
from nasclustergui.core.i18n import _


def run(options: Namespace) -> int:
    configure_streams()
    try:
        with defer_interrupts_during_imports():
            return _run_and_report(options)
    except KeyboardInterrupt:
        return report_interrupt()
    except (BrokenPipeError, OutputError) as error:
        return handle_output_error(error)


def report_interrupt() -> int:
    """Report a Ctrl-C that came while there was nothing to roll back, and return the exit status."""
    print_stderr(_("Cancelled."))
    return int(Exit.INTERRUPTED)


def _run_and_report(options: Namespace) -> int:
    """Run the command and report its errors. Errors while writing the output are raised."""
    try:
        return int(_find_handler(options)(options))
    except BrokenPipeError, OutputError:
        raise
    except Interrupted as stopped:
        return int(stopped.exit_code)
    except Cancelled as error:
        return int(exit_code(error))
    except NasError as error:
        return int(_report_error(options, error))
    except Exception as error:
        bugs.log_bug(error)
        if options.json:
            print_json(error_data(bugs.as_nas_error(error)))
        print_stderr(_("This is a bug in nasclustergui."))
        print_stderr(bugs.format_traceback(error))
        return int(Exit.BUG)


def _report_error(options: Namespace, error: NasError) -> Exit:
    """Report an error that occurred before any change, or that the desired state is already in effect."""
    from nasclustergui.console.ensure import exit_status, is_already_ensured, print_unchanged

    if is_already_ensured(options, error):
        return print_unchanged(options, str(error))
    if options.json:
        print_json(error_data(error) | ({"changed": False} if "ensure" in options else {}))
    else:
        print_error(error)
    return exit_status(options, error)


def _find_handler(options: Namespace) -> Callable[[Namespace], int]:
    """Return the command's function, importing only the module that it needs."""
    if options.at and not options.recording:
        raise InvalidInput(_("--at requires --recording."), field="at")
    if options.recording and options.command in ("audit", "profile", "setup"):
        text = _("“{command}” works on this workstation's files and cannot be used with a recording.").format(
            command=options.command
        )
        raise InvalidInput(text, field="recording")
    module, _colon, function = _handler_name(options).partition(":")
    handler: Callable[[Namespace], int] = getattr(import_module(f"nasclustergui.{module}"), function)
    return handler


def _handler_name(options: Namespace) -> str:
    """Return the handler as "module:function", relative to the top-level package."""
    if not getattr(options, "needs_cluster", True):
        return str(options.handler).removeprefix("nasclustergui.")
    if options.command == "help":
        return "cli.manual:show_help"
    if options.command == "status" and options.health_probe:
        return "cli.health_probe:probe"
    if options.command == "status":
        return "cli.check:check" if options.check else "cli.session:status"
    if options.command == "audit":
        return "cli.files:audit"
    if options.command == "setup":
        return "cluster.setup.cli:setup"
    if options.command != "profile":
        return "cli.session:run_handler"
    if options.operation == "merge":
        return "cluster.setup.cli:merge_profile"
    if options.operation == "discover":
        return "cluster.discovery.cli.profile:discover"
    if options.operation in ("route", "trust"):
        return f"cli.ssh:{options.operation}"
    return "cli.files:profile"
