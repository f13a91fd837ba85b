"""Lock-free node samples, and when the status reader still takes the GlusterFS lock."""

import time
from collections import Counter
from collections.abc import Mapping

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import CommandFailed, UnexpectedOutput
from nasclustergui.core.events import Action
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import status_reader
from nasclustergui.subsystems.gluster.assemble import merge_status
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.node_sample import BrickSpace, parse_node_sample
from nasclustergui.subsystems.gluster.commands.status import BrickProcesses
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, TaskState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.status_reader import StatusReader, StatusReading
from tests.recorded.fake_gluster import FOLDER, FakeNodes, make_response, ok, recorded

SAMPLE = (FOLDER / "node-pulse.lines").read_text().strip() + "\n"  # recorded on node1 of a lab
BRICKS = tuple(Brick(f"node{n}", "/bricks/d1/rb", f"uuid{n}", f"node{n}") for n in (1, 2))
VOLUME = Volume("rb", "id", VolumeType.DISTRIBUTE, VolumeStatus.STARTED, BRICKS)
NODE = """<node><hostname>node{n}</hostname><path>/bricks/d1/rb</path><peerid>uuid{n}</peerid><status>1</status>
<port>49152</port><pid>512</pid>{sizes}</node>"""
SIZES = "<sizeTotal>1000</sizeTotal><sizeFree>500</sizeFree><inodesTotal>10</inodesTotal><inodesFree>5</inodesFree>"
TASK = "<task><type>Rebalance</type><id>{id}</id><status>{status}</status><statusStr>in progress</statusStr></task>"


def test_sample_includes_server_processes_but_not_clients() -> None:
    found = parse_node_sample(make_response("sh", SAMPLE))
    assert found.fingerprint == (
        "/var/lib/glusterd/vols/rb/node_state.info:rebalance-id=46cfea62-2e4d-4462-937e-0b385765ed99",
        "/var/lib/glusterd/vols/rb/node_state.info:rebalance_op=19",
        "/var/lib/glusterd/vols/rb/node_state.info:status=3",
        "512 rb.node1.bricks-d1-rb /bricks/d1/rb",
        "glusterd 41",
    )
    assert found.space_by_path == {"/bricks/d1/rb": BrickSpace(4096 * 86016, 4096 * 79947, 204800, 204075)}


@pytest.mark.parametrize("text", ["", "silent\n", SAMPLE.removesuffix("end\n"), SAMPLE.replace("size 4096", "size x")])
def test_incomplete_sample_is_rejected(text: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_node_sample(make_response("sh", text))
    with pytest.raises(CommandFailed):
        parse_node_sample(make_response("sh", SAMPLE, status=1))


class FakeCluster:
    """Two fake nodes with configurable samples. Counts the commands that take the lock."""

    def __init__(self) -> None:
        self.samples = {"node1": SAMPLE, "node2": SAMPLE}
        self.tasks = ""
        self.online = "1"  # the status of both bricks in `volume status`
        self.hung = self.late = ""  # the node whose glusterd never responds, and the node that times out once
        self.nodes = FakeNodes(self.answer, ("node1", "node2"))
        self.reader = StatusReader(GlusterClient(self.nodes), ("node1", "node2"))
        self.reading = StatusReading()

    def answer(self, node: str, words: tuple[str, ...]) -> Result:
        match words:
            case ("sh", "-c", script, *_) if "pool list" in script:
                late = self.late
                self.late = "" if node == self.late else self.late
                return Result(0, "silent\n" if node in (late, self.hung) else self.samples[node])
            case ("sh", *_):
                return Result(0, "0\n")
            case ("pool", "list") if node == self.hung:
                return recorded("glusterd-hung-volume-status-from-node1-timeout5")
            case ("pool", "list"):
                return recorded("pool-list-3nodes")
            case ("volume", "rebalance", *_):
                return recorded("rebalance-status-inprogress-2s")
        sizes = SIZES if "detail" in words else ""
        bricks = "".join(NODE.format(n=n, sizes=sizes) for n in (1, 2))
        bricks = bricks.replace("<status>1</status>", f"<status>{self.online}</status>")
        tasks = f"<tasks>{self.tasks}</tasks>"
        return ok(f"<volStatus><volumes><volume><volName>rb</volName>{bricks}{tasks}</volume></volumes></volStatus>")

    def read(self, absent: tuple[str, ...] = ()) -> int:
        """Read the status once, and return the number of commands that took the lock."""
        before = len(self.nodes.ran)
        self.reading = self.reader.read((VOLUME,), absent, self.reading, Job("read", unlisted=True))
        assert bool(self.reading.error) == bool(self.hung)
        return sum(words[0] == "volume" for _node, words in self.nodes.ran[before:])


def test_lock_is_not_taken_while_samples_are_unchanged() -> None:
    cluster = FakeCluster()
    assert cluster.read() == 2  # status and sizes
    first = cluster.reading.read_at
    cluster.samples["node1"] = SAMPLE.replace("79947", "70000")
    assert cluster.read() == 0
    assert cluster.reading.read_at >= first
    (brick, _other) = cluster.reading.detail_reports["rb"].bricks
    assert (brick.free, brick.inodes) == (4096 * 70000, 204800)  # the sizes are still up to date


def test_idle_polls_send_one_command_to_each_node() -> None:
    cluster = FakeCluster()
    cluster.samples = dict.fromkeys(cluster.samples, f"empty-index /bricks/d1/rb\n{SAMPLE}")
    cluster.read()
    cluster.nodes.ran.clear()
    for _poll in range(12):
        cluster.read()
    assert Counter(node for node, _words in cluster.nodes.ran) == {"node1": 12, "node2": 12}
    assert sum(len(word) for _node, words in cluster.nodes.ran for word in words) < 100_000


def test_processes_are_not_parsed_again_for_new_sizes() -> None:
    before = parse_node_sample(make_response("sh", SAMPLE))
    after = parse_node_sample(make_response("sh", SAMPLE.replace("79947", "70000")))
    assert after.fingerprint is before.fingerprint
    assert [sample.space_by_path["/bricks/d1/rb"].free // 4096 for sample in (before, after)] == [79947, 70000]


def test_status_is_read_again_while_running_brick_is_reported_offline() -> None:
    cluster = FakeCluster()
    cluster.online = "0"
    assert cluster.read() == 2
    assert cluster.read() == 1  # the samples are unchanged, but they contradict the last status
    cluster.online = "1"
    assert cluster.read() == 1
    assert all(brick.online for brick in cluster.reading.reports["rb"].bricks)
    assert cluster.read() == 0


def test_running_brick_unknown_to_glusterd_is_orphaned(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = FakeCluster()
    cluster.online = "0"
    cluster.read()
    assert not cluster.reading.untracked_bricks, "glusterd may be about to learn of it"
    now = time.monotonic()
    monkeypatch.setattr(status_reader.time, "monotonic", lambda: now + status_reader.UNTRACKED_BRICK_DELAY)
    cluster.read()
    assert cluster.reading.untracked_bricks == {("rb", brick.name) for brick in BRICKS}
    assert cluster.read() == 0, "it stays so, and that is no reason to take the lock each time"
    (shown,) = merge_status((VOLUME,), (), cluster.reading)
    assert [(brick.online, brick.has_orphaned_process) for brick in shown.bricks] == [(False, True)] * 2
    assert brick_badge(shown.bricks[0], started=True).label == "Orphaned"
    (problem,) = find_problems(GlusterState(volumes=(shown,), status_read_at=1.0))
    assert "are running, but glusterd has lost track of them" in problem.advice[0]
    assert problem.action == Action("gluster.start-force", "rb", "Start offline bricks…")
    cluster.online = "1"
    cluster.reader._locked_at = 0.0
    cluster.read()
    assert not cluster.reading.untracked_bricks


@pytest.mark.parametrize(
    "change",
    [
        {"512 gluster": "513 gluster"},  # a brick was restarted
        {":status=3": ":status=1"},  # a task started
        {"41 glusterd ": "42 glusterd "},
        {"end\n": "900 glusterfs /usr/sbin/glusterfs -s localhost --volfile-id rebalance/rb --x\nend\n"},
    ],
)
def test_changed_sample_triggers_status_query(change: Mapping[str, str]) -> None:
    cluster = FakeCluster()
    cluster.read()
    for old, new in change.items():
        cluster.samples["node2"] = SAMPLE.replace(old, new)
    assert cluster.read() == 1
    assert cluster.read() == 0


def test_missing_sample_triggers_status_query() -> None:
    cluster = FakeCluster()
    cluster.read()
    cluster.samples["node2"] = "silent\n"
    assert cluster.read() == 1
    assert cluster.read() == 1
    cluster.samples["node2"] = SAMPLE
    assert cluster.read() == 1
    assert cluster.read() == 0
    assert cluster.read(("node2",)) == 1


def test_single_timeout_is_retried_without_lock() -> None:
    cluster = FakeCluster()
    cluster.read()
    cluster.late = "node2"
    assert cluster.read() == 0


def test_lock_is_not_taken_while_glusterd_hangs() -> None:
    """`volume status` would hang and hold the lock for minutes, which blocks all other clients."""
    cluster = FakeCluster()
    cluster.read()
    at = cluster.reading.read_at
    cluster.hung = "node2"
    assert cluster.read() == 0
    assert cluster.reading.blocking_nodes == cluster.reading.hung_nodes == ("node2",)
    assert "glusterd on node2 is not responding" in cluster.reading.error
    assert cluster.reading.read_at == at
    assert cluster.read() == 0
    cluster.hung = ""
    assert cluster.read() >= 1
    assert cluster.reading.blocking_nodes == ()


def test_samples_provide_brick_status_before_first_report() -> None:
    cluster = FakeCluster()
    cluster.hung = "node2"
    published: list[StatusReading] = []
    cluster.reader.on_partial_reading = published.append
    assert cluster.read() == 0
    (shown,) = merge_status((VOLUME,), (), cluster.reading)
    assert [(b.online, b.status_pending, b.free) for b in shown.bricks] == [
        (True, False, 4096 * 79947),
        (None, False, None),
    ]
    assert set(published[0].node_samples) == {"node1"}, "told before anybody waited for node2"
    (early,) = merge_status((VOLUME,), (), published[0])
    assert [(b.online, b.status_pending) for b in early.bricks] == [(True, False), (None, True)], "node2 may still tell"


def test_disconnected_node_is_queried_last() -> None:
    cluster = FakeCluster()
    published: list[tuple[bool, bool]] = []
    asked = lambda: any(node == "node2" for node, _words in cluster.nodes.ran)  # noqa: E731
    cluster.reader.on_partial_reading = lambda reading: published.append(("rb" in reading.detail_reports, asked()))
    cluster.read(("node2",))
    assert set(published) == {(True, False)}
    assert cluster.reading.brick_processes == {"node2": BrickProcesses()}


def test_status_is_read_again_after_change_or_expiry(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = FakeCluster()
    cluster.read()
    # expired
    cluster.reading = StatusReading(
        cluster.reading.read_at, 0.0, cluster.reading.reports, cluster.reading.detail_reports
    )
    assert cluster.read() == 2
    assert cluster.read() == 0
    now = time.time()
    monkeypatch.setattr(status_reader.time, "time", lambda: now + 700)
    assert cluster.read() >= 1


def test_task_progress_is_not_queried_on_every_read() -> None:
    cluster = FakeCluster()
    known = "78f4664b-8035-45a3-98d1-b4f6b7afd5cd"
    cluster.tasks = TASK.format(id=known, status=1)
    assert cluster.read() == 3
    assert cluster.reading.task_progress["rb"].state is TaskState.RUNNING
    task = cluster.reading.task_progress["rb"]
    assert cluster.read() == 0
    assert cluster.reading.task_progress["rb"].node_progress == task.node_progress


def test_jitter_of_free_space_is_ignored_but_does_not_accumulate() -> None:
    cluster = FakeCluster()

    def reported_blocks(free_blocks: int) -> int:
        cluster.samples["node1"] = SAMPLE.replace("79947", str(free_blocks))
        cluster.read()
        return cluster.reading.detail_reports["rb"].bricks[0].free // 4096

    assert [reported_blocks(n) for n in (79947, 79942, 79900, 79850)] == [79947, 79947, 79947, 79850]
    assert [reported_blocks(n) for n in (100, 99, 0)] == [100, 99, 0]


def multiplexed_cluster() -> FakeCluster:
    """Return a cluster whose brick on node1 is attached to the process of another brick."""
    cluster = FakeCluster()
    cluster.samples["node1"] = SAMPLE.replace("--brick-name /bricks/d1/rb", "--brick-name /bricks/d1/first --brick-mux")
    return cluster


def test_multiplexed_brick_is_unknown_before_first_report() -> None:
    cluster = multiplexed_cluster()
    cluster.hung = "node2"
    cluster.read()
    (shown,) = merge_status((VOLUME,), (), cluster.reading)
    assert shown.bricks[0].online is None


def test_multiplexed_brick_changes_status_without_a_new_process(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(status_reader, "UNTRACKED_BRICK_DELAY", 0.0)
    cluster = multiplexed_cluster()
    cluster.samples["node2"] = cluster.samples["node1"]
    for online in (False, True, False):
        cluster.online = "1" if online else "0"
        cluster.read()
        (shown,) = merge_status((VOLUME,), (), cluster.reading)
        assert [(brick.online, brick.has_orphaned_process) for brick in shown.bricks] == [(online, False)] * 2
