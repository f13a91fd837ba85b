"""No Qt type is left for an importing thread to create."""

import subprocess
import sys

import pytest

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
