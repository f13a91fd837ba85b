"""What shares ask of the volume that holds their files."""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.share_volume import ShareVolume
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import SizeLimitChange
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


@dataclass(frozen=True)
class ShareMount:
    """Where a new share finds its volume, and what that takes.

    Attributes:
        node: A node on which the volume's files can be reached.
        parameters: Further parameters that the share needs.
    """

    node: ShareNode
    path: str
    parameters: Mapping[str, str] = field(default_factory=dict)
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


class ShareStorage(ABC):
    """One volume in one state. Methods that plan raise InvalidInput."""

    def __init__(self, state: ShareState, share_volume: ShareVolume) -> None:
        self.state = state
        self.share_volume = share_volume
        self.volume = share_volume.name

    @abstractmethod
    def client_addresses(self) -> list[str]:
        """Return the floating addresses at which clients reach its shares."""

    def dns_name(self) -> str:
        """Return the name that the application has registered for the volume alone, or ""."""
        return ""

    def working_nodes(self) -> Sequence[ShareNode]:
        """Return the nodes that may work on the volume's files, if they have it mounted."""
        return self.state.nodes

    def changing_node(self) -> ShareNode:
        """Return the node on which a plan changes the volume's directories."""
        return require_admin_node(self.state)

    @abstractmethod
    def maintaining_node(self) -> str:
        """Return the node whose timers look after the volume's files, so that a plan and they take turns."""

    @abstractmethod
    def usage_id(self, cluster: str) -> str:
        """Return the ID under which the volume's usage scans are kept, or "" if it is unknown."""

    def recycle_bin_obstacle(self, share_directory: str) -> str:
        """Return why deleted files would not reach a bin at the top of this directory, or ""."""
        return ""

    @abstractmethod
    def problem_causes(self, directory: str = "") -> tuple[str, ...]:
        """Return the prefixes of the problems that would keep clients from writing to the directory."""

    @abstractmethod
    def prepare_share(self, directory: str, admin_node: ShareNode) -> ShareMount:
        """Plan what a new share of the directory needs before that directory is created."""

    @abstractmethod
    def size_limit_change(self, directory: str, size: int, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        """Plan to limit a directory to `size` bytes, or with 0 to lift its limit. Earlier steps may create it.

        `quotas` are needed if the volume supports them.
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
