"""Heartbeats, joining, scaling, elections and removal in a cluster that has Consul, but neither etcd nor GlusterFS."""

import json
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.cluster.membership.join.dialogs.join_node import HeartbeatDialog, JoinDialog
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.job import Job
from nasclustergui.local.paths import audit_file
from nasclustergui.local.profiles import load_profile
from nasclustergui.machines.heartbeat.files import CONSUL_LOGIN_PATH
from nasclustergui.remote.consul.token import TOKEN_VARIABLE
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.coordination.dialogs import ConsulCampaignDialog
from nasclustergui.subsystems.consul.coordination.plans import plan_elect
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.scaling import plans as scaling
from nasclustergui.subsystems.scaling.model import ScalingPolicy
from tests.lab import test_scaling_engine as engine
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.full_window import FullWindow
from tests.lab.joining import confirm_plan, plan_dialog, run_action, wait_for_success
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.services import consul

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, consul=3, consul_servers=1, etcd=False, gluster=False, disks=0, docker=3, swarm=True)
TLS = """[consul]
tls = true
ca_file = "/etc/consul.d/ca.crt"
cert_file = "/etc/consul.d/dc1.crt"
key_file = "/etc/consul.d/dc1.key"
"""


@pytest.fixture(scope="module", autouse=True)
def management_token() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(TOKEN_VARIABLE, MANAGEMENT_TOKEN)
        yield


@pytest.fixture
def window(cluster: Lab) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        opened = FullWindow(cluster.profile_path)
        try:
            opened.wait(lambda: opened.opener.workspace is not None, "the cluster to open")
            opened.wait(lambda: all(node.online for node in opened.controller.state.nodes.nodes), "all nodes online")
            opened.wait(lambda: opened.controller.state.state_of(CONSUL) is not None, "Consul to be read")
            yield opened
        finally:
            opened.close()


def cli(lab: Lab, words: str, *command: str, profile: Path | None = None, status: int = 0) -> str:
    program = ("env", f"{TOKEN_VARIABLE}={MANAGEMENT_TOKEN}", sys.executable, "-m", "nasclustergui")
    arguments = (*words.split(), "--cluster", str(profile or lab.profile_path), *command)
    done = lab.hub(*program, *arguments, check=False, timeout=300)
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout if "--json" in words else done.stdout + done.stderr


def registered_roles(lab: Lab) -> dict[str, str]:
    return {row["node"]: row["role"] for row in json.loads(cli(lab, "node heartbeat status --json")) if row["role"]}


def node_token(lab: Lab, n: int) -> str:
    return lab.exec(n, "sed", "-n", "s/^CONSUL_HTTP_TOKEN=//p", CONSUL_LOGIN_PATH).stdout.strip()


def token_owners(lab: Lab) -> list[str]:
    descriptions = (token["Description"] for token in consul.api(lab.spec, 1).get("/acl/tokens"))
    return sorted(text.removeprefix("nascluster-dc1-") for text in descriptions if text.startswith("nascluster-"))


def run_shown_plan(window: FullWindow) -> None:
    wait_for_success(window, confirm_plan(window, plan_dialog(window)))


def test_nodes_join_with_their_own_tokens(cluster: Lab, window: FullWindow, output: Path) -> None:
    printed = cli(cluster, "node heartbeat install node1 --yes")
    window.wait(lambda: "No heartbeat from node node2" in problem_titles(window), "the missing heartbeat")
    run_action(window, "node.join:node2")
    dialog = window.dialog(JoinDialog)
    window.wait(dialog.review_button.isEnabled, "the checks")
    window.shot(output, "lab-consul-join", dialog)
    window.click(dialog.review_button)
    window.shot(output, "lab-consul-join-plan", plan_dialog(window))
    run_shown_plan(window)
    window.wait(lambda: window.controller.state.role("node2") == "worker", "its role")
    window.wait(lambda: "No heartbeat from node node2" not in problem_titles(window), "the heartbeat")
    assert registered_roles(cluster) == {"node1": "manager", "node2": "worker"}
    assert token_owners(cluster) == ["node1", "node2"]
    for n in (1, 2):
        on_node = cluster.sh(n, "ps axeww; journalctl -u nascluster-heartbeat -u consul --no-pager").stdout
        assert len(token := node_token(cluster, n)) == 36
        assert token not in printed + on_node + audit_file().read_text()
        assert cluster.exec(n, "stat", "-c", "%U %a", CONSUL_LOGIN_PATH).stdout.strip() == "root 600"


def problem_titles(window: FullWindow) -> list[str]:
    return [problem.title for problem in find_problems(window.controller.state)]


@pytest.mark.long
def test_update_keeps_a_working_token_and_repair_replaces_it(cluster: Lab, window: FullWindow, output: Path) -> None:
    token = node_token(cluster, 2)
    assert "up to date" in cli(cluster, "node heartbeat install node2 --yes --ensure")
    with_tls = cluster.paths.root / "tls.toml"
    with_tls.write_text(cluster.profile_path.read_text().replace("[consul]\n", TLS))
    cli(cluster, "node heartbeat install node2 --yes", profile=with_tls)
    cluster.exec(2, "grep", "-q", "https://127.0.0.1:8501", CONSUL_LOGIN_PATH)
    assert node_token(cluster, 2) == token
    cluster.exec(2, "systemctl", "stop", "nascluster-heartbeat")
    run_action(window, "node.heartbeat:node2")
    dialog = window.dialog(HeartbeatDialog)
    window.wait(dialog.install_button.isEnabled, "the checks")
    assert dialog.badge.label == "Not running"
    window.shot(output, "lab-consul-heartbeat", dialog)
    window.click(dialog.install_button)
    run_shown_plan(window)
    assert node_token(cluster, 2) != token
    assert token_owners(cluster) == ["node1", "node2"]


@pytest.mark.long
def test_election_and_lock_exclude_other_clients(cluster: Lab, window: FullWindow, output: Path) -> None:
    run_action(window, "consul.show:sessions")
    table = window.opener.workspace.services["consul"].tables["sessions"]
    assert table.trigger_action("elect")
    dialog = window.dialog(ConsulCampaignDialog)
    window.type(dialog.name, "jobs/backup/.lock")
    window.type(dialog.value, "desk")
    window.wait(dialog.review_button.isEnabled, "a valid form")
    window.shot(output, "lab-consul-campaign", dialog)
    window.click(dialog.review_button)
    run_shown_plan(window)
    assert json.loads(cli(cluster, "consul observe jobs/backup/.lock --once --json")) == {"leader": "desk"}
    native = f"CONSUL_HTTP_TOKEN={MANAGEMENT_TOKEN} consul lock -timeout=2s jobs/backup echo acquired 2>&1 || true"
    assert "timeout during lock acquisition" in cluster.sh(1, native).stdout
    window.wait(lambda: table.state.own_lock_keys_by_session, "the session")
    table.tree.select_key(next(iter(table.state.own_lock_keys_by_session)))
    window.shot(output, "lab-consul-sessions")
    assert table.trigger_action("release")
    run_shown_plan(window)
    assert "acquired" in cluster.sh(1, native).stdout
    assert "held=true" in cli(
        cluster, "consul lock jobs/backup", "--", "sh", "-c", "echo held=$CONSUL_LOCK_HELD; exit 42", status=42
    )
    assert "is not held" in cli(cluster, "consul unlock jobs/backup --yes --ensure")


@pytest.mark.long
def test_candidate_succeeds_a_foreign_leader_and_resigns_on_close(cluster: Lab) -> None:
    api = consul.api(cluster.spec, 1)
    foreign = api.put("/session/create", {"LockDelay": "0s"})["ID"]
    api.put(f"/kv/service/db/leader?acquire={foreign}", "other")
    api.put("/kv/service/db/port", 5432)
    assert "is not a lock" in cli(cluster, "consul elect service/db/port me", "--", "true", status=Exit.INVALID)
    cli(cluster, f"consul unlock service/db/leader --yes --confirm {foreign[:8]}")
    assert "There is no leader" in cli(cluster, "consul observe service/db/leader --once", status=Exit.FAILED)
    with on_hub(cluster.name), closing(Session(load_profile(cluster.profile_path))) as candidate:
        candidate.executor.run(plan_elect(candidate.profile.name, "service/db/leader", "me"), Job("elect"))
        assert (
            api.get("/kv/service/db/leader")[0]["Session"]
            in candidate.require_manager(CONSUL).stores.own_lock_keys_by_session()
        )
    assert wait_until(lambda: api.get("/kv/service/db/?keys") == ["service/db/port"], 60, pause=0.5)


@pytest.mark.long
def test_scaling_survives_the_loss_of_its_leader(cluster: Lab, session: Session) -> None:
    def scale_to(replicas: int) -> None:
        policy = ScalingPolicy("web", minimum=replicas, maximum=replicas, observe_only=False)
        engine.run(session, scaling.plan_save_policy, policy)
        assert wait_until(lambda: any(row[1:3] == (replicas, "done") for row in decisions()), 180, pause=1.0)

    def decisions() -> list[tuple[int, int, str, bool]]:
        return [
            (item.replicas_before, item.replicas_after, item.state, item.by == "node3")
            for item in engine.read(session).decisions
        ]

    cli(cluster, "node join node3 --yes")
    cluster.exec(1, "docker", "service", "create", "-d", "--name=web", "web:1")
    assert engine.run(session, scaling.plan_install_engine, ("node3",)).leader == "node3"
    assert all(
        item.up_to_date and item.running for item in engine.run(session, scaling.plan_install_engine, ()).engines
    )
    scale_to(2)
    cluster.poweroff(3)
    scale_to(3)
    assert decisions() == [(2, 3, "done", False), (1, 2, "done", True)]
    assert engine.tasks(cluster) == 3


@pytest.mark.long
def test_dead_and_running_nodes_are_removed(cluster: Lab) -> None:
    assert wait_until(lambda: "node3" not in registered_roles(cluster), 90, pause=2.0)
    swarm_nodes = "docker node ls --format '{{.Hostname}} {{.Status}}'"
    assert wait_until(lambda: "node3 Down" in cluster.sh(1, swarm_nodes).stdout, 90, pause=1.0)
    cli(cluster, "node remove node3 --yes --confirm node3")
    assert "node3" not in cluster.sh(1, swarm_nodes).stdout
    cli(cluster, "node drain node2 --yes")
    assert "already being drained" in cli(cluster, "node drain node2 --yes --ensure")
    cli(cluster, "node undrain node2 --yes")
    cli(cluster, "node remove node2 --yes --confirm node2")
    assert token_owners(cluster) == ["node1"]
    assert {key.split("/")[2] for key in consul.api(cluster.spec, 1).get("/kv/cluster/nodes/?keys")} == {"node1"}
    assert cluster.sh(2, "ls /etc/nascluster /usr/local/lib/nascluster* 2>/dev/null || true").stdout == ""
    assert "node2" not in cluster.profile_path.read_text()
