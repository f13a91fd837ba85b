"""When machine details are polled, and which errors are kept."""

from __future__ import annotations

from unittest.mock import MagicMock, Mock

import pytest

from nasclustergui.cluster.nodes.machine.monitor import FIRST_POLL_DELAY_MS, SEEK_DEBOUNCE_MS, MachineMonitor
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.machines.details import parse, read
from tests.gui.whole_window import ImmediateJobs


@pytest.mark.usefixtures("qtbot")
def test_a_seek_does_not_shorten_the_delay_after_a_node_comes_online() -> None:
    monitor = MachineMonitor(Mock(), ImmediateJobs())
    monitor.reset()
    assert monitor._delayed_poll.interval() == SEEK_DEBOUNCE_MS
    monitor._delayed_poll.stop()
    monitor.set_state(Mock(nodes=Mock(nodes=[Mock(online=True)]), components_on=lambda _node: ()))
    assert monitor._delayed_poll.interval() == FIRST_POLL_DELAY_MS
    monitor.close()


def test_only_a_smart_reading_clears_a_smart_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(read, "measure_clock", Mock())
    monkeypatch.setattr(parse, "parse_smart_report", Mock(side_effect=[NasError("Timed out."), ()]))
    inspector = read.MachineInspector(MagicMock())
    with pytest.raises(NasError):
        inspector.read_smart("node1", Job("read"))
    for read_part, expected_error in ((inspector.read_clock, "Timed out."), (inspector.read_smart, "")):
        read_part("node1", Job("read"))
        details = inspector.cached_details("node1")
        assert details is not None
        assert details.smart_error == expected_error
