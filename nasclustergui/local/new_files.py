"""Files such as snapshots, which appear only once they are complete and never replace another."""

import os
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import BinaryIO

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.local.files import create_private_file, replace_file, retry_while_in_use, temporary_sibling


def timestamped_path(stem: str, suffix: str) -> str:
    """Propose a file in the home directory."""
    safe_stem = "".join(character if character.isalnum() or character in "-_." else "-" for character in stem)
    return str(Path.home() / f"{safe_stem}-{time.strftime('%Y%m%d-%H%M%S')}{suffix}")


def check_new_path(path: Path) -> None:
    """Raise InvalidInput unless `path` is a valid place for a new file."""
    if not path.is_absolute():
        raise InvalidInput(_("Specify an absolute path for the file."), field="path")
    if os.path.lexists(path):
        raise _exists_error(path)
    if not os.path.isdir(path.parent):
        raise InvalidInput(_("The directory {path} does not exist.").format(path=path.parent), field="path")


def write_verified[T](path: Path, write: Callable[[BinaryIO], object], verify: Callable[[Path], T]) -> T:
    """Write a private temporary file, verify it and give it its name. Returns the result of `verify`.

    Raises InvalidInput, NasError or the errors of the two functions, after deleting the partial file.
    """
    check_new_path(path)
    temporary = temporary_sibling(path, ".part")
    try:
        with create_private_file(temporary) as file:
            write(file)
            file.flush()
            os.fsync(file.fileno())
        result = verify(temporary)
        _publish(temporary, path)
        return result
    except FileExistsError as error:
        raise _exists_error(path) from error
    except OSError as error:
        text = _("{path} cannot be written: {reason}").format(path=path, reason=os_error_text(error))
        raise NasError(text, hint=_("Check the free space and the permissions of the directory.")) from error
    finally:
        with suppress(OSError):
            retry_while_in_use(temporary.unlink)


def _publish(temporary: Path, path: Path) -> None:
    """Give the file its name. Unlike a plain rename, this never replaces a file that has appeared in the meantime."""
    try:
        os.link(temporary, path)
    except OSError:  # exFAT and many network shares have no hard links.
        create_private_file(path).close()
        try:
            replace_file(temporary, path)
        except OSError:
            retry_while_in_use(path.unlink)
            raise


def _exists_error(path: Path) -> InvalidInput:
    text = _("{path} already exists and will not be overwritten.").format(path=path)
    return InvalidInput(text, field="path", hint=_("Use a different name."))
