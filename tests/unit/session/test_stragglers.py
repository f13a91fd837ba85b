"""An offline or unresponsive node must not delay the results of the others. Runs against in-process SSH servers."""

import socket
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.command import Command
from nasclustergui.core.errors import ServiceDown, Unreachable, Unresponsive
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile
from nasclustergui.machines.manager import NodesManager
from nasclustergui.remote.ssh import connect as ssh_connect
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session import session
from nasclustergui.session.session import skip_slow_nodes
from nasclustergui.subsystems.gluster.model import Peer, PeerState
from tests.recorded.pools import peer
from tests.support.ssh_server import FakeCredentials, FakeSshd, profile_of, wait_for

FOREVER = 600.0  # seconds; a test that waited for a dead node would time out
ECHO = Command(("echo", "x"), timeout=FOREVER)


class PoweredOffHost:
    """A port that never responds, like a powered-off machine.

    Its backlog is full, so the kernel drops new connections.
    """

    def __init__(self) -> None:
        self.listener = socket.create_server(("127.0.0.1", 0), backlog=0)
        self.port = self.listener.getsockname()[1]
        self.queue = [socket.socket() for _n in range(4)]
        for item in self.queue:
            item.setblocking(False)
            item.connect_ex(("127.0.0.1", self.port))

    def node(self, name: str) -> NodeProfile:
        return NodeProfile(name, "127.0.0.1", user="root", port=self.port)

    def stop(self) -> None:
        for item in (self.listener, *self.queue):
            item.close()


@pytest.fixture
def connect(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., SshNodes]]:
    monkeypatch.setattr(ssh_connect, "TCP_TIMEOUT", FOREVER)
    monkeypatch.setattr(ssh_connect, "HANDSHAKE_TIMEOUT", FOREVER)
    monkeypatch.setattr(session, "LONG_GRACE", 0.2)
    made: list[SshNodes] = []
    servers: list[FakeSshd | PoweredOffHost] = []

    def make(*found: FakeSshd | PoweredOffHost) -> SshNodes:
        servers.extend(found)
        known = tmp_path / "known"
        known.write_text("".join(item.known_hosts() for item in found if isinstance(item, FakeSshd)))
        profiles = [item.node(f"node{n}") for n, item in enumerate(found, 1)]
        made.append(SshNodes(profile_of(known, *profiles), FakeCredentials(password="right")))
        made[-1].connect_all()
        return made[-1]

    yield make
    for nodes in made:
        nodes.close()
    for server in servers:
        server.stop()


def peer_query(**states: PeerState) -> Callable[[Job], list[Peer]]:
    return lambda _job: [peer(n, states.get(f"node{n}", PeerState.CONNECTED)) for n in (1, 2)]


def failing_peer_query(_job: Job) -> list[Peer]:
    raise ServiceDown("glusterd runs nowhere")


@pytest.mark.parametrize("peers", [peer_query(node2=PeerState.DISCONNECTED), peer_query(), failing_peer_query])
def test_offline_node_is_skipped(connect: Callable[..., SshNodes], peers: Callable[[Job], list[Peer]]) -> None:
    nodes = connect(FakeSshd(), PoweredOffHost())
    skip_slow_nodes(nodes, peers, FOREVER, Job("look"))
    with pytest.raises(Unreachable, match="unreachable, while other nodes are online") as caught:
        nodes["node2"].run(ECHO)
    assert caught.value.hint == "Check the node's power and network connection, then its SSH server."
    assert not isinstance(caught.value, Unresponsive)
    assert nodes["node1"].run(ECHO).stdout == "x"
    (one, two) = NodesManager(nodes).sample_once(Job("look"), 0.01, FOREVER).nodes
    assert (one.connection_state, two.connection_state, two.is_unresponsive) == (
        LinkState.ONLINE,
        LinkState.LOST,
        False,
    )


def test_hanging_peer_query_causes_no_delay(connect: Callable[..., SshNodes]) -> None:
    """glusterd waits for an unresponsive node, so the peer list is unavailable."""
    nodes = connect(FakeSshd(), FakeSshd(mute=True))
    finished = threading.Event()

    def hangs(_job: Job) -> list[Peer]:
        finished.wait(FOREVER)
        return []

    try:
        skip_slow_nodes(nodes, hangs, FOREVER, Job("look"))
        assert isinstance(nodes.link_info("node2").error, Unresponsive)
    finally:
        finished.set()


def test_read_all_finishes_without_dead_nodes(
    connect: Callable[..., SshNodes], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(session, "CONNECT_TIMEOUT", FOREVER)
    nodes = connect(FakeSshd(), PoweredOffHost(), FakeSshd(mute=True))
    one = session.Session(nodes.profile, nodes=nodes)
    one.skip_slow_nodes()
    try:
        state = one.read_all(Job("status", unlisted=True))
    finally:
        one.close()
    assert [node.connection_state for node in state.nodes.nodes] == [LinkState.ONLINE, LinkState.LOST, LinkState.LOST]
    assert set(state.read_errors) == {"gluster"}  # the reachable node has no GlusterFS
    assert {"node2 is not responding", "node3 is hung"} <= {problem.title for problem in find_problems(state)}


def test_node_without_ssh_banner_is_unresponsive(connect: Callable[..., SshNodes]) -> None:
    nodes = connect(FakeSshd(), FakeSshd(mute=True))
    skip_slow_nodes(nodes, peer_query(), FOREVER, Job("look"))
    assert isinstance(nodes.link_info("node2").error, Unresponsive)
    node = NodesManager(nodes).current_state().nodes[1]
    assert (node.connection_state, node.is_unresponsive) == (LinkState.LOST, True)


def test_node_behind_unreachable_jump_host_is_not_blamed(tmp_path: Path) -> None:
    jump = FakeSshd(mute=True)
    behind = FakeSshd()
    node = behind.node("node1", jump=f"root@127.0.0.1:{jump.port}")
    (tmp_path / "known").touch()
    nodes = SshNodes(profile_of(tmp_path / "known", node), FakeCredentials(password="right"))
    try:
        nodes.connect_all()
        wait_for(lambda: jump.accepted)
        nodes.stop_waiting_for(nodes.wait_for_connections(0.0, 0.0))
        assert nodes.link_info("node1").error is None
    finally:
        nodes.close()
        jump.stop()
        behind.stop()


def test_handshake_timeout_reports_unresponsive_node(
    connect: Callable[..., SshNodes], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ssh_connect, "HANDSHAKE_TIMEOUT", 0.1)
    nodes = connect(FakeSshd(mute=True))
    with pytest.raises(Unresponsive, match="accepts the connection but does not respond"):
        nodes["node1"].run(ECHO)


def test_late_node_comes_online(connect: Callable[..., SshNodes]) -> None:
    late = FakeSshd(mute=True)
    nodes = connect(FakeSshd(), late)
    skip_slow_nodes(nodes, peer_query(), FOREVER, Job("look"))
    late.mute = False
    for item in late.sockets:
        item.close()  # its SSH server was restarted
    late.sockets.clear()
    wait_for(lambda: nodes.link_info("node2").state is LinkState.ONLINE)
    assert nodes["node2"].run(ECHO).stdout == "x"
