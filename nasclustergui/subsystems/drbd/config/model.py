"""Resources as the configuration files define them. Nothing here contains a shared secret."""

from collections.abc import Mapping
from dataclasses import dataclass, field

THIS_HOST = "_this_host"  # What `drbdsetup show` prints instead of an `on` section
SECRET_OPTION = "net.shared-secret"
LINSTOR_PLACEHOLDER = "/dev/drbd/this/is/not/used"  # What LINSTOR writes for the disks of peers

_HANDSHAKE_DEFAULTS = {
    "protocol": "C",
    "allow-two-primaries": "no",
    "after-sb-0pri": "disconnect",
    "after-sb-1pri": "disconnect",
    "after-sb-2pri": "disconnect",
    "cram-hmac-alg": "",
    "data-integrity-alg": "",
}


@dataclass(frozen=True)
class VolumeConfig:
    """One volume on one host. `disk` is empty on a diskless client."""

    number: int
    minor: int
    device: str
    disk: str
    meta_disk: str
    is_tiebreaker: bool = True

    @property
    def metadata_device(self) -> str:
        """The device with the external metadata, without an index, or ""."""
        return "" if self.meta_disk in ("internal", LINSTOR_PLACEHOLDER) else self.meta_disk.partition("[")[0]


@dataclass(frozen=True)
class HostConfig:
    """An `on`, `floating` or `stacked-on-top-of` section, including what it inherits from the resource.

    Attributes:
        names: The host names as in `uname -n`: none if it is floating, and those of the lower resource if stacked.
        stacked_on: The name of the lower resource, or "".
    """

    names: tuple[str, ...]
    address: str = ""
    port: int | None = None
    node_id: int | None = None
    volumes: tuple[VolumeConfig, ...] = ()
    stacked_on: str = ""

    @property
    def label(self) -> str:
        return "+".join(self.names) or self.address

    @property
    def endpoint(self) -> str:
        address = f"[{self.address}]" if ":" in self.address else self.address
        return address if self.port is None else f"{address}:{self.port}"

    def volume(self, number: int) -> VolumeConfig | None:
        return next((volume for volume in self.volumes if volume.number == number), None)


@dataclass(frozen=True)
class ConnectionConfig:
    """A `connection` or `connection-mesh` section of DRBD 9.

    Attributes:
        hosts: The names of the hosts that it connects, or the addresses of floating ones.
        options: Its own options, named as in `ResourceConfig`.
        peer_node_id: Identifies the peer in the format of `drbdsetup show`, which has no `hosts`.
    """

    hosts: tuple[str, ...]
    options: Mapping[str, str] = field(default_factory=dict)
    peer_node_id: int | None = None

    def connects(self, host: HostConfig, peer: HostConfig) -> bool:
        if self.peer_node_id is not None:
            return self.peer_node_id == peer.node_id
        return self._includes(host) and self._includes(peer)

    def _includes(self, host: HostConfig) -> bool:
        short_names = (name.partition(".")[0] for name in host.names)
        return not {*host.names, *short_names, host.endpoint}.isdisjoint(self.hosts)


@dataclass(frozen=True)
class ResourceConfig:
    """A `resource` section.

    Attributes:
        options: Its own options and those of `common`, such as {"net.protocol": "C"}, under the names of DRBD 8.4.
            Those of a host or volume have a prefix, as in "volume 5.disk.resync-rate". A shared secret is "***".
    """

    name: str
    file: str
    hosts: tuple[HostConfig, ...]
    options: Mapping[str, str] = field(default_factory=dict)
    written_by_linstor: bool = False
    connections: tuple[ConnectionConfig, ...] = ()

    @property
    def protocol(self) -> str:
        """The protocol, or a list such as "A, C" if the connections use different ones."""
        return ", ".join(sorted({value.upper() for value in self.option_values("net.protocol", default="C")}))

    @property
    def allows_two_primaries(self) -> bool:
        return "yes" in self.option_values("net.allow-two-primaries")

    @property
    def is_node_specific(self) -> bool:
        """Whether it is in the format of `drbdsetup show`, which describes the disks of one node only."""
        return any(connection.peer_node_id is not None for connection in self.connections)

    def option_values(self, key: str, default: str = "") -> set[str]:
        """Return the values that an option has on the resource's connections."""
        inherited = self.options.get(key, default)
        return {connection.options.get(key, inherited) for connection in self.connections} or {inherited}

    def connection_options(self, host: HostConfig | None, peer: HostConfig | None) -> Mapping[str, str]:
        """Return the options of the connection from `host` to `peer`, including those that it inherits."""
        for connection in self.connections:
            if host and peer and connection.connects(host, peer):
                return {**self.options, **connection.options}
        return self.options

    def handshake_options(self, host: HostConfig | None, peer: HostConfig | None) -> dict[str, str]:
        """Return the options that must be equal for two nodes to connect, with their defaults filled in."""
        options = self.connection_options(host, peer)
        values = {name: options.get(f"net.{name}", default) for name, default in _HANDSHAKE_DEFAULTS.items()}
        # The counterpart of discard-local on one node is discard-remote on the other.
        return {name: value.lower().replace("discard-remote", "discard-local") for name, value in values.items()}


@dataclass(frozen=True)
class ConfigError:
    """A mistake in a configuration file."""

    file: str
    line: int
    message: str

    def __str__(self) -> str:
        return f"{self.file}:{self.line}: {self.message}"
