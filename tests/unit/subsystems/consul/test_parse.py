"""Catalog entries that the lab's Consul does not readily produce."""

import pytest

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.remote.consul.kv_format import translate_parse_errors
from nasclustergui.subsystems.consul.parse import parse_catalog

NODE = {"Node": "node1", "Address": "10.0.0.1", "Services": [{"ID": "smb", "Service": "smb", "Tags": None}]}


def test_checks_of_a_failed_agent_are_not_passing() -> None:
    checks = [
        {"Node": "node1", "CheckID": "serfHealth", "Status": "critical"},
        {"Node": "node1", "CheckID": "service:smb", "Status": "passing", "ServiceID": "smb"},
    ]
    (instance,) = parse_catalog([NODE | {"Checks": checks}], is_current=True).instances
    assert (instance.status, instance.checks[0].status) == ("critical", "unknown")


def test_nodes_of_peered_clusters_are_left_out() -> None:
    assert len(parse_catalog([NODE, NODE | {"PeerName": "other"}], is_current=True).instances) == 1


def test_response_of_another_shape_is_reported() -> None:
    with pytest.raises(UnexpectedOutput), translate_parse_errors():
        parse_catalog([{"Name": "node1"}], is_current=True)
