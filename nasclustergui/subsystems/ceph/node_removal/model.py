"""The facts from which a node's removal from Ceph is planned."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.subsystems.ceph.model import CephHost, CephState
from nasclustergui.subsystems.ceph.safeguards.port_filter import guarded_hosts


@dataclass(frozen=True)
class CephRemovalFacts:
    """The cluster, and the node that leaves it.

    Attributes:
        state: Its `admin_node` is one that stays.
        configurations: The ceph.conf of each node that responds.
        missing_packages: What each of them lacks for a monitor and a manager.
    """

    node: str
    state: CephState
    configurations: Mapping[str, str] = field(default_factory=dict)
    missing_packages: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    @property
    def is_reachable(self) -> bool:
        return any(host.node == self.node and not host.error for host in self.state.hosts)

    @property
    def candidates(self) -> list[CephHost]:
        """The nodes that could take over a daemon. Drained ones, whose OSDs have noout, come last."""
        drained = {osd.node for osd in self.state.osds if "noout" in osd.flags}
        hosts = (host for host in guarded_hosts(self.state.hosts) if host.node in self.state.profile.nodes)
        return sorted((host for host in hosts if host.node != self.node), key=lambda host: host.node in drained)
