"""The note about a drained node shows what is stored in etcd as plain text."""

import pytest

from nasclustergui.keyvalue.nodes.health import drain_note
from nasclustergui.keyvalue.nodes.model import DrainMarker


@pytest.mark.parametrize("created_at", [None, 1_800_000_000.0])
def test_braces_stay_text(created_at: float | None) -> None:
    note = drain_note(DrainMarker("node1", "a{b}", created_at, "{new} disks"))
    assert note.startswith("By a{b}")
    assert note.endswith(": {new} disks.")
