"""The options of added servers, and the problems of load balancers that follow a service."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.subsystems.balancer.following.health import service_follower_problems
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites, FollowerStatus
from nasclustergui.subsystems.balancer.following.plans import plan_follow_service
from nasclustergui.subsystems.balancer.following.read import parse_followers
from nasclustergui.subsystems.balancer.following.server_template import added_server_options
from nasclustergui.subsystems.balancer.plans import plan_delete
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from tests.support.service_scenes import CONFIG, FOLLOWER, after_store_switch, balancer_state


@pytest.mark.parametrize(
    ("lines", "options"),
    [
        ("", "check"),
        (
            "default-server inter 1s init-addr none\nserver a 10.0.0.1:80 ssl verify none id 4",
            "inter 1s ssl verify none",
        ),
        ("server a 10.0.0.1:80 cookie a check", "cookie %NAME% check"),
        ("server a 10.0.0.1:80\nserver b 10.0.0.2:80 backup", "backup"),
        ("server a 10.0.0.1:80\nserver b 10.0.0.2:80\nserver c 10.0.0.3:80 backup", ""),
        ("server a 10.0.0.1:80 agent-send 'a b;c'", r"agent-send a\ b\;c"),
    ],
)
def test_added_servers_resemble_those_in_the_file(lines, options):
    assert added_server_options(f"listen web\nbind :80\n{lines}\n".encode(), "web") == options


@pytest.mark.parametrize("status", list(FollowerStatus))
def test_every_status_but_ok_is_a_problem(status):
    problems = list(service_follower_problems(balancer_state(replace(FOLLOWER, status=status))))
    assert bool(problems) == (status is not FollowerStatus.OK)


def test_a_node_without_the_follower_is_a_problem():
    state = balancer_state(FOLLOWER)
    new_host = replace(state.hosts[0], node="node2", service_followers=())
    (problem,) = service_follower_problems(replace(state, hosts=(*state.hosts, new_host)))
    assert (problem.title[-8:], problem.text) == ("on node2", "The backend sync agent is not installed.")


def test_changed_server_options_are_a_problem():
    (problem,) = service_follower_problems(balancer_state(FOLLOWER, config=CONFIG.replace(b"check", b"check ssl")))
    assert "still get the old ones" in problem.text


@pytest.mark.parametrize("settings", ['{"service": "site", "store": "etcd"}', "{", ""])
def test_a_follower_without_a_recent_report_is_stopped(settings):
    assert parse_followers("node1", f"web\t{settings}\t")[0].status is FollowerStatus.STOPPED


def test_a_following_load_balancer_cannot_be_deleted():
    with pytest.raises(InvalidInput, match="Stop following"):
        plan_delete(balancer_state(FOLLOWER), "web", "lab")


@pytest.mark.parametrize(
    ("service", "prerequisites", "cause"),
    [
        ("../kv", FollowerPrerequisites(), "The name must"),
        ("site", FollowerPrerequisites(nodes_without_consul_login=("node1",)), "no credentials for Consul on node1"),
    ],
)
def test_refusals_name_their_cause(service, prerequisites, cause):
    with pytest.raises(InvalidInput, match=cause):
        plan_follow_service(balancer_state(), prerequisites, "web", service, StoreKind.CONSUL, "lab")


def test_a_follower_left_behind_by_a_store_switch_is_a_problem_until_it_is_set_up_again():
    (problem,) = service_follower_problems(after_store_switch())
    assert problem.action.command == "balancer.follow:web"
    deliberate = replace(FOLLOWER, settings=replace(FOLLOWER.settings, cluster_store=StoreKind.CONSUL))
    assert not list(service_follower_problems(replace(balancer_state(deliberate), cluster_store=StoreKind.CONSUL)))


def test_following_does_not_ask_to_confirm_a_configuration():
    plan = plan_follow_service(balancer_state(), FollowerPrerequisites(), "web", "site", StoreKind.ETCD, "lab")
    assert BALANCER.next_action(plan) is None
