"""What a node shows about its etcd member."""

from dataclasses import dataclass
from enum import Enum, auto

from nasclustergui.core.errors import StoreError


class MemberCondition(Enum):
    DISK_FULL = auto()
    DATA_DAMAGED = auto()
    DATA_MISSING = auto()
    FAILED = auto()
    STOPPED = auto()
    NO_UNIT = auto()
    UNKNOWN = auto()  # The node could not be read.
    STARTING = auto()  # etcd's unit becomes active only once it has had a quorum.
    RUNNING = auto()


@dataclass(frozen=True)
class MemberDiagnosis:
    """The condition of etcd on one node.

    Attributes:
        reason: The message with which etcd ended, or why the node could not be read.
        log_position: The term and index of the last Raft entry when etcd started, if the journal has them.
        stays_down: etcd does not run, and systemd is not going to start it.
        missing_hosts: The advertised names and addresses for which its certificates are not valid.
    """

    node: str
    condition: MemberCondition
    data_dir: str = ""
    reason: str = ""
    log_position: tuple[int, int] | None = None
    stays_down: bool = False
    missing_hosts: tuple[str, ...] = ()

    @property
    def has_lost_data(self) -> bool:
        return self.condition in (MemberCondition.DATA_DAMAGED, MemberCondition.DATA_MISSING)


class EtcdOutage(StoreError):
    """No endpoint responds, and the message says why. A new cluster can be forced from `survivor`, unless it is ""."""

    def __init__(self, message: str, *, hint: str = "", details: str = "", survivor: str = "") -> None:
        super().__init__(message, hint=hint, details=details)
        self.survivor = survivor
