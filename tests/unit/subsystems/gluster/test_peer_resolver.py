"""Matching the node names of the profile to the host names that the pool uses."""

import subprocess
import threading
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import Cancelled, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import peer_resolver
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.layout import VolumeSpec
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, VolumeType
from nasclustergui.subsystems.gluster.peer_resolver import PeerResolver
from nasclustergui.subsystems.gluster.placement import brick_on_disk, pool_host_name, resolve_host
from nasclustergui.subsystems.gluster.pool import gluster_change_command as change_of
from nasclustergui.subsystems.gluster.volumes.plans import plan_create_volume
from tests.recorded.fake_gluster import FakeNodes, Reply, make_response, ok
from tests.support.platforms import needs_linux

JOB = Job("test", unlisted=True)
POOL = {"nas1": "files-a.example", "nas2": "files-b.example"}  # profile name → host name in the pool


def pool_list_on(asked: str, pool: Mapping[str, str] = POOL) -> str:
    """Return the output of `pool list` on the given node."""
    peers = (
        f"<peer><uuid>id-{label}</uuid><hostname>{'localhost' if label == asked else name}</hostname>"
        f"<connected>1</connected><state>3</state><stateStr>Peer in Cluster</stateStr></peer>"
        for label, name in pool.items()
    )
    return ok(f"<peerStatus>{''.join(peers)}</peerStatus>").stdout


class FakePool:
    """A fake pool whose host names differ from the profile's node names."""

    def __init__(self, pool: Mapping[str, str] = POOL, **replies: Reply) -> None:
        self.pool = dict(pool)
        self.replies = replies
        self.nodes = FakeNodes(self.answer, tuple(pool))
        self.resolver = PeerResolver(GlusterClient(self.nodes), self.nodes, {n: n for n in pool})

    def answer(self, node: str, line: tuple[str, ...]) -> Reply:
        return self.replies.get(node) or Result(0, pool_list_on(node, self.pool))

    def read(self, asked: str = "nas1") -> tuple[Peer, ...]:
        return self.resolver.resolve(
            parse_peers(make_response("gluster --xml pool list", pool_list_on(asked, self.pool))), asked, JOB
        )


@pytest.mark.parametrize("asked", ["nas1", "nas2"])
def test_host_name_is_learned_from_other_peers(asked: str) -> None:
    assert {peer.node: peer.hostnames for peer in FakePool().read(asked)} == {
        "nas1": ("files-a.example",),
        "nas2": ("files-b.example",),
    }


def test_first_volume_uses_pool_host_names() -> None:
    state = GlusterState(peers=FakePool().read(), queried_node="nas1")
    bricks = tuple(
        brick_on_disk(
            Disk(node=node, device="/dev/d1", mount="/bricks/d1", filesystem="xfs", size=2**30, free=2**30),
            "data",
            state,
        )
        for node in POOL
    )
    plan = plan_create_volume(VolumeSpec("data", VolumeType.REPLICATE, bricks, 2), state, "lab")
    words = plan.steps[0].command.argv
    assert "files-a.example:/bricks/d1/data" in words
    assert not [word for word in words if str(word).startswith("nas")]


def test_host_names_are_cached_until_expired() -> None:
    pool = FakePool()
    pool.read()
    asked = len(pool.nodes.ran)
    pool.pool["nas1"] = "storage-a.example"
    assert pool.read()[0].hostnames == ("files-a.example",)
    assert len(pool.nodes.ran) == asked
    pool.resolver.expire()
    assert pool.read()[0].hostnames == ("storage-a.example",)


def test_only_peer_changes_expire_host_names() -> None:
    def answer(node: str, words: tuple[str, ...]) -> Result:
        volumes = ok("<volInfo><volumes><count>0</count></volumes></volInfo>")
        return Result(0, pool_list_on(node)) if words == ("pool", "list") else volumes

    nodes = FakeNodes(answer, tuple(POOL))
    manager = GlusterManager(nodes, {}, "lab")
    asked = []
    for change in (None, change_of("volume", "set", "data", "nfs.disable", "on"), change_of("peer", "probe", "nas3")):
        if change is not None:
            manager.run("nas1", change, JOB)
        manager.pool.read_volumes_and_peers(JOB)
        asked.append(len(nodes.commands("pool", "list")))
    assert asked == [3, 4, 6]  # the first read also identifies the peers


def test_single_node_uses_its_ssh_address() -> None:
    assert FakePool({"nas1": "never said"}).read()[0].hostnames == ("10.0.0.1",)
    reply = Result(0, "@name 192.0.2.7\n@name nas1.example\n")
    assert FakePool({"nas1": "never said"}, nas1=reply).read()[0].hostnames == ("192.0.2.7", "nas1.example")


def test_plan_for_single_node_mentions_brick_host_name() -> None:
    state = GlusterState(peers=FakePool({"nas1": "never said"}).read(), queried_node="nas1")
    brick = brick_on_disk(
        Disk(node="nas1", device="/dev/d1", mount="/bricks/d1", filesystem="xfs", size=2**30, free=2**30), "data", state
    )
    plan = plan_create_volume(VolumeSpec("data", VolumeType.DISTRIBUTE, (brick,), 1), state, "lab")
    assert brick.name == "10.0.0.1:/bricks/d1/data"
    assert "“10.0.0.1”" in plan.consequences[-1].title


def test_host_name_is_learned_when_second_node_joins() -> None:
    pool = FakePool({"nas1": "never said"})
    assert pool.read()[0].hostnames == ("10.0.0.1",)
    pool.pool.update(POOL)
    pool.nodes._nodes.update(FakeNodes(pool.answer, tuple(POOL))._nodes)
    assert pool.read()[0].hostnames == ("files-a.example",)


def test_last_host_name_is_kept_when_no_other_peer_responds() -> None:
    pool = FakePool()
    pool.read()
    pool.replies["nas2"] = Unreachable("nas2")
    pool.resolver.expire()
    assert pool.read()[0].hostnames == ("files-a.example",)


@pytest.mark.parametrize(("address", "node"), [("10.0.0.2", "nas2"), ("192.0.2.2", ""), ("", "")])
def test_offline_node_is_identified_by_address(address: str, node: str) -> None:
    reply = Result(0, f"@name 10.0.0.2 10.0.0.2\n@name files-b.example {address}\n")
    assert FakePool(nas1=reply, nas2=Unreachable("nas2")).read()[1].node == node


def test_concurrent_read_waits_for_running_resolution() -> None:
    pool = FakePool(nas1=Result(0, "@name files-b.example 10.0.0.2\n"), nas2=Unreachable("nas2"))
    asked = threading.Event()
    given_up = threading.Event()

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
    assert [future.result()[1].node for future in (first, second)] == ["nas2", "nas2"]


def test_cancelled_resolution_is_completed_by_next_read() -> None:
    pool = FakePool(nas1=Cancelled(), nas2=Unreachable("nas2"))
    with pytest.raises(Cancelled):
        pool.read()
    pool.replies["nas1"] = Result(0, "@name files-b.example 10.0.0.2\n")
    assert pool.read()[1].node == "nas2"


def test_ambiguous_address_identifies_no_node() -> None:
    off = Unreachable("off")
    reply = Result(0, "@name files-b.example 10.0.0.2\n")
    pool = FakePool({**POOL, "other2": "files-c.example"}, nas1=reply, nas2=off, other2=off)
    assert [peer.node for peer in pool.read()] == ["nas1", "", ""]


def test_profile_name_is_accepted_as_brick_host() -> None:
    state = GlusterState(peers=FakePool().read(), queried_node="nas1")
    assert [resolve_host(state, host) for host in ("nas2", "files-b.example", "other")] == [
        "files-b.example",
        "files-b.example",
        "other",
    ]
    assert pool_host_name(state, "nas1") == "files-a.example"


@needs_linux("the tools of a node")
def test_own_names_exclude_loopback_and_foreign_names() -> None:
    """The script, run locally, prints neither loopback addresses nor names that do not resolve to this machine."""
    command = peer_resolver.own_names_command("127.0.0.1", "no-such-name.invalid")
    done = subprocess.run(command.argv, capture_output=True, text=True, check=True)
    assert "127.0.0.1" not in done.stdout
    assert "no-such-name" not in done.stdout


def test_peer_is_identified_as_soon_as_it_connects() -> None:
    """As in a rebuild, where the pool knows the node only by its address on the storage network."""
    pool = FakePool(nas2=Unreachable("nas2"))
    local, other = parse_peers(make_response("gluster --xml pool list", pool_list_on("nas1")))
    assert pool.resolver.resolve((local, replace(other, connected=False)), "nas1", JOB)[1].node == ""
    pool.replies.clear()
    assert pool.read()[1].node == "nas2"
