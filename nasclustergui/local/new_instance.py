"""Starts another instance of the application as a separate process."""

import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from tempfile import TemporaryFile

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _

STARTUP_TIMEOUT = 10.0  # Seconds within which a failed start is expected to exit.


def application_command() -> list[str]:
    """Return the command that starts the application: the Python module, or the executable of a frozen build."""
    if not Path(sys.executable).stem.lower().startswith("python"):
        return [sys.executable]
    return [sys.executable, *(["-P"] if sys.flags.safe_path else []), "-m", "nasclustergui"]


def start_instance(arguments: Sequence[str]) -> None:
    """Start an independent instance with these arguments.

    Raises NasError with its error output if it fails immediately.
    """
    with TemporaryFile() as error_output:
        try:
            process = subprocess.Popen(
                [*application_command(), *arguments],
                stdin=subprocess.DEVNULL,
                stderr=error_output,
                env=os.environ | {"PYINSTALLER_RESET_ENVIRONMENT": "1"},  # A frozen build must not act as our child
                start_new_session=True,
            )
            status = process.wait(STARTUP_TIMEOUT)
        except subprocess.TimeoutExpired:
            return
        except OSError as error:
            raise NasError(_("A new window could not be opened."), details=str(error)) from error
        error_output.seek(0)
        if status:
            raise NasError(_("A new window could not be opened."), details=error_output.read().decode(errors="replace"))
