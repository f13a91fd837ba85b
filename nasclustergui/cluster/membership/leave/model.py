"""The facts about a node that is being drained or removed from the pool and etcd."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.nodes.drain import DrainKeyState
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.node_roles.model import PreflightFinding
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickStorageState
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, PeerState, Volume
from nasclustergui.subsystems.gluster.snapshots.model import SnapshotInventory


@dataclass(frozen=True)
class BrickDestination:
    """A possible destination for a brick.

    Attributes:
        spec: The new brick.
        storage: What is currently at its path.
        warning: A drawback of this destination, or "".
    """

    spec: BrickSpec
    storage: BrickStorageState
    warning: str = ""

    @property
    def key(self) -> str:
        """The destination as "node1:/bricks/d2/data", using the node's name in the profile."""
        return f"{self.spec.node_or_host}:{self.spec.path}"


@dataclass(frozen=True)
class HostedBrick:
    """A brick on the node that is being removed.

    Attributes:
        diagnosis: The condition of the brick and its directory, from which its replacement is planned.
        only_good_copy: Set if the brick holds the only good copy of some files, and therefore must not be removed.
        destinations: Where it can move, best first.
    """

    volume: Volume
    brick: Brick
    diagnosis: BrickDiagnosis
    only_good_copy: OnlyGoodCopy | None = None
    destinations: tuple[BrickDestination, ...] = ()


@dataclass(frozen=True)
class EtcdSuccession:
    """The worker that takes a leaving manager's place in etcd.

    Attributes:
        steps: Its promotion. There are none if an `obstacle` prevents it.
        heartbeat_nodes: The remaining nodes whose heartbeat gets the new list of members.
        firewall_rules: What the steps open, by node. That includes a port for the member that is about to leave.
    """

    node: str
    steps: tuple[Step, ...] = ()
    client_url: str = ""
    heartbeat_nodes: tuple[str, ...] = ()
    obstacle: str = ""
    firewall_rules: Mapping[str, Sequence[PortRule]] = field(default_factory=dict)


@dataclass(frozen=True)
class NodeRemovalFacts:
    """The facts about a node that is being removed.

    Attributes:
        join_facts: The machine and the cluster. `join_facts.machine` is None if the login failed.
        gluster: The pool, queried through another node if possible.
        login_error: Why the login failed.
        etcd_demotion: The node's etcd membership, or None if the profile has no etcd.
        bricks: The node's bricks, in volume order.
        drain_record: The node's drain record.
        drains: The drains of all nodes.
        user: The administrator to name in the drain record.
        has_dedicated_etcd_user: Whether its heartbeat has a dedicated etcd user.
        lifecycle_steps: What subsystems other than GlusterFS and etcd add to the removal.
        succession: None if etcd needs no further member, or no node could become one.
        snapshots: Those of all volumes, if one with a brick on the node has any.
        deletes_snapshots: Whether the user gives up those that keep the node in the pool.
    """

    join_facts: JoinFacts
    gluster: GlusterState
    login_error: str = ""
    etcd_demotion: DemotionCandidate | None = None
    bricks: tuple[HostedBrick, ...] = ()
    drain_record: DrainKeyState = field(default_factory=DrainKeyState)
    drains: Mapping[str, DrainMarker] = field(default_factory=dict)
    user: str = ""
    has_dedicated_etcd_user: bool = False
    lifecycle_steps: LifecycleSteps = field(default_factory=LifecycleSteps)
    succession: EtcdSuccession | None = None
    snapshots: SnapshotInventory | None = None
    deletes_snapshots: bool = False

    @property
    def node(self) -> str:
        return self.join_facts.name

    @property
    def gluster_peer(self) -> Peer | None:
        return (
            next((peer for peer in self.gluster.peers if peer.node == self.node), None) or self.join_facts.gluster_peer
        )

    @property
    def store(self) -> StoreKind | None:
        """The store that has the node's keys."""
        return self.join_facts.store or (StoreKind.ETCD if self.etcd_demotion else None)

    @property
    def is_dead(self) -> bool:
        """Whether the node counts as permanently lost: login fails and its peers are not connected to it."""
        consul = self.join_facts.consul
        if consul is not None and consul.agent is not None and consul.agent.is_alive:
            return False
        if not self.join_facts.has_gluster and self.join_facts.registration is not None:
            return False
        is_disconnected = self.gluster_peer is None or self.gluster_peer.state is not PeerState.CONNECTED
        return self.join_facts.machine is None and is_disconnected


BrickDestinations = Mapping[str, BrickDestination | None]
"""The destination of each brick, by name. None migrates its files to the other bricks of a distributed volume."""


@dataclass(frozen=True)
class RemovalPlanPart:
    """A part of a removal plan, or all of it: its steps, their consequences, and the findings that block it."""

    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    findings: tuple[PreflightFinding, ...] = ()


@dataclass(frozen=True)
class DrainFacts:
    """The facts about a node that is being drained or undrained.

    Attributes:
        etcd: None if the cluster has no etcd.
        drain_record: The current drain record.
        gluster: The pool, or None if it could not be read.
        mounting_nodes: Nodes that mounted a volume through this one and would need it to mount again.
        lifecycle_steps: What subsystems other than GlusterFS and etcd add to the drain or undrain.
        store: Where the drain is recorded.
    """

    node: str
    etcd: EtcdState | None
    drain_record: DrainKeyState = field(default_factory=DrainKeyState)
    gluster: GlusterState | None = None
    mounting_nodes: tuple[str, ...] = ()
    lifecycle_steps: LifecycleSteps = field(default_factory=LifecycleSteps)
    store: StoreKind = StoreKind.ETCD
    has_gluster: bool = True
