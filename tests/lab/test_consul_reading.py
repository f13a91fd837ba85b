"""Reading real Consul through SSH, on the command line and in the window. The last test takes the servers down."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtWidgets import QLineEdit

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.job import Job
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.local.profiles import load_profile
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.consul.errors import AgentUnavailable
from nasclustergui.remote.consul.token import TOKEN_VARIABLE
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.discovery import detect
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.window.credential_prompts import CredentialDialog
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.docker_cli import CommandLine
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.services.consul import CONFIG_DIRECTORY, api, kill_second_datacenter, start_second_datacenter
from tests.lab.test_discovery_cli import login_options, run_cli

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 4, "consul": 4, "etcd": False, "gluster": False, "disks": 0}
URL_WITH_SECRETS = "http://probe:url-password@127.0.0.1:8500/v1/status/leader?k=url-parameter"
WAIT_SECONDS = 180


@pytest.fixture(scope="module", autouse=True)
def _services(cluster: Lab) -> None:
    for n in (1, 2, 3):
        ssh = {"Name": "ssh", "Port": 22, "Tags": ["nas"], "Check": {"TCP": "127.0.0.1:22", "Interval": "5s"}}
        api(cluster.spec, n).put("/agent/service/register", ssh)
    client = api(cluster.spec, 4)
    checks = [{"HTTP": URL_WITH_SECRETS, "Interval": "2s"}, {"CheckID": "heal", "Name": "heal", "TTL": "1h"}]
    client.put("/agent/service/register", {"Name": "web", "Meta": {"note": "meta-value"}, "Checks": checks})
    client.put("/agent/check/update/heal", {"Status": "passing", "Output": "3 files"})
    session_id = api(cluster.spec, 3).put("/session/create", {"Name": "backup"})["ID"]
    client.put(f"/kv/locks/backup?acquire={session_id}", "key-value")
    assert wait_until(lambda: client.get("/health/state/critical") == [], WAIT_SECONDS, pause=0.5)


@pytest.fixture(autouse=True)
def _token(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(TOKEN_VARIABLE, MANAGEMENT_TOKEN)


@pytest.fixture
def window(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> Iterator[FullWindow]:
    """The window, asking for a token."""
    monkeypatch.delenv(TOKEN_VARIABLE)
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as shown:
        yield shown


def enter_token(window: FullWindow, token: str) -> None:
    dialog = window.dialog(CredentialDialog)
    window.type(dialog.findChild(QLineEdit), token)
    dialog.accept()


def test_commands_list_the_datacenter(cluster: Lab) -> None:
    run = CommandLine(cluster)
    members = run.data("consul member list")["members"]
    assert [(member["profile_node"], member["is_server"]) for member in members[2:]] == [
        ("node3", True),
        ("node4", False),
    ]
    assert run("consul service list SSH").count("Passing") == 3
    api(cluster.spec, 4).put("/agent/check/update/heal", {"Status": "passing", "Output": "9 files"})
    assert "9 files" in run("consul check list web")
    assert run.data("consul session list")["sessions"][0]["locks"] == ["locks/backup"]
    assert "There is no datacenter" in run("consul server list --datacenter dc9", Exit.INVALID)


def test_empty_list_without_a_token_is_an_error(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(TOKEN_VARIABLE)
    assert "No ACL token was given" in CommandLine(cluster)("consul check list --failing", Exit.FAILED)


def test_authority_may_be_a_directory(cluster: Lab) -> None:
    profile = load_profile(cluster.profile_path)
    tls = replace(profile.consul, tls=True, ca_file=CONFIG_DIRECTORY)
    mutual = replace(tls, cert_file=f"{CONFIG_DIRECTORY}/dc1.crt", key_file=f"{CONFIG_DIRECTORY}/dc1.key")
    with on_hub(cluster.name), closing(Session(replace(profile, consul=mutual))) as session:
        assert session.require_manager(CONSUL).read(Job("test")).servers


def test_recording_over_mutual_tls_has_the_state_but_no_secret(cluster: Lab, tmp_path: Path) -> None:
    profile = load_profile(cluster.profile_path)
    tls = replace(profile.consul, tls=True, ca_file=f"{CONFIG_DIRECTORY}/ca.crt")
    mutual = replace(tls, cert_file=f"{CONFIG_DIRECTORY}/dc1.crt", key_file=f"{CONFIG_DIRECTORY}/dc1.key")
    path = tmp_path / "consul.nasrec"
    file = RecordingFile.create(path, recording_metadata(replace(profile, consul=mutual)))
    job = Job("test")
    with (
        on_hub(cluster.name),
        closing(Session(replace(profile, consul=replace(mutual, server_name="other")))) as session,
    ):
        with pytest.raises(AgentUnavailable, match="Hostname mismatch"):
            session.require_manager(CONSUL).read(job)
        session.profile = replace(profile, consul=mutual)
        session.start_recording(Recorder(lambda _now: file))
        live = session.require_manager(CONSUL).read(job)
    session.recorder.close()
    with closing(RecordingFile(path)) as recording:
        start, end = recording.time_span()
        content = "".join(str(answer) for answer in recording.answers_between(start, end + 1))
    assert "/v1/status/leader" in content
    for secret in (MANAGEMENT_TOKEN, "PRIVATE KEY", "url-password", "url-parameter", "meta-value", "key-value"):
        assert secret not in content
    with closing(Playback([path])) as playback, closing(playback_session(playback)) as played:
        playback.clock.seek(end)
        assert replace(played.require_manager(CONSUL).read_once(job), read_at=0.0) == replace(live, read_at=0.0)


@pytest.mark.long
def test_servers_are_discovered_from_a_client(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(TOKEN_VARIABLE)
    status, found = run_cli(cluster, "profile", "discover", f"root@{cluster.address(4)}", *login_options(cluster))
    assert status == 0, found
    profile = parse_profile(found["profile"], "discovered")
    assert (len(profile.nodes), sorted(profile.consul.nodes)) == (4, ["node1", "node2", "node3"])
    assert any("Consul uses ACLs" in note for note in found["notes"])


@pytest.mark.long
def test_reboot_check_protects_the_last_instance(cluster: Lab) -> None:
    run = CommandLine(cluster)
    assert "Consul would have no healthy instance of web" in run("node may-reboot node4", Exit.FAILED)
    assert "Consul would keep quorum" in run("node may-reboot node2")


@pytest.mark.long
def test_client_with_only_https_on_its_own_address_is_discovered(cluster: Lab) -> None:
    path = f"{CONFIG_DIRECTORY}/ports.hcl"
    cluster.exec(4, "tee", path, text=f'client_addr = "{cluster.address(4)}"\nports {{\nhttp = -1\nhttps = 8443\n}}\n')
    cluster.exec(4, "systemctl", "restart", "consul")
    try:
        pid = int(cluster.exec(4, "systemctl", "show", "--value", "--property=MainPID", "consul").stdout)
        scan = NodeDaemons((Daemon("consul", "consul", pid),))
        with on_hub(cluster.name), closing(Session(load_profile(cluster.profile_path))) as session:
            node = session.nodes["node4"]
            assert wait_until(lambda: len(detect(node, scan, Job("test")).peers) == 3, WAIT_SECONDS, pause=1)
    finally:
        cluster.exec(4, "rm", path)
        cluster.exec(4, "systemctl", "restart", "consul")
        cluster.wait_healthy(WAIT_SECONDS)


@pytest.mark.long
def test_hung_server_is_skipped_and_blocks_the_reboot_of_another(cluster: Lab) -> None:
    job = Job("test")
    with on_hub(cluster.name), closing(Session(load_profile(cluster.profile_path))) as session:
        manager = session.require_manager(CONSUL)
        assert wait_until(lambda: manager.read(job).failure_tolerance == 1, WAIT_SECONDS, pause=1)
        before = manager.read(job)
        hung = next(n for n in (1, 2) if f"node{n}" != before.leader.name)
        manager.client.current_agent = f"node{hung}"
        pid = cluster.exec(hung, "systemctl", "show", "--value", "--property=MainPID", "consul").stdout.strip()
        cluster.exec(hung, "kill", "-STOP", pid)
        try:
            assert manager.read(job).queried_agent != f"node{hung}"
            (effect,) = CONSUL.check_reboot(before, manager, session, frozenset({"node3"}), job)
            assert effect.title == "Consul would lose quorum"
        finally:
            cluster.exec(hung, "kill", "-CONT", pid)

        def has_recovered() -> bool:
            return not list(CONSUL.pending_recovery(before, manager.read(job), manager, session, f"node{hung}", job))

        cluster.wait_healthy(WAIT_SECONDS)
        assert wait_until(has_recovered, WAIT_SECONDS, pause=1)


@pytest.mark.long
def test_window_with_missing_wrong_and_narrow_tokens(cluster: Lab, window: FullWindow, output: Path) -> None:
    window.dialog(CredentialDialog).reject()
    assert "No ACL token was given" in window.wait_alert("Consul cannot be checked completely")
    window.frame.action_requested.emit("consul.show:services")
    window.shot(output, "lab-consul-no-token")
    services = window.frame.pages["consul"].tables["services"]
    window.frame.action_requested.emit("consul.login")
    enter_token(window, "11111111-1111-4111-8111-111111111111")
    window.dialog(ErrorDialog).reject()
    window.frame.action_requested.emit("consul.login")
    enter_token(window, api(cluster.spec).create_token('node_prefix "" {policy="read"}\nservice "ssh" {policy="read"}'))
    window.wait(lambda: "lacks unrestricted service:read" in services.status_text(), "the partial list")
    assert list(services.state.services) == ["ssh"]
    window.frame.action_requested.emit("consul.login")
    enter_token(window, MANAGEMENT_TOKEN)
    window.wait(lambda: "web" in services.state.services, "the whole list")
    window.frame.action_requested.emit("consul.show:sessions")
    sessions = window.frame.pages["consul"].tables["sessions"].tree.tree_model
    window.wait(lambda: any(row.data.locks == ("locks/backup",) for row in sessions.visible_rows()), "the lock")
    window.shot(output, "lab-consul-sessions")


@pytest.mark.long
def test_window_while_a_datacenter_the_leader_and_the_quorum_are_lost(
    cluster: Lab, window: FullWindow, output: Path
) -> None:
    start_second_datacenter(cluster.spec)
    enter_token(window, MANAGEMENT_TOKEN)
    window.wait(lambda: "consul" in window.frame.pages, "the page")
    page = window.frame.pages["consul"]
    window.frame.action_requested.emit("consul.show:servers")
    window.wait(lambda: page.datacenter_selector.count() == 2, "the second datacenter")
    page.datacenter_selector.setCurrentText("dc2")
    window.wait(lambda: page.tables["servers"].tree.current_key() == "remote1", "its server")
    kill_second_datacenter(cluster.spec)
    window.wait(lambda: page.subtitle == "API unavailable", "its failure")
    window.shot(output, "lab-consul-datacenter-down")

    leader = int(api(cluster.spec).leader().removeprefix("node"))
    cluster.poweroff(leader)
    window.wait_alert("Consul datacenter dc2 is unreachable", WAIT_SECONDS)
    window.frame.action_requested.emit(f"consul.show:servers/node{leader}")
    window.wait(lambda: "autopilot removed it" in page.tables["servers"].status_text(), "its removal", WAIT_SECONDS)
    window.wait(lambda: "2 of 3 Consul servers healthy · Failure tolerance: 0" in page.subtitle, "the new leader")
    window.shot(output, "lab-consul-server-missing")

    cluster.poweroff(leader % 3 + 1)
    window.wait_alert("Consul has lost quorum", WAIT_SECONDS)
    window.frame.action_requested.emit("consul.show:services/ssh")
    assert not any(instance.is_available for instance in page.tables["services"].state.instances)
    window.shot(output, "lab-consul-no-quorum")
    window.frame.show_page("overview")
    window.shot(output, "lab-consul-overview")
