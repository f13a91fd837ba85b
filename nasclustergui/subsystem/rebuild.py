"""What a subsystem contributes when a node is rebuilt or replaced. See docs/design/rebuild.md."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from enum import IntEnum
from functools import cached_property
from typing import TYPE_CHECKING, Any

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.ip_addresses import closest_address, is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystem.binding import overrides
from nasclustergui.subsystem.manager import Cluster

if TYPE_CHECKING:
    from nasclustergui.machines.service_catalog import ServiceNodes


@dataclass(frozen=True)
class NodeIdentity:
    """A node's name in the profile, and its IP addresses. The first is the one that the nodes' names resolve to.

    `hostname` is set for the machine only: what `uname -n` prints when the subsystems' steps run.
    """

    name: str
    addresses: tuple[str, ...]
    hostname: str = ""

    @property
    def address(self) -> str:
        return self.addresses[0]

    def is_known_as(self, host: str) -> bool:
        """Return whether a service's configuration means this node by an address, a name or a qualified name."""
        return host in self.addresses or self.name.lower() in (host.lower(), host.lower().partition(".")[0])


@dataclass(frozen=True)
class RebuildTarget:
    """A node that has lost its system, and the machine that takes its place.

    Attributes:
        former: The node as the survivors know it. In a replacement it does not respond.
        machine: Equal to `former` in a rebuild. It may be fresh, partly restored by an earlier run, or complete.
        survivors: The other nodes that respond, in the profile's order. There is at least one.
        unreachable: The names of the other nodes that do not respond.
        blank_disks: The devices of the machine that the user has given up to be formatted.
        is_resumed: Whether an earlier run has started and not finished.
        member_ids: The `RebuildSteps.member_id` of the subsystems that were read before, by subsystem ID.
    """

    former: NodeIdentity
    machine: NodeIdentity
    survivors: tuple[NodeIdentity, ...]
    unreachable: tuple[str, ...] = ()
    blank_disks: tuple[str, ...] = ()
    is_resumed: bool = False
    member_ids: Mapping[str, str] = field(default_factory=dict)

    @property
    def is_replacement(self) -> bool:
        return self.former.name != self.machine.name

    @property
    def survivor_names(self) -> tuple[str, ...]:
        return tuple(node.name for node in self.survivors)

    @property
    def addresses(self) -> Mapping[str, tuple[str, ...]]:
        """The addresses of the survivors and the machine, by name."""
        return {node.name: node.addresses for node in (*self.survivors, self.machine)}

    def new_host(self, former_host: str) -> str:
        """Return what to call the machine where a configuration calls the former node `former_host`.

        A name is replaced by the name, and an address by the machine's address in the closest network.
        """
        if not self.is_replacement:
            return former_host
        if not is_ip_address(former_host):
            return self.machine.name
        return self.closest_address(former_host)

    def closest_address(self, other_address: str) -> str:
        """Return the machine's address in the network that is closest to another IP address."""
        return closest_address(self.machine.addresses, other_address)


class RebuildStage(IntEnum):
    """The order of the subsystems' steps. Names, firewalls, packages and the time service come before all of them."""

    STORE = 1  # etcd, Consul, and then the node that sends the alerts
    STORAGE = 2  # GlusterFS, Ceph, DRBD
    SERVICES = 3  # What needs the storage: shares, containers
    FRONTEND = 4  # What sends clients to the services: load balancers
    MONITORING = 5


@dataclass(frozen=True)
class RebuildSteps:
    """What the machine still lacks of one subsystem. The default means that it lacks nothing.

    Attributes:
        packages: The Debian packages that it needs. The missing ones are installed before any subsystem's steps.
        services: Those whose ports are opened in the firewalls. Their nodes name the machine, not the former node.
        steps: Each can be cut off and repeated. They may run on any node that responds.
        blockers: Any of them prevents the whole plan.
        left_out: What the former node had but the plan cannot restore, with advice. The rest runs, and the plan then
            ends as "applied, but not in effect" instead of done.
        used_disks: Those of the target's `blank_disks` that the steps format. Later subsystems are not offered them.
        is_preliminary: The packages and steps only make the machine's disks readable. They run as a plan of their own,
            and then everything is read again.
        member_id: The ID under which the service will know the machine. Later subsystems find it in the target.
    """

    stage: RebuildStage = RebuildStage.SERVICES
    packages: tuple[str, ...] = ()
    services: tuple[ServiceNodes, ...] = ()
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    blockers: tuple[Problem, ...] = ()
    left_out: tuple[Problem, ...] = ()
    used_disks: tuple[str, ...] = ()
    is_preliminary: bool = False
    member_id: str = ""

    @staticmethod
    def combine(stage: RebuildStage, parts: Sequence[RebuildSteps]) -> RebuildSteps:
        """Concatenate the parts of one subsystem."""
        names = (entry.name for entry in fields(RebuildSteps) if isinstance(entry.default, tuple))
        values: dict[str, Any] = {name: tuple(item for part in parts for item in getattr(part, name)) for name in names}
        return RebuildSteps(stage, **values)


def rebuild_obstacle(subsystem: str, title: str, *advice: str) -> Problem:
    """Return an entry for `RebuildSteps.blockers` or `left_out`. The title and the advice are sentences."""
    return Problem(f"{subsystem}/rebuild", Severity.WARN, title, advice=advice)


class RebuildHooks:
    """The hook for `node rebuild` and `node replace`."""

    @cached_property
    def has_rebuild_steps(self) -> bool:
        """Whether the subsystem can tell what a rebuilt node needs. If not, a rebuild reports it as left out."""
        return overrides(self, RebuildHooks, "read_rebuild_steps")

    def read_rebuild_steps(self, cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
        """Read the survivors and the machine, and return what is still missing. Changes nothing.

        It is called in a worker thread before any step runs, so the machine may lack the service's programs. The
        cluster's profile and connections have both the former node and the machine. The last steps of a replacement
        put the machine in the former node's place in the stored profile, including its lists of service nodes.
        A NasError prevents the plan.
        """
        return RebuildSteps()
