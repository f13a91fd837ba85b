"""When machine details are polled, and which errors are kept."""

from unittest.mock import MagicMock, Mock

import pytest

from nasclustergui.cluster.nodes.machine.monitor import FIRST_POLL_DELAY_MS, SEEK_DEBOUNCE_MS, MachineMonitor
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import FileSystem
from nasclustergui.machines.details import parse, read
from nasclustergui.remote.procfs import parse_df
from tests.gui.whole_window import ImmediateJobs


def one_node(*filesystems: FileSystem) -> Mock:
    node = Mock(online=True, filesystems=filesystems)
    state = Mock(nodes=Mock(nodes=[node]), components_on=lambda _node: (), state_of=lambda _subsystem: None)
    state.discovery.data_disks = {}
    return state


@pytest.mark.usefixtures("qtbot")
def test_node_is_read_when_a_mount_point_becomes_unreadable(monkeypatch: pytest.MonkeyPatch) -> None:
    monitor = MachineMonitor(Mock(), ImmediateJobs())
    monkeypatch.setattr(monitor, "_read", start_reading := Mock())
    df = "Filesystem Type 1-blocks Used Available Capacity Mounted on\n/dev/sdb xfs 9 1 8 1% /backup\n"
    monitor.set_state(one_node(*parse_df(df)))
    start_reading.assert_not_called()
    failed = one_node(*parse_df(f"{df}@unreadable /backup\n"))
    monitor.set_state(failed)
    monitor.set_state(failed)
    assert [call.args[1] for call in start_reading.call_args_list] == ["facts"]
    monitor.close()


@pytest.mark.usefixtures("qtbot")
def test_a_seek_does_not_shorten_the_delay_after_a_node_comes_online() -> None:
    monitor = MachineMonitor(Mock(), ImmediateJobs())
    monitor.reset()
    assert monitor._delayed_poll.interval() == SEEK_DEBOUNCE_MS
    monitor._delayed_poll.stop()
    monitor.set_state(one_node())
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
