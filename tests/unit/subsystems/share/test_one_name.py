"""The server's name, and the placement of the volumes behind it. `lab/one_name` has the real referrals."""

from dataclasses import replace

import pytest

from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.subsystems.share.failover.desired import failover_needs
from nasclustergui.subsystems.share.failover.referrals import referral_problems
from nasclustergui.subsystems.share.holders.placement import placement_problems
from nasclustergui.subsystems.share.model.failover import AgentPhase
from nasclustergui.subsystems.share.model.move import ShareLocation, ShareMove
from nasclustergui.subsystems.share.model.nfs import VOLUME_PORTS
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.move.holders import departure_steps
from nasclustergui.subsystems.share.move.plans import plan_move_share
from nasclustergui.subsystems.share.move.validation import target_volumes
from nasclustergui.subsystems.share.nfs.config import parse_config
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec
from nasclustergui.subsystems.share.setup.plans import smb_setup_steps
from nasclustergui.subsystems.share.smb.connect import connection_lines
from nasclustergui.subsystems.share.smb.server_name import candidate_names, look_up_server_name, name_route
from tests.plans.smb_setup import TWO_MEMBERS
from tests.support.failover_states import (
    ADDRESS,
    HEALTHY,
    HOLDER,
    IN_DOMAIN,
    PROJECTS,
    REFERRING,
    SECOND_ADDRESS,
    STANDBY,
    named,
    with_agents,
    with_second_volume,
)
from tests.support.share_moves import EXPORT, FACTS, with_exports

GENERAL = ("10.20.0.201", "10.20.0.202")
WITHOUT_REFERRALS = named(with_agents(node3=replace(STANDBY, ignores_referrals=True)))


def test_only_the_spellings_that_may_exist_are_looked_up(name_records: dict[str, tuple[str, ...]]) -> None:
    name_records["nas"] = (ADDRESS,)
    assert look_up_server_name(REFERRING) == {"nas": (ADDRESS,)}
    assert candidate_names(IN_DOMAIN) == ["nas.ad.example.com", "nas"]
    assert candidate_names(named(HEALTHY, **{"nascluster:announce": "yes"})) == ["nas", "nas.local"]


@pytest.mark.parametrize(
    ("state", "found", "name", "remark"),
    [
        (REFERRING, GENERAL, "nas", f"must use {ADDRESS}"),
        (WITHOUT_REFERRALS, (ADDRESS,), "nas", ""),
        (WITHOUT_REFERRALS, GENERAL, "", "not every node refers"),
        (named(HEALTHY), GENERAL, "", "not every node refers"),
        (REFERRING, (), "", "does not find the name nas. To use it, give it an A record for 10.20.0.201, 10.20.0.202"),
        (REFERRING, (ADDRESS, "10.20.0.11"), "", "leads to 10.20.0.210, 10.20.0.11"),
    ],
)
def test_name_is_given_only_where_it_leads_to_the_share(
    state: ShareState, found: tuple[str, ...], name: str, remark: str
) -> None:
    route = name_route(state, PROJECTS, {"nas": found})
    assert route.name == name
    assert remark in route.remark
    assert bool(remark) == bool(route.remark)
    assert rf"\\{ADDRESS}\projects" in dict(connection_lines(PROJECTS, route, ADDRESS)).values()


def test_nothing_is_said_about_a_name_that_was_not_looked_up() -> None:
    route = name_route(REFERRING, PROJECTS, {})
    assert (route.name, route.remark) == ("", "")


def test_share_on_glusterfs_needs_no_referral() -> None:
    route = name_route(WITHOUT_REFERRALS, HEALTHY.require_share("sales"), {"nas": (ADDRESS,)})
    assert (route.name, route.needs_referral) == ("nas", False)


def test_upgrade_restarts_only_a_samba_without_referrals() -> None:
    (need,) = failover_needs(WITHOUT_REFERRALS)
    assert need.node == "node3"
    assert [note.title for note in need.consequences] == ["Samba restarts on each node in turn"]


@pytest.mark.parametrize(("phase", "refused"), [(AgentPhase.SILENT, ["sales"]), (AgentPhase.STANDBY, [])])
def test_referral_that_outlasts_a_move_is_reported_if_nobody_removes_it(phase: AgentPhase, refused: list[str]) -> None:
    state = with_agents(node1=replace(STANDBY, phase=phase, referred_shares=("projects", "sales")))
    assert [problem.title.rpartition(": ")[2] for problem in referral_problems(state)] == refused


def test_export_follows_with_the_port_that_the_plan_names() -> None:
    export = replace(EXPORT, volume="fast", directory="projects", volume_port=VOLUME_PORTS[0])
    state = with_exports(with_second_volume("node3"), export)
    plan = with_steps_of_chained_plans(plan_move_share(state, FACTS, "projects", "second", "lab"))
    last_change = [step for step in plan.steps if step.title == "Update the exports"][-1]
    (moved,) = parse_config("node3", last_change.file_change.new.decode()).exports
    assert moved.volume == "second"
    assert f"the port {moved.port}." in str(plan.consequences)


def test_new_member_announces_only_if_the_others_do() -> None:
    steps = smb_setup_steps(TWO_MEMBERS, SmbClusterSpec(nodes=("node3",), announces_name=True)).steps
    assert steps
    assert not any("nascluster-announce" in step.title for step in steps)


def test_volumes_on_one_node_are_reported_while_another_has_none() -> None:
    assert not list(placement_problems(with_second_volume("node3")))
    (problem,) = placement_problems(with_second_volume("node2"))
    assert (problem.action.id, problem.action.subject) == ("share.failover.move", "second")
    assert not list(placement_problems(with_agents(node2=HOLDER)))


def test_new_volume_visits_the_holder_of_the_old_one() -> None:
    state = with_second_volume("node3")
    assert target_volumes(state, PROJECTS) == ["files", "media", "second"]
    plan = with_steps_of_chained_plans(plan_move_share(state, FACTS, "projects", "second", "lab"))
    steps = [(step.title, step.node) for step in plan.steps]
    expected = [
        ("Prepare the directory second/projects", "node3"),
        ("Check Ceph and flush failover volume second", "node3"),
        ("Move failover volume second to node2", "node2"),
        ("Copy the files", "node2"),
        ("Close the old copy in fast/projects", "node2"),
        ("Move failover volume second to node3", "node3"),
    ]
    assert [step for step in steps if step in expected] == expected
    assert "node2 holds both volumes while the files are copied" in [note.title for note in plan.consequences]


def test_visiting_volume_leaves_for_a_node_without_one() -> None:
    move = ShareMove("projects", ShareLocation("fast", "projects"), ShareLocation("second", "projects"))
    flush, leave = departure_steps(with_second_volume("node2"), move)
    assert flush.node == "node2"
    assert leave.node != "node2"
    assert leave.command.argv[:3] == ("ctdb", "moveip", SECOND_ADDRESS)
