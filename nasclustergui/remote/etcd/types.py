"""Plain data types for etcd's members. No gRPC types leave `remote/`."""

from dataclasses import dataclass

from nasclustergui.core.stored import stored_as


@dataclass(frozen=True, slots=True)
class MemberInfo:
    """An entry in the member list. `name` is "" for a member that was added but has never started."""

    id: int
    name: str
    peer_urls: tuple[str, ...]
    client_urls: tuple[str, ...]
    learner: bool = False


@stored_as(response_seconds="seconds", denied_reason="refused")
@dataclass(frozen=True, slots=True)
class MemberStatus:
    """The status that one endpoint reports. Most versions report it even without a leader."""

    endpoint: str  # The URL that was queried.
    error: str = ""  # Why it did not respond. If set, the following fields are empty.
    # Why it denied this user its status (etcd 3.6 requires root). If set, the following fields are empty.
    denied_reason: str = ""
    member_id: int = 0
    leader_id: int = 0  # 0 if it has no leader.
    version: str = ""
    db_size: int = 0  # In bytes.
    db_in_use: int | None = None  # In bytes; None before etcd 3.4.
    raft_term: int = 0
    raft_index: int = 0
    errors: tuple[str, ...] = ()  # For example "memberID:1911… alarm:NOSPACE" or "etcdserver: no leader".
    revision: int = 0  # The store's revision on this member.
    response_seconds: float | None = None  # The response time, including connecting on the first call.


@dataclass(frozen=True, slots=True)
class Alarm:
    """An alarm raised by a member: "NOSPACE" or "CORRUPT"."""

    member_id: int
    kind: str
