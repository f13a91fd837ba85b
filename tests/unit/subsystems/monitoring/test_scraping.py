"""The allowlist of Prometheus, and how the service exporter finds its sources."""

import json
import threading
from collections.abc import Iterator
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from types import ModuleType

import pytest

from nasclustergui.core.dashboards import MetricsEndpoint
from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.monitoring.model import MonitoringNode, MonitoringState, ScrapingFacts
from nasclustergui.subsystems.monitoring.scraping.access import allowlist_drift, allowlist_steps, parse_allowed_sources
from nasclustergui.subsystems.monitoring.scraping.exporter import exporter_steps
from tests.support.node_scripts import node_script
from tests.support.platforms import needs_posix

FACTS = ScrapingFacts(("10.0.0.1",), allowed_node_addresses=("10.0.0.1", "10.0.0.2"))


@pytest.fixture
def exporter() -> Iterator[ModuleType]:
    pytest.importorskip("fcntl")
    with node_script("monitoring", "exporter") as module:
        yield module


def test_offline_node_keeps_its_access_until_it_leaves() -> None:
    state = MonitoringState((MonitoringNode("node1", scraping_facts=FACTS), MonitoringNode("node2", unreachable=True)))
    assert not list(allowlist_steps(state, ["node1", "node2"], sources=()))
    (step,) = allowlist_steps(state, ["node1", "node2"], sources=(), leaving_node="node2")
    assert step.command.stdin.endswith(b"IPAddressAllow=localhost 10.0.0.1\n")


@pytest.mark.parametrize(
    ("allowed", "restarts"), [((), False), (("10.0.0.1", "10.0.0.2"), False), (("10.0.0.2",), True)]
)
def test_only_a_wider_filter_restarts_prometheus(allowed: tuple[str, ...], restarts: bool) -> None:
    state = MonitoringState((MonitoringNode("node1", scraping_facts=FACTS._replace(allowed_node_addresses=allowed)),))
    (step,) = allowlist_steps(state, ["node1"], sources=())
    assert ("try-restart prometheus" in step.command_text) == restarts


def test_ignored_filter_is_reported() -> None:
    state = MonitoringState((MonitoringNode("node1", scraping_facts=FACTS._replace(supports_ip_filter=False)),))
    assert [drift.running_value for drift in allowlist_drift(state)] == ["not restricted"]


def test_sources_are_addresses_or_networks() -> None:
    assert parse_allowed_sources(" FD00::1,10.0.0.7/24, ") == ("10.0.0.0/24", "fd00::1")
    assert parse_allowed_sources("") == ()
    with pytest.raises(InvalidInput):
        parse_allowed_sources("10.0.0.1\nUser=root")


@pytest.mark.parametrize(
    ("environment", "arguments"),
    [
        ("ETCD_CERT_FILE=/a\0ETCD_PEER_CERT_FILE=/b\0", ""),
        ("", "--client-cert-auth\0--cert-file\0/a\0-peer-cert-file=/b\0"),
        ("ETCD_CERT_FILE=/ignored\0", "--config-file=/etcd.yml\0"),
    ],
    ids=["environment", "flags", "file"],
)
def test_certificates_of_etcd_are_found(exporter: ModuleType, tmp_path: Path, environment: str, arguments: str) -> None:
    (tmp_path / "environ").write_text(environment)
    (tmp_path / "cmdline").write_text(f"etcd\0{arguments}")
    (tmp_path / "root").mkdir()
    config = "peer-transport-security:\n  cert-file: '/b'\nclient-transport-security:\r\n  cert-file: /a # new\n"
    (tmp_path / "root/etcd.yml").write_text(config)
    settings = exporter.etcd_settings(tmp_path)
    assert (settings["cert-file"], settings["peer-cert-file"]) == ("/a", "/b")


@needs_posix("POSIX paths and file modes")
def test_endpoint_of_a_subsystem_is_filtered(exporter: ModuleType, tmp_path: Path) -> None:
    (tmp_path / "metrics").write_text("# HELP toy_up Up\ntoy_up 1\ngo_threads 9\n")
    with HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        endpoint = MetricsEndpoint("toy", process="toyd", port=server.server_port, metric_prefixes=("toy_",))
        listener = exporter.Listener("toyd", pid=1, host="*", port=server.server_port)
        assert exporter.read_endpoint(json.loads(json.dumps(endpoint._asdict())), listener) == ["toy_up 1"]


def test_released_exporter_is_updated() -> None:
    released = FACTS._replace(exporter_checksum="d12cb69d82971d45968baf34965211acd55810304f3fd83f4c8e80df5f204ddf")
    assert list(exporter_steps(MonitoringNode("node1", scraping_facts=released)))


@needs_posix("statvfs")
def test_unreadable_brick_does_not_hide_the_others(
    exporter: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    read_bricks = exporter.read_bricks
    bricks = [('{brick="failed"}', str(tmp_path / "missing")), ('{brick="good"}', str(tmp_path))]
    monkeypatch.setitem(read_bricks.__globals__, "find_bricks", lambda: bricks)
    assert {line.split('"')[1] for line in read_bricks()} == {"good"}
