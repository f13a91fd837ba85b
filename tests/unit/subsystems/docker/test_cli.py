"""`docker …`: the output and the plans that run. Commands for the nodes are only recorded."""

import io
import json
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.console import plan_command
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Environment
from nasclustergui.execution.executor import Executor
from nasclustergui.local.audit import AuditEntry
from nasclustergui.subsystems.docker import cli
from nasclustergui.subsystems.docker.logs import ContainerLogLine, ContainerLogQuery
from nasclustergui.subsystems.docker.model import DockerObject, DockerState, ServiceSpec
from tests.support.docker_specs import spec
from tests.support.docker_states import PROFILE, busy, no_quorum, no_swarm
from tests.support.parsers import subsystem_parser

COMPOSE = b"""services:
  web:
    image: web:${TAG}
    container_name: web
    ports: ["8000:80"]
"""


class FakeSession:
    """A fake that serves as session, manager and audit log for the handlers."""

    def __init__(self) -> None:
        self.profile = replace(PROFILE, environment=Environment.LAB)
        self.user = "tester"
        self.nodes = self
        self.state = busy()
        self.ran: list[tuple[str, Command]] = []
        self.executor = Executor({"docker": self}, self, self.profile)  # type: ignore[arg-type]

    def __iter__(self) -> Any:
        return iter(node.name for node in self.profile.nodes)

    def require_manager(self, _service: object) -> FakeSession:
        return self

    def connect_all(self) -> None:
        """Nothing to connect to."""

    def read_once(self, job: Job) -> DockerState:
        return self.state

    def read_container_spec(self, node: str, name: str, job: Job) -> tuple[ServiceSpec, tuple[str, ...]]:
        service_spec = spec(name, "grafana:9", mount="type=bind,source=/srv/data/grafana,target=/data")
        return service_spec, ("Its links are left out.",)

    def read_gluster_mount_points(self, job: Job) -> Mapping[str, tuple[str, ...]]:
        return {"/srv/data": tuple(self)}

    def stream_logs(
        self, wanted: ContainerLogQuery, on_lines: Callable[[Sequence[ContainerLogLine]], None], job: Job
    ) -> None:
        self.wanted = wanted
        on_lines([ContainerLogLine(1.0, "node2", "web.2", "GET /", False)])

    def write(self, entry: AuditEntry) -> None:
        """Discard the entry; the audit log has its own tests."""

    def check_precondition(self, step: Step, job: Job) -> None:
        """Accept every step."""

    wait_for_task = check_precondition

    def verify(self, condition: Postcondition, step: Step, job: Job) -> str:
        """Accept every postcondition; the verifiers have their own tests."""
        return ""

    def run(self, node: str, command: Command, job: Job) -> Result:
        self.ran.append((node, command))
        return Result(0, "")


@pytest.fixture(autouse=True)
def no_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(plan_command, "is_interactive", lambda: False)


@pytest.fixture
def session() -> FakeSession:
    return FakeSession()


def run(session: Any, *words: str) -> Exit:
    options = subsystem_parser(cli.add).parse_args([*" ".join(words[:1]).split(), *words[1:]])
    module, _colon, function = options.handler.partition(":")
    return Exit(getattr(import_module(module), function)(session, options))


CHANGES = {
    "service create api --image api:1 --replicas 2 --publish 9000:80": "docker service create --detach",
    "service set shop_web --image web:2": "--image web:2",
    "service scale shop_web 5": "docker service scale --detach shop_web=5",
    "service rollback media": "docker service rollback --detach media",
    "service restart media": "docker service update --detach --force media",
    "service pull media": "docker service update --detach --with-registry-auth --image registry",
    "service delete media": "docker service rm media",
    "stack delete shop": " shop",
    "node promote node4": "docker node promote m4",
    "node demote node3": "docker node demote m3",
    "node drain node4": "--availability drain m4",
    "node pause node4": "--availability pause m4",
    "node label node1 disk= rack=a": "docker node update --label-rm disk --label-add rack=a m1",
    "node label node1 gpu": "docker node update --label-add gpu= m1",
    "swarm leave node4": "docker swarm leave",
    "swarm rotate-tokens": "docker swarm join-token --rotate",
    "container start node2/backup": "docker start backup",
    "container stop node2/grafana": "docker stop grafana",
    "container restart node2/grafana": "docker restart grafana",
    "container delete node2/backup": "docker rm --force backup",
    "container convert node2/grafana --replicas 2": "docker service create",
    "network create inner": "docker network create",
    "config delete proxy.conf": "docker config rm proxy.conf",
    "volume delete node2/old": "docker volume rm old",
}


@pytest.mark.parametrize("line", CHANGES)
def test_dry_run_shows_command_and_runs_nothing(
    session: FakeSession, capsys: pytest.CaptureFixture[str], line: str
) -> None:
    assert run(session, f"{line} --dry-run --json") is Exit.OK
    steps = json.loads(capsys.readouterr().out)["steps"]
    assert any(CHANGES[line] in step["command"] for step in steps)
    assert session.ran == []


def test_unchanged_tag_suggests_pull(session: FakeSession) -> None:
    with pytest.raises(AlreadyInEffect) as refused:
        run(session, f"service set agent --image {session.state.services_by_name['agent'].spec.image} --yes")
    assert "pull the service's image again" in refused.value.hint


def test_change_runs_on_correct_node(session: FakeSession) -> None:
    assert run(session, "container start node2/backup --yes") is Exit.OK
    assert [(node, str(command)) for node, command in session.ran] == [("node2", "docker start backup")]
    with pytest.raises(AlreadyInEffect):
        run(session, "node activate node4 --yes")
    with pytest.raises(NotFound):
        run(session, "service set nobody --image a:1")


@pytest.mark.parametrize(
    "line",
    [
        "container start backup",
        "container convert backup",
        "container convert node2/nobody",
        "container stop node9/backup",
        "volume delete old",
        "logs --container node9/backup",
        "logs nobody",
        "node label node1 =ssd",
    ],
)
def test_invalid_name_is_rejected(session: FakeSession, line: str) -> None:
    with pytest.raises(InvalidInput):
        run(session, line)


def test_swarm_init_join_and_force_new_cluster(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    session.state = no_swarm()
    assert run(session, "swarm init node1 --dry-run") is Exit.OK
    assert "--advertise-addr 10.20.0.11" in capsys.readouterr().out
    lone = replace(busy(), members=busy().members[:3])
    engines = (*lone.engines[:3], replace(lone.engines[3], local_node_state="inactive", swarm_node_id=""))
    session.state = replace(lone, engines=engines)
    assert run(session, "swarm join node4 --dry-run") is Exit.OK
    assert "node4" in capsys.readouterr().out
    session.state = no_quorum()
    assert run(session, "swarm force-new-cluster node1 --dry-run") is Exit.OK
    assert "--force-new-cluster" in capsys.readouterr().out


def test_lists_print_tables_and_json(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    wanted = {"service": "shop_worker", "node": "node4", "stack": "shop", "container": "node2/grafana"}
    wanted |= {"network": "shop_net", "secret": "shop_key", "config": "proxy.conf", "volume": "node1/shop_cache"}
    for kind, name in wanted.items():
        assert run(session, f"{kind} list") is Exit.OK
        assert name in capsys.readouterr().out
        run(session, f"{kind} list --json")
        assert name in [each["name"] for each in json.loads(capsys.readouterr().out)]
    session.state = no_swarm()
    run(session, "service list")
    assert capsys.readouterr().out == "No entries.\n"


def test_service_show_uses_docker_flag_names(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "service show shop_worker") is Exit.OK
    out = capsys.readouterr().out
    assert "The node does not have image" in out
    assert "--queue a" in out
    run(session, "service show shop_worker --json")
    found = json.loads(capsys.readouterr().out)
    assert found["settings"]["args"] == "--queue a"
    assert found["tasks"][0] == {"slot": 1, "node": "node4", "state": "running", "error": ""} | {
        "since": found["tasks"][0]["since"]
    }


def test_logs(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "logs shop_web --tail 5") is Exit.OK
    assert capsys.readouterr().out == "node2 web.2 | GET /\n"
    assert session.wanted == ContainerLogQuery(("services/shop_web",), tail=5)
    run(session, "logs --container node2/grafana --follow --json")
    assert json.loads(capsys.readouterr().out)["source"] == "web.2"
    assert session.wanted == ContainerLogQuery(("containers/grafana",), "node2", follow=True)
    for line in ("logs", "logs a --container node1/b"):
        with pytest.raises(InvalidInput):
            run(session, line)


def test_stack_diff_and_deploy(session: FakeSession, capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    file = tmp_path / "compose.yml"
    file.write_bytes(COMPOSE)
    assert run(session, "stack diff", str(file), "site", "--json") is Exit.FAILED
    printed = capsys.readouterr()
    assert [(each["service"], each["kind"]) for each in json.loads(printed.out)] == [("site_web", "new")]
    assert "TAG" in printed.err
    assert "Line 4" in printed.err
    assert run(session, "stack diff", str(file), "site", "--var", "TAG=1") is Exit.FAILED
    assert "web:1" in capsys.readouterr().out
    assert run(session, "stack deploy", str(file), "site", "--var", "TAG=1", "--dry-run") is Exit.OK
    assert "docker stack deploy" in capsys.readouterr().out
    with pytest.raises(InvalidInput, match="could not be read"):
        run(session, "stack diff", str(tmp_path / "none.yml"), "site")


def test_secret_is_read_from_stdin_and_never_shown(
    session: FakeSession, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(b"hunter2")))
    assert run(session, "secret create key - --yes --json") is Exit.OK
    printed = capsys.readouterr()
    assert "hunter2" not in printed.out + printed.err
    assert session.ran[0][1].stdin_with_secret() == b"hunter2"


def test_convert_lists_what_cannot_be_carried_over(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    run(session, "container convert node2/grafana --dry-run")
    printed = capsys.readouterr()
    assert "Its links are left out." in printed.err
    assert "node.hostname" not in printed.out  # a directory that all nodes share needs no constraint


def test_volumes_with_same_name_are_told_apart_by_node(
    session: FakeSession, capsys: pytest.CaptureFixture[str]
) -> None:
    there = (
        DockerObject(kind="volume", id="old", name="old", node="node1", driver="local", scope="local"),
        *session.state.objects,
    )
    session.state = replace(session.state, objects=there)
    run(session, "volume delete node1/old --dry-run --json")
    assert json.loads(capsys.readouterr().out)["steps"][0]["node"] == "node1"
