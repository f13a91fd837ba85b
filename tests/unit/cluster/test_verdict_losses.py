"""Losing a further node, brick or reading never improves the verdict of any cluster."""

from dataclasses import dataclass, replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.errors import NasError, ServiceDown, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState, Volume, VolumeType
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.scaling.model import ScalingState
from tests.recorded.pools import peer, state, volume, with_bricks
from tests.recorded.states import having
from tests.support.docker_states import engine, member, service, task

pytestmark = pytest.mark.extended

NODES = (1, 2, 3, 4)
PROFILE = Profile(
    "lab",
    tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in NODES),
    etcd=EtcdProfile(("https://10.0.0.1:2379",)),
)
SERVER = {"cluster.server-quorum-type": "server"}
SHAPES = (
    volume(),
    volume(nodes=(1, 2), options={"cluster.quorum-type": "none"}),
    volume(VolumeType.ARBITER, (2, 3, 4)),
    volume(VolumeType.DISTRIBUTE, (1, 4)),
    volume(VolumeType.DISPERSE, (1, 2, 3, 4)),
    volume(VolumeType.DISPERSE, (1, 2, 3, 1, 2, 3), redundancy=2),
    volume(VolumeType.REPLICATE, (1, 2, 3, 2, 3, 4), size=3),
    volume(options=SERVER),
)
LINKS = (LinkState.ONLINE, LinkState.LOGIN_REFUSED, LinkState.LOST)
BRICK = (True, False, None)  # Online, offline, unknown
READING = ("good", "old", "never")


@dataclass(frozen=True)
class ClusterScenario:
    """A cluster described by what still works. In each field's list of values, later means worse.

    Attributes:
        noticed: Whether gluster knows which nodes are down. Otherwise it waits for them and reports nothing about their
            bricks.
        states: The reading of the brick status, which is separate from the volume list.
        engines: Whether Docker runs on each node. The first three are Swarm managers; the fourth has no task.
    """

    shape: Volume
    links: tuple[LinkState, ...]
    bricks: tuple[bool | None, ...]
    noticed: bool
    gluster: str
    states: str
    etcd: str
    members: tuple[bool, ...]
    docker: str
    engines: tuple[bool, ...]

    def cluster_state(self) -> ClusterState:
        """Return the state that the application would read."""
        nodes = tuple(
            NodeState(f"node{n}", f"10.0.0.{n}", connection_state=link, last_seen_at=900.0)
            for n, link in zip(NODES, self.links, strict=True)
        )
        errors: dict[str, NasError] = {}
        if self.gluster != "good":
            errors["gluster"] = ServiceDown("No node can be asked.")
        if self.etcd != "good":
            errors["etcd"] = StoreError("No endpoint can be reached.")
        if self.docker != "good":
            errors["docker"] = ServiceDown("No node can be asked.")
        return ClusterState(
            PROFILE,
            NodesState(nodes, 1000.0),
            ({"gluster": self._pool()} if self.gluster != "never" else {})
            | ({"etcd": self._store()} if self.etcd != "never" else {})
            | ({"docker": self._swarm()} if self.docker != "never" else {})
            | {"monitoring": MonitoringState(), "scaling": ScalingState(), "backup": BackupState()},
            errors,
            {name: 1000.0 for name in ("gluster", "etcd", "docker") if getattr(self, name) != "never"},
        )

    def _gone(self) -> set[str]:
        return {f"node{n}" for n, link in zip(NODES, self.links, strict=True) if link is LinkState.LOST}

    def _pool(self) -> GlusterState:
        gone = self._gone()
        peers = [
            peer(n, PeerState.DISCONNECTED if self.noticed and f"node{n}" in gone else PeerState.CONNECTED)
            for n in NODES
        ]
        left = [
            {"online": (False if self.noticed else None) if brick.node in gone else online}
            for brick, online in zip(self.shape.bricks, self.bricks, strict=False)
        ]
        more: dict[str, Any] = {}
        if self.states != "good" or (gone and not self.noticed):
            more = {"status_error": "Gluster waits.", "blocking_nodes": tuple(sorted(gone)) if not self.noticed else ()}
        if self.states == "never":
            left = [{"online": None}] * len(left)
            more["status_read_at"] = 0.0
        return state(with_bricks(self.shape, *left), peers=peers, **more)

    def _store(self) -> EtcdState:
        gone = self._gone()
        up = [on and f"node{n}" not in gone for n, on in zip((1, 2, 3), self.members, strict=True)]
        leader = up.index(True) if sum(up) >= 2 else -1
        return EtcdState(
            tuple(
                Member(n, f"node{n}", f"node{n}", healthy=on, is_leader=n - 1 == leader)
                for n, on in zip((1, 2, 3), up, strict=True)
            ),
            read_at=1000.0,
        )

    def _swarm(self) -> DockerState:
        """Return a swarm whose service has one task on each manager, none of them rescheduled yet."""
        gone = self._gone()
        on = dict(zip(NODES, self.engines, strict=True))
        up = [on[n] and f"node{n}" not in gone for n in NODES]
        asked = [f"node{n}" for n, runs in zip(NODES[:3], up, strict=False) if runs]
        members = tuple(
            member(n, status="ready" if runs else "down", reachable=runs) for n, runs in zip(NODES, up, strict=True)
        )
        engines = tuple(
            engine(n, error="" if runs else f"node{n}: no answer") for n, runs in zip(NODES, up, strict=True)
        )
        tasks = [
            task(n, n) if runs else task(n, n, "failed", error="lost") for n, runs in zip(NODES[:3], up, strict=False)
        ]
        found = (replace(service("web", *tasks), desired_task_count=3),)
        quorum = len(asked) > 1
        first = asked[0] if quorum else ""
        return DockerState(
            engines=engines,
            swarm_id="swarm1",
            has_quorum=quorum,
            manager_count=3,
            reachable_manager_count=len(asked),
            queried_manager=first,
            members=members,
            services=found,
            objects=(),
            read_at=1000.0,
            swarm_read_at=1000.0,
        )


def with_one_more_loss(world: ClusterScenario) -> list[ClusterScenario]:
    """Return every variant of the cluster with one more loss."""
    found = [
        replace(world, links=_put(world.links, at, worse))
        for at, link in enumerate(world.links)
        for worse in LINKS[LINKS.index(link) + 1 :]
    ]
    found += [
        replace(world, bricks=_put(world.bricks, at, worse))
        for at, online in enumerate(world.bricks[: len(world.shape.bricks)])
        for worse in BRICK[BRICK.index(online) + 1 :]
    ]
    for name in ("gluster", "states", "etcd", "docker"):
        later = READING[READING.index(getattr(world, name)) + 1 :]
        found += [replace(world, **{name: how}) for how in later]  # type: ignore[arg-type]
    for name in ("members", "engines"):
        there = getattr(world, name)
        found += [replace(world, **{name: _put(there, at, False)}) for at, on in enumerate(there) if on]
    return found


def _put(values: tuple[Any, ...], at: int, value: object) -> tuple[Any, ...]:
    return (*values[:at], value, *values[at + 1 :])


def verdict_severity(seen: ClusterState) -> Severity:
    return compute_verdict(seen, find_problems(seen)).severity


def mostly_healthy(values: tuple[Any, ...], n: int) -> st.SearchStrategy[tuple[Any, ...]]:
    """Draw mostly healthy values, or nearly every cluster would start out broken."""
    return st.tuples(*[st.sampled_from((*[values[0]] * 4, *values))] * n)


SCENARIOS = st.builds(
    ClusterScenario,
    shape=st.sampled_from(SHAPES),
    links=mostly_healthy(LINKS, 4),
    bricks=mostly_healthy(BRICK, 6),
    noticed=st.booleans(),
    gluster=st.sampled_from(("good", "good", "good", "old", "never")),
    states=st.sampled_from(("good", "good", "good", "old", "never")),
    etcd=st.sampled_from(("good", "good", "good", "old", "never")),
    members=mostly_healthy((True, False), 3),
    docker=st.sampled_from(("good", "good", "good", "old", "never")),
    engines=mostly_healthy((True, False), 4),
)
HEALTHY = ClusterScenario(
    shape=SHAPES[0],
    links=(LinkState.ONLINE,) * 4,
    bricks=(True,) * 6,
    noticed=True,
    gluster="good",
    states="good",
    etcd="good",
    members=(True,) * 3,
    docker="good",
    engines=(True,) * 4,
)


@settings(derandomize=True, max_examples=120, deadline=None)
@given(SCENARIOS)
def test_further_loss_never_improves_verdict(world: ClusterScenario) -> None:
    before = verdict_severity(world.cluster_state())
    for less in with_one_more_loss(world):
        assert verdict_severity(less.cluster_state()) >= before, less


def test_all_nodes_off_is_no_better_than_one() -> None:
    one = replace(HEALTHY, links=(LinkState.LOST, *HEALTHY.links[1:]))
    never = replace(HEALTHY, links=(LinkState.LOST,) * 4, gluster="never", etcd="never", docker="never")
    assert verdict_severity(HEALTHY.cluster_state()) is Severity.OK
    assert verdict_severity(one.cluster_state()) is verdict_severity(never.cluster_state()) is Severity.CRITICAL


@pytest.mark.parametrize("known", [True, False])
def test_unreachable_node_is_only_a_warning_if_known_to_be_idle(known: bool) -> None:
    # node4 has no brick and no etcd member
    seen = replace(HEALTHY, links=(*HEALTHY.links[:3], LinkState.LOST)).cluster_state()
    silent = next(p for p in find_problems(seen if known else having(seen, gluster=None)) if p.unreachable_node)
    assert silent.severity is (Severity.WARN if known else Severity.CRITICAL)


def test_unreadable_heartbeats_are_as_severe_as_missing_one() -> None:
    seen = HEALTHY.cluster_state()
    assert seen.states_by_subsystem["etcd"] is not None
    alone = (Registration("node1"),)
    missing = having(
        seen, etcd=replace(seen.states_by_subsystem["etcd"], registrations=alone, expected_nodes=("node1", "node2"))
    )
    unread = having(seen, etcd=replace(seen.states_by_subsystem["etcd"], registrations_error="not allowed"))
    assert verdict_severity(unread) is verdict_severity(missing) is Severity.WARN
