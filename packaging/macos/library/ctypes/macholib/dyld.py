"""Finds libraries of macOS for `ctypes.util.find_library`, which the certificate store and the keychain need."""

import _ctypes
import os

SYSTEM_DIRECTORIES = ("/usr/lib", "/System/Library/Frameworks")


def dyld_find(name: str) -> str:
    """Return the path of "libc.dylib" or "Security.framework/Security". Raises ValueError if there is none."""
    for directory in SYSTEM_DIRECTORIES:
        path = f"{directory}/{name}"
        # Since macOS 11, the system's libraries exist only in the dynamic linker's cache.
        if os.path.isfile(path) or _ctypes._dyld_shared_cache_contains_path(path):
            return path
    raise ValueError(f"{name} was not found")
