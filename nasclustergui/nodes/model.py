"""The machines of a cluster at one moment: plain frozen data."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.metrics import FileSystem, Sample
from nasclustergui.remote.link import LinkState

Link = LinkState


@dataclass(frozen=True)
class NodeState:
    """One machine.

    Attributes:
        link: how we stand with it; error and hint: why not, one sentence each.
        seen_at: Unix time of the last good sample, None if never.
        sample: the last good sample, however old: compare `seen_at`; None if never.
        system: "Debian GNU/Linux 12 (bookworm)"; kernel: release.
        hangs: it is on and takes connections, but none of its programs answers.
        untrusted: it is we who refuse: its host key, or a jump host's, is unknown, changed or revoked.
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
        """True while samples come in."""
        return self.link is Link.ONLINE

    @property
    def filesystems(self) -> tuple[FileSystem, ...]:
        return self.sample.filesystems if self.sample else ()


@dataclass(frozen=True)
class NodesState:
    """All nodes of the profile, in its order. `read_at` is Unix time."""

    nodes: tuple[NodeState, ...] = ()
    read_at: float = 0.0
    by_name: Mapping[str, NodeState] = field(default_factory=dict, repr=False, compare=False)

    def node(self, name: str) -> NodeState | None:
        return self.by_name.get(name) or next((n for n in self.nodes if n.name == name), None)
