"""Shares that were open and have been closed outside the application."""

from dataclasses import replace

import pytest

from nasclustergui.local.reached_services import ReachedServices
from nasclustergui.subsystems.share.config.host_rules import admits_address
from nasclustergui.subsystems.share.config.parameters import edited_parameters, share_spec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.smb.restrictions import find_new_restrictions
from tests.support.shares import share

ADDRESS = "10.20.0.7"
TEAM = share("team")
SETTINGS = ("available = no", "read only = yes", f"hosts deny = {ADDRESS}", "hosts allow = 10.30.")
HOST_RULES = [  # The results are those of `testparm smb.conf HOST ADDRESS`.
    ("", "", True),
    ("10.20.0.0/24", "", True),
    ("10.20.0.0/255.255.255.0", "ALL", True),
    ("10.20.", "", True),
    ("10.2.", "", False),
    ("10.20.0.70", "", False),
    ("10.20.*", "", True),
    ("10.20. EXCEPT 10.20.0.7", "", False),
    ("10.30.", "10.40.", True),
    ("10.30.", "all", False),
    ("", "ALL EXCEPT 10.20.", True),
    ("", "10.0.0.0/8", False),
    ("fd00::/64", "", False),
]


def with_setting(setting: str) -> SmbShare:
    name, value = setting.split(" = ")
    return replace(TEAM, parameters={**TEAM.parameters, name: value})


def reported(*shares: SmbShare, address: str = ADDRESS) -> list[str]:
    """Read the shares in a new process, and return the settings that it reports."""
    return [found.setting for found in find_new_restrictions(shares, ReachedServices("office"), address)]


@pytest.mark.parametrize(("allow", "deny", "expected"), HOST_RULES)
def test_host_rules(allow: str, deny: str, expected: bool) -> None:
    assert admits_address(allow.split(), deny.split(), ADDRESS) is expected


@pytest.mark.parametrize("entry", ["laptop", ".example.org", "@office", "LOCAL"])
def test_host_names_are_not_judged(entry: str) -> None:
    assert admits_address([entry], [], ADDRESS) is None


@pytest.mark.parametrize("setting", SETTINGS)
def test_restriction_is_reported_until_it_is_lifted_or_accepted(setting: str) -> None:
    assert reported(with_setting(setting)) == []
    assert reported(TEAM) == []
    assert reported(with_setting(setting)) == [setting]
    assert reported(with_setting(setting)) == [setting]
    assert reported(TEAM) == []
    ReachedServices("office").forget()
    assert reported(with_setting(setting)) == []


@pytest.mark.parametrize("change", [{"read_only": True}, {"networks": ("10.30.0.0/24",)}])
def test_restriction_that_a_plan_has_set_is_not_reported(change: dict) -> None:
    reported(TEAM)
    edited = replace(TEAM, parameters=edited_parameters(TEAM, replace(share_spec(TEAM), **change)))
    assert reported(edited) == []
    assert edited_parameters(edited, share_spec(TEAM)) == TEAM.parameters


def test_deleted_share_is_forgotten() -> None:
    reported(TEAM)
    reported()
    assert reported(share("team", read_only=True)) == []


def test_workstation_may_move_to_a_network_that_is_not_allowed() -> None:
    restricted = with_setting("hosts allow = 10.20.")
    assert reported(restricted) == []
    assert reported(restricted, address="192.0.2.9") == []
