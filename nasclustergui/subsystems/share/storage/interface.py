"""What shares ask of the volume that holds their files."""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple

from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.model import ShareNode, ShareState, SmbShare


class StorageFeature(Enum):
    """What not every kind of volume offers."""

    FAST_WRITES = auto()
    SHARE_SNAPSHOTS = auto()
    TUNING = auto()


@dataclass(frozen=True)
class ShareMount:
    """Where a new share finds its volume, and what that takes.

    Attributes:
        node: A node on which the volume's files can be reached.
        file_id_module: The VFS module, last in the stack, that keeps the IDs of different files apart across nodes.
        parameters: Further parameters that the share needs.
    """

    node: ShareNode
    path: str
    file_id_module: str
    parameters: Mapping[str, str] = field(default_factory=dict)
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


class SizeLimitChange(NamedTuple):
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    locked_resources: tuple[str, ...] = ()


class ShareStorage(ABC):
    """One volume in one state. Methods that plan raise InvalidInput."""

    is_failover = False

    def __init__(self, state: ShareState, volume: str) -> None:
        self.state = state
        self.volume = volume

    @abstractmethod
    def missing_feature_reason(self, feature: StorageFeature) -> str:
        """Return why the volume does not offer the feature, or ""."""

    @abstractmethod
    def client_addresses(self) -> list[str]:
        """Return the floating addresses at which clients reach its shares."""

    def dns_name(self) -> str:
        """Return the name that the application has registered for the volume alone, or ""."""
        return ""

    def working_nodes(self) -> Sequence[ShareNode]:
        """Return the nodes that may work on the volume's files, if they have it mounted."""
        return self.state.nodes

    def lost_updates_reason(self) -> str:
        """Return why several NFS clients cannot safely write to the same files, or ""."""
        return ""

    def recycle_bin_obstacle(self, share_directory: str) -> str:
        """Return why deleted files would not reach a bin at the top of this directory, or ""."""
        return ""

    @abstractmethod
    def object_path(self) -> str:
        """Return the path by which probes and detail pages refer to it."""

    @abstractmethod
    def problem_causes(self, directory: str = "") -> tuple[str, ...]:
        """Return the prefixes of the problems that would keep clients from writing to the directory."""

    @abstractmethod
    def prepare_share(self, directory: str, admin_node: ShareNode) -> ShareMount:
        """Plan what a new share of the directory needs before that directory is created."""

    @abstractmethod
    def size_limit_change(self, directory: str, size: int, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        """Plan to limit a directory to `size` bytes, or with 0 to lift its limit. Earlier steps may create it.

        Only a GlusterFS volume needs its `quotas`.
        """

    @abstractmethod
    def prepare_user_limits(self, directory: str, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        """Plan what the volume needs before each folder in the directory can get a limit."""

    def moved_home_steps(self, node: str, path: str) -> list[Step]:
        """Return the steps that lift the limit which a home folder has brought along to this path in the volume."""
        return []

    @abstractmethod
    def previous_versions_steps(self, share: SmbShare, admin_node: ShareNode) -> list[Step]:
        """Return the steps that are still needed before the share can show previous versions."""

    @abstractmethod
    def has_open_snapshots(self) -> bool:
        """Return whether an earlier release has left the snapshots open to NFS clients, logins and shares."""

    @abstractmethod
    def close_snapshots_steps(self, title: str) -> list[Step]:
        """Return the steps after which only root can open them."""
