"""Work around two crashes of PySide when a thread imports modules that use Qt."""

from __future__ import annotations

import gc
import sys
from functools import cache

from PySide6 import QtCore, QtGui, QtWidgets

RESERVED_SUBCLASSES = 1500  # more than the application and pyqtgraph derive from Qt's classes


@cache
def prepare_for_background_imports() -> None:
    """Call this on the GUI thread before another thread imports modules that use Qt."""
    _create_all_types()
    if sys.version_info < (3, 12):
        _grow_type_table()


def _create_all_types() -> None:
    """Keep two threads from creating the same type.

    PySide creates a type and its enums when it is first used, and lets other threads run meanwhile. If one of them
    passes arguments to a method that could take such an enum, the process crashes.
    """
    for module in (QtCore, QtGui, QtWidgets):
        for name in dir(module):
            getattr(module, name)


def _grow_type_table() -> None:
    """Keep another thread from rehashing Shiboken's table of types, which the event loop reads without a lock.

    The table (`SOTP_extender`) is only used before Python 3.12. It keeps its size when types are deleted.
    """
    placeholders = [type("Placeholder", (QtCore.QPoint,), {}) for _ in range(RESERVED_SUBCLASSES)]
    placeholders.clear()
    gc.collect()
