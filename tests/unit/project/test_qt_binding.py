"""Guard against a PySide6 6.12.0 bug on CPython 3.10 and 3.11 that drops references to None and True until it
aborts.
"""

import sys

import pytest
from PySide6.QtCore import QObject, Signal

pytestmark = pytest.mark.skipif(sys.version_info >= (3, 12), reason="None and True are immortal there")

CALLS = 500
SLACK = 100  # other code, including the garbage collector, also changes the counts


class Emitter(QObject):
    """Has one signal without an argument and one with."""

    fired = Signal()
    sent = Signal(object)


def test_emit_keeps_the_reference_count_of_true() -> None:
    emitter = Emitter()
    before = sys.getrefcount(True)
    for _ in range(CALLS):
        emitter.fired.emit()
    assert sys.getrefcount(True) >= before - SLACK


def test_calls_without_a_result_keep_the_reference_count_of_none() -> None:
    thing = QObject()
    before = sys.getrefcount(None)
    for _ in range(CALLS):
        thing.setObjectName("x")
    assert sys.getrefcount(None) >= before - SLACK


def test_none_as_an_argument_keeps_its_reference_count() -> None:
    emitter = Emitter()
    received = []
    emitter.sent.connect(received.append)
    before = sys.getrefcount(None)
    for _ in range(CALLS):
        emitter.sent.emit(None)
    assert len(received) == CALLS
    received.clear()
    assert sys.getrefcount(None) >= before - SLACK
