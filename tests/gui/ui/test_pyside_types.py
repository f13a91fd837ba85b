"""No Qt type is left for an importing thread to create, and its classes fit into Shiboken's table of types."""

from __future__ import annotations

import subprocess
import sys

import pytest
from PySide6.QtCore import QObject

from nasclustergui.ui import pyside_types
from tests.gui.all_dialogs import import_application
from tests.support.classes import with_subclasses

SCRIPT = """
import threading
from unittest.mock import patch
from PySide6 import QtCore, QtGui, QtWidgets
from nasclustergui.ui.charts import detail_chart

def missing_types():
    return [name for module in (QtCore, QtGui, QtWidgets) for name in dir(module) if name not in vars(module)]

print(bool(missing_types()))
with patch.object(threading.Thread, "start", lambda _thread: print(missing_types())):
    detail_chart.preload()
"""


@pytest.mark.extended
def test_types_exist_before_the_plotting_library_is_imported() -> None:
    result = subprocess.run((sys.executable, "-c", SCRIPT), capture_output=True, text=True, check=True)
    assert result.stdout.split() == ["True", "[]"]


@pytest.mark.extended
def test_all_classes_fit_into_the_reserved_room() -> None:
    pyside_types.prepare_for_background_imports()
    import_application()
    modules = [kind.__module__ for kind in with_subclasses(QObject.__base__)]
    assert pyside_types.__name__ not in modules, "The placeholders still take up the room"
    needed = sum(module.startswith(("nasclustergui.", "pyqtgraph.")) for module in modules)
    assert 0 < needed < pyside_types.RESERVED_SUBCLASSES
