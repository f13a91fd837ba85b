"""`docker stack …` on a real swarm, including stacks that Docker's own client has changed."""

import json
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.logins import cli

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "disks": 0, "etcd": False, "peer": False, "docker": 1, "swarm": True}
FAST_UPDATES = "stop_grace_period: 1s, deploy: {update_config: {monitor: 1s}}"


def run_stack_command(lab: Lab, *words: str | Path, status: Exit = Exit.OK) -> str:
    actual_status, out, err = cli(lab, lab.profile_path, "docker", "stack", *map(str, words))
    assert actual_status == status, out + err
    assert "hunter2" not in out + err
    return out + err


def container_spec(lab: Lab, service: str) -> dict[str, object]:
    (inspected,) = json.loads(lab.exec(1, "docker", "service", "inspect", service).stdout)
    return inspected["Spec"]["TaskTemplate"]["ContainerSpec"]  # type: ignore[no-any-return]


def test_redeploy_restores_manually_changed_image(cluster: Lab, tmp_path: Path) -> None:
    base = tmp_path / "compose.yml"
    base.write_text(f"services: {{app: {{image: 'web:${{TAG}}', environment: [A=1], {FAST_UPDATES}}}}}")
    override = tmp_path / "prod.yml"
    override.write_text("services: {app: {environment: {DB_PASSWORD: $PW, CERT: $CERT}, labels: {a$b: c}}}")
    (tmp_path / ".env").write_text('CERT="one\ntwo $$"\n')
    run_stack_command(
        cluster, "deploy", base, "wiki", "--override", override, "--var", "TAG=1", "--var", "PW=hunter2", "--yes"
    )
    deployed = container_spec(cluster, "wiki_app")
    assert deployed["Env"] == ["A=1", "CERT=one\ntwo $", "DB_PASSWORD=hunter2"]

    cluster.exec(1, "docker", "service", "update", "--image", "web:2", "wiki_app", timeout=120)
    assert "not saved: PW" in run_stack_command(cluster, "redeploy", "wiki", "--yes", status=Exit.INVALID)
    run_stack_command(cluster, "redeploy", "wiki", "--var", "PW=hunter2", "--yes")
    assert container_spec(cluster, "wiki_app")["Image"] == deployed["Image"]
    run_stack_command(cluster, "delete", "wiki", "--yes")


@pytest.mark.long
def test_pull_resolves_tag_again(cluster: Lab, tmp_path: Path) -> None:
    name = "10.77.0.1:5000/site:latest"

    def publish(image: str) -> None:
        cluster.exec(1, "sh", "-c", 'docker pull "$1" && docker tag "$1" "$2" && docker push "$2"', "sh", image, name)

    file = tmp_path / "compose.yml"
    file.write_text(f"services: {{app: {{image: '{name}', {FAST_UPDATES}}}}}")
    publish("web:1")
    run_stack_command(cluster, "deploy", file, "site", "--yes")
    first = container_spec(cluster, "site_app")["Image"]
    publish("web:2")
    assert "--pull" in run_stack_command(cluster, "deploy", file, "site", "--yes", status=Exit.INVALID)
    run_stack_command(cluster, "deploy", file, "site", "--pull", "--yes")
    assert container_spec(cluster, "site_app")["Image"] != first
    run_stack_command(cluster, "deploy", file, "site", "--pull", "--yes")
    run_stack_command(cluster, "delete", "site", "--yes")


@pytest.mark.long
def test_newer_keys_depend_on_docker_version(cluster: Lab, tmp_path: Path) -> None:
    """Debian 12 has Docker 20.10, Debian 13 has Docker 26."""
    is_new = cluster.exec(1, "docker", "version", "--format", "{{.Server.Version}}").stdout >= "25"
    file = tmp_path / "compose.yml"
    file.write_text("services: {app: {image: 'web:1', deploy: {replicas: 0}, healthcheck: {start_interval: 2s}}}")
    output = run_stack_command(cluster, "deploy", file, "new", "--yes")
    assert ("Docker ignores “start_interval”" not in output) == is_new
    assert ("StartInterval" in str(container_spec(cluster, "new_app"))) == is_new

    file.write_text("services: {job: {image: 'web:1', entrypoint: 'sh -c true', deploy: {mode: replicated-job}}}")
    run_stack_command(cluster, "deploy", file, "new", "--prune", "--yes", status=Exit.OK if is_new else Exit.INVALID)
    run_stack_command(cluster, "diff", file, "new", status=Exit.OK if is_new else Exit.INVALID)
    run_stack_command(cluster, "delete", "new", "--yes")


def test_stack_deployed_by_docker_is_compared_with_its_files(cluster: Lab, tmp_path: Path) -> None:
    text = """version: "3.9"
services: {app: {image: "web:1", secrets: [key], configs: [site], deploy: {replicas: 0}}}
secrets: {key: {file: key}}
configs: {site: {file: site}}
networks: {default: {ipam: {config: [{subnet: 10.44.0.0/24}]}, labels: [zone=a]}}
"""
    for name, content in {"compose.yml": text, "key": "hunter2", "site": "a"}.items():
        cluster.exec(1, "tee", f"/root/{name}", text=content)
        (tmp_path / name).write_text(content)
    cluster.exec(1, "docker", "stack", "deploy", "--compose-file", "/root/compose.yml", "old")
    file = tmp_path / "compose.yml"
    assert "can only be checked by deploying" in run_stack_command(cluster, "diff", file, "old")

    (tmp_path / "key").write_text("rotated")
    run_stack_command(cluster, "deploy", file, "old", "--yes", status=Exit.FAILED)
    (tmp_path / "key").write_text("hunter2")
    run_stack_command(cluster, "deploy", file, "old", "--yes")
    assert run_stack_command(cluster, "diff", file, "old") == "There are no differences.\n"

    (tmp_path / "key").write_text("rotated")
    (tmp_path / "site").write_text("b")
    file.write_text(text.replace("{default: {", "{default: {internal: true, "))
    changes = json.loads(run_stack_command(cluster, "diff", file, "old", "--json", status=Exit.FAILED))
    assert [change["service"] for change in changes] == ["network old_default", "secret old_key", "config old_site"]
    assert "new name" in run_stack_command(cluster, "deploy", file, "old", "--yes", status=Exit.INVALID)
    run_stack_command(cluster, "delete", "old", "--yes", "--confirm", "old")
