"""`status` as JSON and as text. Unknown values are null, never guessed."""

import json
import math
from dataclasses import replace

import pytest

from nasclustergui.cli.status import show_status, status_data
from nasclustergui.cluster.verdict import HealthVerdict
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import ServiceDown, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.core.profile import Environment, EtcdProfile, NodeProfile, Profile
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.status_text import volume_type

PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"), NodeProfile("node2", "10.0.0.2")), Environment.LAB)
SAMPLE = NodeMetricsSample(
    at=100.0,
    uptime=5000.0,
    load=0.5,
    cpu_percent=12.34,
    memory_total=1000,
    memory_available=250,
    read_rate=0.0,
    write_rate=0.0,
    receive_rate=0.0,
    send_rate=0.0,
    filesystems=(FileSystem("/dev/sdb", "xfs", "/b", 100, 40),),
)
ONLINE = NodeState("node1", "10.0.0.1", connection_state=LinkState.ONLINE, last_seen_at=100.0, last_sample=SAMPLE)
LOST = NodeState(
    "node2",
    "10.0.0.2",
    connection_state=LinkState.LOST,
    error="node2: no route",
    hint="Check the cable.",
    last_seen_at=50.0,
    last_sample=SAMPLE,
)
VOLUME = Volume(
    "data",
    "id",
    VolumeType.REPLICATE,
    VolumeStatus.STARTED,
    (
        Brick("node1", "/b/data", node="node1", online=True, size=100, free=40, heal_pending=3),
        Brick("node2", "/b/data", node="node2", online=None),
    ),
    replica=2,
)
PEERS = (Peer("u1", ("node1",), "node1", True, PeerState.CONNECTED),)
ETCD = EtcdState(
    (Member(1, "node1", "node1", healthy=True, is_leader=True), Member(2, "m2", "node2", error="connection timeout"))
)


def state(**more: object) -> ClusterState:
    known: dict[str, object] = {
        "nodes": NodesState((ONLINE, LOST), 100.0),
        "gluster": GlusterState((VOLUME,), PEERS, read_at=100.0, status_read_at=100.0),
        "etcd": ETCD,
        "read_at": {"nodes": 100.0, "gluster": 101.0},
    }
    known |= more
    states = {name: now for name in ("gluster", "etcd") if (now := known.pop(name, None)) is not None}
    return ClusterState(PROFILE, states_by_subsystem=states, **known)  # type: ignore[arg-type]


def test_json_contains_all_known_values() -> None:
    data = status_data(state())
    assert (data["cluster"], data["leader"], data["read_at"]) == ("lab", "node1", 101.0)
    assert data["nodes"][0] == {
        "health": {"state": "warn", "problems": []},  # It holds the last replicas.
        "name": "node1",
        "address": "10.0.0.1",
        "role": "manager",
        "online": True,
        "cpu_percent": 12.3,
        "memory_percent": 75.0,
        "disk_percent": 60.0,
        "etcd_role": "leader",
    }
    assert data["peers"] == [
        {"node": "node1", "hostnames": ["node1"], "uuid": "u1", "connected": True, "state": "connected"}
    ]
    (volume,) = data["volumes"]
    assert (volume["name"], volume["type"], volume["status"], volume["heal_pending"]) == (
        "data",
        "replicate",
        "Started",
        3,
    )
    assert volume["bricks"] == [
        {"node": "node1", "path": "/b/data", "online": True},
        {"node": "node2", "path": "/b/data", "online": None},  # Unknown is neither online nor offline.
    ]
    assert data["errors"] == {}
    json.dumps(data, allow_nan=False)


def test_partial_size_is_shown_with_missing_bricks(capsys: pytest.CaptureFixture[str]) -> None:
    off = Brick("node2", "/b/scratch", node="node2", online=False)
    bricks = (Brick("node1", "/b/scratch", node="node1", online=True, size=2 << 30, free=1 << 30), off)
    scratch = Volume("scratch", "id", VolumeType.DISTRIBUTE, VolumeStatus.STARTED, bricks)
    seen = state(gluster=GlusterState((scratch,), PEERS, read_at=100.0, status_read_at=100.0))
    (volume,) = status_data(seen)["volumes"]
    assert (volume["size"], volume["available"]) == (None, None)  # These always refer to the whole volume.
    assert (volume["known_size"], volume["known_available"]) == (2 << 30, 1 << 30)
    assert volume["missing"] == ["node2:/b/scratch"]
    show_status(seen, as_json=False)
    out = capsys.readouterr().out.replace("\u00a0", " ")
    assert "1/2" in out
    assert "≥ 2.0 GiB" in out
    assert "scratch: the status or size of node2:/b/scratch is unknown." in out
    stopped = replace(scratch, status=VolumeStatus.STOPPED)
    assert (stopped.unreported_bricks, stopped.total_of_known_sets("size")) == ((), 2 << 30)


def test_unreachable_node_has_no_metrics() -> None:
    node = status_data(state())["nodes"][1]
    assert node["online"] is False
    assert (node["cpu_percent"], node["memory_percent"], node["disk_percent"]) == (None, None, None)
    assert (node["error"], node["hint"]) == ("node2: no route", "Check the cable.")


def test_unreadable_service_is_null_with_reason() -> None:
    errors = {"gluster": ServiceDown("glusterd hung.", hint="Restart it."), "etcd": StoreError("no quorum")}
    data = status_data(state(gluster=None, etcd=None, read_errors=errors, read_at={"nodes": 100.0}))
    assert (data["volumes"], data["peers"], data["leader"]) == (None, None, None)
    assert data["errors"] == {
        "gluster": {"error": "glusterd hung.", "hint": "Restart it."},
        "etcd": {"error": "no quorum", "hint": ""},
    }
    assert data["verdict"] != "Healthy"
    assert {"GlusterFS status is unavailable", "etcd status is unavailable"} <= {p["title"] for p in data["problems"]}


def test_stale_state_is_not_shown_as_current() -> None:
    data = status_data(state(read_errors={"gluster": ServiceDown("glusterd hung.")}))
    assert (data["volumes"], data["peers"]) == (None, None)


def test_unreadable_brick_status_has_reason() -> None:
    partial = GlusterState((VOLUME,), PEERS, read_at=1.0, status_error="Another client holds the lock.")
    assert status_data(state(gluster=partial))["errors"]["gluster_status"]["error"] == "Another client holds the lock."


def test_the_first_sample_has_no_cpu_yet() -> None:
    sample = NodeMetricsSample(
        at=1.0,
        uptime=1.0,
        load=0.0,
        cpu_percent=math.nan,
        memory_total=0,
        memory_available=0,
        read_rate=math.nan,
        write_rate=math.nan,
        receive_rate=math.nan,
        send_rate=math.nan,
    )
    node = NodeState("node1", "10.0.0.1", connection_state=LinkState.ONLINE, last_sample=sample)
    shown = status_data(state(nodes=NodesState((node,), 1.0)))["nodes"][0]
    assert (shown["cpu_percent"], shown["memory_percent"], shown["disk_percent"]) == (None, None, None)


@pytest.mark.parametrize(
    ("kind", "count", "replica", "disperse", "word"),
    [
        (VolumeType.DISTRIBUTE, 3, 1, 0, "distribute"),
        (VolumeType.REPLICATE, 3, 3, 0, "replicate"),
        (VolumeType.REPLICATE, 6, 3, 0, "distributed-replicate"),
        (VolumeType.ARBITER, 6, 3, 0, "distributed-arbiter"),
        (VolumeType.DISPERSE, 8, 1, 4, "distributed-disperse"),
    ],
)
def test_names_of_volume_types(kind: VolumeType, count: int, replica: int, disperse: int, word: str) -> None:
    bricks = tuple(Brick("n", f"/{i}") for i in range(count))
    volume = Volume("v", "i", kind, VolumeStatus.STARTED, bricks, replica=replica, disperse=disperse)
    assert volume_type(volume) == word


def test_text_output_without_etcd(capsys: pytest.CaptureFixture[str]) -> None:
    show_status(replace(state(), states_by_subsystem={}), as_json=False)
    out = capsys.readouterr().out
    assert "etcd leader" not in out
    assert any(line.split()[-2:] == ["Disk", "Problem"] for line in out.splitlines())


def test_text_output(capsys: pytest.CaptureFixture[str]) -> None:
    profile = replace(state().profile, etcd=EtcdProfile(endpoints=("https://node1:2379",)))
    assert show_status(replace(state(), profile=profile), as_json=False) is Exit.OK
    out = capsys.readouterr().out.replace("\u00a0", " ")
    assert out.startswith("lab: ")
    assert "etcd leader: node1" in out
    assert "No route. Last seen" in out
    assert "  Not responding  " in out
    assert "12 %" in out
    assert "  - node2 is not responding: " in out
    lines = [line.split() for line in out.splitlines()]
    assert ["data", "replicate", "Started", "1/2,", "1", "unknown", "3"] in [line[:7] for line in lines]
    assert "data: the status or size of node2:/b/data is unknown." in out


def test_unreadable_gluster_is_not_shown_as_no_volumes(capsys: pytest.CaptureFixture[str]) -> None:
    show_status(state(gluster=None, read_errors={"gluster": ServiceDown("glusterd hung.")}), as_json=False)
    assert "Volumes: unknown. glusterd hung." in capsys.readouterr().out


def test_nothing_readable_exits_as_unreachable(capsys: pytest.CaptureFixture[str]) -> None:
    nothing = state(nodes=NodesState((LOST,), 1.0), gluster=None, etcd=None, read_at={})
    assert show_status(nothing, as_json=True) is Exit.UNREACHABLE
    assert json.loads(capsys.readouterr().out)["nodes"][0]["online"] is False


@pytest.mark.parametrize(
    ("severity", "name", "verdict"),
    [
        (Severity.OK, "ok", "Healthy"),
        (Severity.INFO, "ok", "Healthy"),
        (Severity.BUSY, "busy", "Works by itself"),
        (Severity.UNKNOWN, "unknown", "Not known"),
        (Severity.WARN, "warn", "Needs attention"),
        (Severity.CRITICAL, "critical", "Act now"),
    ],
)
def test_json_has_stable_severity_and_verdict(
    severity: Severity, name: str, verdict: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        "nasclustergui.cli.status.compute_verdict", lambda *_: HealthVerdict(severity, "label", "title")
    )
    data = status_data(state())
    assert (data["severity"], data["verdict"]) == (name, verdict)


def test_json_keys_of_a_problem() -> None:
    data = status_data(state(read_errors={"gluster": ServiceDown("glusterd hung.")}))
    assert set(data["problems"][0]) == {"severity", "key", "title", "text", "todo", "subject", "quiet"}
