"""Each node's view of the pool and its stored volume configuration."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, Volume


@dataclass(frozen=True)
class VolumeConfig:
    """A volume's configuration as stored on one node below /var/lib/glusterd/vols.

    Attributes:
        version: Incremented on every change. Between two peers, the higher version wins.
        checksum, quota_checksum: Checksums of the configuration and of the quota limits. Peers reject each other if
            these differ at the same version.
        settings: The settings in the `info` file, without the internal user name and password.
    """

    name: str
    version: str
    checksum: str
    quota_checksum: str
    settings: Mapping[str, str]

    @property
    def signature(self) -> tuple[str, str, str, str]:
        """The values that two glusterd daemons compare during their handshake."""
        return (self.name, self.version, self.checksum, self.quota_checksum)


@dataclass(frozen=True)
class NodeConfig:
    """The GlusterFS configuration stored on one node.

    Attributes:
        uuid: "" until glusterd has generated one.
        op_version: The pool's operating version according to this node.
        version: The installed GlusterFS version, e.g. "10.3"; "" if not installed.
        glusterd_active_state: The systemd state of glusterd, e.g. "active".
        peers: The host names of its stored peers.
    """

    node: str
    uuid: str = ""
    op_version: str = ""
    version: str = ""
    glusterd_active_state: str = ""
    hostname: str = ""
    peers: tuple[str, ...] = ()
    volumes: Mapping[str, VolumeConfig] = field(default_factory=dict)

    @property
    def signature(self) -> frozenset[tuple[str, str, str, str]]:
        return frozenset(volume.signature for volume in self.volumes.values())


@dataclass(frozen=True)
class PoolSurvey:
    """The results of querying every node of the profile directly.

    Attributes:
        configs: The stored configuration of each node.
        peer_lists: Each node's own peer list, including itself.
        node_errors: The nodes for which either query failed, with the reason.
    """

    configs: Mapping[str, NodeConfig]
    peer_lists: Mapping[str, tuple[Peer, ...]]
    node_errors: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class PreflightFinding:
    """One result of the checks before adding a host.

    CRITICAL means that GlusterFS would refuse or the pool is at risk.
    """

    severity: Severity
    text: str
    detail: str = ""


@dataclass(frozen=True)
class PeerPreflight:
    """The results of checking a host before adding it to the pool.

    Attributes:
        host: The name that will be passed to `gluster peer probe`.
        node: Its name in the profile; "" if it is not in the profile.
        uuid: The UUID of its glusterd; "" if unknown.
        existing_peer: The existing peer, if the host is already in the pool under any name.
    """

    host: str
    node: str
    findings: tuple[PreflightFinding, ...]
    uuid: str = ""
    existing_peer: Peer | None = None

    @property
    def blockers(self) -> tuple[PreflightFinding, ...]:
        return tuple(finding for finding in self.findings if finding.severity is Severity.CRITICAL)


def bricks_on(peer: Peer, state: GlusterState) -> tuple[tuple[Volume, Brick], ...]:
    """Return the bricks on a peer, matched by UUID or else by host name."""
    return tuple(
        (volume, brick)
        for volume in state.volumes
        for brick in volume.bricks
        if (brick.host_uuid == peer.uuid if brick.host_uuid else brick.host in peer.hostnames)
    )
