"""Planning Grafana's setup, and pushing the dashboards to a stand-in."""

import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock
from urllib.request import ProxyHandler, build_opener

import pytest

from nasclustergui.core.command import Result, Secret
from nasclustergui.core.errors import AlreadyInEffect, CommandFailed, InvalidInput, LoginRefused, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile, ServerProfile
from nasclustergui.core.prompts import PromptAnswer
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.remote.http_server import ExternalServerClient
from nasclustergui.remote.port_forward import PortForward
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards
from nasclustergui.subsystems.monitoring.grafana.commands import SET_PASSWORD_COMMAND
from nasclustergui.subsystems.monitoring.grafana.data_sources import with_data_sources
from nasclustergui.subsystems.monitoring.grafana.drift import grafana_drift
from nasclustergui.subsystems.monitoring.grafana.model import SETTINGS_FILE, GrafanaNodeFacts, GrafanaSpec
from nasclustergui.subsystems.monitoring.grafana.plans import (
    plan_push_dashboards,
    plan_remove_grafana,
    plan_set_up_grafana,
)
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from tests.support.grafana_states import FIRST, SPEC, grafana_facts, grafana_server
from tests.support.ssh_server import FakeSshd, profile_of
from tests.support.stand_in_grafana import EDITOR_TOKEN, VIEWER_TOKEN, StandInGrafana

PROFILE = Profile("lab", (NodeProfile("node1", "127.0.0.1"),))


@pytest.mark.parametrize(
    ("first", "spec", "cause"),
    [
        (FIRST, GrafanaSpec("node1"), "Debian has no package"),
        (FIRST, GrafanaSpec("node9"), "no node"),
        (FIRST, GrafanaSpec("node2"), "only local connections"),
        (replace(FIRST, listeners=(("*", 3000),)), SPEC, "already in use"),
        (replace(FIRST, stored_spec=SPEC), GrafanaSpec("node2"), "remove it first"),
    ],
)
def test_refusals_name_the_cause(first: GrafanaNodeFacts, spec: GrafanaSpec, cause: str) -> None:
    with pytest.raises(InvalidInput, match=cause):
        plan_set_up_grafana(grafana_facts(first).grafana, spec, PROFILE)


def test_later_loki_is_added_without_touching_the_password() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_set_up_grafana(grafana_facts(grafana_server()).grafana, SPEC, PROFILE)
    (drift,) = grafana_drift(grafana_facts(grafana_server(replace(SPEC, loki_url=""))).grafana, PROFILE)
    commands = [step.command for step in drift.enforce_plan_factory("lab").steps]
    assert any(b'"url": "http://[fd00::2]:3100"' in command.stdin for command in commands)
    assert SET_PASSWORD_COMMAND not in commands


def test_update_must_reach_the_data_sources() -> None:
    state = grafana_facts(grafana_server(replace(SPEC, loki_url=""))).grafana
    plan = plan_set_up_grafana(state, SPEC, PROFILE)
    assert [check.description for check in plan.steps[-2].postconditions[-2:]] == [
        "node1 reaches the data source http://127.0.0.1:9090",
        "node1 reaches the data source http://[fd00::2]:3100",
    ]
    assert plan.consequences[-1].title == "Grafana's own queries are not tested"


@pytest.mark.parametrize("reset_password", [False, True])
def test_removed_loki_does_not_fail_the_setup(reset_password: bool) -> None:
    state = replace(grafana_facts().grafana, nodes=(replace(grafana_server(), is_running=False),))
    plan = plan_set_up_grafana(state, SPEC, PROFILE, reset_password=reset_password)
    checks = [check.description for step in plan.steps for check in step.postconditions]
    assert not any("Loki" in check or ":3100" in check for check in checks)
    assert plan.consequences[0].title == "No Loki was found at http://[fd00::2]:3100"


def test_stock_server_on_the_port_is_stopped_first() -> None:
    listeners = (*FIRST.listeners, ("*", 3000))
    server = replace(grafana_server(), is_running=False, is_stock_unit_running=True, listeners=listeners)
    plan = plan_set_up_grafana(grafana_facts(server).grafana, SPEC, PROFILE)
    assert plan.steps[0].title == "Stop grafana-server and keep it from starting"
    assert plan.consequences[0].title == "A second Grafana runs on node1 and will be stopped"


def test_existing_server_is_a_data_source_only_without_a_login() -> None:
    profile = replace(PROFILE, prometheus=ServerProfile("https://a/b"), loki=ServerProfile("https://c", token=True))
    spec = with_data_sources(grafana_facts().grafana, SPEC, profile)
    assert (spec.prometheus_url, spec.loki_url) == ("https://a/b", "")


def test_repository_stays_for_alloy() -> None:
    state = grafana_facts(replace(grafana_server(), packages_installed_by_app=("alloy", "grafana"))).grafana
    assert [step.title for step in plan_remove_grafana(state, "lab").steps] == ["Remove Grafana"]


@pytest.mark.parametrize(
    ("event", "answer", "titles"),
    [
        (LifecycleEvent.LEAVE, Result(0, stdout=SETTINGS_FILE), ["Grafana and its database stay on node1"]),
        (LifecycleEvent.LEAVE, Result(2, stdout=""), []),
        (LifecycleEvent.LEAVE, Unreachable("node1"), []),
        (LifecycleEvent.DRAIN, Result(0, stdout=SETTINGS_FILE), []),
    ],
)
def test_removing_its_node_warns(event: LifecycleEvent, answer: Result | Unreachable, titles: list[str]) -> None:
    cluster = Mock(nodes={"node1": Mock(run=Mock(side_effect=[answer]))})
    result = MONITORING.read_lifecycle_steps(cluster, "node1", event, Job("read"))
    assert [warning.title for warning in result.consequences] == titles


def test_url_with_a_password_is_refused() -> None:
    with pytest.raises(InvalidInput, match=r"^The URL of Grafana is not valid"):
        plan_push_dashboards(ServerProfile("https://admin:secret@grafana"), PROFILE)


@pytest.fixture
def stand_in() -> Iterator[StandInGrafana]:
    with StandInGrafana(("127.0.0.1", 0)) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server
        server.shutdown()


def session_with_answers(*tokens: str) -> closing[Session]:
    answers = (PromptAnswer(Secret(token)) for token in tokens)
    return closing(Session(PROFILE, StoreOrPromptCredentials(SecretStore(lambda: None), lambda _prompt: next(answers))))


def test_push_to_stand_in_asks_again_after_401_and_403(stand_in: StandInGrafana) -> None:
    plan = plan_push_dashboards(ServerProfile(f"http://127.0.0.1:{stand_in.server_port}/"), PROFILE)
    with session_with_answers("glsa_wrong", VIEWER_TOKEN, EDITOR_TOKEN) as session:
        for _attempt in range(2):
            with pytest.raises(LoginRefused):
                session.executor.run(plan, Job("push"), typed_confirmation="lab")
        for _attempt in range(2):
            session.executor.run(plan, Job("push"), typed_confirmation="lab")
        assert "glsa_" not in session.audit.path.read_text()
    assert len(stand_in.dashboards) == len(all_dashboards())


def test_working_token_is_kept_if_only_another_path_is_forbidden(stand_in: StandInGrafana) -> None:
    settings = ServerProfile(f"http://127.0.0.1:{stand_in.server_port}", token=True)
    with session_with_answers(VIEWER_TOKEN, "next") as session:
        server = ExternalServerClient(PROFILE, "grafana", session.nodes, settings)
        server.request("/api/search", None)
        with pytest.raises(CommandFailed):
            server.request("/api/folders", None, body=b"{}")
        assert server.read_secret() == VIEWER_TOKEN
        with pytest.raises(LoginRefused):
            server.request("/api/search", None, body=b"{}")
        assert server.read_secret() == "next"


def test_forwarded_port_leads_to_the_stand_in(stand_in: StandInGrafana, tmp_path: Path) -> None:
    sshd = FakeSshd()
    (tmp_path / "known").write_text(sshd.known_hosts())
    profile = profile_of(tmp_path / "known", sshd.node())
    credentials = StoreOrPromptCredentials(SecretStore(lambda: None), lambda _prompt: PromptAnswer(Secret("right")))
    with ExitStack() as cleanup:
        cleanup.callback(sshd.stop)
        session = cleanup.enter_context(closing(Session(profile, credentials)))
        forward = PortForward(NodeHttpClient(session.nodes[profile.nodes[0].name], stand_in.server_port))
        cleanup.callback(forward.close)
        for _request in range(3):
            with build_opener(ProxyHandler({})).open(f"{forward.url}/api/health", timeout=60) as response:
                assert response.read() == b'{"database": "ok"}'
