"""NFS exports, and the state of the NFS servers on the share nodes."""

from dataclasses import dataclass
from enum import StrEnum
from ipaddress import ip_address, ip_network

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume, ShareVolume
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.service_catalog import NFS_PORT

UNIT = "nfs-ganesha"
NFS_VERSIONS = ("3", "4.0", "4.1", "4.2")
VOLUME_PORTS = range(2050, 2070)
NOBODY = 65534
GANESHA_NOBODY = 2**32 - 2  # The default of Ganesha, which adopted exports may have
ALL_CLIENTS = "*"


class Squash(StrEnum):
    """Which users of a client act as the anonymous user."""

    ROOT = "root"
    ALL = "all"
    NONE = "none"


@dataclass(frozen=True)
class NfsExport:
    """A directory of a volume that clients mount as ADDRESS:/NAME.

    Attributes:
        directory: Without a leading slash; "" for the whole volume.
        read_write: Client addresses and networks, like `read_only`. The most specific one applies.
        versions: Major NFS versions.
        id: Part of every file handle, so it is the same on all nodes and never reused. 0 for a new export.
        allows_any_port: Whether clients may use unprivileged ports. Only adopted exports do.
        volume_port: The port of the server that its failover volume has to itself. 0 on any other volume.
    """

    name: str
    volume: str
    directory: str = ""
    read_write: tuple[str, ...] = ()
    read_only: tuple[str, ...] = ()
    squash: Squash = Squash.ROOT
    anonymous_uid: int = NOBODY
    anonymous_gid: int = NOBODY
    versions: tuple[int, ...] = (4,)
    id: int = 0
    allows_any_port: bool = False
    volume_port: int = 0

    @property
    def share_volume(self) -> ShareVolume:
        return (FailoverShareVolume if self.volume_port else GlusterShareVolume)(self.volume)

    @property
    def port(self) -> int:
        return self.volume_port or NFS_PORT

    @property
    def path(self) -> str:
        return f"/{self.name}"

    @property
    def has_unsquashed_writers(self) -> bool:
        return bool(self.read_write) and self.squash is not Squash.ALL

    def admits(self, address: str) -> bool:
        networks = (*self.read_write, *self.read_only)
        return ALL_CLIENTS in networks or any(ip_address(address) in ip_network(network) for network in networks)


@dataclass(frozen=True)
class NfsConfig:
    """What all nodes should serve.

    Attributes:
        revision: Counts the changes, and provides the IDs of new exports.
        probe_exports: The hidden exports for round trips.
        has_node_servers: Whether each node runs a server for the volumes that all nodes mount.
        has_volume_servers: Whether the nodes are prepared to run a server for each failover volume that they hold.
    """

    exports: tuple[NfsExport, ...] = ()
    highest_version: str = NFS_VERSIONS[-1]
    revision: int = 0
    probe_exports: tuple[NfsExport, ...] = ()
    has_node_servers: bool = True
    has_volume_servers: bool = False

    @property
    def all_exports(self) -> tuple[NfsExport, ...]:
        return (*self.exports, *self.probe_exports)

    @property
    def node_exports(self) -> tuple[NfsExport, ...]:
        """The exports that every node serves."""
        return tuple(export for export in self.exports if not export.share_volume.has_holder)

    @property
    def exports_by_failover_volume(self) -> dict[str, list[NfsExport]]:
        volumes: dict[str, list[NfsExport]] = {}
        for export in self.exports:
            if export.share_volume.has_holder:
                volumes.setdefault(export.volume, []).append(export)
        return volumes

    def find_export(self, name: str) -> NfsExport | None:
        return next((export for export in self.exports if name in (export.name, export.path)), None)

    def require_export(self, name: str) -> NfsExport:
        if export := self.find_export(name):
            return export
        raise NotFound(_("There is no export named {name}.").format(name=name))


@dataclass(frozen=True)
class UnmanagedExport:
    """An export that was configured by other means.

    Attributes:
        clients: Known only for the kernel's server.
        is_unloaded: Whether it is in Ganesha's files, but the running server does not have it.
    """

    path: str
    in_kernel: bool = False
    clients: tuple[str, ...] = ()
    is_unloaded: bool = False


@dataclass(frozen=True)
class VolumeServer:
    """The Ganesha of a failover volume, as its holder reports it. The attributes are as for `NfsServer`."""

    volume: str
    responds: bool = False
    in_grace: bool = False
    restarts: int = 0
    loaded_export_ids: tuple[int, ...] = ()
    unavailable_export_ids: tuple[int, ...] = ()

    def serves(self, export: NfsExport) -> bool:
        return self.responds and export.id in self.loaded_export_ids and export.id not in self.unavailable_export_ids


@stored_as(
    replaced_dir_export_ids="replaced_ids",
    unavailable_export_ids="unavailable_ids",
    loaded_export_ids="served_ids",
    has_failed_unmanaged_server="has_failed_foreign_server",
    has_unmanaged_server="has_foreign_server",
    unmanaged_exports="foreign_exports",
)
@dataclass(frozen=True)
class NfsServer:
    """What one node reports.

    Attributes:
        error: Why it cannot be read. `config` is then the last known one.
        config: None unless the application has set up NFS on it.
        config_text: The configuration file as it is on the node.
        syntax_error_line: Where that file is malformed. Stored, because a recording may mask parts of the text.
        responds: Whether Ganesha answers NFS requests.
        restarts: How often systemd has restarted Ganesha after it ended unexpectedly.
        loaded_export_ids: The exports that the running Ganesha has loaded.
        unavailable_export_ids: The exports whose volume or directory CTDB's last check could not reach.
        replaced_dir_export_ids: The exports whose directory was replaced. Ganesha keeps the old one until it restarts.
        edited_export_ids: The exports whose block in the file is no longer the one that the application wrote.
        has_mount_service: Whether rpcbind leads to the service with which NFS 3 clients mount.
        caching_volumes: The volumes that have write-behind or quick-read turned on.
        has_unmanaged_server: Whether the kernel's server runs, or Ganesha has a configuration of its own.
        clients: The addresses that are connected to any of its NFS servers.
        has_unmanaged_nfs3: Whether the files of a hand-configured Ganesha ask for NFS 3.
        can_serve_volumes: Whether it has the programs to export a failover volume.
    """

    node: str
    error: str = ""
    config: NfsConfig | None = None
    config_text: str = ""
    syntax_error_line: int | None = None
    starts_at_boot: bool = False
    responds: bool = False
    in_grace: bool = False
    restarts: int = 0
    loaded_export_ids: tuple[int, ...] = ()
    unavailable_export_ids: tuple[int, ...] = ()
    replaced_dir_export_ids: tuple[int, ...] = ()
    has_mount_service: bool = True
    caching_volumes: tuple[str, ...] = ()
    has_unmanaged_server: bool = False
    has_failed_unmanaged_server: bool = False
    unmanaged_exports: tuple[UnmanagedExport, ...] = ()
    clients: tuple[str, ...] = ()
    listens_on_all_addresses: bool = False
    edited_export_ids: tuple[int, ...] = ()
    has_unmanaged_nfs3: bool = False
    volume_servers: tuple[VolumeServer, ...] = ()
    can_serve_volumes: bool = True

    @property
    def has_node_server(self) -> bool:
        return self.config is None or self.config.has_node_servers

    @property
    def fails_nfs3_mounts(self) -> bool:
        exports = self.config.exports if self.config else ()
        return not self.has_mount_service and any(3 in export.versions for export in exports)

    @property
    def needs_restart(self) -> bool:
        has_fault = not self.responds or self.fails_nfs3_mounts or bool(self.replaced_dir_export_ids)
        return has_fault and self.has_node_server

    def volume_server(self, volume: str) -> VolumeServer:
        return next((server for server in self.volume_servers if server.volume == volume), VolumeServer(volume))

    def can_take_over(self, export: NfsExport) -> bool:
        """Return whether clients would find the export here after their address has moved."""
        if export.share_volume.has_holder:
            return self.can_serve_volumes and not self.error and export in (self.config.exports if self.config else ())
        return self.serves(export)

    def serves(self, export: NfsExport) -> bool:
        if export.share_volume.has_holder:
            return self.volume_server(export.volume).serves(export)
        is_loaded = self.responds and self.config is not None and export.id in self.loaded_export_ids
        return is_loaded and export.id not in (*self.unavailable_export_ids, *self.replaced_dir_export_ids)


@dataclass(frozen=True)
class NfsState:
    servers: tuple[NfsServer, ...] = ()

    @property
    def config(self) -> NfsConfig | None:
        """The newest configuration on any node, or None if NFS is not set up."""
        configs = (server.config for server in self.servers if server.config)
        return max(configs, key=lambda config: config.revision, default=None)

    @property
    def exports(self) -> tuple[NfsExport, ...]:
        return self.config.exports if self.config else ()

    @property
    def node_exports(self) -> tuple[NfsExport, ...]:
        return self.config.node_exports if self.config else ()

    @property
    def unavailable_exports(self) -> tuple[NfsExport, ...]:
        """The exports that no node can serve because their volume or directory is gone."""
        ids = {export_id for server in self.servers for export_id in server.unavailable_export_ids}
        for server in self.servers:
            ids.update(*(own.unavailable_export_ids for own in server.volume_servers))
        return tuple(export for export in self.exports if export.id in ids and not self.serving_nodes(export))

    def server(self, node: str) -> NfsServer:
        return next((server for server in self.servers if server.node == node), NfsServer(node))

    def serving_nodes(self, export: NfsExport) -> list[str]:
        return [server.node for server in self.servers if server.serves(export)]

    def capable_nodes(self, export: NfsExport) -> list[str]:
        return [server.node for server in self.servers if server.can_take_over(export)]
