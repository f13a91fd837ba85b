"""Local file access: size-limited reads, atomic writes and locks between processes."""

import contextlib
import os
import stat
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import BinaryIO

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.secret import Secret
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.core.units import format_size

_MAX_CREDENTIAL_BYTES = 2**20

if sys.platform == "win32":
    import msvcrt

    from nasclustergui.local import windows

    _create_private_file = windows.create_private_file
    _create_private_directory = windows.create_private_directory

    def _lock(handle: int, acquire: bool) -> None:
        os.lseek(handle, 0, os.SEEK_SET)
        try:
            msvcrt.locking(handle, msvcrt.LK_NBLCK if acquire else msvcrt.LK_UNLCK, 1)
        except OSError as error:
            if error.errno == 0:  # Wine sets no error number if the file is locked.
                raise BlockingIOError from error
            raise

else:
    import fcntl

    def _create_private_file(path: Path) -> int:
        return os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o600)

    def _create_private_directory(path: Path) -> None:
        path.mkdir(mode=0o700)

    def _lock(handle: int, acquire: bool) -> None:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB if acquire else fcntl.LOCK_UN)


LOCK_TIMEOUT_SECONDS = 5.0
DEFAULT_MAX_FILE_BYTES = 2**20  # In bytes, for files that the user selects.
_BLOCK_SIZE = 2**20
_IN_USE_PAUSES = (0.01, 0.02, 0.05, 0.1, 0.2, 0.4, 0.6, 0.6)  # In seconds, 2 in total.
_IN_USE_WINDOWS_ERRORS = (5, 32, 33)  # access denied, sharing violation, lock violation


def make_private_dir(folder: Path) -> None:
    """Create the directory, accessible only to its owner, and its parents. Raises OSError."""
    if folder.is_dir():
        return
    folder.parent.mkdir(parents=True, exist_ok=True)
    try:
        _create_private_directory(folder)
    except FileExistsError:
        if not folder.is_dir():
            raise


def create_private_file(path: Path) -> BinaryIO:
    """Create and open a file that only its owner can access. Raises OSError, including FileExistsError."""
    return os.fdopen(_create_private_file(path), "wb")


def ensure_private_file(path: Path) -> None:
    """Create an empty file that only its owner can access, unless it exists. Raises OSError."""
    with contextlib.suppress(FileExistsError):
        create_private_file(path).close()


def temporary_sibling(path: Path, suffix: str) -> Path:
    """Return a random name for a hidden file in the same directory."""
    return path.parent / f".{path.name}.{os.urandom(6).hex()}{suffix}"


def replace_file(source: Path, target: Path) -> None:
    """Atomically put a file in the place of another. Raises OSError."""
    try:
        retry_while_in_use(lambda: os.replace(source, target))
    except OSError as error:
        if not _may_be_in_use(error) or os.path.isdir(target):
            raise
        raise FileInUse(error.errno, _("It is open in another program, or write-protected")) from error


class FileInUse(PermissionError):
    """Windows refuses to replace a file. It reports an open file in the same way as a protected one."""


def _may_be_in_use(error: OSError) -> bool:
    return getattr(error, "winerror", None) in _IN_USE_WINDOWS_ERRORS


def retry_while_in_use(operation: Callable[[], object]) -> None:
    """Rename or delete a file, retrying briefly while Windows refuses because another program has it open.

    Virus scanners and search indexers open every file that has just been written.
    """
    for pause in _IN_USE_PAUSES:
        try:
            operation()
        except OSError as error:
            if not _may_be_in_use(error):
                raise
            time.sleep(pause)
        else:
            return
    operation()


def write_private(path: Path, text: str | bytes) -> None:
    """Atomically replace a file with bytes or UTF-8 text that only its owner can access. Raises OSError.

    Symbolic links are followed, so that a profile kept elsewhere stays there.
    """
    target = Path(os.path.realpath(path))
    make_private_dir(target.parent)
    temporary = temporary_sibling(target, ".new")
    try:
        with create_private_file(temporary) as file:
            file.write(text.encode() if isinstance(text, str) else text)
            file.flush()
            os.fsync(file.fileno())
        replace_file(temporary, target)
    except BaseException:
        with contextlib.suppress(OSError):
            retry_while_in_use(temporary.unlink)
        raise


class FileRefused(OSError):
    """A file is too large or is not a regular file. `os_error_text` gives the reason, as for any OSError."""

    def __init__(self, reason: str) -> None:
        super().__init__(None, reason)

    def __str__(self) -> str:
        return str(self.strerror)


def open_regular_file(path: str | Path, *, allow_pipes: bool = False) -> BinaryIO:
    """Open a file for reading without blocking on a pipe or device. Raises OSError.

    The null device counts as an empty file. Pipes and terminals, as in `--file <(command)`, are refused unless the
    caller allows them.
    """
    nonblocking = getattr(os, "O_NONBLOCK", 0)
    file = open(path, "rb", opener=lambda name, flags: os.open(name, flags | nonblocking))  # noqa: SIM115
    try:
        mode = os.fstat(file.fileno()).st_mode
        is_stream = stat.S_ISFIFO(mode) or file.isatty()
        if not (stat.S_ISREG(mode) or (allow_pipes and is_stream) or os.path.realpath(path) == os.devnull):
            raise FileRefused(_("It is a pipe or a device, not a regular file"))
        if nonblocking:
            os.set_blocking(file.fileno(), True)
    except BaseException:
        file.close()
        raise
    return file


def read_limited(path: str | Path, limit: int, *, allow_pipes: bool = False) -> bytes:
    """Read a whole file of at most `limit` bytes. Raises OSError, or FileRefused if it is larger."""
    with open_regular_file(path, allow_pipes=allow_pipes) as file:
        status = os.fstat(file.fileno())
        if status.st_size > limit:
            raise file_too_large_error(limit)
        content = _read_whole(file, limit)
    if not content and stat.S_ISFIFO(status.st_mode):
        raise FileRefused(_("It is an empty pipe"))
    return content


def read_credential_file(path: str, *, field: str) -> Secret:
    """Read a key, host keys or a certificate. Raises InvalidInput."""
    text = decode_text(read_file(path, _MAX_CREDENTIAL_BYTES, field=field), path, field=field)
    return Secret(text.replace("\r\n", "\n").strip())


def read_pem_file(path: str | Path, limit: int = DEFAULT_MAX_FILE_BYTES, field: str = "file") -> bytes:
    """Read certificates or a key as UTF-8. The parser reports invalid content. Raises the errors of `read_file`."""
    text = decode_text(read_file(path, limit, field), errors="replace", allow_appended_utf16=True)
    return text.replace("\N{BYTE ORDER MARK}", "").replace("\r\n", "\n").encode()  # A joined file has several marks.


def read_file(path: str | Path, limit: int = DEFAULT_MAX_FILE_BYTES, field: str = "file") -> bytes:
    """Read a file that the user selected. Raises InvalidInput if it is unreadable or larger than `limit` bytes."""
    try:
        return read_limited(os.path.expanduser(path), limit, allow_pipes=True)
    except OSError as error:
        raise _read_error(path, error, field) from error


@contextlib.contextmanager
def open_selected_file(path: str | Path, field: str = "file") -> Iterator[BinaryIO]:
    """Open a file that the user selected, to read it in parts. Raises the errors of `read_file`."""
    try:
        with open_regular_file(os.path.expanduser(path), allow_pipes=True) as file:
            yield file
    except OSError as error:
        raise _read_error(path, error, field) from error


def read_standard_input(limit: int = DEFAULT_MAX_FILE_BYTES, field: str = "file") -> bytes:
    """Read standard input with the same limit and errors as `read_file`."""
    try:
        return _read_whole(sys.stdin.buffer, limit)
    except OSError as error:
        raise _read_error(_("Standard input"), error, field) from error


def _read_whole(file: BinaryIO, limit: int) -> bytes:
    blocks: list[bytes] = []
    remaining = limit + 1
    while block := file.read(min(remaining, _BLOCK_SIZE)):
        blocks.append(block)
        remaining -= len(block)
        if not remaining:
            raise file_too_large_error(limit)
    return b"".join(blocks)


def file_too_large_error(limit: int) -> FileRefused:
    return FileRefused(_("It exceeds the size limit of {size}").format(size=format_size(limit)))


def _read_error(name: str | Path, error: OSError, field: str) -> InvalidInput:
    text = _("{file} could not be read: {reason}.").format(file=name, reason=os_error_text(error))
    return InvalidInput(text, field=field)


def save_text(path: Path, text: str | bytes) -> None:
    """Write a file that the user selected, like `write_private`. Raises NasError."""
    try:
        write_private(path, text)
    except OSError as error:
        message = _("{file} could not be written: {reason}").format(file=path, reason=os_error_text(error))
        raise NasError(message) from error


@contextlib.contextmanager
def file_lock(path: Path, seconds: float = LOCK_TIMEOUT_SECONDS) -> Iterator[None]:
    """Hold the lock file `path` against other threads and processes. Raises TimeoutError or OSError.

    The lock is released when its process exits; the file remains.
    """
    handle = os.open(path, os.O_RDWR | os.O_CREAT | getattr(os, "O_CLOEXEC", 0), 0o600)
    try:
        deadline = time.monotonic() + seconds
        while not _try_lock(handle):
            if time.monotonic() > deadline:
                raise TimeoutError(_("{file} is locked by another process").format(file=path))
            time.sleep(0.005)
        try:
            yield
        finally:
            _lock(handle, acquire=False)
    finally:
        os.close(handle)


def _try_lock(handle: int) -> bool:
    """Try to take the lock and return whether that succeeded. Errors other than contention are raised."""
    try:
        _lock(handle, acquire=True)
    except BlockingIOError, PermissionError:
        return False
    return True
