"""Whether an agent finds its cluster again after a restart."""

import pytest

from nasclustergui.machines.unit_files import ServiceStartConfig
from nasclustergui.subsystems.consul.boot_readiness import would_rejoin


@pytest.mark.parametrize(
    ("unit", "settings", "expected"),
    [
        ({}, {}, False),
        ({}, {"join": "true"}, True),
        ({}, {"rejoin_after_leave": "true"}, True),
        ({}, {"leave_on_terminate": "false"}, True),
        ({"KillSignal": ["SIGINT"]}, {"leave_on_terminate": "false"}, False),
        ({}, {"server": "true"}, True),
        ({"KillSignal": ["SIGINT"]}, {"server": "true"}, True),
        ({"ExecStop": ["/usr/bin/consul leave"]}, {"server": "true"}, False),
    ],
)
def test_agent_that_leaves_needs_an_address_to_join(
    unit: dict[str, list[str]], settings: dict[str, str], expected: bool
) -> None:
    start = ServiceStartConfig({"ExecStart": ["/usr/bin/consul agent"], **unit}, environment={})
    assert would_rejoin(start, settings) is expected
