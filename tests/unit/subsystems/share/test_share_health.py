"""Problems, failure impact, events and discovery of SMB shares."""

from dataclasses import replace
from itertools import permutations

import pytest

from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.profile import ServiceProfile
from nasclustergui.machines.daemons.coverage import DaemonInventory
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.subsystems.share import discovery
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag, CtdbMember
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.support.shares import (
    CTDB,
    NODES,
    OFFICE,
    PROFILE,
    STANDALONE,
    TROUBLES,
    UNHEALTHY,
    share,
    with_ctdb,
    with_flag,
)


def harm(state: ShareState, *nodes: str) -> Harm:
    return max((effect.harm for effect in SHARE.impact(state, FailureScenario(frozenset(nodes)))), default=Harm.NONE)


def test_healthy_cluster_has_no_problems() -> None:
    assert SHARE.problems(OFFICE) == ()
    assert not any(row.needs_attention for row in SHARE.topology_rows(OFFICE, FailureScenario()))


@pytest.mark.parametrize("title", TROUBLES)
def test_fault_is_the_first_problem(title: str) -> None:
    assert SHARE.problems(TROUBLES[title])[0].title == title


@pytest.mark.parametrize("title", TROUBLES)
def test_losing_more_nodes_is_never_milder(title: str) -> None:
    for order in permutations(NODES):
        harms = [harm(TROUBLES[title], *order[:count]) for count in range(4)]
        assert harms == sorted(harms)


def test_standalone_servers_may_share_separate_or_read_only_directories() -> None:
    shares = (share("a", read_only=True), replace(share("b"), nodes=("node1",)), replace(share("bc"), nodes=("node2",)))
    assert SHARE.problems(replace(STANDALONE, shares=shares)) == ()


def test_only_the_last_serving_node_must_not_reboot() -> None:
    state = with_flag(CtdbFlag.DISABLED, "node2", "node3")
    assert [harm(state, node) for node in NODES] == [Harm.OUTAGE, Harm.DEGRADED, Harm.NONE]
    assert list(SHARE.critical_node_sets(state, 2)) == [{"node1"}]
    assert {row.state for row in SHARE.topology_rows(state, FailureScenario(frozenset({"node1"})))} == {"critical"}


def test_nodes_own_share_does_not_rule_out_its_reboot() -> None:
    own = SmbShare("scans", {"path": "/srv/scans"}, nodes=("node1",), in_registry=False)
    assert harm(replace(OFFICE, shares=(own,)), "node1") is Harm.DEGRADED


def test_no_reboot_between_two_failed_recoveries() -> None:
    state = with_ctdb(members=with_flag(CtdbFlag.UNKNOWN, "node2", "node3").ctdb.members, addresses=())
    assert harm(state, "node3") is Harm.UNKNOWN


def test_events() -> None:
    later = replace(UNHEALTHY, shares=(OFFICE.shares[0], share("sales"), share("new")))
    assert [event.title for event in SHARE.events(OFFICE, later)] == [
        "node1 took over 10.20.0.203",
        "SMB share sales was changed",
        "SMB share new was created",
        "SMB share team was deleted",
    ]


def test_unlisted_ctdb_blocks_a_reboot_but_plain_samba_does_not() -> None:
    smbd = Daemon("samba", "smbd")
    scans = {
        "node1": NodeDaemons((smbd, Daemon("ctdb", "ctdbd"))),
        "node2": NodeDaemons((smbd,)),
        "node3": NodeDaemons((replace(smbd, in_container=True),)),
    }
    inventory = DaemonInventory(replace(PROFILE, share=ServiceProfile()), scans)
    assert {gap.key: gap.blocks_reboot_of for gap in discovery.find_gaps(None, inventory)} == {
        "ctdb/node1": {"node1"},
        "samba/node2": set(),
    }
    assert discovery.extend_profile(inventory, {}).profile.share.nodes == ("node1", "node2")


def test_member_outside_the_profile_is_a_gap() -> None:
    state = with_ctdb(members=(*CTDB.members, CtdbMember(3, "10.9.0.4", node="10.9.0.4")))
    inventory = DaemonInventory(PROFILE, {node.name: NodeDaemons() for node in PROFILE.nodes})
    assert [gap.key for gap in discovery.find_gaps(state, inventory)] == ["ctdb-member/10.9.0.4"]
