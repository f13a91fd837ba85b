"""Tell the backup jobs a node's new name."""

from nasclustergui.core.job import Job
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange
from nasclustergui.subsystems.backup.commands import job_file, note_file


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    """Change nothing: jobs know their nodes by name and UUID."""
    return ChangeSteps()


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    substitution = change.substitution('"name": "', '", "uuid"')
    return ChangeSteps(services=[ServiceFiles((job_file("*"), note_file("*")))], name_substitution=substitution)
