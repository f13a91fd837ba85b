"""The state of the etcd cluster: its members and the nodes that are registered in it."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace

from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as
from nasclustergui.keyvalue.nodes.model import DrainMarker, NodeRecords, Registration

# A smaller gain does not justify blocking a member for defragmentation.
MIN_RECLAIM_BYTES = 1 << 20
MIN_RECLAIM_FRACTION = 0.1


@stored_as(
    db_size_in_use="db_in_use",
    is_learner="learner",
    is_leader="leader",
    status_requires_root="hidden",
    response_seconds="seconds",
)
@dataclass(frozen=True)
class Member:
    """A member of the etcd cluster. Values that the member did not report are None or ""."""

    id: int
    name: str  # the member's own name; "" if it was added but never started
    node: str = ""  # name in the profile (matched by address, else by name), "" if unknown
    client_urls: tuple[str, ...] = ()  # advertised URLs, like `peer_urls`
    peer_urls: tuple[str, ...] = ()
    healthy: bool = False  # it replied to a status request, even if only with "permission denied"
    error: str = ""  # short reason why it is not healthy
    is_leader: bool = False
    is_learner: bool = False  # a non-voting member
    version: str = ""
    db_size: int | None = None  # bytes
    raft_term: int | None = None
    raft_index: int | None = None
    endpoint: str = ""  # the client URL that was queried, "" if there is none
    db_size_in_use: int | None = None  # the part of db_size that is in use
    revision: int | None = None  # its current store revision
    response_seconds: float | None = None  # response time of the status request
    status_requires_root: bool = False  # only etcd's root user may see its status; `is_leader` is then unknown

    @property
    def label(self) -> str:
        """The display name: the node name, else the member name, else the member ID in hexadecimal."""
        return self.node or self.name or f"{self.id:x}"

    def is_named(self, name: str) -> bool:
        """Return whether `name` is the member's node, its own name or its ID in hexadecimal."""
        return bool(name) and name in (self.node, self.name, f"{self.id:x}")


@stored_as(online_voters="answering")
@dataclass(frozen=True)
class QuorumCounts:
    """Member counts that determine etcd's quorum.

    Attributes:
        voters: Voting members, online or not.
        online_voters: Voting members that are online.
        learners: Non-voting members.
    """

    voters: int
    online_voters: int
    learners: int = 0

    @property
    def majority(self) -> int:
        """The quorum size: more than half of the voting members."""
        return self.voters // 2 + 1

    @property
    def failure_tolerance(self) -> int:
        """The number of voting members that may fail, starting with all of them online."""
        return max(0, self.voters - self.majority)

    @property
    def spare_voters(self) -> int:
        """The number of further failures that are tolerated now; if negative, how many are missing for quorum."""
        return self.online_voters - self.majority

    @property
    def has_quorum(self) -> bool:
        """Whether enough voting members are online to accept writes."""
        return self.voters > 0 and self.spare_voters >= 0

    def without_member(self, member: Member) -> QuorumCounts:
        if member.is_learner:
            return replace(self, learners=max(0, self.learners - 1))
        return replace(self, voters=self.voters - 1, online_voters=self.online_voters - int(member.healthy))

    def describe_tolerance(self) -> str:
        """Describe the fault tolerance, for example "3 voting members tolerate 1 failure"."""
        voters = ngettext("{n} voting member", "{n} voting members", self.voters).format(n=self.voters)
        if not self.failure_tolerance:
            text = ngettext("{voters} tolerates no failure", "{voters} tolerate no failure", self.voters)
            return text.format(voters=voters)
        losses = ngettext("{n} failure", "{n} failures", self.failure_tolerance).format(n=self.failure_tolerance)
        return _("{voters} tolerate {failures}").format(voters=voters, failures=losses)


def count_quorum(members: Iterable[Member]) -> QuorumCounts:
    all_members = tuple(members)
    voters = [member for member in all_members if not member.is_learner]
    return QuorumCounts(len(voters), sum(voter.healthy for voter in voters), len(all_members) - len(voters))


@dataclass(frozen=True)
class MemberAlarm:
    """An alarm ("NOSPACE" or "CORRUPT") and the label of the member that raised it."""

    kind: str
    member: str


@stored_as(
    alarms_require_root="alarms_hidden",
    members_require_root="members_hidden",
    certificate_expiries="certificates",
    expected_nodes="expected",
    pending_maintenance="maintained",
    leader_requires_root="hidden_leader",
)
@dataclass(frozen=True)
class EtcdState:
    """The state of etcd at one point in time."""

    members: tuple[Member, ...] = ()  # empty if only root may list them, see `members_require_root`
    # nodes with a live lease, sorted by name; also empty if they could not be read
    registrations: tuple[Registration, ...] = field(default=())
    alarms: tuple[MemberAlarm, ...] = ()  # alarms reported by the members that are online
    read_at: float = 0.0  # Unix time
    expected_nodes: tuple[str, ...] = ()  # the profile's nodes, all of which should be registered
    registrations_error: str = ""  # why the registrations could not be read; "" on success
    registrations_hint: str = ""  # how to fix that error
    login_refused: bool = False  # etcd rejected the user or password for reading them
    # node → last registered role, kept when it can't be read or the lease has expired
    last_roles: Mapping[str, str] = field(default_factory=dict)
    drains: Mapping[str, DrainMarker] = field(default_factory=dict)  # by node, as last read
    pending_maintenance: Mapping[str, DrainMarker] = field(
        default_factory=dict
    )  # by node; same format as a drain marker
    # (endpoint or file, expiry of its certificate as Unix time), checked once an hour
    certificate_expiries: tuple[tuple[str, float], ...] = ()
    members_require_root: bool = False  # only root may list the members
    alarms_require_root: bool = False  # only root may list the alarms
    leader_requires_root: bool = False  # there is a leader, but only root may see which member it is
    stray_heartbeats: tuple[str, ...] = ()  # nodes that still register in etcd although Consul has replaced it
    disconnected_followers: tuple[tuple[str, str], ...] = ()  # the labels of pairs that cannot reach each other

    @property
    def leader(self) -> Member | None:
        """The leader, or None if there is none or only root may see it. Use `has_leader` to distinguish the two."""
        return next((member for member in self.members if member.is_leader), None)

    @property
    def has_leader(self) -> bool:
        """Whether etcd has a leader, visible to this user or not."""
        return self.leader is not None or self.leader_requires_root

    def role(self, node: str) -> str:
        """Return "leader", "member" or "learner", or "" if the node is not a member."""
        member = next((member for member in self.members if member.node == node), None)
        if member is None:
            return ""
        if member.is_leader:
            return "leader"
        return "learner" if member.is_learner else "member"

    @property
    def quorum(self) -> QuorumCounts:
        return count_quorum(self.members)

    @property
    def node_records(self) -> NodeRecords:
        return NodeRecords(
            store=StoreKind.ETCD,
            has_leader=self.has_leader,
            registrations=self.registrations,
            expected_nodes=self.expected_nodes,
            error=self.registrations_error,
            hint=self.registrations_hint,
            login_refused=self.login_refused,
            last_roles=self.last_roles,
            drains=self.drains,
            pending_maintenance=self.pending_maintenance,
            nodes_on_old_store=self.stray_heartbeats,
        )


# ---- Information that only etcd's root role may see (depends on the etcd release: docs/design/etcd.md#releases)


def root_only_info_text(state: EtcdState) -> str:
    """Describe what the current user may not see, or return "" if nothing is hidden."""
    if state.members_require_root:
        return _("Only etcd's root user may see the members, the leader and the database sizes.")
    if any(member.status_requires_root for member in state.members):
        return _("Only etcd's root user may see the leader and the database sizes.")
    return ""


def root_login_hint() -> str:
    return _("Log in as root under etcd, Access (on the command line: --as root).")


def root_required_error(message: str) -> StoreError:
    return StoreError(message, hint=root_login_hint(), permission_denied=True, request_rejected=True)


def require_visible_alarms(state: EtcdState) -> tuple[MemberAlarm, ...]:
    """Return the alarms. Raises StoreError if it is unknown whether there are any."""
    if state.alarms_require_root and not state.alarms:
        raise root_required_error(_("Only etcd's root user may see alarms") + ".")
    return state.alarms


def unknown_leader_reason(state: EtcdState) -> str:
    """Explain why the leader is unknown: there is none, or only root may see it. Return "" if it is known."""
    if state.leader is not None:
        return ""
    if state.has_leader:
        return f"{root_only_info_text(state)} {root_login_hint()}"
    return _("etcd currently has no leader.")


def partial_leases_text() -> str:
    """Return the note for a lease list that was derived from the readable keys."""
    return _("Only leases with keys that this user may read are shown; root sees all.")


def reclaimable_bytes(member: Member) -> int | None:
    """Return the bytes that defragmentation would free, or None if unknown."""
    if member.db_size is None or member.db_size_in_use is None:
        return None
    return max(0, member.db_size - member.db_size_in_use)


def is_worth_defragmenting(member: Member) -> bool:
    """Return whether defragmentation would free enough space to justify blocking the member."""
    free = reclaimable_bytes(member)
    return free is not None and free >= max(MIN_RECLAIM_BYTES, MIN_RECLAIM_FRACTION * (member.db_size or 0))
