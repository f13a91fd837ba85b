"""The state of Samba and CTDB on the share nodes."""

from dataclasses import dataclass, field, replace
from functools import cached_property
from statistics import mode

from nasclustergui.core.errors import NotFound
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume, ShareVolume
from nasclustergui.subsystems.share.model.ctdb import (
    Ctdb,
    CtdbMember,
    PublicAddress,
)
from nasclustergui.subsystems.share.model.failover import FailoverVolume, VolumeAgent
from nasclustergui.subsystems.share.model.imports import ImportStatus
from nasclustergui.subsystems.share.model.nfs import NfsState
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.shares import (
    NewRestriction,
    SmbShare,
    parse_smb_bool,
)
from nasclustergui.subsystems.share.model.usage import HomeFolderReport, ShareUsage
from nasclustergui.subsystems.share.model.volumes import PoolVolume

DRIVER = "share"
LOCAL_LOCKS_PARAMETER = "nascluster:locallocks"  # See holders/local_locks.py


@dataclass(frozen=True)
class ShareState:
    """Everything known about the shares at one moment.

    Attributes:
        ctdb: None if it responds on no node.
        uses_round_trips: The profile's `round_trips`. Plans then also create what round trips need.
        failing_shares: Unused. Stored states of earlier releases have it.
        outdated_shares: The shares that lack settings which they need today.
        exposed_snapshot_volumes: The volumes whose snapshots users can open directly.
        stock_homes_nodes: The CTDB nodes that have Debian's unchanged `[homes]` section.
        sessions_kept_from: The Unix time at which the sessions were read, if they are too many for every poll. Else 0.
    """

    nodes: tuple[ShareNode, ...] = ()
    ctdb: Ctdb | None = None
    shares: tuple[SmbShare, ...] = ()
    sessions: tuple[SmbSession, ...] = ()
    read_at: float = 0.0
    nfs: NfsState = field(default_factory=NfsState)
    uses_round_trips: bool = False
    new_restrictions: tuple[NewRestriction, ...] = ()
    failing_shares: tuple[str, ...] = ()
    usage: tuple[ShareUsage, ...] = ()
    outdated_shares: tuple[str, ...] = ()
    stock_homes_nodes: tuple[str, ...] = ()
    sessions_kept_from: float = 0.0
    home_folders: tuple[HomeFolderReport, ...] = ()
    exposed_snapshot_volumes: tuple[str, ...] = ()

    def without_activity(self) -> ShareState:
        """Leave out the sessions and NFS clients, and round all usage down to steps of 5 %."""
        usage = (ShareUsage(each.share, 20 * each.used // max(1, each.total), each.total) for each in self.usage)
        nodes = (
            replace(node, volume_agents=tuple(agent.with_rounded_space() for agent in node.volume_agents))
            for node in self.nodes
        )
        nfs = replace(self.nfs, servers=tuple(replace(server, clients=()) for server in self.nfs.servers))
        homes = (
            replace(report, folders=report.folders and tuple(each.with_rounded_usage() for each in report.folders))
            for report in self.home_folders
        )
        calm = replace(self, nodes=tuple(nodes), nfs=nfs, sessions=(), sessions_kept_from=0.0)
        return replace(calm, usage=tuple(usage), home_folders=tuple(homes))

    @property
    def public_addresses(self) -> tuple[PublicAddress, ...]:
        return self.ctdb.addresses if self.ctdb else ()

    @property
    def samba_nodes(self) -> tuple[ShareNode, ...]:
        """The nodes that have Samba, or may have it because they cannot be read."""
        return tuple(node for node in self.nodes if node.samba_version or node.error)

    @property
    def clustered_nodes(self) -> tuple[ShareNode, ...]:
        return tuple(node for node in self.nodes if node.is_clustered or (node.error and self.ctdb_member(node.name)))

    @property
    def domain(self) -> str:
        return next((node.domain for node in self.nodes if node.domain), "")

    @property
    def volumes(self) -> dict[str, PoolVolume]:
        """The GlusterFS volumes of the pool, and any others that are mounted."""
        nodes = [node for node in self.nodes if not node.error]
        mounts = (mount for node in nodes for mount in node.permanent_mounts)
        mounted = {mount.volume: PoolVolume(mount.volume) for mount in mounts if mount.is_mounted}
        return mounted | {volume.name: volume for node in nodes for volume in node.volumes}

    @cached_property
    def failover_volumes(self) -> dict[str, FailoverVolume]:
        """The volumes that any node defines, as most nodes define them."""
        agents: dict[str, dict[str, VolumeAgent]] = {}
        for node in self.nodes:
            for agent in node.volume_agents:
                agents.setdefault(agent.definition.name, {})[node.name] = agent
        address_nodes = {entry.address: entry.node for entry in self.public_addresses}
        volumes = {}
        for name, by_node in sorted(agents.items()):
            definition = mode(agent.definition for agent in by_node.values())
            volumes[name] = FailoverVolume(definition, by_node, address_nodes.get(definition.address, ""))
        return volumes

    def share_volume(self, name: str) -> ShareVolume:
        return (FailoverShareVolume if name in self.failover_volumes else GlusterShareVolume)(name)

    def held_volume(self, volume: ShareVolume) -> FailoverVolume | None:
        """Return the state of a volume that has a holder, with its address and its subvolumes."""
        return self.failover_volumes.get(volume.name) if volume.has_holder else None

    def is_started(self, volume: ShareVolume) -> bool:
        known = self.volumes.get(volume.name)
        return volume.has_holder or (known is not None and known.is_started)

    def require_failover_volume(self, name: str) -> FailoverVolume:
        if volume := self.failover_volumes.get(name):
            return volume
        raise NotFound(_("There is no failover volume named {name}.").format(name=name), field="name")

    def without_failover_volume(self, name: str) -> ShareState:
        def reduced(node: ShareNode) -> ShareNode:
            kept = (agent for agent in node.volume_agents if agent.definition.name != name)
            return replace(node, volume_agents=tuple(kept))

        return replace(self, nodes=tuple(map(reduced, self.nodes)))

    def volumes_at(self, address: str) -> list[FailoverVolume]:
        """Return the failover volumes that follow a floating address."""
        return [volume for volume in self.failover_volumes.values() if volume.address == address]

    def shares_on(self, volume: ShareVolume) -> list[SmbShare]:
        return [share for share in self.shares if share.share_volume == volume]

    @property
    def general_addresses(self) -> list[str]:
        """The floating addresses for the server's own name: all but those of failover volumes, if there are any."""
        addresses = [entry.address for entry in self.public_addresses]
        return [address for address in addresses if not self.volumes_at(address)] or addresses

    @property
    def has_lock_in_ceph(self) -> bool:
        """Whether CTDB's cluster lock is in the pool of the failover volumes."""
        return self.ctdb is not None and FAILOVER_POOL in self.ctdb.cluster_lock.split()

    @property
    def has_local_locks(self) -> bool:
        """Whether some Samba may know only the open files of its own node."""
        return any(parse_smb_bool(node.global_parameters.get(LOCAL_LOCKS_PARAMETER, "")) for node in self.nodes)

    @property
    def uses_ceph(self) -> bool:
        return bool(self.failover_volumes) or self.has_lock_in_ceph

    @property
    def cluster_lock_volume(self) -> str:
        """The volume that holds CTDB's cluster lock, or ""."""
        words = self.ctdb.cluster_lock.split() if self.ctdb else []  # A path, or a helper with arguments
        return next((mount.volume for node in self.nodes for word in words if (mount := node.mount_of(word))), "")

    def import_status(self, share: str) -> ImportStatus | None:
        """Return None unless the share has an unfinished import."""
        imports = (item for node in self.nodes for item in node.current_imports)
        return next((item.status for item in imports if item.share.lower() == share.lower()), None)

    def allows_round_trips(self, volume: str) -> bool:
        return not any(known.name == volume and known.retains_writes for node in self.nodes for known in node.volumes)

    def node(self, name: str) -> ShareNode | None:
        return next((node for node in self.nodes if node.name == name), None)

    def ctdb_member(self, node: str) -> CtdbMember | None:
        return self.ctdb.member(node) if self.ctdb else None

    def find_share(self, name: str) -> SmbShare | None:
        """Return the share with this name. Like Samba, ignore case."""
        return next((share for share in self.shares if share.name.lower() == name.lower()), None)

    def require_share(self, name: str) -> SmbShare:
        if share := self.find_share(name):
            return share
        raise NotFound(_("There is no share named {name}.").format(name=name))

    @cached_property
    def _sessions_by_share(self) -> dict[str, list[SmbSession]]:
        by_share: dict[str, list[SmbSession]] = {}
        for session in self.sessions:
            for name in set(map(str.lower, session.shares)):
                by_share.setdefault(name, []).append(session)
        return by_share

    def sessions_of(self, share: SmbShare) -> list[SmbSession]:
        return list(self._sessions_by_share.get(share.name.lower(), ()))

    def sessions_on(self, node: str) -> list[SmbSession]:
        return [session for session in self.sessions if session.node == node]

    def addresses_on(self, node: str) -> list[str]:
        return [address.address for address in self.public_addresses if address.node == node]

    def receives_clients(self, node: str) -> bool:
        """Return whether clients connect to the node now: it holds a floating address, or does not use any."""
        return bool(self.addresses_on(node)) or not (self.public_addresses and self.ctdb_member(node))
