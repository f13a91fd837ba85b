"""The Docker subsystem's interface to the rest of the application."""

import subprocess
from dataclasses import replace
from itertools import chain
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from nasclustergui.cluster import verdict
from nasclustergui.console.object_health import UNASSESSED
from nasclustergui.core.command import Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.job import Job
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystems.docker import resource_usage
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.health import problems
from nasclustergui.subsystems.docker.impact import impact
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, UpdateStatus
from nasclustergui.subsystems.docker.parse import parse_containers, parse_task, with_tasks
from nasclustergui.subsystems.docker.subsystem import DOCKER
from tests.recorded.docker_troubles import LOST, NO_NODE, TROUBLES, all_unreachable, healthy, with_engine, with_member
from tests.recorded.states import having
from tests.support import cluster_scenes
from tests.support.docker_states import (
    PROFILE,
    busy,
    container,
    member,
    no_docker,
    no_quorum,
    no_swarm,
    service,
    task,
    with_service_changes,
)
from tests.support.platforms import needs_linux

WARN = Severity.WARN
CRITICAL = Severity.CRITICAL
INFO = Severity.INFO
BUSY = Severity.BUSY
OK = Severity.OK
EXPECTED_PROBLEMS = {
    "a global service runs nowhere": (WARN, "Global service gpu is not running on any node", "docker.service:gpu"),
    "the majority of managers is lost": (
        CRITICAL,
        "The swarm has lost quorum: 1 of 3",
        "docker.force_new_cluster:node1",
    ),
    "the majority of managers is lost, and nobody leads": (
        CRITICAL,
        "The swarm has lost",
        "docker.force_new_cluster:node1",
    ),
    "no manager answers": (CRITICAL, "No Swarm manager is responding", "docker.read"),
    "managers choose a leader": (BUSY, "The swarm currently has no leader", "docker.read"),
    "a Swarm depends on one manager": (INFO, "The swarm cannot tolerate a manager failure", "docker.promote:node2"),
    "a manager is lost": (WARN, "Swarm node node3 is unreachable", "docker.member:node3"),
    "a worker is lost": (WARN, "Swarm node node4 is unreachable", "docker.member:node4"),
    "a member is drained": (INFO, "Swarm node node4 is drained", "docker.activate:node4"),
    "a member is paused": (INFO, "Swarm node node4 is paused", "docker.activate:node4"),
    "Docker hangs": (WARN, "The state of Docker on node4 cannot be read", "docker.read"),
    "a Swarm is locked": (WARN, "The swarm is locked on node3", "docker.unlock:node3"),
    "most managers are locked": (CRITICAL, "The swarm cannot be changed while its managers", "docker.unlock"),
    "managers run without a leader": (CRITICAL, "The swarm has no leader, although 3 of 3", "docker.read"),
    "a job failed": (CRITICAL, "Job report has not completed", "docker.logs:report"),
    "a Swarm has an error": (WARN, "Swarm mode has failed on node3", "terminal.open:node3"),
    "a manager is in another Swarm": (WARN, "node3 is a manager of another swarm", "docker.join:node3"),
    "a container starts again and again": (WARN, "Container db on node1", "docker.container:node1/db"),
    "a container is not healthy": (WARN, "Container db on node1", "docker.container:node1/db"),
    "a service does not run": (CRITICAL, "Service web is down", "docker.logs:web"),
    "a service is in a crash loop": (CRITICAL, "Service web is in a crash loop", "docker.logs:web"),
    "a service starts": (BUSY, "Service web is starting: 0 of 1 tasks running", "docker.service:web"),
    "a task finds no place": (WARN, "Service web: 3 of 4 tasks running", "docker.service:web"),
    "an image is missing": (WARN, "Service web: 3 of 4 tasks running", "docker.service:web"),
    "an update is stuck": (WARN, "The update of service web is stuck", "docker.service:web"),
    "a container started before its data were mounted": (
        WARN,
        "Container db on node1 cannot see its data in /mnt/data",
        "terminal.open:node1",
    ),
    "an update stopped": (WARN, "The update of service web is paused", "docker.rollback:web"),
}


@pytest.mark.parametrize("what", TROUBLES)
def test_each_problem_has_title_advice_and_action(what: str) -> None:
    severity, title, action = EXPECTED_PROBLEMS[what]
    found = DOCKER.problems(TROUBLES[what], ())
    problem = found[0]
    assert problem.title.startswith(title)
    assert (problem.severity, problem.action and problem.action.command) == (severity, action)
    assert problem.text or problem.advice
    assert len(found) == 1 or what.startswith(
        ("the majority of managers is lost", "no manager answers", "most managers")
    )


def test_healthy_or_absent_swarm_has_no_problems() -> None:
    assert DOCKER.problems(healthy(), ()) == ()
    assert DOCKER.problems(no_swarm(), ()) == ()
    assert DOCKER.health_summary(healthy()) == "1 service running"
    assert DOCKER.version(healthy()) == "Docker 20.10.24"


def test_subsystem_is_invisible_without_docker(capsys: pytest.CaptureFixture[str]) -> None:
    without = no_docker()
    unread = replace(without, engines=(*without.engines[1:], DockerEngine("node1", "no route", docker_missing=True)))
    for state in (without, unread, DockerState()):
        assert DOCKER.problems(state, ()) == ()
        assert [
            *DOCKER.node_components(state, PROFILE),
            *DOCKER.topology_rows(state, FailureScenario()),
            *DOCKER.overview_tiles(state, None),
        ] == []
        assert DOCKER.incomplete_nodes(state, PROFILE) == DOCKER.settings(state) == {}
        assert (DOCKER.health_summary(state), DOCKER.version(state), DOCKER.stale_parts_text(state)) == ("", "", "")
        assert DOCKER.setup_suggestion(state, ()) is None
        assert DOCKER.outage_text(state, NodeState("node1", "", connection_state=LinkState.LOST), ("node1",)) == ""
        assert DOCKER.status_json(state) == {"docker": None}
        DOCKER.print_status_tables(state, None, UNASSESSED)
    DOCKER.print_status_tables(None, NasError("no node answers"), UNASSESSED)
    assert capsys.readouterr().out == ""


def test_lost_manager_warns_of_next_failure() -> None:
    (problem,) = DOCKER.problems(TROUBLES["a manager is lost"], ())
    assert "If one more manager fails, the swarm loses quorum." in problem.text
    assert problem.hidden_by_outage_of == "node3"
    five = replace(TROUBLES["a manager is lost"], manager_count=5, reachable_manager_count=4)
    assert "one more" not in DOCKER.problems(five, ())[0].text


def test_lost_quorum_is_listed_before_problems_it_blocks() -> None:
    whole = having(cluster_scenes.healthy(), docker=with_service_changes(no_quorum(), "encode", updated_at=0.0))
    assert [problem.title[:22] for problem in verdict.find_problems(whole)][:2] == [
        "The swarm has lost quo",
        "Service encode is down",
    ]


def test_new_failing_service_is_less_urgent_than_outage() -> None:
    missing = task(1, 2, "rejected", error="No such image: web:2")
    new = healthy(service("web", missing, desired_tasks=1))
    served = TROUBLES["a service does not run"]
    assert [problem.severity for problem in DOCKER.problems(new, ())] == [WARN]
    assert [problem.severity for problem in DOCKER.problems(with_service_changes(new, "web", updated_at=0.0), ())] == [
        CRITICAL
    ]
    (outage,) = DOCKER.problems(served, ())
    explained = DOCKER.problems(with_member(4, served, status="down"), ())[0]
    # an unreachable node has urgency 1
    assert (outage.urgency, explained.severity, explained.urgency) == (2, CRITICAL, 0)


def test_port_on_one_address_is_shown_with_that_address() -> None:
    ports = [{"IP": ip, "PrivatePort": 80, "PublicPort": 8080, "Type": "tcp"} for ip in ("127.0.0.1", "0.0.0.0", "::")]
    raw = {"Id": "c", "Image": "web:1", "State": "running", "Ports": [*ports, {"PrivatePort": 81, "Type": "tcp"}]}
    assert parse_containers([raw])[0].ports == ("8080→80/tcp", "127.0.0.1:8080→80/tcp")


def test_volume_removal_is_retried_until_tasks_have_stopped(monkeypatch: pytest.MonkeyPatch) -> None:
    answers = [Result(1, "", "Error: remove db: volume is in use - [c1]"), Result(0, "db")]
    slept: list[float] = []
    node = SimpleNamespace(run=lambda _command, _job: answers.pop(0))
    manager = DockerManager(cast(Any, SimpleNamespace(nodes={"node1": node}, profile=PROFILE, playback=None)))
    monkeypatch.setattr(Job, "sleep", lambda _job, seconds: slept.append(seconds))
    assert manager.run("node1", docker("volume", "rm", "db"), Job("remove")).stdout == "db"
    assert len(slept) == 1


def test_drained_node_may_be_down() -> None:
    """That is the purpose of draining, unless the swarm needs the node for quorum."""
    (problem,) = DOCKER.problems(with_member(4, status="down", availability="drain"), ())
    assert problem.severity is INFO
    (problem,) = DOCKER.problems(replace(with_member(3, **LOST, availability="drain"), reachable_manager_count=2), ())
    assert problem.severity is WARN


def test_lost_node_problem_describes_its_tasks() -> None:
    web = service("web", task(1, 1), task(2, 4), desired_tasks=2)
    lost = with_member(4, healthy(web), status="down")
    assert "1 task is waiting to be rescheduled" in DOCKER.problems(lost, ())[-1].text
    moved = with_member(4, healthy(service("web", task(1, 1), task(2, 2), desired_tasks=2)), status="down")
    assert DOCKER.problems(moved, ())[0].text == "The node's tasks are running on other nodes."
    stuck = service("web", task(1, 1), task(2, 0, "pending", error=NO_NODE), task(2, 4, "shutdown"), desired_tasks=2)
    gone, few = DOCKER.problems(with_member(4, healthy(stuck), status="down"), ())
    assert (few.hidden_by_outage_of, few.title) == ("node4", "Service web: 1 of 2 tasks running")
    assert gone.text == "Services with missing tasks: web."


def test_old_failure_of_recovered_task_is_not_reported() -> None:
    web = service("web", task(1, 1), task(1, 2, "failed", error="old"), task(2, 0, "pending", 5), desired_tasks=2)
    assert [problem.severity for problem in DOCKER.problems(healthy(web), ())] == [BUSY]
    moved = task(1, 2, "preparing", 5), task(1, 1, "shutdown", 5), task(1, 2, "failed", error="old")
    (problem,) = DOCKER.problems(healthy(service("web", *moved, desired_tasks=1)), ())
    assert problem.text == "Affected: node2."


def test_abandoned_task_has_no_scheduling_error() -> None:
    """Docker keeps such a task for a minute after its service was rolled back."""
    raw = {"ID": "t1", "DesiredState": "running", "Status": {"State": "pending", "Err": NO_NODE}}
    assert [parse_task(raw | {"DesiredState": wanted}).error for wanted in ("running", "shutdown")] == [NO_NODE, ""]


def test_paused_update_is_complete_once_all_tasks_are_current() -> None:
    """Docker reports it as paused forever, even after the cause was fixed."""
    web = replace(service("web", desired_tasks=2), update_status=UpdateStatus("paused"), spec_hash=2)
    old, new = (tuple(replace(task(slot, slot), spec_hash=made) for slot in (1, 2)) for made in (1, 2))
    assert with_tasks(web, new).update_status.state == "completed"
    assert (
        with_tasks(web, (new[0], old[1])).update_status.state
        == with_tasks(web, new[:1]).update_status.state
        == "paused"
    )


def test_completed_job_is_missing_no_tasks() -> None:
    job = service("report", task(1, 1, "complete"), desired_tasks=1, mode="replicated-job")
    assert DOCKER.problems(healthy(job), ()) == ()


def test_events_between_two_readings() -> None:
    web = service("web", task(1, 1), task(2, 4), desired_tasks=2)
    before = healthy(web)
    lost = with_member(4, healthy(web), status="down")
    moved = with_service_changes(lost, "web", tasks=(task(1, 1), task(2, 3, "preparing"), task(2, 4, "shutdown")))

    def told(was: DockerState, now: DockerState) -> list[tuple[Severity, str]]:
        return [(event.severity, event.title) for event in DOCKER.events(was, now)]

    assert told(before, moved) == [
        (WARN, "Lost contact with Docker on node4"),
        (INFO, "1 task of web moved to node3"),
    ]
    failed = with_service_changes(
        lost, "web", tasks=(task(1, 1), replace(task(2, 3, "rejected"), error="No such image: web:9"))
    )
    assert told(lost, failed) == []  # it is retried on one node after another, every few seconds
    assert told(moved, replace(moved, members=before.members)) == [(OK, "Reconnected to Docker on node4")]
    more = with_service_changes(before, "web", spec=web.spec.with_setting("replicas", "3"))
    assert told(before, more) == [(INFO, "web: 2 → 3 replicas")]
    image = with_service_changes(
        before, "web", spec=web.spec.with_setting("image", "web:2"), update_status=UpdateStatus("completed")
    )
    assert told(before, image) == [(INFO, "Service web was changed"), (OK, "Service web was updated")]
    assert "web:2" in DOCKER.events(before, image)[0].text
    new_leader = with_member(2, with_member(1, before, is_leader=False), is_leader=True, availability="drain")
    assert told(before, new_leader) == [
        (INFO, "node2 is now the Swarm leader"),
        (INFO, "Swarm node node2 was set to drain"),
    ]
    assert told(before, replace(before, members=before.members[:3], services=())) == [
        (INFO, "node4 left the swarm"),
        (INFO, "Service agent was removed"),
        (INFO, "Service web was removed"),
    ]
    assert told(before, before) == told(before, replace(all_unreachable(), services=before.services)) == []


def test_node_components_and_topology_rows() -> None:
    rows = {part.node: part for part in DOCKER.node_components(busy(), PROFILE)}
    assert rows["node1"].row_status[:2] == ("ok", "Leader")
    assert rows["node1"].outage_affects_users
    assert rows["node1"].removal_blocker
    lost = {part.node: part for part in DOCKER.node_components(TROUBLES["a worker is lost"], PROFILE)}
    assert (lost["node4"].status_text, lost["node4"].outage_affects_users) == ("Docker unreachable", False)
    (swarm,) = DOCKER.topology_rows(busy(), FailureScenario())
    roles = [(member.node, member.label) for member in swarm.members]
    assert roles[:3] == [("node1", "leader"), ("node2", "manager"), ("node3", "manager")]
    assert [part.removal_blocker for part in DOCKER.node_components(no_swarm(), PROFILE)] == [""] * 4


def test_nodes_outside_swarm_and_first_step_suggestion() -> None:
    outside = with_engine(4, local_node_state="inactive", swarm_node_id="")
    outside = replace(outside, members=outside.members[:3])
    assert DOCKER.incomplete_nodes(outside, PROFILE) == {"node4": "not in the swarm"}
    assert DOCKER.incomplete_nodes(no_swarm(), PROFILE) == {}
    assert DOCKER.setup_suggestion(no_swarm(), ()) is None  # users who already run containers need no suggestion
    bare = replace(no_swarm(), engines=tuple(replace(each, containers=()) for each in no_swarm().engines))
    step = DOCKER.setup_suggestion(bare, ())
    assert step is not None
    assert step[2].command == "docker.init"


def test_effect_of_unreachable_node_is_described() -> None:
    state = with_engine(4, container("db"))
    state = replace(state, services=(service("web", task(1, 4)),), swarm_read_at=1000.0)
    node = NodeState("node4", "", connection_state=LinkState.LOST, last_seen_at=990.0)
    text = DOCKER.outage_text(state, node, ("node4",))
    assert text == "1 task is waiting to be rescheduled. Standalone containers on this node: db."
    assert not DOCKER.is_serving(state, node)
    assert DOCKER.is_serving(state, replace(node, last_seen_at=900.0))
    two = DOCKER.outage_text(healthy(), NodeState("node1", ""), ("node1", "node2"))
    assert "has no quorum without this node" in two
    assert "has no quorum" not in DOCKER.outage_text(healthy(), NodeState("node1", ""), ("node1",))
    assert DOCKER.online_nodes(TROUBLES["a worker is lost"]) == {"node1", "node2", "node3"}


def test_tile_shows_worst_problem_and_staleness() -> None:
    (tile,) = DOCKER.overview_tiles(busy(), None)
    assert (tile.value, tile.unit, tile.tooltip_detail, tile.display_state) == (
        "3",
        "of 5 healthy",
        "Service shop_worker: 1 of 2 tasks running",
        "warn",
    )
    assert DOCKER.overview_tiles(healthy(), None)[0].tooltip_detail == "all tasks running"
    assert DOCKER.overview_tiles(replace(healthy(), queried_manager=""), None)[0].stale
    assert DOCKER.stale_parts_text(replace(healthy(), queried_manager="")).startswith("Swarm data as of")


def test_settings_are_compared_without_secrets() -> None:
    web = service("web", task(1, 1), env=("API_PASSWORD=hunter2", "MODE=live"))
    found = DOCKER.settings(healthy(web))
    assert "hunter2" not in str(found)
    assert "MODE=live" in found["web: Environment"]
    assert found["node4: availability"] == "active"


def test_status_data_has_counts_and_no_secrets(capsys: pytest.CaptureFixture[str]) -> None:
    found = DOCKER.status_json(busy())["docker"]
    assert (found["quorum"], found["managers"]) == (True, 3)
    assert found["services"][0]["running"] == 3
    assert "MODE=live" not in str(found)
    assert DOCKER.status_json(no_quorum())["docker"]["quorum"] is False
    DOCKER.print_status_tables(busy(), None, UNASSESSED)
    assert "shop_worker" in capsys.readouterr().out
    assert member(1).name == found["nodes"][0]["name"]


CONTAINER_ID = "a1" * 32
CGROUP_FILES = {  # cgroup v2 and v1, with systemd's and Docker's own naming
    "unified": {
        f"system.slice/docker-{CONTAINER_ID}.scope/cpu.stat": "usage_usec 2500000\nuser_usec 1",
        f"system.slice/docker-{CONTAINER_ID}.scope/memory.current": "5368709120",
        f"system.slice/docker-{CONTAINER_ID}.scope/memory.stat": "anon 5\ninactive_file 1048576",
        "system.slice/cron.service/cpu.stat": "usage_usec 1",
    },
    "one for each": {
        f"cpuacct/docker/{CONTAINER_ID}/cpuacct.usage": "2500000000",
        f"cpuacct/docker/{CONTAINER_ID}/init.scope/cpuacct.usage": "1",
        f"memory/docker/{CONTAINER_ID}/memory.usage_in_bytes": "5368709120",
        f"memory/docker/{CONTAINER_ID}/memory.stat": "inactive_file 1\ntotal_inactive_file 1048576",
    },
}


@needs_linux("the tools of a node")
@pytest.mark.parametrize("version", CGROUP_FILES)
def test_usage_is_read_from_control_groups(version: str, tmp_path: Path) -> None:
    for name, text in CGROUP_FILES[version].items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(f"{text}\n")
    words = (*resource_usage.usage_query().command.argv, str(tmp_path))
    output = subprocess.run(words, capture_output=True, text=True, check=True).stdout
    ((name, use),) = resource_usage.usage_query().parse(Result(0, f"noise\n{output}")).items()
    assert (name, use.cpu_time, use.memory_mib) == (CONTAINER_ID, 2.5, 5119)


def test_container_usage_is_charted() -> None:
    names = {"web.2.x1": "web", "log.n7.x2": "log", "db": ""}
    some = tuple(replace(container(name), id=name, service=service) for name, service in names.items())
    first = {name: resource_usage.UsageSample(100.0, 5.0, 64) for name in names}
    now = first | {"web.2.x1": resource_usage.UsageSample(110.0, 20.0, 128)}
    told = resource_usage.with_usage(some, now, first)
    assert [(each.cpu, each.memory) for each in told] == [(150, 128 << 20), (None, 64 << 20), (None, 64 << 20)]
    state = replace(healthy(), engines=(DockerEngine("node1", containers=told), DockerEngine("node2", "hangs")))
    charts = {chart.id: chart.values_of for chart in chain(*DOCKER.charts().values())}
    assert charts["docker.cpu"](state) == {"web.2": 150}
    assert charts["docker.memory"](state) == {"web.2": 128, "log (node1)": 64, "db (node1)": 64}


@pytest.mark.parametrize(
    ("error", "command"),
    [("Docker is not running on node2.", "systemctl start docker"), ("Timed out.", "systemctl restart docker")],
)
def test_stopped_docker_is_started_and_hung_docker_is_restarted(error: str, command: str) -> None:
    (problem,) = (problem for problem in problems(with_engine(2, error=error)) if error in problem.text)
    assert problem.advice[0].endswith(command)


@pytest.mark.parametrize(("read_at", "text"), [(0.0, "No manager has reported"), (100.0, "Last read at")])
def test_unknown_swarm_has_a_read_time_only_if_it_was_read(read_at: float, text: str) -> None:
    state = replace(healthy(), queried_manager="", has_quorum=False, swarm_read_at=read_at)
    effect = next(impact(state, FailureScenario(frozenset({"node1"}))))
    assert effect.title == "It is unknown what the swarm is running"
    assert effect.text.startswith(text)


def test_service_without_tasks_is_not_counted_as_running() -> None:
    (running,) = healthy().services
    state = replace(healthy(), services=(running, replace(running, tasks=())))
    assert DOCKER.health_summary(state) == "1 service running"
