"""Following a node, and what happens when it falls silent or sends something unexpected."""

from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.drbd import read
from nasclustergui.subsystems.drbd.parse import parse_snapshot
from tests.recorded.drbd_states import SECRET, recorded_tags, snapshot_output

OUTPUT = snapshot_output("node1", recorded_tags("mounted")["node1"])


def test_streamed_snapshot_is_used_until_the_node_falls_silent(monkeypatch):
    on_change = Mock()
    watcher = read.NodeWatcher(Mock(run=Mock(side_effect=Unreachable("node1"))), on_change)
    for byte in f"{OUTPUT}@alive\n{OUTPUT}@alive\n".encode():
        watcher.received(bytes([byte]))
    on_change.assert_called_once()
    assert watcher.read_cached(Job("read")).replicas["r0"].is_primary

    monkeypatch.setattr(read, "MAX_SILENCE", 0)
    with pytest.raises(Unreachable) as raised:
        watcher.read_cached(Job("read"))
    remembered = watcher.snapshot_with_error(raised.value)
    assert remembered.node.config("r0")
    assert not remembered.replicas


@pytest.mark.parametrize("missing", ["@end\n", "@event exists -\n", " minor:0", "UpTo", "@hostname node1\n"])
def test_damaged_output_is_an_error_without_the_secret(missing):
    with pytest.raises(UnexpectedOutput) as raised:
        parse_snapshot("node1", Result(0, OUTPUT.replace(missing, "")))
    assert SECRET.encode().hex() not in raised.value.details
