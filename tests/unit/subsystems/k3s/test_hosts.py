"""K3s's settings, certificates, snapshots and installation, as its documentation describes them. K3s does not run."""

import sqlite3
import subprocess
import tarfile
from contextlib import closing
from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.k3s.hosts.health import certificate_problems
from nasclustergui.subsystems.k3s.hosts.model import Datastore, HostSurvey, K3sHost
from nasclustergui.subsystems.k3s.hosts.plans import plan_renew_certificates, plan_snapshot
from nasclustergui.subsystems.k3s.hosts.read import parse_host
from nasclustergui.subsystems.k3s.install.plans import install_steps
from nasclustergui.subsystems.k3s.model import CertificateExpiry, K3sState
from tests.plans.k3s import BINARY, new_installation, server_host
from tests.support.k3s import encoded
from tests.support.platforms import needs_posix


def test_settings_are_merged_from_environment_files_and_flags():
    unit = "[Service]\nExecStart=/usr/local/bin/k3s \\\n    server \\\n\t'--data-dir' \\\n\t'/srv/k3s' \\\n\n"
    tags = {
        "hostname": ["NAS1"],
        "unit": [f"k3s active {encoded(unit)}"],
        "environment:k3s": [encoded("K3S_DATASTORE_ENDPOINT='postgres://k3s:walrus@db/k3s'\n")],
        "config": [encoded("\ufeffdata-dir: /old\r\ndisable: traefik\r\n"), "", encoded("disable+: [servicelb]")],
    }
    host = parse_host("node1", tags)
    assert (host.is_server, host.kube_node_name, host.data_dir) == (True, "nas1", "/srv/k3s")
    assert (host.disabled_components, host.datastore) == ({"traefik", "servicelb"}, Datastore.EXTERNAL)
    assert "walrus" not in repr(host)
    with pytest.raises(InvalidInput, match="external datastore"):
        plan_snapshot(HostSurvey((host,)), "", "/backup", "office")


@pytest.mark.parametrize(
    ("days", "expected"), [(91, []), (89, [Severity.WARN]), (-1, [Severity.CRITICAL]), (None, [Severity.UNKNOWN])]
)
def test_expiry_is_reported_once_a_restart_would_help(days, expected):
    state = K3sState(certificates=(CertificateExpiry("node1", days and days * 86400),))
    assert [problem.severity for problem in certificate_problems(state)] == expected


@pytest.mark.parametrize(("days", "checks", "waits"), [(30, ["servers"] * 3, [1, 1, 1]), (-1, [""] * 3, [0, 0, 3])])
def test_servers_wait_for_each_other_unless_they_have_expired(days, checks, waits):
    steps = plan_renew_certificates(HostSurvey(tuple(server_host(name, days) for name in "abc")), "office").steps
    assert [step.precondition for step in steps] == checks
    assert [sum("API server" in each.description for each in step.postconditions) for step in steps] == waits


def test_unit_and_configuration_file_may_have_other_names():
    backup = encoded("[Service]\nExecStart=/usr/local/bin/k3s etcd-snapshot save")
    agent = encoded("[Service]\nEnvironment=K3S_NODE_NAME=pi\nExecStart=/usr/local/bin/k3s agent -c /etc/my.yaml")
    tags = {
        "hostname": ["nas1"],
        "unit": [f"k3s failed {encoded('[Service]')}", f"k3s-backup active {backup}", f"k3s-node active {agent}"],
        "environment:k3s": [encoded("K3S_NODE_NAME=old")],
        "config": [encoded("with-node-id: false")],
    }
    host = parse_host("node1", tags)
    assert (host.unit, host.kube_node_name, host.config_file) == ("k3s-node", "pi", "/etc/my.yaml")


@pytest.mark.parametrize(
    ("flags", "urls"),
    [
        ("--datastore-endpoint=postgres://ignored", []),
        ("--bind-address 0.0.0.0 --https-listen-port 7443", ["https://127.0.0.1:7443"]),
        ("--bind-address fd00::2", ["https://[fd00::2]:6443"]),
    ],
)
def test_etcd_snapshot_goes_to_a_server_with_etcd_at_its_address(flags, urls):
    def server(name: str, arguments: str) -> K3sHost:
        unit = encoded(f"[Service]\nExecStart=k3s server {arguments}")
        return parse_host(name, {"hostname": [name], "unit": [f"k3s active {unit}"], "etcd": [""]})

    survey = HostSurvey((server("node1", "--disable-etcd"), server("node2", flags)))
    (step,) = plan_snapshot(survey, "", "/backup", "office").steps
    assert step.node == "node2"
    assert [word for word in step.command.argv if word.startswith("https:")] == urls
    with pytest.raises(InvalidInput, match="without etcd"):
        plan_snapshot(survey, "node1", "/backup", "office")


@pytest.mark.parametrize(
    ("config", "folder"),
    [("data-dir: /srv/k3s/", "/srv/k3s/server/db/snapshots"), ("etcd-snapshot-dir: /snap", "/snap")],
)
def test_etcd_snapshot_is_taken_in_the_folder_of_k3s(config, folder):
    unit = encoded("[Service]\nExecStart=k3s server")
    tags = {"hostname": ["a"], "unit": [f"k3s active {unit}"], "etcd": [""], "config": [encoded(config)]}
    (step,) = plan_snapshot(HostSurvey((parse_host("node1", tags),)), "", "/backup", "office").steps
    assert step.command.argv[-1] == folder


def test_unread_node_does_not_count_as_renewed():
    with pytest.raises(InvalidInput, match="node2") as refusal:
        plan_renew_certificates(HostSurvey((server_host("node1", 300),), {"node2": "No route."}), "office")
    assert not isinstance(refusal.value, AlreadyInEffect)


@needs_posix("POSIX paths and file modes")
def test_sqlite_snapshot_includes_the_write_ahead_log_and_is_never_partial(tmp_path):
    (tmp_path / "server/db").mkdir(parents=True)
    (tmp_path / "server/token").write_text("K10abc\n")
    survey = HostSurvey((replace(server_host("node1"), data_dir=str(tmp_path)),))
    (step,) = plan_snapshot(survey, "", str(tmp_path / "backup"), "office").steps
    assert subprocess.run(step.command.argv, check=False).returncode
    assert list((tmp_path / "backup").iterdir()) == []
    with closing(sqlite3.connect(tmp_path / "server/db/state.db")) as database:
        database.executescript("pragma journal_mode=wal; create table kine (name); insert into kine values ('web');")
        subprocess.run(step.command.argv, check=True)
    subprocess.run(step.postconditions[0].command.argv, check=True)
    with tarfile.open(step.command.argv[-1]) as archive:
        (tmp_path / "restored.db").write_bytes(archive.extractfile("db/state.db").read())
    with closing(sqlite3.connect(tmp_path / "restored.db")) as restored:
        assert restored.execute("select name from kine").fetchall() == [("web",)]


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"listening_ports": frozenset({6443})}, "needs port 6443"),
        ({"routed_networks": ("10.42.7.0/24",)}, "overlaps"),
        ({"host": K3sHost("node1", has_foreign_config=True)}, "Start it or remove it"),
        ({"host": K3sHost("node1", kube_node_name="node2")}, "unique names"),
    ],
)
def test_collisions_prevent_the_installation(fields, message):
    facts = new_installation()
    with pytest.raises(InvalidInput, match=message):
        install_steps(replace(facts, server=replace(facts.server, **fields)), BINARY)


def test_haproxy_node_joins_only_if_its_ports_stay_free():
    facts = replace(new_installation(), haproxy_nodes=("node2",))
    with pytest.raises(InvalidInput, match="ports 80 and 443"):
        install_steps(replace(facts, server=replace(facts.server, host=server_host("node1"))), BINARY)
    host = replace(server_host("node1"), disabled_components=frozenset({"servicelb"}))
    steps = install_steps(replace(facts, server=replace(facts.server, host=host)), BINARY)
    assert {step.node for step in steps} == {"node2"}


def test_disable_flag_adds_to_the_list_in_the_configuration_file():
    unit = encoded("[Service]\nExecStart=k3s server --disable traefik")
    tags = {"hostname": ["nas1"], "unit": [f"k3s active {unit}"], "config": [encoded("disable: [coredns]")]}
    assert parse_host("node1", tags).disabled_components == {"coredns", "traefik"}
