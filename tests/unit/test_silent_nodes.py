"""A node that is off, and one that hangs: what it means for people's files, then what to do, in that order."""

from __future__ import annotations

from dataclasses import replace

import pytest

from nasclustergui.cluster.verdict import problems, verdict
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.nodes.model import Link, NodesState, NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import PeerState, VolumeType
from tests.recorded.pools import peer, state, volume, with_bricks
from tests.recorded.states import having

NAMES = ("node1", "node2", "node3", "node4")
PROFILE = Profile("lab", tuple(NodeProfile(n, f"10.0.0.{n[-1]}") for n in NAMES), etcd=EtcdProfile(("https://x:1",)))
REP = volume(nodes=(1, 2, 3), name="rep")
DIST = volume(VolumeType.DISTRIBUTE, (1, 2), name="dist")
PEERS = (peer(1), peer(2, PeerState.DISCONNECTED), peer(3), peer(4))
SEEN = 500.0
OFF = {"link": Link.LOST, "error": "node2: no answer from 10.0.0.2:22 within 8 s", "seen_at": SEEN}


def cluster(online: bool | None = False, *, read: float = 1000.0, node: str = "node2", **more: object) -> ClusterState:
    """node2 is silent; `online`: its bricks, as the pool says at `read`."""
    lost = {**OFF, **more}
    nodes = tuple(replace(NodeState(n, n, link=Link.ONLINE), **(lost if n == node else {})) for n in NAMES)  # type: ignore[arg-type]
    rep, dist = with_bricks(REP, None, {"online": online}), with_bricks(DIST, None, {"online": online})
    pool = state(rep, dist, peers=PEERS if online is False else (), status_at=read)
    members = tuple(
        Member(n, f"node{n}", f"node{n}", healthy=n != 2, leader=n == 1, error="no answer") for n in (1, 2, 3)
    )
    return ClusterState(
        PROFILE,
        NodesState(nodes),
        {"gluster": pool, "etcd": EtcdState(members)},
        read_at={"gluster": read, "etcd": read},
    )


def of(found: ClusterState, node: str = "node2") -> Problem:
    return next(p for p in problems(found) if p.key == f"nodes/{node}/link")


def test_a_node_that_is_off_says_what_it_means_for_files_then_power_network_ssh() -> None:
    told = of(cluster())
    assert told.title == "node2 does not answer"
    assert told.text.startswith(
        "Part of the files of dist cannot be reached without it. The files of rep stay accessible without it. No answer"
    )
    assert told.todo == (
        "Check its power and its network, then its SSH server.",
        "Do not restart other nodes until node2 is back.",
    )


def test_a_node_that_hangs_is_the_headline_and_nobody_is_sent_to_start_its_services() -> None:
    seen = cluster(None, hangs=True, hint="Look at its console.")
    now = verdict(seen, problems(seen))
    assert (now.severity, now.title) == (Severity.CRITICAL, "node2 hangs")
    assert now.text.startswith("Whether its bricks of rep, dist serve files is not known. Part of the files of dist")
    assert now.problem is not None
    assert now.problem.todo[0] == "Look at its console."
    steps = [todo for problem in problems(seen) for todo in problem.todo]
    assert "Bring node2 back: its etcd can only run with it." in steps
    assert not [todo for todo in steps if todo.startswith("Start etcd on node2")]


@pytest.mark.parametrize(
    ("hangs", "title"), [(True, "The SSH server of node2 hangs"), (False, "node2 does not answer")]
)
def test_bricks_that_others_still_see_run(hangs: bool, title: str) -> None:
    told = of(cluster(True, hangs=hangs))
    assert told.title == title
    assert told.text.startswith("Its bricks still serve files: only the way to log in is gone.")


def all_alike(*unread: str, read: float = 1000.0, **how: object) -> ClusterState:
    seen = cluster(True, read=read)
    nodes = tuple(replace(node, **{"link": Link.LOST, "seen_at": SEEN} | how) for node in seen.nodes.nodes)
    return replace(seen, nodes=NodesState(nodes), errors=dict.fromkeys(unread, ServiceDown("nobody answers")))


def test_nodes_whose_etcd_answers_are_neither_off_nor_frozen() -> None:
    seen = all_alike("gluster", hangs=True, hint="Reset it.")
    now = problems(seen)[0]
    assert (now.severity, now.title) == (Severity.CRITICAL, "No node answers over SSH")
    assert now.text == "Not all are off: a service answers on node1, node3."
    assert now.todo[0].startswith("Check the SSH servers")
    assert "Reset it." not in now.todo
    assert (of(seen, "node1").severity, of(seen, "node1").title) == (Severity.CRITICAL, "The SSH server of node1 hangs")
    assert of(seen, "node1").text.startswith("Whether people can use their files is not known.")
    assert of(seen, "node2").title == "node2 hangs"


@pytest.mark.parametrize("untrusted", ["", "node3"])
def test_where_all_nodes_are_refused_that_is_the_headline_and_a_host_key_first(untrusted: str) -> None:
    seen = all_alike("gluster", link=Link.REFUSED)
    nodes = tuple(replace(node, untrusted=node.name == untrusted) for node in seen.nodes.nodes)
    first = problems(replace(seen, nodes=NodesState(nodes)))[0]
    assert (first.severity, first.key) == (Severity.CRITICAL, f"nodes/{untrusted or 'node1'}/link")


@pytest.mark.parametrize("seen", [all_alike("gluster", "etcd"), all_alike(read=SEEN + 10)], ids=["unread", "too-early"])
def test_all_nodes_at_once_point_to_what_they_share(seen: ClusterState) -> None:
    now = verdict(seen, problems(seen))
    assert (now.severity, now.title) == (Severity.CRITICAL, "No node answers")
    assert now.problem is not None
    assert now.problem.todo[0].startswith("Check this computer's network")


def test_a_cause_that_all_nodes_share_is_told_first() -> None:
    """A jump host that is off, or a damaged ssh_config."""
    said = "jump host gate: no answer from 10.0.0.9:22 within 8 s"
    silent = tuple(
        replace(node, link=Link.LOST, error=f"{node.name}: {said}", hint="Look at gate.")
        for node in cluster().nodes.nodes
    )
    found = problems(replace(all_alike("etcd"), nodes=NodesState(silent)))
    told = next(p for p in found if p.key == "nodes/all")
    assert told.text.startswith(f"J{said[1:]}. Either all are off")
    assert told.todo[0] == "Look at gate."


@pytest.mark.parametrize(
    ("untrusted", "title"),
    [(False, "node2 does not let us in"), (True, "No connection to node2: a host key is not trusted")],
)
def test_the_headline_says_who_refuses_whom(untrusted: bool, title: str) -> None:
    assert of(cluster(link=Link.REFUSED, untrusted=untrusted)).title == title


def test_unknown_bricks_of_a_silent_node_are_no_trouble_of_their_own() -> None:
    assert not [p for p in problems(cluster(None)) if p.key.endswith("/unknown")]


def test_an_older_word_of_its_bricks_is_not_taken_for_a_new_one() -> None:
    assert "still serve" not in of(cluster(True, read=SEEN + 1)).text


def test_a_node_without_bricks_and_a_pool_that_nobody_can_read() -> None:
    assert of(cluster(node="node4"), "node4").text.startswith("No file is affected")
    mute = replace(having(cluster(), gluster=None), errors={"gluster": ServiceDown("nobody answers")})
    assert of(mute).text.startswith("Whether people can use their files is not known.")
