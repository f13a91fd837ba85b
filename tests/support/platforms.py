"""Marks and checks for tests that depend on the workstation's operating system."""

import ctypes
import os
import re
import sys
from pathlib import Path

import pytest

from nasclustergui.local import windows

IS_WINDOWS = sys.platform == "win32"
needs_windows = pytest.mark.skipif(not IS_WINDOWS, reason="tests a feature of Windows")
needs_full_device = pytest.mark.skipif(not os.access("/dev/full", os.W_OK), reason="needs to write to /dev/full")


def needs_posix(what: str) -> pytest.MarkDecorator:
    """Skip a test on Windows, which lacks `what`."""
    return pytest.mark.skipif(IS_WINDOWS, reason=f"needs {what}, which Windows lacks")


def needs_linux(what: str) -> pytest.MarkDecorator:
    """Skip a test on Windows and macOS, which lack `what`."""
    return pytest.mark.skipif(sys.platform != "linux", reason=f"needs {what}, which only Linux has")


def needs_login_shell() -> pytest.MarkDecorator:
    """Skip a test that logs in as the current user if that is a system account, such as nobody."""
    shell = ""
    if not IS_WINDOWS:
        import pwd

        try:
            shell = pwd.getpwuid(os.getuid()).pw_shell
        except KeyError:
            shell = "nologin"
    return pytest.mark.skipif(Path(shell).name in ("nologin", "false"), reason="this user cannot log in")


def is_private(path: Path) -> bool:
    """Return whether only the user, and on Windows the system, has access."""
    if IS_WINDOWS:
        return _trustees(path) - {"SY"} in ({windows.user_sid()}, {"LA"})  # LA is the built-in administrator
    return not path.stat().st_mode & 0o077


def _trustees(path: Path) -> set[str]:
    """Return the accounts in a file's access control list."""
    dacl_information = 4
    descriptor = ctypes.create_string_buffer(4096)
    size = ctypes.c_ulong()
    text = ctypes.c_wchar_p()
    advapi32 = ctypes.windll.advapi32
    assert advapi32.GetFileSecurityW(str(path), dacl_information, descriptor, len(descriptor), ctypes.byref(size))
    convert = advapi32.ConvertSecurityDescriptorToStringSecurityDescriptorW
    assert convert(descriptor, 1, dacl_information, ctypes.byref(text), None)
    return set(re.findall(r";([^;]+)\)", text.value))
