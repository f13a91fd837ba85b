"""The CTDB cluster, its members and its floating addresses."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.stored import stored_as


class CtdbFlag(StrEnum):
    """A reason why a CTDB node is not OK, most severe first. The values are the columns of `ctdb -X status`."""

    DISCONNECTED = "Disconnected"
    UNKNOWN = "Unknown"
    BANNED = "Banned"
    STOPPED = "Stopped"
    UNHEALTHY = "Unhealthy"
    DISABLED = "Disabled"


# The ctdb subcommand that clears each flag
RESUME_COMMANDS = {CtdbFlag.STOPPED: "continue", CtdbFlag.DISABLED: "enable"}


@dataclass(frozen=True)
class CtdbMember:
    """An entry of CTDB's nodes file. `node` is its name in the profile, or else its private `address`."""

    number: int
    address: str
    node: str
    flags: tuple[CtdbFlag, ...] = ()

    @property
    def is_ok(self) -> bool:
        return not self.flags

    @property
    def is_active(self) -> bool:
        """Whether it has access to the cluster's databases, even if it serves no clients."""
        return set(self.flags) <= {CtdbFlag.UNHEALTHY, CtdbFlag.DISABLED}


@stored_as(configured_nodes="candidates")
@dataclass(frozen=True)
class PublicAddress:
    """A floating address. `node` holds it ("" for nobody), and `configured_nodes` are known to be configured for it."""

    address: str
    node: str = ""
    interface: str = ""
    configured_nodes: tuple[str, ...] = ()


@dataclass(frozen=True)
class Ctdb:
    """The CTDB cluster as one of its nodes sees it. `leader` is "" during an election."""

    members: tuple[CtdbMember, ...]
    addresses: tuple[PublicAddress, ...] = ()
    leader: str = ""
    in_recovery: bool = False
    cluster_lock: str = ""
    is_takeover_disabled: bool = False

    @property
    def awaits_first_recovery(self) -> bool:
        """Whether no recovery has succeeded yet. Between two attempts, `in_recovery` is false."""
        return any(member.flags[:1] == (CtdbFlag.UNKNOWN,) for member in self.members)

    def member(self, node: str) -> CtdbMember | None:
        return next((member for member in self.members if member.node == node), None)


@dataclass(frozen=True)
class FailedCheck:
    """An event script that failed in CTDB's last monitoring run, such as "50.samba"."""

    script: str
    output: str = ""
