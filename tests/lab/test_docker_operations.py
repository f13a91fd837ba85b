"""Jobs, logs, restarts, private images and container shells on a real swarm."""

import shlex
import shutil
from pathlib import Path

import bcrypt
import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.local.paths import audit_file
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.logins import command_line
from tests.lab.node import root_directory
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 1, "disks": 0, "etcd": False, "peer": False, "docker": 1, "swarm": True}
REGISTRY = "127.0.0.1:5443"  # on the node itself, where Docker accepts plain HTTP
PASSWORD = "staple battery 7"
REGISTRY_CONFIG = f"""version: 0.1
storage: {{filesystem: {{rootdirectory: /srv/registry}}}}
http: {{addr: "{REGISTRY}"}}
auth: {{htpasswd: {{realm: private, path: /srv/htpasswd}}}}
"""


@pytest.fixture
def nas(cluster: Lab) -> CommandLine:
    return CommandLine(cluster)


def served_version(lab: Lab, service: str) -> str:
    return lab.sh(1, f"docker exec $(docker ps -q --filter name={service}.1) cat /www/index.html").stdout.split()[1]


def push(lab: Lab, image: str) -> None:
    """Push an image using separate credentials, and leave no local copy under the private name."""
    private = f"{REGISTRY}/site:stable"
    login = f"echo {shlex.quote(PASSWORD)} | docker login -u deploy --password-stdin {REGISTRY}"
    upload = f"docker pull {image} && docker tag {image} {private} && docker push {private} && docker rmi {private}"
    lab.sh(1, f"export DOCKER_CONFIG=/srv/pusher; {login} && {upload}")


def test_private_image_is_deployed_and_pulled_again(cluster: Lab, nas: CommandLine, tmp_path: Path) -> None:
    users = f"deploy:{bcrypt.hashpw(PASSWORD.encode(), bcrypt.gensalt(4)).decode()}"
    cluster.sh(1, f"echo {shlex.quote(users)} > /srv/htpasswd; echo {shlex.quote(REGISTRY_CONFIG)} > /srv/registry.yml")
    shutil.copy("/usr/bin/docker-registry", f"{root_directory(cluster.paths, 1)}/srv")  # only the host has the package
    cluster.exec(1, "systemd-run", "/srv/docker-registry", "serve", "/srv/registry.yml")
    assert wait_until(lambda: cluster.sh(1, f"ss -Hltn src {REGISTRY}").stdout, 60, pause=0.2)
    push(cluster, "web:2")
    nas("docker service create site --image web:1 --update-monitor 1s --yes")

    password_file = tmp_path / "password"
    login = f"docker registry login {REGISTRY} --username deploy --password-file {password_file} --yes"
    password_file.write_text("wrong\n")
    assert "rejected the user name or password" in nas(login, Exit.FAILED)
    password_file.write_text(f"{PASSWORD}\n")
    assert PASSWORD not in nas(f"{login} --json")
    assert "docker login" in audit_file().read_text()
    assert PASSWORD not in audit_file().read_text()

    nas(f"docker service set site --image {REGISTRY}/site:stable --yes")
    assert served_version(cluster, "site") == "2"
    push(cluster, "web:1")
    nas("docker service pull site --yes")
    assert served_version(cluster, "site") == "1"

    before = cluster.sh(1, "docker ps -q --filter name=site.1").stdout
    cluster.sh(1, f"docker logout {REGISTRY}")
    assert "requires a login" in nas("docker service pull site --yes", Exit.FAILED)
    assert cluster.sh(1, "docker ps -q --filter name=site.1").stdout == before
    nas("docker service restart site --yes")
    assert cluster.sh(1, "docker ps -q --filter name=site.1").stdout not in ("", before)


def test_new_port_replaces_tasks_as_plan_predicts(cluster: Lab, nas: CommandLine) -> None:
    nas("docker service create portal --image web:1 --update-monitor 1s --yes")
    before = cluster.sh(1, "docker ps -q --filter name=portal.1").stdout
    change = "docker service set portal --publish published=8085,target=80,mode=host"
    assert "portal is briefly unavailable" in nas(f"{change} --dry-run")
    nas(f"{change} --yes")
    assert cluster.sh(1, "docker ps -q --filter name=portal.1").stdout not in ("", before)


def test_job_is_done_only_when_current_run_completes(nas: CommandLine) -> None:
    nas("docker service create nightly --image web:1 --mode replicated-job --args true --yes")
    assert "code 7" in nas("""docker service set nightly --args "sh -c 'exit 7'" --yes""", Exit.FAILED)
    nas("docker service set nightly --args 'echo mended' --yes")
    job = next(each for each in nas.data("docker service list") if each["name"] == "nightly")
    assert (job["completed"], job["error"]) == (1, "")


def test_logs_with_progress_bar_and_container_shell(cluster: Lab, nas: CommandLine) -> None:
    cluster.sh(1, r"""docker run -d --init --name copy web:1 sh -c 'printf "1/2\r2/2\fend\n"; sleep 600'""")
    assert wait_until(lambda: cluster.sh(1, "docker logs copy").stdout, 60, pause=0.2)
    assert nas.data("docker logs --container node1/copy")["text"] == "1/2\r2/2\fend"

    shell = shlex.join(command_line(cluster.profile_path, "docker", "container", "shell", "node1/copy"))
    cluster.hub("sh", "-c", f"echo 'touch /tmp/visited' | {shell}", timeout=120)
    cluster.sh(1, "docker exec copy test -e /tmp/visited")


def test_container_that_exits_at_once_fails_postcondition(cluster: Lab, nas: CommandLine) -> None:
    cluster.sh(1, "docker create --name crashing broken:1")
    assert "exit code 3" in nas("docker container start node1/crashing --yes", Exit.NOT_IN_EFFECT)


def test_token_in_arguments_is_never_shown(cluster: Lab, nas: CommandLine) -> None:
    printed = nas("docker service create tunnel --image web:1 --args 'run --token Zq81xLm' --replicas 0 --yes --json")
    printed += nas("docker service set tunnel --args 'run --token Bv27kPw' --yes --json")
    printed += nas("docker service show tunnel") + nas("docker service show tunnel --json")
    assert "Bv27kPw" in cluster.sh(1, "docker service inspect tunnel").stdout
    assert "--token ***" in printed
    for token in ("Zq81xLm", "Bv27kPw"):
        assert token not in printed + audit_file().read_text()
