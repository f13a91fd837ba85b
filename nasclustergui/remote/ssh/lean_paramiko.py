"""Imports paramiko without `invoke`, which takes a third of its import time and is only used by its ssh_config parser.

Where startup time matters, import this before anything else that imports paramiko.
"""

import sys


def _load() -> None:
    if "paramiko" in sys.modules or "invoke" in sys.modules:
        return
    sys.modules["invoke"] = None  # type: ignore[assignment]  # Makes the import fail as if it were not installed.
    try:
        import paramiko  # noqa: F401
    finally:
        del sys.modules["invoke"]


_load()
