"""Tell the scaling engine its node's new name."""

from nasclustergui.core.job import Job
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange
from nasclustergui.subsystems.scaling.commands import UNIT, UNIT_PATH


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    """Change nothing: the engine reads the heartbeat's settings, and is restarted with it."""
    return ChangeSteps()


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    substitution = change.substitution(r"engine\.py ", " ")
    return ChangeSteps(services=[ServiceFiles((UNIT_PATH,), (UNIT,))], name_substitution=substitution)
