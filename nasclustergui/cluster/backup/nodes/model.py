"""The facts that the restore of the nodes is planned from."""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.rebuild.model import NodeBaseFacts
from nasclustergui.core.plan import Step
from nasclustergui.machines.packages import PackageFacts
from nasclustergui.subsystem.backup import BackupService, RestoreProgress, RestoreSteps, SavedService

# The first and the last record of `RestoreProgress`.
BEGUN = "begun"
FINISHED = "finished"
INCOMPLETE = "incomplete"  # Precedes the last record if something is left out


@dataclass(frozen=True)
class MachineFacts:
    """One machine. `done` has its records of this restore, and `services_in_use` the titles of what is configured."""

    base: NodeBaseFacts
    packages: PackageFacts
    done: frozenset[str] = frozenset()
    services_in_use: tuple[str, ...] = ()


@dataclass(frozen=True)
class ServicePart:
    service: BackupService
    saved: Mapping[str, SavedService]
    steps: RestoreSteps


@dataclass(frozen=True)
class RestoreFacts:
    backup: ClusterBackup
    source: Path
    machines: Mapping[str, MachineFacts]
    progress: RestoreProgress
    parts: tuple[ServicePart, ...]
    ssh_key_steps: tuple[Step, ...] = ()

    @property
    def restored_parts(self) -> list[ServicePart]:
        return [part for part in self.parts if not part.steps.is_skipped]
