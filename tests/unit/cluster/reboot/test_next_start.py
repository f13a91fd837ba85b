"""What a unit's settings require of its next start."""

import pytest

from nasclustergui.machines.service_start import start_requirements
from nasclustergui.machines.unit_files import ServiceStartConfig, parse_unit


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ("User=ceph\nGroup=64045\nSupplementaryGroups=disk", ["user=ceph", "group=64045", "group=disk"]),
        ("User=ceph\nDynamicUser=yes", []),
        ('ExecStartPre=+-/optional\nExecStart=!"/opt/a b" -f\nExecStop=/stop', ["program=/opt/a b"]),
        ("ExecStart=/old\nExecStart=\nExecStart=@/new name", ["program=/new"]),
        ("ExecStart=/inside\nRootDirectory=/srv/jail", []),
        ("ExecStart=%h/daemon\nWorkingDirectory=%t/daemon", []),
        ("WorkingDirectory=/srv/%i", ["directory=/srv/3"]),
        ("WorkingDirectory=-/srv", []),
        ("WorkingDirectory=%S/daemon/\nStateDirectory=daemon", []),
    ],
)
def test_requirements(settings: str, expected: list[str]) -> None:
    parsed = parse_unit([f"[Service]\n{settings}"], unit="daemon@3.service", host="node1")
    assert start_requirements(ServiceStartConfig(parsed, environment={})) == expected
