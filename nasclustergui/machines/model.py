"""Immutable snapshot of the state of a cluster's nodes."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.sudo_refusals import SudoRefusal


@dataclass(frozen=True)
class NodeState:
    """The connection state and latest metrics of one node.

    Attributes:
        connection_state: State of the SSH connection.
        error: Why the node is not online, as one sentence.
        hint: What to do about the error, as one sentence.
        last_seen_at: Unix time of the last successful sample, or None if there was none.
        last_sample: The last successful sample, which may be stale (see `last_seen_at`), or None.
        os_name: Operating system, e.g. "Debian GNU/Linux 12 (bookworm)".
        kernel: Kernel release.
        is_unresponsive: The node accepts connections, but none of its services responds.
        host_key_untrusted: The host key of the node or of a jump host is unknown, changed or revoked.
        sudo_refusal: Why sudo has lately refused a command, or None.
        has_new_host_key: The node itself presents another key than the stored one, as after a reinstallation.
    """

    name: str
    host: str
    rack: str = ""
    connection_state: LinkState = LinkState.CONNECTING
    error: str = ""
    hint: str = ""
    last_seen_at: float | None = None
    last_sample: NodeMetricsSample | None = None
    os_name: str = ""
    kernel: str = ""
    cores: int = 0
    is_unresponsive: bool = False
    host_key_untrusted: bool = False
    sudo_refusal: SudoRefusal | None = None
    has_new_host_key: bool = False

    @property
    def online(self) -> bool:
        """Whether samples are being received from the node."""
        return self.connection_state is LinkState.ONLINE

    @property
    def filesystems(self) -> tuple[FileSystem, ...]:
        return self.last_sample.filesystems if self.last_sample else ()


@dataclass(frozen=True)
class NodesState:
    """All nodes, in profile order. `read_at` is a Unix time."""

    nodes: tuple[NodeState, ...] = ()
    read_at: float = 0.0
    by_name: Mapping[str, NodeState] = field(default_factory=dict, repr=False, compare=False)

    def node(self, name: str) -> NodeState | None:
        return self.by_name.get(name) or next((node for node in self.nodes if node.name == name), None)
