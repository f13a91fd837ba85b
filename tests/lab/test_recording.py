"""A recording shows the same states at the same times as the live cluster did, played forwards or backwards."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from nasclustergui.core import clock
from nasclustergui.core.job import Job
from nasclustergui.core.state_cache import READ_TIME_FIELDS
from nasclustergui.machines.model import NodeState
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.model import ServerStatus
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.model import Brick
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.logs.read.fetching import fetch_logs
from nasclustergui.subsystems.logs.read.recorded import recorded_logs
from tests.lab.cluster import Lab

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "balancers": 2, "disks": 1, "disk_mb": 300}
VOLUME = "gluster --mode=script volume"
TIMEOUT = 40.0  # In seconds.


class Snapshot(NamedTuple):
    """What the application knew about the cluster at a Unix time."""

    what: str
    at: float
    state: ClusterState
    keys: Any
    history: Any


def bricks(state: ClusterState) -> tuple[Brick, ...]:
    gluster = state.state_of(GLUSTER)
    return tuple(brick for volume in gluster.volumes for brick in volume.bricks) if gluster else ()


def pending(state: ClusterState) -> int:
    gluster = state.state_of(GLUSTER)
    return sum(volume.heal_pending or 0 for volume in gluster.volumes) if gluster else 0


def server_states(state: ClusterState) -> list[ServerStatus]:
    balancer = state.state_of(BALANCER)
    return [server.status for one in balancer.balancers for server in one.servers] if balancer else []


def voters(state: ClusterState) -> int:
    etcd = state.state_of(ETCD)
    return etcd.quorum.online_voters if etcd else 0


def is_healthy(state: ClusterState) -> bool:
    found = bricks(state)
    return len(found) == 3 and all(brick.online for brick in found) and not pending(state) and not state.read_errors


def scenario(lab: Lab) -> Iterator[tuple[str, Callable[[ClusterState], bool]]]:
    """Change the cluster step by step, yielding each change's description and the condition that shows it."""
    places = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    lab.sh(1, f"{VOLUME} create data replica 3 {places}; {VOLUME} start data")
    yield "a volume was created", is_healthy
    lab.sh(1, "mkdir -p /media/data && mount -t glusterfs localhost:/data /media/data")
    lab.sh(3, "pkill -9 -f '[g]lusterfsd.*data'")
    lab.sh(1, "for n in $(seq 30); do echo $n > /media/data/$n; done")
    yield "a brick was killed", lambda state: [bool(b.online) for b in bricks(state)].count(False) == 1
    lab.sh(1, f"{VOLUME} start data force; umount -l /media/data")
    yield "it was healed", is_healthy
    lab.sh(3, "systemctl stop etcd")
    yield "a member of etcd was stopped", lambda state: voters(state) == 2
    lab.sh(3, "systemctl start etcd; systemctl stop stand-in-nas")
    yield (
        "a server of the balancer was stopped",
        lambda state: ServerStatus.DOWN in server_states(state) and voters(state) == 3,
    )
    lab.poweroff(3)
    yield (
        "a node was switched off",
        lambda state: state.nodes.nodes[2].connection_state is LinkState.LOST and voters(state) == 2,
    )
    lab.poweron(3)
    yield "it was switched on", lambda state: is_healthy(state) and state.nodes.nodes[2].online and voters(state) == 3


def take_snapshot(session: Session, what: str = "") -> Snapshot:
    job = Job("look", unlisted=True)
    state = replace(session.read_all(job), nodes=session.nodes_manager.current_state())
    client = session.require_manager(ETCD).store().client
    key = "/cluster/config/global/timezone"
    return Snapshot(
        what, time.time(), state, client.get_prefix("/cluster/config/").items, client.key_history(key).events
    )


def wait_for_snapshot(session: Session, what: str, condition: Callable[[ClusterState], bool]) -> Snapshot:
    end = time.monotonic() + TIMEOUT
    while True:
        snapshot = take_snapshot(session, what)
        if condition(snapshot.state):
            return snapshot
        assert time.monotonic() < end, f"{what}: {snapshot.state}"
        time.sleep(1.0)


def without_times(state: ClusterState) -> dict[str, Any]:
    """Return the states without timestamps, and the nodes without their samples."""
    states = {
        name: replace(now, **{t: 0.0 for t in READ_TIME_FIELDS if hasattr(now, t)})
        for name, now in state.states_by_subsystem.items()
    }
    return {
        **states,
        "nodes": tuple(map(without_sample, state.nodes.nodes)),
        "errors": {k: str(e) for k, e in state.read_errors.items()},
    }


def without_sample(node: NodeState) -> NodeState:
    return replace(node, last_seen_at=None, last_sample=None)


def test_playback_shows_same_states_as_live_cluster(cluster: Lab, session: Session, tmp_path: Path) -> None:
    path = tmp_path / "lab.nasrec"
    file = RecordingFile.create(path, recording_metadata(session.profile))
    session.start_recording(Recorder(lambda _now: file))
    session.start(lambda _name, _sample: None)
    client = session.require_manager(ETCD).store().client
    snapshots = []
    for n, (what, condition) in enumerate(scenario(cluster)):
        client.put("/cluster/config/global/timezone", f"Etc/GMT-{n}")
        snapshots.append(wait_for_snapshot(session, what, condition))
    fetched = fetch_logs([session.nodes[name] for name in session.nodes], snapshots[0].at, time.time(), Job("logs"))
    assert not fetched.errors
    session.close()
    session.recorder.close()
    with closing(RecordingFile(path, write=True)) as written:
        written.add(fetched.source_listings, fetched.streams)

    playback = Playback([path])
    clock.set_playback_clock(playback.clock.now)
    played = playback_session(playback)
    try:
        played.start(lambda _name, _sample: None)
        for snapshot in (*snapshots, *reversed(snapshots)):
            playback.clock.seek(snapshot.at)
            shown = take_snapshot(played)
            assert without_times(shown.state) == without_times(snapshot.state), snapshot.what
            assert shown.keys == snapshot.keys, snapshot.what
            assert shown.history == snapshot.history[-len(shown.history) :], snapshot.what
        playback.clock.seek(snapshots[5].at)
        logs = recorded_logs(playback, "node1")
        assert logs.source("glusterfs/bricks/bricks-d1-data.log") is not None
        assert any("node3" in entry.text for entry in logs.entries if entry.at / 1e6 > snapshots[4].at)
        assert max(entry.at for entry in logs.entries) <= snapshots[5].at * 1e6
    finally:
        played.close()
        playback.close()
        clock.set_playback_clock(None)
