"""Immutable snapshot of the state of a cluster's nodes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.metrics import FileSystem, Sample
from nasclustergui.remote.ssh.link import LinkState

Link = LinkState  # The state of the SSH connection to a node.


@dataclass(frozen=True)
class NodeState:
    """The connection state and latest metrics of one node.

    Attributes:
        link: State of the SSH connection.
        error: Why the node is not online, as one sentence.
        hint: What to do about the error, as one sentence.
        seen_at: Unix time of the last successful sample, or None if there was none.
        sample: The last successful sample, which may be stale (see `seen_at`), or None.
        system: Operating system, e.g. "Debian GNU/Linux 12 (bookworm)".
        kernel: Kernel release.
        hangs: The node accepts connections, but none of its services responds.
        untrusted: The application refused to connect because the host key of the node or of a jump host is unknown,
            changed or revoked.
    """

    name: str
    host: str
    rack: str = ""
    link: Link = Link.CONNECTING
    error: str = ""
    hint: str = ""
    seen_at: float | None = None
    sample: Sample | None = None
    system: str = ""
    kernel: str = ""
    cores: int = 0
    hangs: bool = False
    untrusted: bool = False

    @property
    def online(self) -> bool:
        """Whether samples are being received from the node."""
        return self.link is Link.ONLINE

    @property
    def filesystems(self) -> tuple[FileSystem, ...]:
        return self.sample.filesystems if self.sample else ()


@dataclass(frozen=True)
class NodesState:
    """All nodes, in profile order. `read_at` is a Unix time."""

    nodes: tuple[NodeState, ...] = ()
    read_at: float = 0.0
    by_name: Mapping[str, NodeState] = field(default_factory=dict, repr=False, compare=False)

    def node(self, name: str) -> NodeState | None:
        return self.by_name.get(name) or next((node for node in self.nodes if node.name == name), None)
