"""Work around a crash of PySide when a thread imports modules that use Qt."""

from functools import cache

from PySide6 import QtCore, QtGui, QtWidgets


@cache
def prepare_for_background_imports() -> None:
    """Create all of Qt's types. Call this on the GUI thread before another thread imports modules that use Qt.

    PySide creates a type and its enums when it is first used, and lets other threads run meanwhile. If one of them
    passes arguments to a method that could take such an enum, the process crashes.
    """
    for module in (QtCore, QtGui, QtWidgets):
        for name in dir(module):
            getattr(module, name)
