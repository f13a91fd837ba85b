"""Consul's operations through the window, and their failures, in a cluster that has nothing but Consul."""

import json
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.secret import Secret
from nasclustergui.remote.consul.token import TOKEN_VARIABLE
from nasclustergui.subsystems.consul.lifecycle import DRAIN_REASON
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.program import PROGRAM
from tests.lab.services.consul import DATA_DIRECTORY, api, kill_second_datacenter

pytestmark = pytest.mark.lab
LAB = {"nodes": 4, "consul": 4, "consul_dc2": True, "etcd": False, "gluster": False, "disks": 0}
ONE_WINDOW = True
PATIENCE = 180
DEBIAN_UNIT_SETTINGS = "[Service]\nKillSignal=SIGINT\nPrivateTmp=true\nProtectSystem=full\n"
READ_ONLY_RULES = 'operator = "read"\n' + "\n".join(
    f'{resource}_prefix "" {{ policy = "read" }}' for resource in ("node", "service", "session", "key")
)


@pytest.fixture(scope="module", autouse=True)
def _token() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(TOKEN_VARIABLE, MANAGEMENT_TOKEN)
        yield


def wait_state(app: App, condition: Callable[[ConsulState], object], what: str) -> None:
    app.controller.pollers["consul"].poll_now()
    app.wait(lambda: (state := app.controller.state.fresh_state_of(CONSUL)) and condition(state), what, PATIENCE)


def open_dialog(app: App, action: str) -> Any:
    app.page("consul")
    page = app.workspace.services["consul"]
    assert page.run_action(f"consul.{action}")
    return page.tables["servers"].dialog


def press(app: App, tab: str, key: str, action: str) -> Any:
    """Trigger an action of a row as soon as it is offered, and return its dialog if it has one."""
    app.page("consul")
    page = app.workspace.services["consul"]
    page.run_action(f"consul.show:{tab}")
    table = page.tables[tab]

    def is_offered() -> bool:
        buttons = table.applicable_buttons() if table.tree.select_key(key) else []
        return any(table.actions_by_button[button].id == action and button.isEnabled() for button in buttons)

    app.controller.pollers["consul"].poll_now()
    app.wait(is_offered, f"{action} for {key}", PATIENCE)
    table.trigger_action(action)
    return table.dialog


def review(app: App, dialog: Any) -> PlanDialog:
    app.wait(dialog.review_button.isEnabled, f"a valid form ({dialog.validation_error()})")
    app.click(dialog.review_button)
    return app.plan()


def run(app: App, plan: PlanDialog) -> Job:
    return app.finish(app.agree(plan), PATIENCE)


def failure(app: App, plan: PlanDialog) -> str:
    job = app.agree(plan)
    app.wait(lambda: is_finished(job), "the failure", PATIENCE)
    assert job.state is JobState.FAILED
    app.reset()
    return str(job.error)


def registration(app: App, name: str) -> Any:
    """Fill in the form for a service that is really there: sshd."""
    wait_state(app, lambda state: state.has_leader, "a leader")
    dialog = open_dialog(app, "register")
    app.type(dialog.name, name)
    dialog.port.setValue(22)
    dialog.protocol.setCurrentText("TCP")
    dialog.interval.setValue(2)
    dialog.timeout.setValue(2)
    return dialog


def review_rebuild(app: App) -> PlanDialog:
    dialog = open_dialog(app, "recover")
    app.wait(lambda: "permanently lost" in dialog.validation_error(), "the survey")
    app.click(dialog.rebuild)
    return review(app, dialog)


def offered(cluster: Lab, service: str, *, asking: int = 1) -> list[str]:
    entries = api(cluster.spec, asking).request("GET", f"/health/service/{service}?passing")
    return sorted(entry["Node"]["Node"] for entry in entries)


def command(cluster: Lab, *words: str, status: Exit = Exit.OK) -> Any:
    result = cluster.hub(*PROGRAM, *words, "--json", f"--cluster={cluster.profile_path}", check=False, timeout=PATIENCE)
    assert result.returncode == status, result.stdout + result.stderr
    return json.loads(result.stdout)


def test_service_is_registered_withdrawn_and_deregistered(app: App, cluster: Lab) -> None:
    run(app, review(app, registration(app, "sftp")))
    app.wait(lambda: len(offered(cluster, "sftp")) == 4, "passing checks")

    dialog = press(app, "nodes", "node2", "maintenance")
    app.type(dialog.reason, "disks & fans = 100%")
    run(app, review(app, dialog))
    assert api(cluster.spec, 2).get("/agent/checks")["_node_maintenance"]["Notes"] == "disks & fans = 100%"
    run(app, review(app, press(app, "services", "sftp/node4/sftp", "maintenance")))
    assert offered(cluster, "sftp") == ["node1", "node3"]

    press(app, "nodes", "node2", "end-maintenance")
    run(app, app.plan())
    press(app, "services", "sftp/node4/sftp", "end-maintenance")
    run(app, app.plan())
    press(app, "services", "sftp/node1/sftp", "remove")
    run(app, app.plan())
    assert offered(cluster, "sftp") == ["node2", "node3", "node4"]

    press(app, "services", "sftp", "remove")
    run(app, app.plan())
    assert not any("sftp" in api(cluster.spec, n).get("/agent/services") for n in cluster.spec.numbers)


def test_destroyed_session_frees_its_lock(app: App, cluster: Lab) -> None:
    consul = api(cluster.spec)
    session = consul.put("/session/create", {"Name": "backup"})["ID"]
    assert consul.put(f"/kv/locks/backup?acquire={session}")
    press(app, "sessions", session, "remove")
    run(app, app.plan())
    assert "Session" not in consul.get("/kv/locks/backup")[0]


@pytest.mark.long
def test_restore_returns_to_the_snapshot_and_can_be_reversed(app: App, cluster: Lab, tmp_path: Path) -> None:
    consul = api(cluster.spec)
    consul.put("/kv/version", 1)
    wait_state(app, lambda state: state.has_leader, "a leader")
    dialog = open_dialog(app, "snapshot")
    dialog.path.edit.setText(str(tmp_path / "1.snap"))
    run(app, review(app, dialog))
    consul.put("/kv/version", 2)
    for version in (1, 2):
        dialog = open_dialog(app, "restore")
        dialog.file.edit.setText(str(tmp_path / f"{version}.snap"))
        dialog.backup.edit.setText(str(tmp_path / f"{version + 1}.snap"))
        run(app, review(app, dialog))
        assert consul.get("/kv/version?raw") == version
    app.wait(lambda: consul.get("/session/list") == [], "the restored cluster lock to expire", PATIENCE)


@pytest.mark.long
def test_narrow_or_missing_token_changes_nothing(app: App, cluster: Lab, tmp_path: Path) -> None:
    consul = api(cluster.spec)
    session = consul.put("/session/create", {"Name": "kept"})["ID"]
    tokens = app.session.require_manager(CONSUL).client.token_source
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(tokens, "fixed_token", Secret(consul.create_token(READ_ONLY_RULES)))
        assert "lacks the permission" in failure(app, review(app, registration(app, "denied")))
        assert "lacks the permission" in failure(app, review(app, press(app, "nodes", "node2", "maintenance")))
        press(app, "sessions", session, "remove")
        assert "lacks the permission" in failure(app, app.plan())

        plan = review(app, registration(app, "denied"))
        tokens.fixed_token = None
        assert "ACL token" in failure(app, plan)
        dialog = open_dialog(app, "snapshot")
        dialog.path.edit.setText(str(tmp_path / "denied.snap"))
        assert "token is missing" in failure(app, review(app, dialog))
    wait_state(app, lambda state: len(state.nodes) == 4, "a reading with the full token")
    assert not list(tmp_path.iterdir())
    assert consul.get("/catalog/service/denied") == []
    assert consul.get("/health/state/critical") == []
    assert consul.get(f"/session/info/{session}")


@pytest.mark.long
def test_service_registered_meanwhile_is_not_overwritten(app: App, cluster: Lab) -> None:
    plan = review(app, registration(app, "raced"))
    api(cluster.spec, 3).put("/agent/service/register", {"Name": "raced", "Port": 1})
    assert "other settings on node3" in failure(app, plan)
    assert [entry["ServicePort"] for entry in api(cluster.spec).get("/catalog/service/raced")] == [1]


@pytest.mark.long
def test_scripted_service_is_withdrawn_during_a_rolling_maintenance(cluster: Lab) -> None:
    register = ("consul", "register", "scripted", "--port=22", "--check=none", "--node=node4", "--tag=it's $HOME")
    script = command(cluster, *register, "--script")["script"]
    profile = f"--cluster {cluster.profile_path}"
    cluster.hub("sh", "-c", f'nasclustergui() {{ {sys.executable} -m nasclustergui "$@" {profile}; }}\n{script}')
    assert command(cluster, *register, "--yes", "--ensure")["changed"] is False
    api(cluster.spec).put("/agent/service/register", {"Name": "scripted", "Port": 22})
    cluster.exec(4, "tee", "/root/token", text=MANAGEMENT_TOKEN)
    work = "--run=consul maint -token-file=/root/token > /root/mode"
    command(cluster, "node", "maintain", "node4", work, "--reboot", "--yes")
    assert DRAIN_REASON in cluster.exec(4, "cat", "/root/mode").stdout
    assert offered(cluster, "scripted") == ["node1", "node4"]


@pytest.mark.long
def test_dead_datacenter_does_not_hinder_the_own(app: App, cluster: Lab, tmp_path: Path) -> None:
    consul = api(cluster.spec)
    remote = ("--datacenter=dc2", "--yes")
    command(cluster, "consul", "snapshot", "save", str(tmp_path / "dc2.snap"), *remote)
    for datacenter in ("dc1", "dc2"):
        consul.put(f"/kv/later?dc={datacenter}", 1)
    restore = ("consul", "snapshot", "restore", str(tmp_path / "dc2.snap"), "--no-backup", "--confirm=dc2", *remote)
    command(cluster, *restore)
    assert (consul.get("/kv/later?raw"), consul.get("/kv/later?raw&dc=dc2")) == (1, None)
    kill_second_datacenter(cluster.spec)
    assert "dc2 is unreachable" in command(cluster, *restore, status=Exit.UNREACHABLE)["error"]
    run(app, review(app, registration(app, "local")))


@pytest.mark.long
def test_plan_outlives_the_leader_which_is_then_forced_to_leave(app: App, cluster: Lab) -> None:
    leader = api(cluster.spec).leader()
    n = int(leader.removeprefix("node"))
    client = api(cluster.spec, 4)
    dialog = registration(app, "survivor")
    dialog.nodes[leader].setChecked(False)
    plan = review(app, dialog)
    cluster.poweroff(n)
    app.wait(lambda: client.leader() not in ("", leader), "a new leader", PATIENCE)
    run(app, plan)
    assert len(client.get("/catalog/service/survivor")) == 3

    press(app, "servers", leader, "remove")
    run(app, app.plan())
    app.wait(lambda: leader not in [member["Name"] for member in client.get("/agent/members")], "gossip")
    assert len(client.get("/status/peers")) == 2
    cluster.poweron(n)
    cluster.wait_healthy(PATIENCE)
    app.wait_ready()


@pytest.mark.long
def test_lost_quorum_is_recovered_by_starting_the_servers(app: App, cluster: Lab) -> None:
    wait_state(app, lambda state: len(state.healthy_voters()) == 3, "all servers")
    plan = review(app, registration(app, "leaderless"))
    for n in (2, 3):
        cluster.exec(n, "systemctl", "stop", "--no-block", "consul")
    wait_state(app, lambda state: not state.has_leader, "the loss of the leader")
    assert "no leader" in failure(app, plan)
    assert "leaderless" not in api(cluster.spec).get("/agent/services")

    plan = review(app, open_dialog(app, "recover"))
    assert plan.plan.nodes == ("node2", "node3")
    run(app, plan)
    cluster.wait_healthy(PATIENCE)
    assert command(cluster, "consul", "recover", "--rebuild", "--yes", "--ensure")["changed"] is False


@pytest.mark.long
def test_client_agent_leaves_with_its_node(cluster: Lab) -> None:
    command(cluster, "node", "remove", "node4", "--yes", "--confirm=node4")
    assert sorted(entry["Node"] for entry in api(cluster.spec).get("/catalog/nodes")) == ["node1", "node2", "node3"]
    assert cluster.exec(4, "systemctl", "is-enabled", "consul", check=False).stdout.strip() == "disabled"


@pytest.mark.long
def test_quorum_is_rebuilt_from_the_last_server_without_a_usable_token(app: App, cluster: Lab, tmp_path: Path) -> None:
    consul = api(cluster.spec)
    consul.put("/kv/precious", 42)
    app.wait(lambda: consul.get("/kv/precious?raw&stale") == 42, "the key on node1")
    for n in (2, 3):
        cluster.poweroff(n)
    wait_state(app, lambda state: not state.has_leader, "the loss of the leader")
    command(cluster, "consul", "snapshot", "save", str(tmp_path / "stale.snap"), "--stale", "--yes")
    cluster.exec(1, "tee", "--append", "/etc/systemd/system/consul.service", text=DEBIAN_UNIT_SETTINGS)
    cluster.exec(1, "systemctl", "daemon-reload")
    cluster.exec(1, "systemctl", "restart", "consul")  # It now cannot resolve any token.
    app.wait(lambda: consul.get("/status/leader") == "", "the restart")

    plan = review_rebuild(app)
    cluster.exec(1, "touch", plan.plan.steps[1].command.argv[-1])  # The copy fails, after the server was stopped.
    failure(app, plan)
    assert len(consul.get("/status/peers")) == 3

    plan = review_rebuild(app)
    assert "node2, node3" in plan.plan.consequences[0].title
    run(app, plan)
    app.wait(lambda: consul.get("/kv/precious?raw") == 42, "the key")
    assert consul.put("/kv/precious", 43)
    assert consul.get("/status/peers") == [f"{cluster.address(1)}:8300"]
    assert "raft.db" in cluster.sh(1, f"ls {DATA_DIRECTORY}/raft.before-*").stdout
