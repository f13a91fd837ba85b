"""Every member can announce the cluster, and one that cannot is reported."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.share.announcements.health import announcement_problems
from nasclustergui.subsystems.share.model.nodes import AnnouncerFault
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.config import parse_announcer_fault
from nasclustergui.subsystems.share.server.plans import requires_signing
from nasclustergui.subsystems.share.setup.membership import join_steps, leave_steps
from tests.plans.smb_setup import TWO_MEMBERS
from tests.support.shares import ANNOUNCED, NODES, OFFICE, with_nodes


@pytest.mark.parametrize(
    ("unit_states", "address", "is_reported"),
    [
        ("active active active", "10.20.0.201", False),
        ("active failed active", "10.20.0.201", True),
        ("active failed inactive", "10.20.0.202", False),
        ("inactive inactive inactive", "10.20.0.202", True),
        ("", "10.20.0.202", True),
    ],
)
def test_node_that_cannot_announce_is_reported(unit_states: str, address: str, is_reported: bool) -> None:
    fault = parse_announcer_fault(unit_states.split())
    state = with_nodes(ANNOUNCED, "node1", announcer_fault=fault, addresses=(address,))
    assert bool(list(announcement_problems(state))) is is_reported


def test_service_is_not_needed_after_announcements_are_turned_off() -> None:
    assert not list(announcement_problems(with_nodes(OFFICE, "node1", announcer_fault=AnnouncerFault.STOPPED)))


@pytest.mark.parametrize(("state", "is_announced"), [(ANNOUNCED, True), (OFFICE, False)])
def test_service_follows_the_membership(state: ShareState, is_announced: bool) -> None:
    facts = replace(TWO_MEMBERS, share_state=state)
    joining = [(step.node, step.title) for step in join_steps(facts, "node3").steps]
    leaving = [(step.node, step.title) for step in leave_steps(facts, "node2").steps]
    assert (("node3", "Start and enable nascluster-announce") in joining) is is_announced
    assert (("node2", "Stop announcing the cluster") in leaving) is is_announced


def test_unreadable_configuration_does_not_count_as_optional_signing() -> None:
    state = with_nodes(OFFICE, *NODES, global_parameters={"server signing": "required"})
    assert requires_signing(with_nodes(state, "node3", global_parameters={}, config_error="timed out"))
