"""A fake page context and sample data for the peers, clients, quorum and performance sections."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.gluster.clients.model import ClientKind, ClientList, VolumeClient
from nasclustergui.subsystems.gluster.model import Peer, PeerState
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, PoolSurvey, VolumeConfig
from tests.support import storage_scenes as scenes

PROFILE = Profile("fra-storage", tuple(NodeProfile(n, f"10.20.0.{i}") for i, n in enumerate((*scenes.NODES, "node7"))))


class FakeStorageContext(StorageContext):
    """Completes every query immediately with `answer`, which may be an error; None leaves it pending.

    `asked` counts them.
    """

    def __init__(self, answer: object = None) -> None:
        super().__init__("fra-storage", PROFILE)
        self.answer: object = answer
        self.asked = 0

    def read(
        self, owner: QObject, work: object, on_done: Callable[[Any], object], on_failed: Callable[[NasError], object]
    ) -> Job:
        """Complete the query immediately."""
        self.asked += 1
        if isinstance(self.answer, NasError):
            on_failed(self.answer)
        elif self.answer is not None:
            on_done(self.answer)
        return Job("read", unlisted=True)


class FakePoller(QObject):
    """Calls the context's `read` when it is started or poked."""

    result_ready = Signal(object)
    failed = Signal(object)

    def __init__(self, desk: FakeStorageContext, owner: QObject) -> None:
        super().__init__(owner)
        self._context = desk
        self._running = False

    def start(self) -> None:
        self._running = True
        self.poll_now()

    def stop(self) -> None:
        self._running = False

    def poll_now(self) -> None:
        if self._running:
            self._context.read(self, None, self.result_ready.emit, self.failed.emit)


class PollingStorageContext(FakeStorageContext):
    """A fake context whose pollers also complete immediately."""

    def create_poller(self, owner: QObject, *_args: object, **_more: object) -> Any:
        return FakePoller(self, owner)


def peers(**states: PeerState) -> tuple[Peer, ...]:
    """Return the six peers, with the given states overridden."""
    found = []
    for peer in scenes.peers():
        state = states.get(peer.node, peer.state)
        found.append(replace(peer, state=state, connected=state is not PeerState.DISCONNECTED))
    return tuple(found)


def survey(rejected: str = "") -> PoolSurvey:
    """Return a survey of six healthy peers, or with one whose volume configuration differs. node7 is in no pool."""
    configs = {}
    views = {}
    for node in scenes.NODES:
        other = node == rejected
        size = "32MB" if other else "64MB"
        lines = {"version": "7", "performance.cache-size": size, "status": "1"}
        volume = VolumeConfig("data", "7", f"info={size}", "", lines)
        configs[node] = NodeConfig(node, scenes.uuid_of(node), "100000", "10.3", "active", volumes={"data": volume})
        bad = {n: PeerState.REJECTED for n in scenes.NODES if rejected and (n == rejected or other) and n != node}
        views[node] = tuple(
            replace(peer, hostnames=("localhost",)) if peer.node == node else peer for peer in peers(**bad)
        )
    configs["node7"] = NodeConfig("node7", "", "", "10.3", "active")
    return PoolSurvey(configs, views)


def clients() -> ClientList:
    """Return a mount, a program, an external client that lacks one brick, and daemons."""
    bricks = tuple(brick.name for brick in scenes.healthy().bricks)

    def client(host: str, kind: ClientKind, name: str, where: str, sent: int, short: int = 0) -> VolumeClient:
        mine = bricks[: len(bricks) - short]
        return VolumeClient(
            host=host,
            address="10.20.0.9",
            kind=kind,
            name=name,
            mount_point=where,
            pid=4711,
            min_process_count=1,
            bricks=mine,
            bytes_sent=sent,
            bytes_received=sent // 20,
            op_version="100000",
        )

    found = (
        client("backup.example.org", ClientKind.EXTERNAL_HOST, "", "", 18 << 30, short=1),
        client("node1", ClientKind.MOUNT, "Mount", "/srv/data", 3 << 30),
        client("node2", ClientKind.GFAPI_PROGRAM, "smbd", "", 400 << 20),
        *(client(node, ClientKind.DAEMON, "Self-heal daemon", "", 1 << 20) for node in scenes.NODES),
    )
    return ClientList("data", found, bricks)
