"""Paths on this workstation that start with "~" for the home directory."""

import os


def starts_at_home(path: str) -> bool:
    r"""Return whether the path starts with "~/" or, on Windows, with "~\"."""
    return path.startswith(("~/", f"~{os.sep}"))


def expand_home(path: str) -> str:
    """Expand a leading "~". "~name" is left alone, since it may be the name of a file."""
    return os.path.expanduser(path) if path == "~" or starts_at_home(path) else path
