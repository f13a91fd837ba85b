"""What the user asks of a rebuild, and the facts that it is planned from."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from nasclustergui.cluster.administrators.model import KeyAdmission
from nasclustergui.cluster.power.ups.model import UpsExtension
from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.cluster.setup.model import SystemFacts
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.machines.packages import PackageFacts
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget

DRIVER = "rebuild"
# On the machine, from the first step to the last. It contains the former node's name.
UNFINISHED_FILE = "/var/lib/nascluster/rebuild-unfinished"


@dataclass(frozen=True)
class RebuildRequest:
    """The node that was lost, and the name of the machine that takes its place. They are equal for a rebuild.

    Attributes:
        host: The machine's address, if it is not in the profile yet.
        fingerprint: That of its host key, as the user has read it on its console.
    """

    former: str
    machine: str
    host: str = ""
    fingerprint: str = ""
    blank_disks: tuple[str, ...] = ()


@dataclass(frozen=True)
class NodeBaseFacts:
    """The base system of the machine or of a survivor."""

    survey: MachineSurvey
    system: SystemFacts = field(default_factory=SystemFacts)
    time_servers: tuple[str, ...] = ()


@dataclass(frozen=True)
class RebuildFacts:
    """The input of `plan_rebuild`.

    Attributes:
        profile: As it is stored, which may be without the machine.
        host: How this workstation reaches the machine.
        parts: The contributions of the subsystems.
    """

    profile: Profile
    target: RebuildTarget
    host: str
    machine: NodeBaseFacts
    survivors: Mapping[str, NodeBaseFacts]
    packages: PackageFacts
    parts: tuple[RebuildSteps, ...] = ()
    ssh_key_steps: tuple[Step, ...] = ()
    workstation_addresses: tuple[str, ...] = ()
    ups: UpsExtension = field(default_factory=UpsExtension)
    administrator_keys: KeyAdmission = field(default_factory=KeyAdmission)

    @property
    def preliminary_parts(self) -> tuple[RebuildSteps, ...]:
        return tuple(part for part in self.parts if part.is_preliminary)


def incomplete_subsystems(parts: Iterable[RebuildSteps]) -> tuple[str, ...]:
    """Return the IDs of the subsystems that leave something out."""
    return tuple(dict.fromkeys(problem.key.partition("/")[0] for part in parts for problem in part.left_out))
