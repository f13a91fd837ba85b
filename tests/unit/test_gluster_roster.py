"""Names of nodes: the profile's labels mean nothing to gluster, which has names of its own."""

from __future__ import annotations

import subprocess
import threading
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor, wait

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import Cancelled, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import roster
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.features.pool import change as change_of
from nasclustergui.subsystems.gluster.layout import VolumeSpec
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, VolumeType
from nasclustergui.subsystems.gluster.placement import brick_on, host_meant, host_of
from nasclustergui.subsystems.gluster.plans import plan_create_volume
from nasclustergui.subsystems.gluster.roster import Roster
from tests.recorded.fake_gluster import FakeNodes, Reply, ok, said

JOB = Job("test", quiet=True)
POOL = {"nas1": "files-a.example", "nas2": "files-b.example"}  # label → what the pool calls it


def view(asked: str, pool: Mapping[str, str] = POOL) -> str:
    """`pool list` as that node answers it."""
    peers = (
        f"<peer><uuid>id-{label}</uuid><hostname>{'localhost' if label == asked else name}</hostname>"
        f"<connected>1</connected><state>3</state><stateStr>Peer in Cluster</stateStr></peer>"
        for label, name in pool.items()
    )
    return ok(f"<peerStatus>{''.join(peers)}</peerStatus>").stdout


class Pool:
    """Nodes whose labels the pool doesn't know."""

    def __init__(self, pool: Mapping[str, str] = POOL, **replies: Reply) -> None:
        self.pool, self.replies = dict(pool), replies
        self.nodes = FakeNodes(self.answer, tuple(pool))
        self.roster = Roster(GlusterClient(self.nodes), self.nodes, {n: n for n in pool})

    def answer(self, node: str, line: tuple[str, ...]) -> Reply:
        return self.replies.get(node) or Result(0, view(node, self.pool))

    def read(self, asked: str = "nas1") -> tuple[Peer, ...]:
        return self.roster.resolve(parse_peers(said("gluster --xml pool list", view(asked, self.pool))), asked, JOB)


@pytest.mark.parametrize("asked", ["nas1", "nas2"])
def test_a_node_is_called_as_the_others_call_it(asked: str) -> None:
    assert {peer.node: peer.hostnames for peer in Pool().read(asked)} == {
        "nas1": ("files-a.example",),
        "nas2": ("files-b.example",),
    }


def test_the_first_volume_is_made_on_hosts_that_the_pool_knows() -> None:
    state = GlusterState(peers=Pool().read(), asked="nas1")
    bricks = tuple(brick_on(Disk(node, "/dev/d1", "/bricks/d1", "xfs", 2**30, 2**30), "data", state) for node in POOL)
    plan = plan_create_volume(VolumeSpec("data", VolumeType.REPLICATE, bricks, 2), state, "lab")
    words = plan.steps[0].command.argv
    assert "files-a.example:/bricks/d1/data" in words
    assert not [word for word in words if str(word).startswith("nas")]


def test_names_are_asked_for_once_and_again_after_a_change() -> None:
    pool = Pool()
    pool.read()
    asked = len(pool.nodes.ran)
    pool.pool["nas1"] = "storage-a.example"
    assert pool.read()[0].hostnames == ("files-a.example",)
    assert len(pool.nodes.ran) == asked
    pool.roster.expire()
    assert pool.read()[0].hostnames == ("storage-a.example",)


def test_only_changes_of_peers_let_their_names_be_asked_for_again() -> None:
    def answer(node: str, words: tuple[str, ...]) -> Result:
        volumes = ok("<volInfo><volumes><count>0</count></volumes></volInfo>")
        return Result(0, view(node)) if words == ("pool", "list") else volumes

    nodes = FakeNodes(answer, tuple(POOL))
    manager = GlusterManager(nodes, {}, "lab")
    asked = []
    for change in (None, change_of("volume", "set", "data", "nfs.disable", "on"), change_of("peer", "probe", "nas3")):
        if change is not None:
            manager.run("nas1", change, JOB)
        manager.pool.now(JOB)
        asked.append(len(nodes.commands("pool", "list")))
    assert asked == [3, 4, 6]  # at first also who is who


def test_a_node_that_is_alone_goes_by_the_address_it_is_reached_by() -> None:
    assert Pool({"nas1": "never said"}).read()[0].hostnames == ("10.0.0.1",)
    told = Result(0, "@name 192.0.2.7\n@name nas1.example\n")
    assert Pool({"nas1": "never said"}, nas1=told).read()[0].hostnames == ("192.0.2.7", "nas1.example")


def test_the_plan_of_a_lone_node_says_by_what_its_bricks_are_known() -> None:
    state = GlusterState(peers=Pool({"nas1": "never said"}).read(), asked="nas1")
    brick = brick_on(Disk("nas1", "/dev/d1", "/bricks/d1", "xfs", 2**30, 2**30), "data", state)
    plan = plan_create_volume(VolumeSpec("data", VolumeType.DISTRIBUTE, (brick,), 1), state, "lab")
    assert brick.name == "10.0.0.1:/bricks/d1/data"
    assert "“10.0.0.1”" in plan.meaning[-1].title


def test_its_name_is_learnt_when_a_second_one_joins() -> None:
    pool = Pool({"nas1": "never said"})
    assert pool.read()[0].hostnames == ("10.0.0.1",)
    pool.pool.update(POOL)
    pool.nodes._nodes.update(FakeNodes(pool.answer, tuple(POOL))._nodes)
    assert pool.read()[0].hostnames == ("files-a.example",)


def test_where_no_other_member_answers_the_last_name_stays() -> None:
    pool = Pool()
    pool.read()
    pool.replies["nas2"] = Unreachable("nas2")
    pool.roster.expire()
    assert pool.read()[0].hostnames == ("files-a.example",)


@pytest.mark.parametrize(("address", "node"), [("10.0.0.2", "nas2"), ("192.0.2.2", ""), ("", "")])
def test_a_node_that_is_off_from_the_start_is_known_by_its_address(address: str, node: str) -> None:
    told = Result(0, f"@name 10.0.0.2 10.0.0.2\n@name files-b.example {address}\n")
    assert Pool(nas1=told, nas2=Unreachable("nas2")).read()[1].node == node


def test_a_reading_waits_for_what_another_one_is_finding_out() -> None:
    pool = Pool(nas1=Result(0, "@name files-b.example 10.0.0.2\n"), nas2=Unreachable("nas2"))
    asked, given_up = threading.Event(), threading.Event()

    def slowly(node: str, line: tuple[str, ...]) -> Reply:
        if node == "nas2":
            asked.set()
            given_up.wait(30)
        return pool.answer(node, line)

    pool.nodes.script = slowly
    with ThreadPoolExecutor() as threads:
        first = threads.submit(pool.read)
        assert asked.wait(30)
        second = threads.submit(pool.read)
        wait([second], 0.2)
        given_up.set()
    assert [each.result()[1].node for each in (first, second)] == ["nas2", "nas2"]


def test_what_a_cancelled_reading_left_open_the_next_one_finds_out() -> None:
    pool = Pool(nas1=Cancelled(), nas2=Unreachable("nas2"))
    with pytest.raises(Cancelled):
        pool.read()
    pool.replies["nas1"] = Result(0, "@name files-b.example 10.0.0.2\n")
    assert pool.read()[1].node == "nas2"


def test_of_two_nodes_behind_one_address_none_is_guessed() -> None:
    off, told = Unreachable("off"), Result(0, "@name files-b.example 10.0.0.2\n")
    pool = Pool({**POOL, "other2": "files-c.example"}, nas1=told, nas2=off, other2=off)
    assert [peer.node for peer in pool.read()] == ["nas1", "", ""]


def test_a_label_that_somebody_types_is_understood() -> None:
    state = GlusterState(peers=Pool().read(), asked="nas1")
    assert [host_meant(state, host) for host in ("nas2", "files-b.example", "other")] == [
        "files-b.example",
        "files-b.example",
        "other",
    ]
    assert host_of(state, "nas1") == "files-a.example"


def test_own_names_leave_out_what_means_another_machine() -> None:
    """On this machine, whatever it is called: no loopback, no name that resolves elsewhere."""
    command = roster.own_names("127.0.0.1", "no-such-name.invalid")
    done = subprocess.run(command.argv, capture_output=True, text=True, check=True)
    assert "127.0.0.1" not in done.stdout
    assert "no-such-name" not in done.stdout
