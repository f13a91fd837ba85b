"""What a subsystem contributes when nodes get other addresses or another name. See docs/design/addresses.md."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import TYPE_CHECKING

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystem.manager import Cluster

if TYPE_CHECKING:
    from nasclustergui.machines.references import NodeReferences, ServiceFiles


@dataclass(frozen=True)
class AddressMove:
    node: str
    old: str
    new: str


@dataclass(frozen=True)
class AddressChange:
    """IPv4 addresses that the machines have already exchanged for new ones. `references` covers all nodes."""

    moves: tuple[AddressMove, ...]
    references: tuple[NodeReferences, ...]

    @property
    def replacements(self) -> Mapping[str, str]:
        return {move.old: move.new for move in self.moves}

    @property
    def moved_nodes(self) -> tuple[str, ...]:
        return tuple(dict.fromkeys(move.node for move in self.moves))


@dataclass(frozen=True)
class NameChange:
    """A node's new name. Until the last step, the profile and the steps call it by the old one."""

    old: str
    new: str
    references: tuple[NodeReferences, ...]

    def substitution(self, before: str, after: str) -> str:
        """Return the Perl code that replaces the name between two regular expressions."""
        return rf"s/(?:{before})\K\Q{self.old}\E(?={after})/{self.new}/g"


class ChangeStage(IntEnum):
    """The order of the subsystems' steps. /etc/hosts and the firewalls come before all of them."""

    STORE = 1
    STORAGE = 2
    SERVICES = 3


@dataclass(frozen=True)
class ChangeSteps:
    """One subsystem's part of the change. Every step can be cut off and repeated.

    Attributes:
        preparation: Runs before the `steps` of any subsystem.
        services: Files in which the plan replaces the addresses on all nodes, before the `steps`.
        name_substitution: For a new name, the Perl code that the plan applies to those files.
        other_files: Patterns for the files that the steps take care of.
        left_out: Sentences on what the user must still do. The plan then ends as "applied, but not in effect".
    """

    stage: ChangeStage = ChangeStage.SERVICES
    preparation: Sequence[Step] = ()
    services: Sequence[ServiceFiles] = ()
    name_substitution: str = ""
    steps: Sequence[Step] = ()
    other_files: Sequence[str] = ()
    consequences: Sequence[Consequence] = ()
    left_out: Sequence[str] = ()


class AddressHooks:
    """The hooks for `node change-address` and `node rename`.

    They are called in a worker thread and change nothing. All nodes respond, but their services may not. A NasError
    prevents the plan. None means that the subsystem cannot tell, so the plan reports it as left out.
    """

    def read_address_steps(self, cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps | None:
        return None

    def read_rename_steps(self, cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps | None:
        return None
