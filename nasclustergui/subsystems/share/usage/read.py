"""Scan a failover volume on its holder."""

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.share_volume import FailoverShareVolume
from nasclustergui.core.usage import UsageReport, UsageTarget
from nasclustergui.machines.usage.history import find_last_report, keep_report
from nasclustergui.machines.usage.scan import UsageScan
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.failover import failover_volume_id
from nasclustergui.subsystems.share.storage.failover import FailoverStorage


def failover_usage_target(volume: str, cluster: str) -> UsageTarget[ShareManager]:
    volume_id = failover_volume_id(volume, cluster)
    return UsageTarget(
        volume=volume,
        volume_id=volume_id,
        scan=lambda manager, directory, job: keep_report(
            volume_id, scan_on_holder(manager, volume, directory, job), job
        ),
        find_last=lambda manager, directory: find_last_report(manager.nodes, volume, volume_id, directory),
        snapshot_note=_("What only snapshots hold is not counted."),
    )


def scan_on_holder(manager: ShareManager, volume: str, directory: str, job: Job) -> UsageReport:
    """Look up the holder each time, since a scan is repeated after a move. Raises NasError or Cancelled."""
    (holder,) = FailoverStorage(manager.read(job), FailoverShareVolume(volume)).working_nodes()
    scan = UsageScan(volume, directory, job)
    scan.run_part(manager.nodes[holder.name], bundled_script("failover", "scan_usage.py"), (volume, directory), job)
    return scan.report()
