"""NFS exports, and the state of the NFS servers on the share nodes."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from ipaddress import ip_address, ip_network

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as

UNIT = "nfs-ganesha"
NFS_VERSIONS = ("3", "4.0", "4.1", "4.2")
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
    """

    exports: tuple[NfsExport, ...] = ()
    highest_version: str = NFS_VERSIONS[-1]
    revision: int = 0
    probe_exports: tuple[NfsExport, ...] = ()

    @property
    def all_exports(self) -> tuple[NfsExport, ...]:
        return (*self.exports, *self.probe_exports)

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
        clients: The addresses that are connected to port 2049.
        has_unmanaged_nfs3: Whether the files of a hand-configured Ganesha ask for NFS 3.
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

    @property
    def fails_nfs3_mounts(self) -> bool:
        exports = self.config.exports if self.config else ()
        return not self.has_mount_service and any(3 in export.versions for export in exports)

    @property
    def needs_restart(self) -> bool:
        return not self.responds or self.fails_nfs3_mounts or bool(self.replaced_dir_export_ids)

    def serves(self, export: NfsExport) -> bool:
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
    def unavailable_exports(self) -> tuple[NfsExport, ...]:
        """The exports that no node can serve because their volume or directory is gone."""
        ids = {export_id for server in self.servers for export_id in server.unavailable_export_ids}
        return tuple(export for export in self.exports if export.id in ids and not self.serving_nodes(export))

    def server(self, node: str) -> NfsServer:
        return next((server for server in self.servers if server.node == node), NfsServer(node))

    def serving_nodes(self, export: NfsExport) -> list[str]:
        return [server.node for server in self.servers if server.serves(export)]
