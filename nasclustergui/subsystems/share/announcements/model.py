"""Whether the cluster is announced, and what is needed to set that up."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.subsystems.share.model.shares import parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState

ANNOUNCE_PARAMETER = "nascluster:announce"  # In [global]. Samba ignores it.
ANNOUNCER = "nascluster-announce"
ANNOUNCER_FOLDER = f"/usr/local/lib/{ANNOUNCER}"
ANNOUNCER_PROGRAM = f"{ANNOUNCER_FOLDER}/announce.py"


@dataclass(frozen=True)
class AnnouncerFacts:
    """`working_nodes` announce the cluster, or are ready to take that over."""

    working_nodes: tuple[str, ...] = ()
    firewalls: Mapping[str, FirewallFacts] = field(default_factory=dict)

    def failing_nodes(self, state: ShareState) -> list[str]:
        """Include the nodes whose own services would take the ports."""
        nodes = state.clustered_nodes if is_announced(state) else ()
        return [node.name for node in nodes if node.name not in self.working_nodes or node.own_announcers]


def is_announced(state: ShareState) -> bool:
    nodes = (node for node in state.clustered_nodes if not node.error)
    return any(parse_smb_bool(node.global_parameters.get(ANNOUNCE_PARAMETER, "")) for node in nodes)
