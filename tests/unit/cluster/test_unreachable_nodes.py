"""Problems for offline and unresponsive nodes state the effect on file access first, then what to do."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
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
OFF = {
    "connection_state": LinkState.LOST,
    "error": "node2: no response from 10.0.0.2:22 within 8 s",
    "last_seen_at": SEEN,
}


def cluster(online: bool | None = False, *, read: float = 1000.0, node: str = "node2", **more: object) -> ClusterState:
    """Return a cluster in which `node` is unreachable.

    `online` is the state of its bricks as reported at time `read`.
    """
    lost = {**OFF, **more}
    nodes = tuple(
        replace(NodeState(n, n, connection_state=LinkState.ONLINE), **(lost if n == node else {})) for n in NAMES
    )  # type: ignore[arg-type]
    rep = with_bricks(REP, None, {"online": online})
    dist = with_bricks(DIST, None, {"online": online})
    pool = state(rep, dist, peers=PEERS if online is False else (), status_read_at=read)
    members = tuple(
        Member(n, f"node{n}", f"node{n}", healthy=n != 2, is_leader=n == 1, error="connection timeout")
        for n in (1, 2, 3)
    )
    return ClusterState(
        PROFILE,
        NodesState(nodes),
        {"gluster": pool, "etcd": EtcdState(members)},
        read_at={"gluster": read, "etcd": read},
    )


def link_problem(found: ClusterState, node: str = "node2") -> Problem:
    return next(p for p in find_problems(found) if p.key == f"nodes/{node}/link")


def test_offline_node_reports_file_impact_then_steps() -> None:
    problem = link_problem(cluster())
    assert problem.title == "node2 is not responding"
    assert problem.text.startswith(
        "Without this node, some files of dist are inaccessible. "
        "The other nodes have enough bricks of rep for quorum. No response"
    )
    assert problem.advice == (
        "Check the node's power and network connection, then its SSH server.",
        "Do not reboot other nodes until node2 is back online.",
    )


def test_unresponsive_node_is_headline_without_advice_to_start_services() -> None:
    snapshot = cluster(None, is_unresponsive=True, hint="Look at its console.")
    summary = compute_verdict(snapshot, find_problems(snapshot))
    assert (summary.severity, summary.title) == (Severity.CRITICAL, "node2 is hung")
    assert summary.text.startswith(
        "It is unknown whether this node's bricks of rep, dist are serving files. Without this node, some files of dist"
    )
    assert summary.most_urgent_problem is not None
    assert summary.most_urgent_problem.advice[0] == "Look at its console."
    steps = [todo for problem in find_problems(snapshot) for todo in problem.advice]
    assert "Bring node2 back online: its etcd member cannot run until then." in steps
    assert not [todo for todo in steps if todo.startswith("Start etcd on node2")]


@pytest.mark.parametrize(
    ("hangs", "title"), [(True, "The SSH server on node2 is not responding"), (False, "node2 is not responding")]
)
def test_bricks_seen_by_peers_are_reported_online(hangs: bool, title: str) -> None:
    problem = link_problem(cluster(True, is_unresponsive=hangs))
    assert problem.title == title
    assert problem.text.startswith("This node's bricks are still serving files. Only SSH access is unavailable.")


def all_nodes_unreachable(*unread: str, read: float = 1000.0, **how: object) -> ClusterState:
    snapshot = cluster(True, read=read)
    nodes = tuple(
        replace(node, **{"connection_state": LinkState.LOST, "last_seen_at": SEEN} | how)
        for node in snapshot.nodes.nodes
    )
    return replace(snapshot, nodes=NodesState(nodes), read_errors=dict.fromkeys(unread, ServiceDown("nobody answers")))


def test_nodes_with_reachable_etcd_are_not_reported_as_down() -> None:
    snapshot = all_nodes_unreachable("gluster", is_unresponsive=True, hint="Reset it.")
    summary = find_problems(snapshot)[0]
    assert (summary.severity, summary.title) == (Severity.CRITICAL, "No node is reachable over SSH")
    assert summary.text == "Not all nodes are down: a service is responding on node1, node3."
    assert summary.advice[0].startswith("Check the SSH servers")
    assert "Reset it." not in summary.advice
    assert (link_problem(snapshot, "node1").severity, link_problem(snapshot, "node1").title) == (
        Severity.CRITICAL,
        "The SSH server on node1 is not responding",
    )
    assert link_problem(snapshot, "node1").text.startswith("It is unknown whether files are accessible.")
    assert link_problem(snapshot, "node2").title == "node2 is hung"


@pytest.mark.parametrize("untrusted", ["", "node3"])
def test_all_logins_refused_is_headline_with_host_key_first(untrusted: str) -> None:
    snapshot = all_nodes_unreachable("gluster", connection_state=LinkState.LOGIN_REFUSED)
    nodes = tuple(replace(node, host_key_untrusted=node.name == untrusted) for node in snapshot.nodes.nodes)
    first = find_problems(replace(snapshot, nodes=NodesState(nodes)))[0]
    assert (first.severity, first.key) == (Severity.CRITICAL, f"nodes/{untrusted or 'node1'}/link")
    assert any("add-admin" in advice for advice in first.advice) is not bool(untrusted)


@pytest.mark.parametrize(
    "seen",
    [all_nodes_unreachable("gluster", "etcd"), all_nodes_unreachable(read=SEEN + 10)],
    ids=["unread", "too-early"],
)
def test_all_nodes_offline_suggests_common_cause(seen: ClusterState) -> None:
    summary = compute_verdict(seen, find_problems(seen))
    assert (summary.severity, summary.title) == (Severity.CRITICAL, "No node is responding")
    assert summary.most_urgent_problem is not None
    assert summary.most_urgent_problem.advice[0].startswith("Check this workstation's network")


def test_error_shared_by_all_nodes_comes_first() -> None:
    """For example, an offline jump host or a damaged ssh_config."""
    reason = "jump host gate: no response from 10.0.0.9:22 within 8 s"
    silent = tuple(
        replace(node, connection_state=LinkState.LOST, error=f"{node.name}: {reason}", hint="Look at gate.")
        for node in cluster().nodes.nodes
    )
    found = find_problems(replace(all_nodes_unreachable("etcd"), nodes=NodesState(silent)))
    problem = next(p for p in found if p.key == "nodes/all")
    assert problem.text.startswith(f"J{reason[1:]}. Either all nodes are down")
    assert problem.advice[0] == "Look at gate."


@pytest.mark.parametrize(
    ("untrusted", "title"),
    [(False, "Login to node2 was refused"), (True, "No connection to node2: a host key is not trusted")],
)
def test_title_distinguishes_refused_login_from_untrusted_key(untrusted: bool, title: str) -> None:
    assert link_problem(cluster(connection_state=LinkState.LOGIN_REFUSED, host_key_untrusted=untrusted)).title == title


def test_unknown_bricks_of_offline_node_are_no_separate_problem() -> None:
    assert not [p for p in find_problems(cluster(None)) if p.key.endswith("/unknown")]


def test_stale_brick_state_is_not_trusted() -> None:
    assert "still serving" not in link_problem(cluster(True, read=SEEN + 1)).text


def test_node_without_bricks_and_unreadable_pool() -> None:
    assert link_problem(cluster(node="node4"), "node4").text.startswith("No files are affected")
    mute = replace(having(cluster(), gluster=None), read_errors={"gluster": ServiceDown("nobody answers")})
    assert link_problem(mute).text.startswith("It is unknown whether files are accessible.")
