"""`docker …` on a real swarm: its output and exit statuses, and that it never prints a secret."""

import json
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.docker_cli import endpoint_outcomes, problem_titles, wait_for_tasks
from tests.lab.logins import cli
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
LAB = {"nodes": 2, "disks": 0, "etcd": False, "peer": False, "docker": 2, "swarm": True}
COMPOSE = """services:
  web:
    image: web:${TAG}
    secrets: [key]
secrets:
  key:
    file: key.txt
"""


class DockerCli:
    """Runs `docker …` on the lab's workstation."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab

    def __call__(self, line: str, status: Exit = Exit.OK) -> str:
        """Run a command and return its standard output and error."""
        actual_status, out, errors = cli(self._lab, self._lab.profile_path, "docker", *line.split())
        assert actual_status == status, f"{line}: {errors}"
        assert "hunter2" not in out + errors
        return out + errors

    def data(self, line: str) -> Any:
        """Return the command's JSON output."""
        return json.loads(self(f"{line} --json"))


@pytest.fixture
def docker(cluster: Lab) -> DockerCli:
    return DockerCli(cluster)


def test_service_and_node_commands(docker: DockerCli) -> None:
    docker("service create web --image web:1 --replicas 2 --env DB_PASSWORD=hunter2 --update-monitor 1s --yes")
    assert "DB_PASSWORD=***" in docker("service show web")
    assert "No such image: none:1" in docker("service create lost --image none:1 --yes", Exit.FAILED)
    assert {each["name"]: each["running"] for each in docker.data("service list")} == {"web": 2, "lost": 0}
    assert "There is no service “nobody”" in docker("service scale nobody 3 --yes", Exit.INVALID)
    assert "was not confirmed" in docker("service delete lost", Exit.REFUSED)
    docker("node drain node2 --yes")
    assert [(each["availability"], each["tasks"]) for each in docker.data("node list")][1] == ("drain", 0)
    assert "| web 1 serves port 80" in docker("logs web")


def test_stack_commands(docker: DockerCli, tmp_path: Path) -> None:
    file = tmp_path / "compose.yml"
    file.write_text(COMPOSE)
    (tmp_path / "key.txt").write_text("hunter2")
    assert "shop_web" in docker(f"stack diff {file} shop --var TAG=1", Exit.FAILED)
    docker(f"stack deploy {file} shop --var TAG=1 --yes")
    assert docker(f"stack diff {file} shop --var TAG=1") == "There are no differences.\n"
    assert [each["name"] for each in docker.data("secret list")] == ["shop_key"]
    docker("stack delete shop --yes --confirm shop")
    assert docker("stack list") == "No entries.\n"


def test_container_is_addressed_by_node_and_name(cluster: Lab, docker: DockerCli) -> None:
    cluster.exec(1, "docker", "run", "--detach", "--name=app", "web:1")
    assert "NODE/NAME" in docker("container stop app --yes", Exit.INVALID)
    docker("container stop node1/app --yes")
    assert {each["name"]: each["state"] for each in docker.data("container list")}["node1/app"] == "exited"


def test_probes_of_published_ports_agree_with_curl(cluster: Lab) -> None:
    def is_served(port: int) -> bool:
        return not cluster.hub("curl", "-sm", "2", f"{cluster.address(1)}:{port}", check=False).returncode

    create = ("docker", "service", "create", "--detach", "--constraint=node.hostname==node1")
    cluster.exec(1, *create, "--name=direct", "--publish=mode=host,target=80,published=8081", "web:1")
    cluster.exec(1, *create, "--name=mesh", "--publish=8082:80", "web:1")
    cluster.exec(1, *create, "--name=bad", "broken:1")
    cluster.exec(1, "docker", "run", "--detach", "--name=deaf", "--publish=8083:81", "web:1")
    cluster.exec(1, "docker", "run", "--detach", "--name=local", "--publish=127.0.0.1:8084:81", "web:1")
    cluster.exec(1, "docker", "run", "--detach", "--name=hung", "--publish=8085:80", "web:1")
    wait_for_tasks(cluster, "mesh")
    assert wait_until(lambda: is_served(8081) and is_served(8085), 60, pause=0.5)
    cluster.exec(1, "docker", "exec", "hung", "killall", "-STOP", "httpd")
    assert not is_served(8083)
    assert not is_served(8085)
    has_ipvs = is_served(8082)

    assert endpoint_outcomes(cluster) == {
        "direct:8081": "ok",
        "mesh:8082": "ok" if has_ipvs else "failed",
        "node1/deaf:8083": "failed",
        "node1/local:8084": "failed",
        "node1/hung:8085": "failed",
    }
    cluster.exec(1, "docker", "rm", "--force", "hung")
    titles = problem_titles(cluster)
    assert "Port 8083 of container deaf on node1 cannot be reached" in titles
    assert "Service bad is in a crash loop" in titles
    assert has_ipvs or "routing mesh does not work on node1" in titles
    assert "8082" not in titles
