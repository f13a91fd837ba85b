"""A central time zone that the nodes do not have."""

from nasclustergui.cluster.drift.node_settings import NodeSettings, _unknown_timezone_drift
from nasclustergui.core.events import Severity


def test_nodes_that_only_agree_with_each_other_are_reported() -> None:
    nodes = dict.fromkeys(("node1", "node2"), NodeSettings("UTC", timezone_checksum="u"))
    [drift] = _unknown_timezone_drift(nodes, "US/Eastern")
    assert drift.severity is Severity.UNKNOWN
    assert "“US/Eastern” does not exist on node1, node2" in drift.explanation
    assert not list(_unknown_timezone_drift(nodes, ""))
