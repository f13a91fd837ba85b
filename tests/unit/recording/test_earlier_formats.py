"""Recordings from earlier releases still play back. tests/lab/test_recording.py created one per format version.

If this fails after you change a state class, give new fields a default and keep the names of existing fields.
"""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.job import Job
from nasclustergui.recording.file import FORMAT
from nasclustergui.recording.playback import Playback
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.model import ServerStatus
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.logs.read.recorded import recorded_logs

FOLDER = Path(__file__).parents[2] / "recorded/recordings"


def test_every_format_version_has_sample_recording() -> None:
    assert sorted(path.stem for path in FOLDER.glob("*.nasrec")) == [str(n + 1) for n in range(FORMAT)]


@pytest.fixture(params=sorted(FOLDER.glob("*.nasrec")), ids=lambda path: path.stem)
def playback(request: pytest.FixtureRequest) -> Iterator[Playback]:
    with closing(Playback([request.param])) as opened:
        yield opened


@pytest.fixture
def session(playback: Playback) -> Iterator[Session]:
    with closing(playback_session(playback)) as opened:
        yield opened


def states(session: Session, playback: Playback) -> Iterator[ClusterState]:
    """Yield the cluster state at every second etcd poll. etcd changes most often in these recordings."""
    for at in playback.files[0].change_times("etcd", "state")[::2]:
        playback.clock.seek(at + 0.5)
        yield session.read_all(Job("read", unlisted=True))


def test_playback_shows_all_recorded_states(session: Session, playback: Playback) -> None:
    seen = set()
    for state in states(session, playback):
        assert set(state.read_errors) <= {"gluster", "balancer"}, "read for the first time a moment later"
        etcd = state.state_of(ETCD)
        gluster = state.state_of(GLUSTER)
        balancer = state.state_of(BALANCER)
        seen.add(f"{etcd.quorum.online_voters} members")
        if gluster is not None:
            seen |= {f"brick {brick.online}" for volume in gluster.volumes for brick in volume.bricks}
        if balancer is not None:
            seen |= {server.status for proxy in balancer.balancers for server in proxy.servers}
        seen |= {node.connection_state for node in state.nodes.nodes}
    assert seen >= {"2 members", "3 members", "brick True", "brick False", ServerStatus.UP, ServerStatus.DOWN}
    assert seen >= {LinkState.ONLINE, LinkState.LOST}


def test_playback_has_etcd_keys_and_logs(session: Session, playback: Playback) -> None:
    client = session.require_manager(ETCD).store().client
    zones = set()
    for at in playback.files[0].change_times("etcd", "state"):
        playback.clock.seek(at)
        zones.add(client.get("/cluster/config/global/timezone").text)
    assert {"Etc/GMT-1", "Etc/GMT-6"} <= zones
    assert len(recorded_logs(playback, "node1").entries) > 10
