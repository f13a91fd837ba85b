"""Docker workflows through the window against real daemons, from creating the swarm to removing its last service."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.swarm_app import CONTAINERS, FAST_UPDATES, NODES, OBJECTS, SERVICES, SwarmApp, fetch_page

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "peer": False, "docker": 3}
ALL = ["node1", "node2", "node3"]
COMPOSE = """\
services:
  front:
    image: web:{version}
    ports:
      - {{target: 80, published: 8090, mode: host}}
    deploy:
      mode: global
      update_config: {{parallelism: 0, monitor: 1s}}
    configs: [greeting]
  back:
    image: web:1
configs:
  greeting:
    file: greeting.txt
"""


def container_id_of(app: SwarmApp, node: str, service: str) -> str:
    """Return the ID of the service's container on the node."""

    def found() -> list[str]:
        there = (each for engine in app.state.engines if engine.node == node for each in engine.containers)
        return [each.id for each in there if each.service == service and each.state == "running"]

    app.wait(found, f"a container of {service} on {node}")
    return found()[0]


@pytest.fixture(scope="module")
def app(cluster: Lab) -> Iterator[SwarmApp]:
    """One window for all tests; each test continues from the previous one."""
    with SwarmApp.on(cluster) as window:
        yield window


@pytest.fixture(autouse=True)
def _no_dialog_is_left(app: SwarmApp) -> Iterator[None]:
    yield
    for dialog in app.dialogs():
        dialog.reject()


def test_nodes_form_swarm(app: SwarmApp) -> None:
    assert not app.state.swarm_id
    app.finish(app.agree(app.review(app.form(action="docker.init"))))
    app.wait(lambda: app.state.has_quorum and app.state.manager_count == 1, "a Swarm of one manager")
    app.finish(app.agree(app.fill(app.form(action="docker.join:node2"), manager=True)))
    app.wait(lambda: app.state.manager_count == 2, "the second manager")
    app.finish(app.agree(app.fill(app.form(action="docker.join"), manager=False)))
    app.wait(lambda: [each.name for each in app.state.members if each.ready] == ALL, "three nodes")
    assert [each.is_manager for each in app.state.members] == [True, True, False]


def test_service_is_created_scaled_changed_and_rolled_back(app: SwarmApp, cluster: Lab, output: Path) -> None:
    plan = app.fill(
        app.new_service(),
        name="web",
        image="web:1",
        replicas="2",
        publish="published=8081,target=80,mode=host",
        **FAST_UPDATES,
    )
    app.finish(app.agree(plan))
    assert sum(fetch_page(cluster, n).startswith("web 1 on ") for n in (1, 2, 3)) == 2
    app.finish(app.agree(app.fill(app.form(SERVICES, "web", "scale"), replicas="3")))
    app.wait(lambda: app.nodes_of("web") == ALL, "a task on each node")
    app.frame.grab().save(str(output / "docker-lab.png"))
    app.finish(app.agree(app.fill(app.form(SERVICES, "web", "edit"), image="web:2")))
    assert all(fetch_page(cluster, n).startswith("web 2 on ") for n in (1, 2, 3))
    app.finish(app.agree(app.act(SERVICES, "web", "rollback")))
    assert all(fetch_page(cluster, n).startswith("web 1 on ") for n in (1, 2, 3))


def test_docker_failures_are_reported_with_reason(app: SwarmApp, cluster: Lab) -> None:
    job = app.agree(app.fill(app.form(SERVICES, "web", "edit"), image="10.77.0.1:5000/web:3"))
    assert "10.77.0.1:5000/web:3" in app.wait_for_failure(job)
    app.finish(app.agree(app.act(SERVICES, "web", "rollback")))
    app.wait(lambda: app.nodes_of("web") == ALL, "the old image everywhere")

    port = "published=8081,target=80,mode=host"
    plan = app.fill(app.new_service(), name="second", image="web:1", publish=port, **FAST_UPDATES)
    assert "Port 8081 on node2 is in use by web." in plan.plan.consequences[0].text
    assert "port already in use on 3 nodes" in app.wait_for_failure(app.agree(plan))
    app.finish(app.agree(app.act(SERVICES, "second", "remove")))

    plan = app.fill(app.new_service(), name="picky", image="web:1", constraint="node.labels.disk==ssd", **FAST_UPDATES)
    assert "No node is eligible for picky" in plan.plan.consequences[0].title
    assert "node2 does not satisfy “node.labels.disk==ssd”." in plan.plan.consequences[0].text
    assert "constraints not satisfied on 3 nodes" in app.wait_for_failure(app.agree(plan))
    app.finish(app.agree(app.fill(app.form(NODES, "node2", "edit"), label="disk=ssd")))
    app.wait(lambda: app.nodes_of("picky") == ["node2"], "a place for it")


def test_draining_node_moves_its_tasks(app: SwarmApp) -> None:
    app.finish(app.agree(app.fill(app.new_service(), name="back", image="web:1", replicas="3", **FAST_UPDATES)))
    plan = app.act(NODES, "node3", "drain")
    said = [line.title for line in plan.plan.consequences]
    assert "1 task of back moves to node1" in said, said
    assert "1 task of web cannot be rescheduled" in said, said
    app.finish(app.agree(plan))
    app.wait(lambda: len(app.nodes_of("back")) == 3 and "node3" not in app.nodes_of("back"), "its tasks elsewhere")
    app.finish(app.agree(app.act(NODES, "node3", "activate")))
    app.wait(lambda: app.nodes_of("web") == ALL, "a task there again")
    app.finish(app.agree(app.act(SERVICES, "back", "spread")))
    app.wait(lambda: app.nodes_of("back") == ALL, "them to be shared evenly")


def test_secrets_and_configs_are_mounted_in_service(app: SwarmApp, cluster: Lab) -> None:
    for kind in ("secret", "config"):
        form = app.form(OBJECTS, "network/ingress/", kind)
        app.finish(app.agree(app.fill(form, name=f"a-{kind}", content=f"what the {kind} says")))
    app.wait(lambda: {"a-secret", "a-config"} <= {thing.name for thing in app.state.objects}, "both")
    files = {"secret": "source=a-secret,target=word", "config": "source=a-config,target=/etc/a.conf"}
    app.finish(app.agree(app.fill(app.new_service(), name="vault", image="web:1", **files, **FAST_UPDATES)))
    app.wait(lambda: app.nodes_of("vault"), "its task")
    (node,) = app.nodes_of("vault")
    read = ("docker", "exec", container_id_of(app, node, "vault"), "cat", "/run/secrets/word", "/etc/a.conf")
    assert cluster.exec(int(node[-1]), *read).stdout == "what the secret sayswhat the config says"
    assert "“a-secret” is used by vault." in app.disabled_reason(OBJECTS, "secret/a-secret/", "remove")
    app.finish(app.agree(app.act(SERVICES, "vault", "remove")))
    app.finish(app.agree(app.act(OBJECTS, "secret/a-secret/", "remove")))


def test_node_changes_role_and_leaves(app: SwarmApp, cluster: Lab) -> None:
    job = app.finish(app.agree(app.act(NODES, "node3", "rotate")))
    assert "***" in str(job.output)
    assert "SWMTKN" not in str(job.output)
    app.finish(app.agree(app.act(NODES, "node3", "promote")))
    app.wait(lambda: app.state.manager_count == app.state.reachable_manager_count == 3, "three managers")
    app.finish(app.agree(app.act(NODES, "node1", "demote")))  # the current leader
    app.wait(lambda: app.state.leader is not None and app.state.leader.name != "node1", "another one to lead")
    app.finish(app.agree(app.act(NODES, "node1", "remove")))
    app.wait(lambda: [each.name for each in app.state.members] == ["node2", "node3"], "node1 to be gone")
    assert cluster.exec(1, "docker", "info", "--format={{.Swarm.LocalNodeState}}").stdout == "inactive\n"


def test_container_is_converted_to_service(app: SwarmApp, cluster: Lab) -> None:
    words = ("docker", "run", "--detach", "--name=old", "--publish=8082:80", "--env=PORT=80", "web:1")
    cluster.exec(2, *words)
    app.wait(
        lambda: any(each.name == "old" for each in app.state.engine("node2").standalone_containers), "the container"
    )  # type: ignore[union-attr]
    app.finish(app.agree(app.review(app.form(CONTAINERS, "node2/old", "adopt"))))
    app.wait(lambda: len(app.nodes_of("old")) == 1, "the service")
    assert cluster.exec(2, "docker", "inspect", "--format={{.State.Status}}", "old").stdout == "exited\n"


def test_stack_is_deployed_from_file_and_updated(app: SwarmApp, cluster: Lab, tmp_path: Path) -> None:
    file = tmp_path / "shop.yml"
    (tmp_path / "greeting.txt").write_text("Hello\n")
    for version in (1, 2):
        file.write_text(COMPOSE.format(version=version))
        before = {service.name: service.version for service in app.state.services}
        dialog = app.new_stack()
        dialog.name.setText("shop")
        dialog.file.edit.setText(str(file))
        plan = app.review(dialog)
        assert version == 1 or "Image: web:1 → web:2" in [line.text for line in plan.plan.consequences]
        app.finish(app.agree(plan))
        app.wait(lambda: app.nodes_of("shop_front") == ["node2", "node3"], "the stack")
        assert fetch_page(cluster, 3, 8090).startswith(f"web {version} on ")
        same = [name for name, version in before.items() if app.service(name).version == version]
        assert same == [name for name in before if name != "shop_front"]
    app.finish(app.agree(app.act(SERVICES, " shop", "rollback")))
    assert fetch_page(cluster, 3, 8090).startswith("web 1 on ")
    app.finish(app.agree(app.act(SERVICES, " shop", "remove")))
    app.wait(lambda: not app.state.stacks, "the stack to be gone")


def test_logs_show_all_tasks_with_their_nodes(app: SwarmApp, cluster: Lab, output: Path) -> None:
    assert app.docker.run_action("docker.logs:web")
    detail = app.docker.detail
    assert detail is not None
    said = detail.logs_tab.panel.console.toPlainText
    app.wait(lambda: all(f"{node} web." in said() for node in ("node2", "node3")), "lines of both nodes")
    assert "web 1 serves port 80" in said()
    detail.tabs.filter_field.setText("hello")
    cluster.exec(
        2, "docker", "exec", container_id_of(app, "node2", "web"), "sh", "-c", "echo Hello there >/proc/1/fd/1"
    )
    app.wait(lambda: said().endswith("Hello there") and "web 1" not in said(), "the new line alone")
    detail.tabs.filter_field.clear()
    app.frame.grab().save(str(output / "docker-lab-logs.png"))
    there = [each for engine in app.state.engines for each in engine.containers if each.service == "web"]
    assert all(None not in (each.memory, each.cpu) for each in there if each.state == "running"), there
