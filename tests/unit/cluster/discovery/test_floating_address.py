"""Which login addresses may be floating addresss."""

import pytest

from nasclustergui.cluster.discovery.floating_address import find_primary_address

INTERFACES = (
    "2: eth0    inet 10.1.0.1/24 brd 10.1.0.255 scope global eth0",
    "2: eth0    inet 10.1.0.200/24 scope global secondary eth0",
    "2: eth0    inet 10.1.0.201/32 scope global eth0",
    "2: eth0    inet6 fd00::200/128 scope global nodad deprecated",
    "2: eth0    inet6 fd00::7/128 scope global dynamic noprefixroute",
    "3: eth1    inet 10.2.0.1/32 scope global eth1",
)


@pytest.mark.parametrize(
    ("login", "primary"),
    [
        ("10.1.0.200", "10.1.0.1"),
        ("10.1.0.201", "10.1.0.1"),
        ("fd00::200", "fd00::7"),
        ("10.1.0.1", ""),
        ("fd00::7", ""),
        ("10.2.0.1", ""),
        ("127.0.0.1", ""),
        ("", ""),
    ],
)
def test_only_an_added_address_has_a_primary_one(login: str, primary: str) -> None:
    assert find_primary_address(login, INTERFACES) == primary
