"""Terminal input and output, including the handling of closed pipes and full disks."""

import errno
import getpass
import json
import os
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from nasclustergui.console.exit_codes import Exit, error_code
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer
from nasclustergui.core.text import escape_for_terminal
from nasclustergui.core.text_encoding import UTF16_MARKS, decode_text

_prompt_lock = threading.Lock()
# No-break spaces keep a number and its unit together, but `awk` and `sort` do not treat them as whitespace.
_PLAIN_SPACES = str.maketrans(dict.fromkeys("\u00a0\u2007\u2009\u202f", " "))


class OutputError(NasError):
    """The output could not be written."""


@contextmanager
def guard_output() -> Iterator[None]:
    """Guard a write to standard output. Raises OutputError, or BrokenPipeError if the reader has closed the pipe."""
    try:
        yield
    except BrokenPipeError:
        raise
    except OSError as error:
        if sys.platform == "win32" and error.errno == errno.EINVAL:  # how Windows reports a closed pipe
            raise BrokenPipeError from error
        text = _("The output could not be written: {reason}.").format(reason=os_error_text(error))
        hint = _("Any changes that the command made are still in effect. Free up space or redirect the output.")
        raise OutputError(text, hint=hint) from error


def configure_streams() -> None:
    r"""Print unencodable characters as \\x… escapes, since file names and terminals need not use UTF-8.

    Lines end with a line feed on Windows too, because redirected scripts and configuration files are for Linux nodes.
    """
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(errors="backslashreplace", newline="\n")


def is_interactive() -> bool:
    """Return whether the user can be prompted, which needs a terminal for both input and error output."""
    return sys.stdin is not None and sys.stdin.isatty() and sys.stderr.isatty() and not _reads_null_device()


def _reads_null_device() -> bool:
    """Windows counts it as a terminal, so a scheduled task would wait forever for a password."""
    if sys.platform == "win32" and sys.stdin is sys.__stdin__:
        from nasclustergui.local.windows import is_console

        return not is_console(sys.stdin.fileno())
    return False


def print_line(text: str = "", *, keep_nbsp: bool = False) -> None:
    """Print a line to standard output.

    Unless the output is a terminal, no-break spaces become plain spaces. Pass `keep_nbsp` to prevent that for external
    text and for commands. Control characters are escaped, as in all other output. Raises the same errors as
    `guard_output`.
    """
    text = escape_for_terminal(text)
    with guard_output():
        print(text if keep_nbsp or _is_terminal() else text.translate(_PLAIN_SPACES), flush=True)


def print_script(script: str) -> None:
    """Print a shell script.

    Control characters are escaped only on a terminal, so that a saved script runs correctly.
    """
    with guard_output():
        print(escape_for_terminal(script) if _is_terminal() else script, flush=True)


def write_bytes(content: bytes) -> None:
    """Write bytes unchanged. On a terminal, escape control characters and add a final line break."""
    if sys.stdout is None:
        return
    if _is_terminal():
        content = escape_for_terminal(content.decode("utf-8", "backslashreplace")).encode() + b"\n"
    with guard_output():
        sys.stdout.flush()
        sys.stdout.buffer.write(content)
        sys.stdout.buffer.flush()


def print_stderr(text: str) -> None:
    """Print a message to standard error, ignoring write errors."""
    with suppress(OSError):
        print(escape_for_terminal(text), file=sys.stderr, flush=True)


def print_json(data: Any) -> None:
    """Print a JSON value, in ASCII so that it survives any encoding."""
    print_line(json.dumps(data, indent=2), keep_nbsp=True)


def print_error(error: NasError) -> None:
    print_stderr(str(error))
    if error.hint:
        print_stderr(f"  {error.hint}")
    if error.missing_packages is not None:
        print_stderr("  " + _("To install: {command}").format(command=error.missing_packages.command_line))
    if error.details != str(error):
        for line in mask_secret_patterns(error.details).splitlines():
            print_stderr(f"  | {line}")


def _is_terminal() -> bool:
    return sys.stdout is not None and sys.stdout.isatty()


def handle_output_error(error: OutputError | BrokenPipeError) -> int:
    """Report that the output could not be written, unless the pipe was closed, and return the exit status."""
    with suppress(OSError, ValueError):  # Discard the remaining output, or flushing it would fail again at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    if isinstance(error, OutputError):
        print_error(error)
    return int(Exit.FAILED)


def error_data(error: NasError) -> dict[str, str]:
    return {
        "error": str(error),
        "hint": error.hint,
        "details": mask_secret_patterns(error.details),
        "code": error_code(error),
    }


def ask_line(question: str) -> str:
    """Prompt for a line of input. Return "" at the end of input."""
    print(escape_for_terminal(question), end="", file=sys.stderr, flush=True)
    try:
        return input()
    except EOFError:
        return ""


def ask_yes_no(question: str) -> bool:
    return ask_line(question).strip().lower() in (_("y"), _("yes"), "y", "yes")


def ask_secret(question: LoginPrompt) -> PromptAnswer | None:
    """Prompt for a password or passphrase, without storing it. Return None if there is no terminal."""
    if not is_interactive():
        return None
    with _prompt_lock:
        try:
            typed = getpass.getpass(f"{escape_for_terminal(question.text)}: ")
        except EOFError:
            return None
    return PromptAnswer(Secret(typed)) if typed else None


def ask_new_password(prompt: LoginPrompt, empty_error_text: str) -> Secret:
    """Prompt twice. Raises InvalidInput if the entries differ, or with `empty_error_text` if there is none."""
    if (first := ask_secret(prompt)) is None:
        hint = _("Use --password-file with a file that only you can read, or - for standard input.")
        raise InvalidInput(empty_error_text, field="password-file", hint=hint)
    repeated = ask_secret(LoginPrompt(prompt.kind, _("Repeat password"), prompt.subject))
    if repeated is None or repeated.secret != first.secret:
        raise InvalidInput(_("The passwords do not match."), field="password-file")
    return first.secret


def read_password_file(file: str, *, keep_invalid_bytes: bool = False) -> Secret:
    """Read a password from the first line of a file, or of standard input for "-".

    `keep_invalid_bytes` is for unlocking data that an earlier release may have encrypted with such bytes.
    Raises InvalidInput, which never includes the content.
    """
    try:
        content = _read_password_bytes(file)
    except OSError as error:
        text = _("The password file {file} cannot be read: {reason}.").format(file=file, reason=os_error_text(error))
        raise InvalidInput(text, field="password-file") from error
    name = _("Standard input") if file == "-" else file
    text = decode_text(
        content, name, field="password-file", errors="surrogateescape" if keep_invalid_bytes else "strict"
    )
    line = text.partition("\n")[0].rstrip("\r")
    if not line:
        raise InvalidInput(_("The first line of the password file is empty."), field="password-file")
    return Secret(line)


def _read_password_bytes(file: str) -> bytes:
    """Return the content of the file, or the first line of standard input for "-". Raises OSError."""
    from nasclustergui.local.files import (  # Imported here to keep `--help` fast.
        DEFAULT_MAX_FILE_BYTES,
        file_too_large_error,
        read_limited,
    )

    if file != "-":
        return read_limited(os.path.expanduser(file), DEFAULT_MAX_FILE_BYTES, allow_pipes=True)
    content = sys.stdin.buffer.readline(DEFAULT_MAX_FILE_BYTES + 1)
    if content.startswith(UTF16_MARKS):  # Its lines do not end at the byte 0x0A.
        content += sys.stdin.buffer.read(DEFAULT_MAX_FILE_BYTES + 1 - len(content))
    if len(content) > DEFAULT_MAX_FILE_BYTES:
        raise file_too_large_error(DEFAULT_MAX_FILE_BYTES)
    return content
