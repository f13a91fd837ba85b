"""Reporting of bugs, meaning any exception other than NasError and Cancelled. Reports never contain secrets."""

import sys
import threading
import traceback
from collections.abc import Callable

from nasclustergui import __version__
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.i18n import _

BugHandler = Callable[[BaseException], object]

MAX_TRACEBACK_LENGTH = 32_000  # In characters. Deep recursion or a whole file in a message can exceed it.
_SIGNATURE_FRAMES = 5  # The number of stack frames that identify a bug.
_NORMAL_EXITS = (Cancelled, KeyboardInterrupt, SystemExit)  # Normal ways to exit, not bugs.
_loggers: list[BugHandler] = []


class Bug(NasError):
    """An unexpected exception, wrapped so that it can be shown like any other error."""


def is_bug(error: BaseException) -> bool:
    """Return whether the exception is one that the application does not expect."""
    return not isinstance(error, (NasError, Cancelled))


def version_info() -> str:
    """Return the application, Python and platform versions for a bug report."""
    import platform  # Slow to import.

    return f"nasclustergui {__version__}, Python {platform.python_version()}, {platform.platform()}"


def format_traceback(error: BaseException) -> str:
    """Format the traceback with secrets masked, shortening it in the middle if it is too long."""
    from nasclustergui.core.command import hide_secrets  # Too slow to import before the first paint.

    text = hide_secrets("".join(traceback.format_exception(error)))
    if len(text) > MAX_TRACEBACK_LENGTH:
        text = f"{text[: MAX_TRACEBACK_LENGTH // 2]}\n…\n{text[-MAX_TRACEBACK_LENGTH // 2 :]}"
    return text.encode("utf-8", "backslashreplace").decode()  # File names need not be UTF-8.


def bug_signature(error: BaseException) -> tuple[object, ...]:
    """Return a key that identifies repeated occurrences of the same bug by type and location."""
    frames = traceback.extract_tb(error.__traceback__)[-_SIGNATURE_FRAMES:]
    return type(error), *((frame.filename, frame.lineno) for frame in frames)


def as_nas_error(error: BaseException) -> NasError:
    """Return a NasError unchanged, and wrap anything else in a Bug that can be shown in place of the missing data."""
    if isinstance(error, NasError):
        return error
    hint = _("Only this view is affected. Copy the details into a bug report so that it can be fixed.")
    return Bug(
        _("This is a bug in NAS Cluster GUI"), hint=hint, details=f"{version_info()}\n\n{format_traceback(error)}"
    )


def install_hooks(log: BugHandler, show: BugHandler) -> None:
    """Log and show uncaught exceptions from all threads, and log those passed to `log_bug`.

    Both callbacks run in the failing thread and must not raise.
    """

    def handle(error: BaseException | None) -> None:
        if error is not None and not isinstance(error, _NORMAL_EXITS):
            log(error)
            show(error)

    _loggers[:] = [log]
    sys.excepthook = lambda _kind, error, trace: handle(error.with_traceback(trace))
    threading.excepthook = lambda failed: handle(failed.exc_value)
    sys.unraisablehook = lambda failed: handle(failed.exc_value)


def log_bug(error: BaseException) -> None:
    """Log an unexpected exception that was caught so that other work can continue. Expected errors are ignored."""
    if is_bug(error) and not isinstance(error, _NORMAL_EXITS):
        for log in _loggers:
            log(error)
