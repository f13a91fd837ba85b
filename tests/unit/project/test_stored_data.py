"""Data that earlier releases stored opens without loss.

The files in `tests/recorded/release_f3df4f8d` were written by that commit on a lab cluster. `stored_names.txt` lists
the stored name of every field and the value of every enum member in recordings and in etcd.
"""

import json
from collections.abc import Callable, Iterator
from contextlib import closing
from enum import Enum
from pathlib import Path
from typing import Any, get_args, get_origin

import pytest

from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.backup.reminder import BackupRecord
from nasclustergui.cluster.credentials.model import ReplacementRecord
from nasclustergui.cluster.services.model import EtcdRegistration
from nasclustergui.core import errors
from nasclustergui.core.availability import EndpointHistory
from nasclustergui.core.codec import from_json_data, to_json_data, type_hints
from nasclustergui.core.drift import Drift, DriftIgnoreEntry
from nasclustergui.core.job import Job
from nasclustergui.core.plan_json import from_json, plan_data
from nasclustergui.core.probes import ProbesState
from nasclustergui.core.settings import Settings
from nasclustergui.core.stored import stored_fields
from nasclustergui.keyvalue.nodes.drain import parse_drains
from nasclustergui.keyvalue.prefixes.archive import load_archive
from nasclustergui.local.audit_reader import AuditChangeReader, read_latest_entries, verify_log
from nasclustergui.local.settings_store import load_settings
from nasclustergui.recording.answers import deserialize_error, serialize_error
from nasclustergui.recording.file import RecordingFile
from nasclustergui.remote.etcd import certs, leases, types, users
from nasclustergui.session.discovery import DiscoveryState, Dismissal
from nasclustergui.session.node_list.model import ListedNode
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.gluster import drivers
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkRun
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.k3s.model import K3sState
from nasclustergui.subsystems.logs.loki_setup.model import LokiSpec
from nasclustergui.subsystems.monitoring.grafana.model import GrafanaSpec
from nasclustergui.subsystems.monitoring.model import Acknowledgement, AlertRule, MonitoringState, Receivers, Silence
from nasclustergui.subsystems.scaling.model import ScalingPause, ScalingPolicy, ScalingState
from nasclustergui.subsystems.share.file_import.model import FileImport, ImportFinding
from nasclustergui.subsystems.share.model.state import ShareState

RECORDED = Path(__file__).parents[2] / "recorded"
RELEASE = RECORDED / "release_f3df4f8d"
STORED_TYPES = {
    "backup": ClusterBackup,
    "backup-jobs": BackupState,
    "backup-record": BackupRecord,
    "balancer": BalancerState,
    "ceph": CephState,
    "credential-replacement": ReplacementRecord,
    "discovery": DiscoveryState,
    "consul": ConsulState,
    "docker": DockerState,
    "drbd": DrbdState,
    "etcd": EtcdState,
    "gluster": GlusterState,
    "k3s": K3sState,
    "monitoring": MonitoringState,
    "node-list": ListedNode,
    "probes": ProbesState,
    "scaling": ScalingState,
    "share": ShareState,
    "etcd_alarm": types.Alarm,
    "etcd_endpoint": certs.EndpointTls,
    "etcd_lease": leases.LeaseInfo,
    "etcd_login_file": certs.ProfileCertificate,
    "etcd_member": types.MemberInfo,
    "etcd_permission": users.Permission,
    "etcd_status": types.MemberStatus,
    "acknowledgement": Acknowledgement,
    "alert_rule": AlertRule,
    "endpoint_history": EndpointHistory,
    "etcd_service_registration": EtcdRegistration,
    "benchmark_run": BenchmarkRun,
    "dismissed_service": Dismissal,
    "drift": Drift,
    "grafana_settings": GrafanaSpec,
    "ignored_drift": DriftIgnoreEntry,
    "loki_settings": LokiSpec,
    "receivers": Receivers,
    "scaling_policy": ScalingPolicy,
    "scaling_stop": ScalingPause,
    "silence": Silence,
    "import": FileImport,
    "import-finding": ImportFinding,
}


def stored_names(kind: Any, path: str) -> Iterator[str]:
    if isinstance(kind, type) and issubclass(kind, Enum):
        yield from (f"{path}={member.value}" for member in kind)
    elif isinstance(kind, type) and (fields := stored_fields(kind)):
        for stored, name in fields.items():
            yield f"{path}.{stored}"
            yield from stored_names(type_hints(kind)[name], f"{path}.{stored}")
    elif get_origin(kind) is not Callable:  # Functions are never stored.
        for argument in get_args(kind):
            yield from stored_names(argument, path)


def assert_contains(current: Any, stored: Any, path: str = "") -> None:
    """Check that every stored value is still there. Fields that were added later are allowed."""
    if isinstance(stored, dict):
        for name, value in stored.items():
            assert name in current, f"{path}.{name}"
            assert_contains(current[name], value, f"{path}.{name}")
    elif isinstance(stored, list):
        assert len(current) == len(stored), path
        for current_item, stored_item in zip(current, stored, strict=True):
            assert_contains(current_item, stored_item, path)
    else:
        assert json.dumps(current) == json.dumps(stored), path


def test_stored_names_never_change() -> None:
    released = set((RECORDED / "stored_names.txt").read_text("utf-8").splitlines())
    current = {name for root, kind in STORED_TYPES.items() for name in stored_names(kind, root)}
    assert released - current == set(), "keep the stored name of a renamed field with @stored_as"
    assert current - released == set(), "add new names to tests/recorded/stored_names.txt"


@pytest.mark.extended
def test_every_recorded_state_is_read_without_loss() -> None:
    subsystems = set()
    with closing(RecordingFile(RELEASE / "office.nasrec")) as recording:
        for answer in recording.answers_between(*recording.time_span()):
            if answer.request == "state":
                stored = json.loads(answer.body)
                assert_contains(
                    to_json_data(from_json_data(STORED_TYPES[answer.source], stored)), stored, answer.source
                )
                subsystems.add(answer.source)
    assert subsystems >= {"balancer", "docker", "etcd", "gluster"}


@pytest.mark.parametrize(
    ("stored_name", "error_class"),
    [
        ("AlreadySo", errors.AlreadyInEffect),
        ("Hangs", errors.Unresponsive),
        ("NoAnswer", errors.CommandTimeout),
        ("NotThere", errors.NotFound),
        ("Unfinished", errors.PartiallyCreated),
        ("Unreachable", errors.Unreachable),
    ],
)
def test_recorded_errors_keep_their_stored_names(stored_name: str, error_class: type) -> None:
    error = deserialize_error({"class": stored_name, "said": "node1 does not answer", "with": {"node": "node1"}})
    assert type(error) is error_class
    assert serialize_error(error)["class"] == stored_name


def test_audit_log_is_intact_and_lists_every_change() -> None:
    assert verify_log(RELEASE / "audit.jsonl").intact
    changes = AuditChangeReader(RELEASE / "audit.jsonl", "fixture").read(Job("read", unlisted=True))
    assert [change.outcome for change in changes] == ["done"] * 11


def test_undo_plans_in_the_audit_log_can_still_run() -> None:
    stored_plans = [entry["back"] for entry in read_latest_entries(RELEASE / "audit.jsonl", 100) if entry.get("back")]
    assert len(stored_plans) >= 3
    for text in stored_plans:
        plan = from_json(text)
        assert_contains(plan_data(plan), json.loads(text))
        for step in plan.steps:
            assert (
                not step.background_task
                or step.driver != "gluster"
                or step.background_task in drivers.task_waiters_by_name()
            )


@pytest.mark.parametrize(
    ("prefix", "root"),
    [
        ("/cluster/drift/ignored/", "ignored_drift"),
        ("/cluster/monitoring/rules/", "alert_rule"),
        ("/cluster/monitoring/seen/", "acknowledgement"),
        ("/cluster/monitoring/silences/", "silence"),
        ("/cluster/scaling/policies/", "scaling_policy"),
        ("/cluster/scaling/stopped", "scaling_stop"),
    ],
)
def test_shared_settings_are_read_without_loss(prefix: str, root: str) -> None:
    (item,) = (
        item for item in load_archive(RELEASE / "keys.json").unleased_keys if item.key.startswith(prefix.encode())
    )
    stored = json.loads(item.text)
    assert_contains(to_json_data(from_json_data(STORED_TYPES[root], stored)), stored)


def test_drained_node_is_still_drained() -> None:
    assert list(parse_drains(load_archive(RELEASE / "keys.json").unleased_keys)) == ["node3"]


def test_settings_are_read_without_loss() -> None:
    expected = Settings(
        theme="dark",
        text_scale=120,
        language="de",
        reduce_motion=True,
        poll_seconds=10,
        last_cluster="office.toml",
        geometry="AdnQywADAAA=",
        keep_days=14,
        keep_mb=2048,
        notices="critical",
        updates=True,
    )
    assert load_settings(RELEASE / "settings.toml") == (expected, None)
