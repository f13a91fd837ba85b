"""Predict which nodes keep quorum and access to the data when nodes, connections or disks are lost."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace

from nasclustergui.subsystems.drbd.model import DiskState, QuorumPolicy, Replica, Replication, Resource, Volume
from nasclustergui.subsystems.drbd.quorum.votes import Vote, VoteTally

_WITHOUT_METADATA = (DiskState.DISKLESS, DiskState.ATTACHING)
_STALE = (DiskState.INCONSISTENT, DiskState.OUTDATED)  # A node remembers only these states of a peer that it loses.
_INHERITS_QUORUM_SINCE = (9, 1, 12)

DiskStates = Mapping[tuple[str, int], DiskState]  # By node and volume number


@dataclass(frozen=True)
class ResourceChange:
    """What happens to a resource.

    Attributes:
        stopped_nodes: The nodes on which it no longer runs.
        isolated_nodes: The nodes that keep running without connections.
        disk_states: The new states of disks.
        is_graceful: Whether drbdadm ends the connections, so that a secondary that leaves a primary is outdated.
    """

    stopped_nodes: frozenset[str] = frozenset()
    isolated_nodes: frozenset[str] = frozenset()
    disk_states: DiskStates = field(default_factory=dict)
    is_graceful: bool = False

    def cuts(self, node: str, peer: str) -> bool:
        return not (self.stopped_nodes | self.isolated_nodes).isdisjoint((node, peer))


def resync_change(targets: Iterable[Replica]) -> ResourceChange:
    """Return the change in which all volumes of these nodes become sync targets."""
    disks = ((target.node, volume.number) for target in targets for volume in target.volumes)
    return ResourceChange(disk_states=dict.fromkeys(disks, DiskState.INCONSISTENT))


@dataclass(frozen=True)
class QuorumForecast:
    """The views of a resource's nodes after a change.

    Attributes:
        is_settled: DRBD counts twice: at once, and when the remaining nodes have agreed on who is still a member.
    """

    resource: Resource
    change: ResourceChange = field(default_factory=ResourceChange)
    is_settled: bool = False

    @property
    def remaining_primaries(self) -> list[Replica]:
        return [primary for primary in self.resource.primaries if primary.node not in self.change.stopped_nodes]

    def blocked_nodes(self) -> dict[str, str]:
        """Return the nodes whose lack of quorum prevents writing, each with the reason.

        If no primary remains, one node that can become primary is enough.
        """
        if primaries := self.remaining_primaries:
            return {primary.node: reason for primary in primaries if (reason := self.shortfall(primary))}
        remaining = [replica for replica in self.resource.up_replicas if replica.node not in self.change.stopped_nodes]
        reasons = {replica.node: self.shortfall(replica) for replica in remaining if self.has_data_access(replica)}
        return reasons if all(reasons.values()) else {}

    def shortfall(self, replica: Replica) -> str:
        """Return why the node would have no quorum, or "" if it would have quorum for all volumes."""
        for forecast in (self, replace(self, is_settled=True)):
            for volume in replica.volumes:
                if tally := forecast._failed_tally(replica, volume):
                    return tally.explain_shortfall(replica.node)
        return ""

    def has_data_access(self, replica: Replica) -> bool:
        """Return whether the node could read each volume from an up-to-date disk, its own or a peer's."""
        return all(
            self._own_disk(replica, volume) is DiskState.UP_TO_DATE or self._data_sources(replica, volume.number)
            for volume in replica.volumes
        )

    def _failed_tally(self, replica: Replica, volume: Volume) -> VoteTally | None:
        if replica.quorum_policy is None:
            return None
        tally = self.tally(replica, volume, replica.quorum_policy)
        if tally.has_quorum == volume.has_quorum:
            return None if tally.has_quorum else tally
        # The kernel knows more about absent nodes than it reports, so check whether the count explains its verdict.
        current = QuorumForecast(self.resource, is_settled=self.is_settled).tally(replica, volume, tally.policy)
        has_quorum = tally == current if volume.has_quorum else not current.has_quorum
        return None if has_quorum else tally

    def tally(self, replica: Replica, volume: Volume, policy: QuorumPolicy) -> VoteTally:
        votes = tuple(self._votes(replica, volume, policy))
        can_inherit = self._own_disk(replica, volume) in _WITHOUT_METADATA and policy.release >= _INHERITS_QUORUM_SINCE
        inherits_quorum = can_inherit and self._has_quorate_source(replica, volume.number)
        return VoteTally(policy, votes, had_quorum=volume.has_quorum, inherits_quorum=inherits_quorum)

    def _has_quorate_source(self, replica: Replica, number: int) -> bool:
        at_once = replace(self, is_settled=False)
        return any(
            not at_once._failed_tally(source, volume) and not self._failed_tally(source, volume)
            for source in self._data_sources(replica, number)
            for volume in source.volumes
            if volume.number == number and self._own_disk(source, volume) is DiskState.UP_TO_DATE
        )

    def _votes(self, replica: Replica, volume: Volume, policy: QuorumPolicy) -> Iterator[Vote]:
        own_disk = self._own_disk(replica, volume)
        if own_disk is DiskState.DISKLESS:
            yield Vote.TIEBREAKER if volume.is_diskless_client else Vote.UNKNOWN
        elif own_disk is not DiskState.ATTACHING:
            yield Vote.UP_TO_DATE if own_disk is DiskState.UP_TO_DATE else Vote.PRESENT
        for other in self.resource.replicas_except(replica.node):
            if vote := self._peer_vote(replica, volume, other, policy):
                yield vote

    def _peer_vote(self, replica: Replica, volume: Volume, other: Replica, policy: QuorumPolicy) -> Vote | None:
        peer = replica.peer(other.node)
        view = peer.volume(volume.number)
        is_client = other.is_diskless_client if view.is_diskless_client is None else view.is_diskless_client
        has_metadata = self._own_disk(replica, volume) not in _WITHOUT_METADATA
        is_known = has_metadata or peer in replica.peers  # The metadata also lists nodes that have no connection.
        if not is_known or not peer.allows_remote_read or (is_client and not view.is_tiebreaker):
            return None
        disk = self._peer_disk(replica, other, volume.number)
        if disk is None:
            return Vote.MISSING_TIEBREAKER if is_client else self._absent_vote(replica, volume, other)
        if disk is DiskState.DISKLESS and (is_client or (not has_metadata and _detached_peers_break_ties(policy))):
            return Vote.TIEBREAKER
        return Vote.UP_TO_DATE if disk is DiskState.UP_TO_DATE else Vote.PRESENT

    def _absent_vote(self, replica: Replica, volume: Volume, other: Replica) -> Vote:
        peer = replica.peer(other.node)
        last_disk = peer.volume(volume.number).disk_state
        outdates_itself = self.change.is_graceful and replica.is_primary and other not in self.resource.primaries
        if last_disk in _STALE or (outdates_itself and last_disk is DiskState.UP_TO_DATE):
            return Vote.OUTDATED
        is_member = (
            other.node in self._partition(replica) if self.is_settled else peer.may_be_member or peer.is_connected
        )
        return Vote.QUORUMLESS if volume.has_quorum and not is_member else Vote.UNKNOWN

    def _partition(self, replica: Replica) -> set[str]:
        """Return the nodes that this one reaches, directly or through others."""
        reached = {replica.node}
        pending = [replica]
        while pending:
            current = pending.pop()
            for peer in current.peers:
                if peer.is_connected and peer.node not in reached and not self.change.cuts(current.node, peer.node):
                    reached.add(peer.node)
                    pending.append(self.resource.replica(peer.node))
        return reached

    def _data_sources(self, replica: Replica, number: int) -> list[Replica]:
        return [
            other
            for other in self.resource.replicas_except(replica.node)
            if replica.peer(other.node).allows_remote_read
            if self._peer_disk(replica, other, number) is DiskState.UP_TO_DATE
        ]

    def _own_disk(self, replica: Replica, volume: Volume) -> DiskState:
        return self.change.disk_states.get((replica.node, volume.number), volume.disk_state)

    def _peer_disk(self, replica: Replica, other: Replica, number: int) -> DiskState | None:
        """Return the other node's disk state as this one sees it, or None if either has lost the connection."""
        view = replica.peer(other.node).volume(number)
        has_left = other.is_state_known and not other.peer(replica.node).is_connected
        if view.replication is Replication.OFF or has_left or self.change.cuts(replica.node, other.node):
            return None
        return self.change.disk_states.get((other.node, number), view.disk_state)


def _detached_peers_break_ties(policy: QuorumPolicy) -> bool:
    """Return whether a node without a disk counts a peer that has lost its disk as a tiebreaker, not as a voter."""
    return (9, 2, 18) <= policy.release < (9, 3) or policy.release >= (9, 3, 2)
