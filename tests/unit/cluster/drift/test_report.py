"""Configuration drift: what each subsystem reports, and how it is enforced, adopted or ignored."""

import subprocess
from collections.abc import Iterable, Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.cluster.drift import node_settings
from nasclustergui.cluster.drift import report as looking
from nasclustergui.cluster.drift.node_settings import TIMEZONE_KEY, NodeSettings, parse_settings
from nasclustergui.cluster.drift.report import (
    DriftReport,
    plan_adopt,
    plan_enforce,
    plan_ignore,
    plan_unignore,
    read_drift,
)
from nasclustergui.core.command import Result
from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import InvalidInput, NotFound, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.central_config import CentralConfig
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.session.shared_settings import FilesDriver
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer import drift as balancer
from nasclustergui.subsystems.gluster import drift as gluster
from nasclustergui.subsystems.gluster.peers.diagnosis import diagnose_peers
from nasclustergui.subsystems.monitoring import drift as monitoring
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import default_rules
from nasclustergui.subsystems.monitoring.alerts.config_files import render_rules_file
from nasclustergui.subsystems.scaling import drift as scaling
from tests.recorded import pools
from tests.support import balancer_scenes, monitoring_states, scaling_states
from tests.support.log_needs import collection_needs
from tests.support.platforms import needs_linux
from tests.unit.subsystems.gluster.peers.test_plans import survey_with_node3_rejected
from tests.unit.subsystems.logs.collect.test_plans import UNCONFIGURED, done

JOB = Job("test", unlisted=True)
UNUSED: Any = None  # stands in for arguments that a subsystem does not use


def keys(found: Iterable[Drift]) -> list[str]:
    return [each.key for each in found]


# ---- Subsystems


def test_edited_haproxy_file_can_be_enforced_or_adopted() -> None:
    state = balancer_scenes.drifted()
    [drift] = balancer.drifts(state, None, UNUSED, JOB)
    assert (drift.node, drift.desired_value, drift.file_value) == ("node3", "same as on node1", "1 line differs")
    assert drift.enforce_plan_factory
    assert drift.adopt_plan_factory
    assert {step.node for step in drift.enforce_plan_factory("lab").steps} == {"node3"}
    assert {step.node for step in drift.adopt_plan_factory("lab").steps} == {"node1", "node2"}
    tried = replace(state, hosts=balancer_scenes.pending_confirmation(1000.0).hosts)
    assert list(balancer.drifts(tried, None, UNUSED, JOB)) == []
    text = state.hosts[0].raw_config
    changed = replace(state.hosts[2], raw_config=text.replace(text.splitlines()[1], b"    # by hand", 1))
    [drift] = balancer.drifts(replace(state, hosts=(*state.hosts[:2], changed)), None, UNUSED, JOB)
    assert drift.file_value == "1 line differs", "one that was changed, not two"
    two = state.hosts[1], replace(state.hosts[2], needs_reload=True)
    [drift] = balancer.drifts(replace(state, hosts=two[::-1]), None, UNUSED, JOB)
    assert (drift.node, drift.desired_value) == ("node3", "same as on node2"), (
        "of two files the one that runs is wanted"
    )


def test_running_haproxy_that_differs_from_its_file() -> None:
    state = balancer_scenes.busy()
    first = replace(state.hosts[0], needs_reload=True)
    lighter = replace(balancer_scenes.web().servers[0], weight=20)
    web = replace(balancer_scenes.web(), servers=(lighter, *balancer_scenes.web().servers[1:]))
    state = replace(state, hosts=(first, *state.hosts[1:]), balancers=(web,))
    old, weight = balancer.drifts(state, None, UNUSED, JOB)
    assert (old.key, old.running_value, old.adopt_plan_factory) == (
        "balancer/file/node1",
        "an older version of the file",
        None,
    )
    assert (weight.file_value, weight.running_value, weight.severity) == ("100", "20", Severity.INFO)
    assert weight.adopt_plan_factory
    assert weight.enforce_plan_factory
    assert b"node1 10.20.0.11:8080 check weight 20" in weight.adopt_plan_factory("lab").steps[0].command.stdin
    assert "weight 100" in str(weight.enforce_plan_factory("lab").steps[0].command)


def test_virtual_ip_that_differs_between_nodes() -> None:
    state = balancer_scenes.busy()
    other = state.keepalived_configs["node2"].replace(b"router_id 51", b"router_id 52")
    [drift] = balancer.drifts(
        replace(state, balancers=(), keepalived_configs={**state.keepalived_configs, "node2": other}), None, UNUSED, JOB
    )
    assert (drift.node, drift.desired_value, drift.file_value) == (
        "node2",
        "10.20.0.100/24 (51)",
        "10.20.0.100/24 (52)",
    )
    assert drift.enforce_plan_factory
    assert "node2" in drift.enforce_plan_factory("lab").nodes


def test_prometheus_rules_that_differ() -> None:
    now = monitoring_states.healthy_monitoring()
    chosen = tuple(default_rules().values())
    right = Result(0, f"1000\n{render_rules_file(chosen, 'lab')}")
    assert list(monitoring.rules_drift(now, "node1", right, 1000.0)) == []
    [old] = monitoring.rules_drift(now, "node1", right, 999.0)
    assert (old.file_value, old.running_value) == ("", "an older version of the file")
    for text in (render_rules_file(chosen[1:], "lab"), "", "groups: 3", "{"):
        [other] = monitoring.rules_drift(now, "node1", Result(0, f"1000\n{text}"), 1000.0)
        assert chosen[0].name in other.file_value
        assert other.enforce_plan_factory
        assert other.enforce_plan_factory("lab").nodes == ("node1",)


def test_drift_of_log_collection_scaling_engines_and_volumes() -> None:
    assert collection_needs(UNCONFIGURED) == []
    collected = done(UNCONFIGURED)
    assert collection_needs(collected) == []
    stopped = replace(collected.setups[2], service_active=False)
    late = replace(UNCONFIGURED.setups[0], node="node4", addresses=("10.0.0.4",))
    found = collection_needs(replace(collected, setups=(*collected.setups[:2], stopped, late)))
    assert [need.key for need in found] == ["logs/collect/node1", "logs/collect/node3", "logs/collect/node4"]
    assert len(found[1].steps) < len(found[2].steps)  # The stopped service keeps its configuration.
    assert found[2].setup_planner("lab").nodes == ("node1", "node3", "node4")

    state = scaling_states.active_scaling()
    old = state.engines[1]._replace(up_to_date=False)
    [drift] = scaling.drifts(replace(state, engines=(state.engines[0], old)), None, UNUSED, JOB)
    assert drift.node == "node2"
    newer = old._replace(installed_version=10**6)
    assert list(scaling.drifts(replace(state, engines=(newer,)), None, UNUSED, JOB)) == []

    pool = pools.state(pools.volume(), peers=tuple(pools.peer(n) for n in (1, 2, 3)))
    [drift] = gluster.checksum_drifts(pool, diagnose_peers(survey_with_node3_rejected(), pool))
    assert (drift.node, drift.desired_value, drift.file_value) == (
        "node3",
        "same as on node1",
        "performance.cache-size 48MB",
    )


# ---- Node settings


@needs_linux("the tools of a node")
def test_settings_script_reports_the_time_zone() -> None:
    """Runs the script on the local machine."""
    words = node_settings.shell(node_settings._READ_SETTINGS_SCRIPT, "Europe/Berlin", *node_settings.PACKAGES).argv
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    found = parse_settings("node1", Result(done.returncode, done.stdout, done.stderr))
    assert len(found.timezone_checksum) == len(found.desired_timezone_checksum) == 32
    assert found.timezone


def test_time_zones_are_compared_with_etcd_by_their_rules() -> None:
    berlin = KeyValue(TIMEZONE_KEY.encode(), b"Europe/Berlin", mod_revision=7)
    nodes = {
        "node1": NodeSettings("Europe/Berlin", "b", "b"),
        "node2": NodeSettings("Etc/UTC", "u", "b"),
        "node3": NodeSettings("UTC", "u", "b"),
    }
    found = list(node_settings._timezone_drift(nodes, CentralConfig({TIMEZONE_KEY: berlin}, StoreKind.ETCD)))
    assert [(each.node, each.desired_value, each.running_value) for each in found] == [
        ("node2", "Europe/Berlin", "Etc/UTC"),
        ("node3", "Europe/Berlin", "UTC"),
    ]
    assert found[0].enforce_plan_factory
    assert found[0].adopt_plan_factory
    command = found[0].enforce_plan_factory("lab").steps[0].command
    assert command.argv[-1] == "Europe/Berlin"
    assert "timedatectl" not in str(command), "it may move the clock of a machine that others share"
    assert "Etc/UTC" in found[0].adopt_plan_factory("lab").steps[0].command_text
    [alone] = node_settings._timezone_drift(nodes, CentralConfig({}, None))
    assert (alone.node, alone.desired_value) == ("node1", "Etc/UTC")
    [wrong] = node_settings._timezone_drift(
        {"node1": NodeSettings("UTC", "u"), "node2": NodeSettings("X", "x")},
        CentralConfig({TIMEZONE_KEY: replace(berlin, value=b"../x")}, StoreKind.ETCD),
    )
    assert wrong.enforce_plan_factory
    with pytest.raises(InvalidInput):
        wrong.enforce_plan_factory("lab")


def test_packages_are_compared_where_they_are_installed() -> None:
    nodes = {
        f"node{n}": NodeSettings("", "", package_versions={"haproxy": "2.6", "samba": str(n // 3)}) for n in (1, 2, 3)
    }
    [drift] = node_settings._version_drift(nodes | {"node4": NodeSettings("", "")})
    assert (drift.node, drift.desired_value, drift.running_value) == ("node3", "samba 0", "samba 1")


# ---- Drift report


class FakeSubsystem:
    """A subsystem that yields the given drift, or raises the given error."""

    id = name = "toy"
    has_state = False

    def __init__(self, *found: Drift | Exception) -> None:
        self.found = found

    def drifts(self, *_about: object) -> Iterator[Drift]:
        for each in self.found:
            if isinstance(each, Exception):
                raise each
            yield each


Cluster = tuple[Any, FakeSubsystem]


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Cluster:
    profile = Profile("lab", (NodeProfile("node1", "10.0.0.1"),))
    toy = FakeSubsystem()
    monkeypatch.setattr(looking, "configured_subsystems", lambda _profile: (toy,))
    monkeypatch.setattr(node_settings, "read_node_drift", lambda _session, _job: ())
    return SimpleNamespace(profile=profile, playback=None, recorder=None, manager=lambda _subsystem: None), toy


def test_ignored_drift_is_reported_again_when_it_changes(cluster: Cluster) -> None:
    session, toy = cluster
    state = ClusterState(session.profile)
    one = Drift("toy/bell/node1", "Bell", "node1", "loud", running_value="silent")
    toy.found = (one._replace(key="toy/small", severity=Severity.INFO), one)
    first = read_drift(session, state, JOB)
    assert keys(first.drifts) == ["toy/bell/node1", "toy/small"]
    assert first.get(one.key).first_seen_at
    assert first.get(one.key).first_seen_at == read_drift(session, state, JOB).get(one.key).first_seen_at

    with pytest.raises(InvalidInput):
        plan_ignore(first, one.key, "anna", " ", "lab")
    plan = plan_ignore(first, one.key, "anna", "a quiet room", "lab")
    FilesDriver().run("", plan.steps[0].command, JOB)
    ignored = read_drift(session, state, JOB)
    assert keys(ignored.drifts) == ["toy/small", "toy/bell/node1"]
    assert keys(ignored.unignored_drifts) == ["toy/small"]
    toy.found = (one._replace(running_value="broken"),)
    assert keys(read_drift(session, state, JOB).unignored_drifts) == [one.key]
    FilesDriver().run("", plan_unignore(ignored, one.key, "lab").steps[0].command, JOB)
    toy.found = (one,)
    assert keys(read_drift(session, state, JOB).unignored_drifts) == [one.key]


def test_need_stays_ignored_with_the_values_of_an_earlier_release(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    session, toy = cluster
    state = ClusterState(session.profile)
    earlier = Drift("logs/collect/node1", "Log collection", "node1", "collected on node2", running_value="Stopped")
    toy.found = (earlier,)
    plan = plan_ignore(read_drift(session, state, JOB), earlier.key, "anna", "on purpose", "lab")
    FilesDriver().run("", plan.steps[0].command, JOB)
    toy.found = ()
    need = Drift(earlier.key, earlier.setting, earlier.node, "up to date", "missing or outdated")
    monkeypatch.setattr(looking, "read_need_drifts", lambda *_arguments: [need])
    assert read_drift(session, state, JOB).get(need.key).ignore_entry.reason == "on purpose"


def test_recent_comparison_is_played_back_with_its_plans_and_without_secrets(cluster: Cluster, tmp_path: Path) -> None:
    session, toy = cluster
    state = ClusterState(session.profile)
    bell = Drift(
        "toy/bell",
        "Bell",
        "node1",
        "loud",
        running_value="silent",
        enforce_plan_factory=lambda name: Plan("Ring", name, ()),
    )
    toy.found = (bell, Drift("toy/login", "db_password", "node1", "hunter2"))
    file = RecordingFile.create(tmp_path / "a.nasrec", recording_metadata(session.profile))
    with closing(Recorder(lambda _now: file)) as session.recorder:
        read_drift(session, state, JOB)
    session.recorder = None
    toy.found = (bell, Unreachable("node1"))
    with closing(Playback([file.path])) as session.playback:
        session.playback.clock.end_time += 3600
        session.playback.clock.seek(session.playback.clock.start_time + 60)
        report = read_drift(session, state, JOB)
        assert keys(report.drifts) == ["toy/bell", "toy/login"]
        assert report.get("toy/bell").enforce_plan_factory is bell.enforce_plan_factory
        assert report.get("toy/login").desired_value == "***"
        session.playback.clock.seek(session.playback.clock.end_time)
        assert keys(read_drift(session, state, JOB).drifts) == ["toy/bell", "unread/toy"]


def test_failed_comparison_is_reported_as_unknown(cluster: Cluster) -> None:
    session, toy = cluster
    toy.found = (Drift("toy/bell", "Bell"), Unreachable("node1"))
    first, drift = read_drift(session, ClusterState(session.profile), JOB).drifts
    assert first.key == "toy/bell"
    assert (drift.severity, drift.setting) == (Severity.UNKNOWN, "Not compared: toy")
    found = DriftReport((drift,))
    with pytest.raises(InvalidInput):
        plan_enforce(found, drift.key, "lab")
    with pytest.raises(NotFound):
        plan_adopt(found, "toy/other", "lab")
