"""The rule by which a node decides on quorum. It agrees with `calc_quorum` in drbd/drbd_state.c of DRBD 9.3.3."""

from dataclasses import dataclass
from enum import Enum, auto

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.model import QuorumPolicy


class Vote(Enum):
    """How a node counts itself or a peer."""

    UP_TO_DATE = auto()
    PRESENT = auto()  # Connected, without up-to-date data
    OUTDATED = auto()  # Absent, and known to be unable to become primary
    QUORUMLESS = auto()  # Absent, and known to be connected to no node of this partition
    UNKNOWN = auto()  # Absent, and possibly in a partition with quorum
    TIEBREAKER = auto()
    MISSING_TIEBREAKER = auto()


@dataclass(frozen=True)
class VoteTally:
    """The votes that one node counts for one volume.

    Attributes:
        had_quorum: Tiebreakers can only keep a quorum, not establish one.
        inherits_quorum: Whether the node has no disk, and is connected to an up-to-date peer with quorum.
    """

    policy: QuorumPolicy
    votes: tuple[Vote, ...]
    had_quorum: bool
    inherits_quorum: bool = False

    @property
    def present(self) -> int:
        return self._count(Vote.UP_TO_DATE, Vote.PRESENT)

    @property
    def voters(self) -> int:
        """The number of nodes with a vote. The absent ones are left out if they cannot have quorum themselves."""
        absent = self._count(Vote.OUTDATED, Vote.QUORUMLESS, Vote.UNKNOWN)
        total = self.present + absent
        could_outvote = Vote.QUORUMLESS in self.votes and absent >= _threshold(self.policy.votes, total)
        return total if Vote.UNKNOWN in self.votes or could_outvote else self.present

    @property
    def required_votes(self) -> int:
        return _threshold(self.policy.votes, self.voters)

    @property
    def required_copies(self) -> int:
        return _threshold(self.policy.minimum_redundancy, self.voters)

    @property
    def wins_tie(self) -> bool:
        is_tie = self.voters > 0 and self.voters % 2 == 0 and self.present == self.required_votes - 1
        return is_tie and self.had_quorum and self._count(Vote.TIEBREAKER) > self._count(Vote.MISSING_TIEBREAKER)

    @property
    def has_quorum(self) -> bool:
        has_enough = self.present >= self.required_votes and self._count(Vote.UP_TO_DATE) >= self.required_copies
        return has_enough or self.wins_tie or self.inherits_quorum

    def explain_shortfall(self, node: str) -> str:
        if self.has_quorum:
            return _("The metadata on {node} may still list removed nodes; see “drbdadm forget-peer”.").format(
                node=node
            )
        if self.present < self.required_votes:
            text = _("Votes that {node} counts: {count}. Required for quorum: {required}.")
            return text.format(node=node, count=self.present, required=self.required_votes)
        text = _("Up-to-date copies that {node} counts: {count}. Required by quorum-minimum-redundancy: {required}.")
        return text.format(node=node, count=self._count(Vote.UP_TO_DATE), required=self.required_copies)

    def _count(self, *kinds: Vote) -> int:
        return sum(vote in kinds for vote in self.votes)


def _threshold(setting: str, voters: int) -> int:
    if setting.isdecimal():
        return int(setting)
    return {"off": 0, "majority": voters // 2 + 1}.get(setting, voters)
