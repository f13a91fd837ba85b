"""Where a backup of failover volumes runs, and when it moves them there."""

from collections.abc import Iterator

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.backup.model import BackupJob, BackupState, JobStatus
from nasclustergui.subsystems.backup.validation import require_ready_node


def backup_node(state: BackupState, status: JobStatus) -> str:
    """Return the node on which a backup runs. As in the runner, the holder of the first failover volume comes first."""
    holder = next((state.holders.get(volume, "") for volume in state.failover_volumes(status.job)), "")
    if holder not in status.job.node_names:
        return require_ready_node(status)
    if holder not in status.ready_nodes:
        text = _("{node} holds the job's failover volume, but does not have the job's settings.")
        raise ServiceDown(text.format(node=holder), hint=_("Repair the job."))
    return holder


def run_move_warnings(state: BackupState, job: BackupJob, node: str) -> Iterator[Consequence]:
    for volume in state.failover_volumes(job):
        if state.holders.get(volume) != node:
            title = _("The backup moves failover volume {volume} to {node}").format(volume=volume, node=node)
            yield Consequence(Severity.WARN, title, _disconnection_text())


def job_move_warnings(state: BackupState, job: BackupJob) -> Iterator[Consequence]:
    volumes = state.failover_volumes(job)
    holders = [node for node in state.nodes if node.failover_addresses.keys() & volumes]
    addresses = {node.failover_addresses.get(volume) for node in holders for volume in volumes} - {None}
    if others := [node.name for node in holders if node.name not in job.node_names]:
        title = _("A backup moves its failover volumes away from {nodes}").format(nodes=", ".join(others))
        text = _("Only the node that holds a volume can read it.")
        yield Consequence(Severity.WARN, title, f"{text} {_disconnection_text()}")
    elif len(addresses) > 1:
        title = _("During a backup, its failover volumes move to one node")
        text = _("To avoid that, create a job for each address.")
        yield Consequence(Severity.WARN, title, f"{_disconnection_text()} {text}")


def _disconnection_text() -> str:
    return _("Clients are then disconnected for a few seconds, and lose the locks on their open files.")
