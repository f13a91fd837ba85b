"""Polls of an idle cluster skip the expensive commands, but the first poll after a change or fault shows it."""

from collections.abc import Iterator
from operator import attrgetter

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.model import ServerStatus
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.node_sample import node_sample_command, parse_node_sample
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=1, balancers=1, etcd=False)
TIMEOUT = 120.0
BRICK_PATH = "/bricks/d1/files"
JOB = Job("test", unlisted=True)


def gluster(lab: Lab, node: int, line: str) -> str:
    return lab.sh(node, f"gluster --mode=script {line}").stdout


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    gluster(cluster, 1, "volume create files replica 3 " + " ".join(f"node{n}:{BRICK_PATH}" for n in (1, 2, 3)))
    gluster(cluster, 1, "volume start files")
    return cluster


class Polls:
    """Polls GlusterFS like a window does. `commands` has those of the last poll."""

    def __init__(self, session: Session) -> None:
        self._manager = session.require_manager(GLUSTER)
        self.commands: list[Command] = []

    def next(self) -> GlusterState:
        """Poll as if the interval had passed."""
        self.commands.clear()
        self._manager._status_cache.mark_due()
        return self._manager.read(JOB, status_timeout=TIMEOUT)

    def until_idle(self) -> GlusterState:
        """Poll until the cluster is healthy and a poll needs neither the gluster CLI nor a count of heal entries."""

        def is_idle() -> bool:
            state = self.next()
            healthy = all(brick.online and brick.heal_pending == 0 for brick in state.volume("files").bricks)
            expensive = (
                command.argv[0] == "gluster" or commands.INDEX_SCRIPT in command.argv for command in self.commands
            )
            return healthy and not state.node_errors and not any(expensive)

        assert wait_until(is_idle, TIMEOUT, 0.3), self.commands
        return self.next()


@pytest.fixture
def polls(lab: Lab, session: Session, monkeypatch: pytest.MonkeyPatch) -> Iterator[Polls]:
    session.start(lambda _node, _sample: None)
    polls = Polls(session)
    run = SshNode.run

    def run_and_note(node: SshNode, command: Command, job: Job | None = None) -> Result:
        polls.commands.append(command)
        return run(node, command, job)

    monkeypatch.setattr(SshNode, "run", run_and_note)
    yield polls
    for n in lab.spec.numbers:
        lab.sh(n, "kill -CONT $(pidof glusterd); systemctl start glusterd", check=False)


def other_node(state: GlusterState) -> int:
    return 2 if state.queried_node == "node3" else 3


def test_idle_poll_returns_the_same_volumes_with_a_new_time(polls: Polls) -> None:
    before = polls.until_idle()
    after = polls.next()
    assert after.volumes is before.volumes or after.volumes != before.volumes  # the free space may have changed
    assert after.read_at > before.read_at
    assert after.status_read_at > before.status_read_at


def test_changes_by_another_tool(polls: Polls, lab: Lab) -> None:
    node = other_node(polls.until_idle())
    gluster(lab, node, "volume set files performance.cache-size 48MB")
    assert polls.next().volume("files").options["performance.cache-size"] == "48MB"
    polls.until_idle()
    gluster(lab, node, "volume set all cluster.server-quorum-ratio 51")
    assert polls.next().volume("files").options["cluster.server-quorum-ratio"] == "51"
    polls.until_idle()
    gluster(lab, node, "volume create extra node1:/bricks/d1/extra")
    assert polls.next().volume("extra") is not None
    polls.until_idle()
    gluster(lab, node, "volume delete extra")
    assert polls.next().volume("extra") is None


def test_pending_heal(polls: Polls, lab: Lab) -> None:
    entry = f"{BRICK_PATH}/.glusterfs/indices/xattrop/11111111-2222-3333-4444-555555555555"
    gluster(lab, 1, "volume heal files disable")
    polls.until_idle()
    lab.exec(2, "touch", entry)
    pending = [brick.heal_pending for brick in polls.next().volume("files").bricks]
    lab.exec(2, "rm", entry)
    gluster(lab, 1, "volume heal files enable")
    assert pending == [0, 1, 0]


def test_killed_brick(polls: Polls, lab: Lab) -> None:
    pid = polls.until_idle().volume("files").bricks[1].pid
    lab.sh(2, f"kill -9 {pid}; while [ -e /proc/{pid} ]; do sleep 0.1; done")
    online = [brick.online for brick in polls.next().volume("files").bricks]
    gluster(lab, 1, "volume start files force")
    assert online == [True, False, True]


@pytest.mark.parametrize("queried", [True, False])
def test_hung_glusterd(polls: Polls, lab: Lab, queried: bool) -> None:
    state = polls.until_idle()
    node = int(state.queried_node[-1]) if queried else other_node(state)
    lab.sh(node, "kill -STOP $(pidof glusterd)")
    assert polls.next().hung_nodes == (f"node{node}",)


def test_brick_details_match_those_of_glusterd(polls: Polls, session: Session) -> None:
    bricks = polls.next().volume("files").bricks
    detail = commands.volume_status("all", "detail")
    assert detail not in polls.commands
    (report,) = session.require_manager(GLUSTER).pool.query(detail, parse_status, JOB)
    facts = attrgetter("name", "size", "inodes", "filesystem", "device")
    assert list(map(facts, bricks)) == list(map(facts, report.bricks))


def test_lost_peer(polls: Polls, lab: Lab) -> None:
    state = polls.until_idle()
    node = other_node(state)
    lab.exec(node, "systemctl", "stop", "glusterd")
    assert wait_until(lambda: "Disconnected" in gluster(lab, int(state.queried_node[-1]), "pool list"), TIMEOUT, 0.3)
    assert [peer.node for peer in polls.next().peers if peer.state is PeerState.DISCONNECTED] == [f"node{node}"]


def test_failed_backend(lab: Lab, session: Session) -> None:
    def down() -> list[str]:
        balancers = session.require_manager(BALANCER).read(JOB).balancers
        return [server.name for each in balancers for server in each.servers if server.status is ServerStatus.DOWN]

    def logged_failures() -> int:
        return lab.exec(1, "journalctl", "-u", "haproxy").stdout.count("node3 is DOWN")

    assert wait_until(lambda: not down(), TIMEOUT, 0.3)
    before = logged_failures()
    lab.exec(3, "systemctl", "stop", "stand-in-nas")
    assert wait_until(lambda: logged_failures() > before, TIMEOUT, 0.3)
    assert down() == ["node3"]


def test_sample_is_the_same_without_perl(polls: Polls, lab: Lab) -> None:
    polls.until_idle()
    command = node_sample_command([BRICK_PATH])
    without_perl = [word.replace("$(perl -e", "$(missing-perl -e") for word in command.argv]
    usual, fallback = (
        parse_node_sample(GlusterResponse(command, Result(0, lab.exec(2, *argv).stdout)))
        for argv in (command.argv, without_perl)
    )
    assert usual.fingerprint == fallback.fingerprint
    assert usual.paths_with_empty_heal_index == {BRICK_PATH}
    assert not fallback.paths_with_empty_heal_index
