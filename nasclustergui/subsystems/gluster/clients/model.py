"""Data types for the clients of a volume."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.connected_clients import ConnectedClients


class ClientKind(StrEnum):
    MOUNT = "mount"  # a FUSE mount
    GFAPI_PROGRAM = "program"  # uses libgfapi: Samba, Ganesha, QEMU
    DAEMON = "daemon"  # one of the pool's own daemons: self-heal, quota, bitrot, rebalance
    EXTERNAL_HOST = "outside"  # a mount or program on a machine that is outside the pool and the profile
    UNKNOWN = "unknown"  # a client or daemon on a node that could not be queried


@dataclass(frozen=True)
class BrickConnection:
    """A TCP connection to a brick. The byte counts are from the client's view and include protocol overhead."""

    brick: str
    brick_port: int | None
    address: str
    port: str
    bytes_sent: int
    bytes_received: int
    op_version: str


@dataclass(frozen=True)
class ClientProcess:
    """A process on a node of the profile that is connected to bricks.

    Attributes:
        mount_point: The mount point, "" if the process is not a mount.
        endpoints: (local address, local port, brick port) of each connection.
    """

    node: str
    pid: int
    name: str
    kind: ClientKind
    mount_point: str = ""
    endpoints: frozenset[tuple[str, str, str]] = frozenset()


@stored_as(bytes_received="received", bytes_sent="sent", min_process_count="processes", mount_point="where")
@dataclass(frozen=True)
class VolumeClient:
    """A process that uses the volume. On machines outside the profile, all processes at one address form one client.

    Attributes:
        host: The node name, or else the host name or address.
        mount_point: The mount point, if known.
        min_process_count: The minimum number of processes.
        bricks: The bricks that it is connected to.
        bytes_sent, bytes_received: Bytes, summed over all bricks.
    """

    host: str
    address: str
    kind: ClientKind
    name: str
    mount_point: str
    pid: int | None
    min_process_count: int
    bricks: tuple[str, ...]
    bytes_sent: int
    bytes_received: int
    op_version: str


@dataclass(frozen=True)
class ClientList:
    """The clients of a volume at one point in time.

    Attributes:
        reporting_bricks: The bricks that reported their clients.
        unreported_bricks: The bricks that did not.
        node_errors: Why a node's processes could not be inspected, by node. Its clients are of unknown kind.
    """

    volume: str
    clients: tuple[VolumeClient, ...]
    reporting_bricks: tuple[str, ...]
    unreported_bricks: tuple[str, ...] = ()
    node_errors: Mapping[str, str] = field(default_factory=dict)

    @property
    def without_daemons(self) -> tuple[VolumeClient, ...]:
        return tuple(client for client in self.clients if client.kind is not ClientKind.DAEMON)

    def connected_clients(self) -> ConnectedClients:
        """Summarize the clients for plans that make the volume unavailable.

        Anything that may be a client counts as one.
        """
        hosts = tuple(dict.fromkeys(client.host for client in self.without_daemons))
        return ConnectedClients(
            hosts, sum(client.min_process_count for client in self.without_daemons), volume=self.volume
        )
