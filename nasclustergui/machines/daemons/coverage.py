"""Coverage gaps: daemons and cluster members that no subsystem's checks cover."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.profile import Profile
from nasclustergui.machines.daemons.catalog import ClusterService
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons


class CoverageGapKind(StrEnum):
    """The kind of a coverage gap. The values appear in JSON output."""

    UNCHECKED_SERVICE = "unchecked-service"
    MISSING_NODE = "missing-node"


@dataclass(frozen=True)
class CoverageGap:
    """A part of the cluster that exists but is not checked.

    Attributes:
        node_name: The node that runs the service, or the member that is missing from the profile.
        reason: Why it is not checked, as a sentence.
        advice: How to close the gap, as a sentence.
        blocks_reboot_of: The nodes whose reboot is not approved because of the gap. If empty, the gap is informational.
        profile_can_fix: Whether extending the profile closes the gap.
    """

    kind: CoverageGapKind
    service: ClusterService
    node_name: str
    reason: str
    advice: str = ""
    blocks_reboot_of: frozenset[str] = frozenset()
    profile_can_fix: bool = False

    @property
    def key_prefix(self) -> str:
        """The first part of its key: "etcd", or "etcd-member" for a missing node."""
        return self.service.id if self.kind is CoverageGapKind.UNCHECKED_SERVICE else f"{self.service.id}-member"

    @property
    def key(self) -> str:
        """The key under which a dismissal is stored, e.g. "etcd/node1"."""
        return f"{self.key_prefix}/{self.node_name}"


@dataclass(frozen=True)
class DaemonInventory:
    """The daemons found on all nodes.

    Attributes:
        scans: Scan results by node, for the nodes that are online and were scanned.
        rescheduled: IDs of containers that a monitored orchestrator, such as Swarm, would restart on another node.
    """

    profile: Profile
    scans: Mapping[str, NodeDaemons]
    rescheduled: frozenset[str] = frozenset()

    @cached_property
    def running_service_ids(self) -> frozenset[str]:
        return frozenset(daemon.service_id for scan in self.scans.values() for daemon in scan.daemons)

    def nodes_running(self, service: ClusterService) -> Iterator[tuple[str, tuple[Daemon, ...]]]:
        """Yield each node that runs the service, with its daemons.

        Stateless ones that would be rescheduled are omitted.
        """
        if service.id not in self.running_service_ids:
            return
        replaced = self.rescheduled if service.stateless else frozenset()
        for node, scan in self.scans.items():
            daemons = tuple(daemon for daemon in scan.daemons_of(service.id) if daemon.container_id not in replaced)
            if daemons:
                yield node, daemons

    def find_node_by_address(self, addresses: Iterable[str]) -> str:
        """Return the node that has one of these addresses, or ""."""
        address_set = set(addresses)
        return next((node for node, scan in self.scans.items() if address_set.intersection(scan.addresses)), "")

    def could_be_offline_nodes(self, member_nodes: Sequence[str]) -> bool:
        """Return whether all unidentified members of a service could be nodes of the profile that are offline.

        `member_nodes` has the node name of each member, or "" if it is unidentified.
        """
        unidentified = {node.name for node in self.profile.nodes} - set(self.scans) - set(member_nodes)
        return member_nodes.count("") <= len(unidentified)


def unchecked_service_gap(
    service: ClusterService, node: str, reason: str, advice: str = "", *, profile_can_fix: bool = False
) -> CoverageGap:
    """Return the gap for a service that runs on a node of the profile."""
    return CoverageGap(
        kind=CoverageGapKind.UNCHECKED_SERVICE,
        service=service,
        node_name=node,
        reason=reason,
        advice=advice,
        blocks_reboot_of=frozenset({node}),
        profile_can_fix=profile_can_fix,
    )


def missing_node_gap(
    service: ClusterService, name: str, reason: str, blocks_reboot_of: Iterable[str] = ()
) -> CoverageGap:
    """Return the gap for a member of the service that is not in the profile."""
    return CoverageGap(
        kind=CoverageGapKind.MISSING_NODE,
        service=service,
        node_name=name,
        reason=reason,
        advice=_("Add the missing nodes to the profile."),
        blocks_reboot_of=frozenset(blocks_reboot_of),
        profile_can_fix=True,
    )


def with_container_note(reason: str, daemons: Iterable[Daemon]) -> str:
    """Append a note to the reason if one of the daemons runs in a container."""
    if any(daemon.in_container for daemon in daemons):
        return join_sentences(reason, _("The service runs in a container."))
    return reason
