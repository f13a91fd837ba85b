"""Existing servers on loopback: a real Prometheus, a real VictoriaMetrics and the fake Loki."""

import argparse
import json
import shutil
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from pkgutil import resolve_name
from typing import Any

import bcrypt
import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile, ServerProfile
from nasclustergui.core.profile_validation import profile_errors
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptKind
from nasclustergui.local import certificates
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs import cli as logs_cli
from nasclustergui.subsystems.logs.read.reader import find_collected_logs
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from tests.support.fake_loki import FakeLoki, serving
from tests.support.ssh_server import FakeSshd, profile_of

JOB = Job("test")
PASSWORD = "pässword:4711"
OpenSession = Callable[..., Session]


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


@contextmanager
def running(program: str, *arguments: str) -> Iterator[None]:
    if shutil.which(program) is None:
        pytest.skip(f"{program} is not installed")
    with subprocess.Popen((program, *arguments), stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Provide a scrape configuration for a node exporter whose `instance` label names no node."""
    path = tmp_path_factory.mktemp("servers")
    address = free_address()
    targets = [
        {"targets": [address], "labels": {"instance": f"id-{name}", "machine": name}} for name in ("nas-1", "web")
    ]
    job = {"job_name": "node", "scrape_interval": "1s", "static_configs": targets}
    (path / "scrape.yml").write_text(json.dumps({"scrape_configs": [job]}))
    collectors = ("--collector.disable-defaults", "--collector.cpu", "--collector.meminfo")
    with running("prometheus-node-exporter", f"--web.listen-address={address}", *collectors):
        yield path


@pytest.fixture(scope="module")
def prometheus(folder: Path) -> Iterator[ServerProfile]:
    """Run Prometheus behind a login, TLS and a sub-path."""
    passphrase = Secret("passphrase")
    key = certificates.create_encrypted_key(passphrase)
    ca = certificates.create_authority("CA", key, lifetime_seconds=86400, passphrase=passphrase)
    issued = certificates.issue_certificate(
        ca, key, "server", ["127.0.0.1"], lifetime_seconds=86400, passphrase=passphrase
    )
    for name, content in {"ca": ca, "crt": issued.certificate, "key": issued.key}.items():
        (folder / name).write_bytes(content)
    users = {"reader": bcrypt.hashpw(PASSWORD.encode(), bcrypt.gensalt(4)).decode()}
    web = {"tls_server_config": {"cert_file": "crt", "key_file": "key"}, "basic_auth_users": users}
    (folder / "web.yml").write_text(json.dumps(web))
    address = free_address()
    with running(
        "prometheus",
        f"--config.file={folder}/scrape.yml",
        f"--web.config.file={folder}/web.yml",
        f"--storage.tsdb.path={folder}/tsdb",
        f"--web.listen-address={address}",
        "--web.route-prefix=/sub",
    ):
        yield ServerProfile(f"https://{address}/sub/", user="reader", ca=str(folder / "ca"), node_label="machine")


@pytest.fixture(scope="module")
def victoria_metrics(folder: Path) -> Iterator[ServerProfile]:
    address = free_address()
    with running(
        "victoria-metrics",
        f"-httpListenAddr={address}",
        f"-storageDataPath={folder}/vm",
        f"-promscrape.config={folder}/scrape.yml",
        "-search.latencyOffset=1s",
    ):
        yield ServerProfile(f"http://{address}", node_label="machine")


@pytest.fixture
def open_session(tmp_path: Path) -> Iterator[OpenSession]:
    sshd = FakeSshd()
    (tmp_path / "known").write_text(sshd.known_hosts())

    def answer(prompt: LoginPrompt) -> PromptAnswer:
        return PromptAnswer(Secret(PASSWORD if prompt.kind is PromptKind.SERVER_SECRET else "right"))

    def create(**servers: Any) -> Session:
        profile = replace(profile_of(tmp_path / "known", sshd.node()), **servers)
        return sessions.enter_context(
            closing(Session(profile, StoreOrPromptCredentials(SecretStore(lambda: None), answer)))
        )

    with ExitStack() as sessions:
        yield create
    sshd.stop()


def check(session: Session) -> str:
    try:
        return MONITORING.check_server(session.profile, session.nodes, JOB)[1]
    except NasError as error:
        return error.message_with_hint


def wait_for_chart(session: Session) -> float:
    """Return the latest value of the node's CPU chart, as soon as there is one."""
    end = time.monotonic() + 90
    while time.monotonic() < end:
        now = time.time()
        with suppress(NasError):
            if series := session.require_manager(MONITORING).history.load(
                "cpu_percent", ["nas-1"], now - 60, now, 60, JOB
            ):
                return float(series["nas-1"][1][-1])
        time.sleep(0.5)
    pytest.fail(check(session))


@pytest.mark.parametrize("node", ["", "nas-1"], ids=["direct", "through a node"])
@pytest.mark.parametrize("server", ["prometheus", "victoria_metrics"])
def test_real_server_feeds_the_charts(
    server: str, node: str, open_session: OpenSession, request: pytest.FixtureRequest
) -> None:
    session = open_session(prometheus=replace(request.getfixturevalue(server), node=node))
    assert 0 <= round(wait_for_chart(session)) <= 100
    assert "has metrics of all nodes" in check(session)
    session.require_manager(MONITORING).invalidate_cache()
    state = session.require_manager(MONITORING).read(JOB)
    assert state.external_error == ""
    assert [target.node for target in state.targets] == ["nas-1"]
    assert PASSWORD not in repr(state) + format_profile(session.profile)
    assert "prometheus" not in recording_metadata(session.profile)["profile"]


def test_each_failure_is_named(prometheus: ServerProfile, open_session: OpenSession) -> None:
    wait_for_chart(open_session(prometheus=prometheus))
    url = prometheus.url
    causes = {
        "requires a login": replace(prometheus, user=""),
        "was rejected": replace(prometheus, user="other"),
        "invalid characters": replace(prometheus, user="", token=True),
        "local issuer": replace(prometheus, ca=""),
        "cannot be read as a CA": replace(prometheus, ca=prometheus.ca + "x"),
        "Hostname mismatch": replace(prometheus, url=url.replace("127.0.0.1", "localhost")),
        "https://": replace(prometheus, url=url.replace("https", "http")),
        "sub-path": replace(prometheus, url=url.removesuffix("sub/")),
        "refused": replace(prometheus, url=f"http://{free_address()}"),
        "no node gone": replace(prometheus, node="gone"),
        "no metrics of nas-1": replace(prometheus, node_label=""),
    }
    for cause, server in causes.items():
        text = check(open_session(prometheus=server))
        assert cause in text
        assert PASSWORD not in text


@pytest.mark.parametrize(
    "url", ["host:9090", "https://a:secret@host", "http://host?token=secret", "http://a..b", "http://h:0"]
)
def test_invalid_url_is_refused_without_repeating_it(url: str) -> None:
    (error,) = profile_errors(Profile("test", (NodeProfile("a", "a"),), loki=ServerProfile(url)))
    assert error.field == "loki.url"
    assert "secret" not in error.message_with_hint


def test_commands_with_token_and_tenant_of_a_fake_loki(
    open_session: OpenSession, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    session = open_session()
    session.file = tmp_path / "profile.toml"
    session.file.write_text(format_profile(session.profile))
    parser = argparse.ArgumentParser()
    logs_cli.add(parser)

    def run(*words: str) -> object:
        options = parser.parse_args(words)
        return resolve_name(options.handler)(session, options)

    fake = FakeLoki()
    fake.tenant = "nas"
    fake.token = "token-4711"
    fake.write(time.time_ns(), "hello", machine="nas-1.lan")
    with serving(fake) as port:
        connect = ("connect", f"http://127.0.0.1:{port}", "--token", "--node-label", "machine")
        for token, cause in (
            ("wrong-4711", "The password or token is wrong, has expired"),
            (fake.token, "requires a tenant"),
        ):
            monkeypatch.setenv("NASCLUSTERGUI_LOKI_SECRET", token)
            with pytest.raises(NasError) as refused:
                run(*connect)
            assert cause in refused.value.hint
            assert token not in str(refused.value) + refused.value.details
        assert not session.read_stored_profile().loki.url
        run(*connect, "--tenant", "other")
        assert run("test-connection") is Exit.FAILED
        run(*connect, "--tenant", "nas")
        assert run("test-connection") is Exit.OK
        assert fake.token not in session.file.read_text() + capsys.readouterr().out
        run("search", "--json")
        assert [entry["node"] for entry in json.loads(capsys.readouterr().out)["entries"]] == ["nas-1"]
        assert find_collected_logs(open_session(loki=session.read_stored_profile().loki).nodes, "nas-1") is not None
    run("disconnect")
    assert session.read_stored_profile().loki == ServerProfile()
