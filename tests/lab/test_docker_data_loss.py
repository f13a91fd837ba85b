"""No plan deletes a container's data without warning, and converting a container preserves its settings."""

import json

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "disks": 0, "etcd": False, "peer": False, "docker": 1, "swarm": True}


@pytest.fixture
def nas(cluster: Lab) -> CommandLine:
    return CommandLine(cluster)


def test_stopping_rm_container_requires_confirmation(cluster: Lab, nas: CommandLine) -> None:
    cluster.sh(1, "docker run -d --rm --name wiki -v /pages web:1 && docker exec wiki sh -c 'echo kept > /pages/home'")
    assert "anonymous volumes is lost: /pages" in nas("docker container convert node1/wiki --yes", Exit.INVALID)
    for verb in ("stop", "delete"):
        assert "--confirm wiki" in nas(f"docker container {verb} node1/wiki --yes", Exit.REFUSED)
        plan = nas(f"docker container {verb} node1/wiki --dry-run")
        assert "anonymous volumes is lost: /pages" in plan
        assert "Reversible" not in plan
    nas("docker container restart node1/wiki --yes --confirm wiki")
    assert cluster.sh(1, "docker exec wiki cat /pages/home").stdout == "kept\n"

    nas("docker container stop node1/wiki --yes --confirm wiki")
    assert cluster.sh(1, "docker ps -aq --filter name=wiki; docker volume ls -q").stdout == ""


@pytest.mark.long
def test_converted_container_keeps_its_settings(cluster: Lab, nas: CommandLine) -> None:
    options = (
        "--hostname share.home --stop-timeout 90 --memory-reservation 16m --cpu-shares 512"
        " --tmpfs /scratch:size=4m --mount type=tmpfs,dst=/spool,tmpfs-size=2m -v /state"
    )
    cluster.sh(1, f"docker run -d --name share {options} web:1 && docker exec share touch /state/marker")
    assert "do not support these options: --cpu-shares." in nas(
        "docker container convert node1/share --update-monitor 1s --yes"
    )
    task = json.loads(cluster.sh(1, "docker service inspect share").stdout)[0]["Spec"]["TaskTemplate"]
    container = task["ContainerSpec"]
    assert (container["Hostname"], container["StopGracePeriod"]) == ("share.home", 90 * 10**9)
    assert task["Resources"]["Reservations"]["MemoryBytes"] == 16 << 20
    sizes = {
        each["Target"]: each["TmpfsOptions"]["SizeBytes"] for each in container["Mounts"] if each["Type"] == "tmpfs"
    }
    assert sizes == {"/scratch": 4 << 20, "/spool": 2 << 20}
    cluster.sh(1, "docker exec $(docker ps -q --filter name=share.1) test -e /state/marker")


@pytest.mark.long
def test_removing_service_with_anonymous_volume_needs_confirmation(nas: CommandLine) -> None:
    nas("docker service create cache --image web:1 --mount type=volume,target=/db --update-monitor 1s --yes")
    assert "cache loses its data in /db" in nas("docker service restart cache --dry-run")
    assert "--confirm cache" in nas("docker service delete cache --yes", Exit.REFUSED)
    nas("docker service delete cache --yes --confirm cache")
