"""The Windows calls that Python lacks: files and directories with an access control list, consoles and named pipes.

The module is empty on other systems.
"""

import sys

if sys.platform == "win32":
    import _winapi
    import ctypes
    import errno
    import msvcrt
    import os
    import time
    from ctypes import wintypes
    from functools import cache
    from pathlib import Path

    _READ_WRITE = _winapi.GENERIC_READ | _winapi.GENERIC_WRITE
    _SHARE_READ_WRITE = 3
    _CREATE_NEW = 1
    _DRIVE_REMOTE = 4
    _CURRENT_PROCESS_TOKEN = wintypes.HANDLE(-4)
    _TOKEN_USER = 1
    _MAX_TOKEN_USER_BYTES = 256
    _SDDL_REVISION = 1
    _BUSY_PIPE_PAUSE = 0.02  # In seconds.

    _kernel32 = ctypes.WinDLL("kernel32", use_last_error=True)
    _advapi32 = ctypes.WinDLL("advapi32", use_last_error=True)
    _kernel32.CreateFileW.restype = wintypes.HANDLE

    class _SecurityAttributes(ctypes.Structure):
        _fields_ = (("length", wintypes.DWORD), ("descriptor", wintypes.LPVOID), ("inherit_handle", wintypes.BOOL))

    def create_private_file(path: Path) -> int:
        """Create a file that only this user can open, and return its descriptor. Raises OSError.

        The permissions are part of the creation, since a later change would not affect handles that are already open.
        """
        handle = _create_file(str(path), _CREATE_NEW, attributes=_private_attributes(path, inheritance=""))
        return msvcrt.open_osfhandle(handle, os.O_RDWR | os.O_NOINHERIT)

    def create_private_directory(path: Path) -> None:
        """Create a directory that only this user can open, and whose contents inherit that. Raises OSError."""
        if not _kernel32.CreateDirectoryW(str(path), _private_attributes(path, inheritance="OICI")):
            raise _last_error(str(path))

    def _private_attributes(path: Path, inheritance: str) -> object:
        """Return a pointer to the security attributes, or None to inherit the permissions.

        A file server may know the user under another account, which a list with the local one would lock out.
        """
        if _kernel32.GetDriveTypeW(Path(os.path.realpath(path)).anchor) == _DRIVE_REMOTE:
            return None
        return ctypes.byref(_SecurityAttributes(ctypes.sizeof(_SecurityAttributes), _private_descriptor(inheritance)))

    @cache
    def _private_descriptor(inheritance: str) -> wintypes.LPVOID:
        """Return full access for this user and SYSTEM, as OpenSSH demands for keys, with nothing inherited.

        The user is named because the owner is the group Administrators if the application runs elevated.
        """
        definition = f"D:P(A;{inheritance};FA;;;{user_sid()})(A;{inheritance};FA;;;SY)"
        descriptor = wintypes.LPVOID()
        convert = _advapi32.ConvertStringSecurityDescriptorToSecurityDescriptorW
        if not convert(definition, _SDDL_REVISION, ctypes.byref(descriptor), None):
            raise _last_error()
        return descriptor

    def user_sid() -> str:
        """Return the security identifier of the user who runs this process."""
        user = ctypes.create_string_buffer(_MAX_TOKEN_USER_BYTES)
        size = wintypes.DWORD()
        if not _advapi32.GetTokenInformation(_CURRENT_PROCESS_TOKEN, _TOKEN_USER, user, len(user), ctypes.byref(size)):
            raise _last_error()
        text = wintypes.LPWSTR()
        if not _advapi32.ConvertSidToStringSidW(wintypes.LPVOID.from_buffer(user), ctypes.byref(text)):
            raise _last_error()
        try:
            return str(text.value)
        finally:
            _kernel32.LocalFree(text)

    def is_console(descriptor: int) -> bool:
        """Return whether a file descriptor is a console. `isatty` is also true of the null device."""
        handle = wintypes.HANDLE(msvcrt.get_osfhandle(descriptor))
        return bool(_kernel32.GetConsoleMode(handle, ctypes.byref(wintypes.DWORD())))

    class NamedPipe:
        """The client end of a named pipe, with the interface of a socket. Raises OSError, including TimeoutError."""

        def __init__(self, path: str, timeout: float) -> None:
            self._timeout = timeout
            self._handle: int | None = _open_pipe(path, deadline=time.monotonic() + timeout)

        def settimeout(self, seconds: float) -> None:
            self._timeout = seconds

        def sendall(self, data: bytes) -> None:
            while data:
                operation, _status = _winapi.WriteFile(self._open_handle(), data, overlapped=True)
                data = data[self._complete(operation) :]

        def recv(self, size: int) -> bytes:
            operation, _status = _winapi.ReadFile(self._open_handle(), size, overlapped=True)
            self._complete(operation)
            return operation.getbuffer() or b""

        def close(self) -> None:
            if self._handle is not None:
                _winapi.CloseHandle(self._handle)
                self._handle = None

        def _open_handle(self) -> int:
            if self._handle is None:
                raise OSError(errno.EBADF, os.strerror(errno.EBADF))
            return self._handle

        def _complete(self, operation: _winapi.Overlapped) -> int:
            """Wait for a read or write, and return the number of bytes."""
            is_late = _winapi.WaitForSingleObject(operation.event, int(1000 * self._timeout)) == _winapi.WAIT_TIMEOUT
            if is_late:
                operation.cancel()
            size, _status = operation.GetOverlappedResult(True)  # Windows uses the buffer until this returns.
            if is_late:
                raise TimeoutError
            return size

    def _open_pipe(path: str, deadline: float) -> int:
        while True:
            try:
                return _create_file(path, _winapi.OPEN_EXISTING, flags=_winapi.FILE_FLAG_OVERLAPPED)
            except OSError as error:
                if error.winerror != _winapi.ERROR_PIPE_BUSY:
                    raise
                if time.monotonic() >= deadline:
                    raise TimeoutError from error
            time.sleep(_BUSY_PIPE_PAUSE)

    def _create_file(path: str, disposition: int, *, attributes: object = None, flags: int = 0) -> int:
        access = wintypes.DWORD(_READ_WRITE)
        handle: int = _kernel32.CreateFileW(path, access, _SHARE_READ_WRITE, attributes, disposition, flags, None)
        if handle == wintypes.HANDLE(-1).value:
            raise _last_error(path)
        return handle

    def _last_error(path: str | None = None) -> OSError:
        code = ctypes.get_last_error()
        return OSError(None, ctypes.FormatError(code).strip(), path, code)
