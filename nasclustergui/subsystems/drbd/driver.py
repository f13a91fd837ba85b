"""Wait for the resync that a step has started."""

import time

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_size
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.drbd.model import DiskState, Replica
from nasclustergui.subsystems.drbd.read import read_snapshot

RESYNC_TASK = "resync"  # A `Step.background_task` that waits until the step's node and its peers are in sync
POLL_SECONDS = 2.0
START_SECONDS = 90.0  # How long the nodes may take to connect and begin a resync


def describe_replica(replica: Replica) -> str:
    states = [
        replica.role,
        *(f"{volume.disk_state} {format_size(volume.size)}" for volume in replica.volumes),
        *(peer.connection for peer in replica.peers),
        *(
            f"{volume.replication} out-of-sync:{format_size(volume.out_of_sync_bytes)}"
            for volume in replica.peer_volumes
        ),
        *(mount.path for mount in replica.mounts),
    ]
    return _("{node} reports “{output}”.").format(node=replica.node, output=", ".join(states))


def _report_progress(replica: Replica, title: str, job: Job) -> bool:
    """Report the progress of the node's resync or verification, and return whether one is running, not paused."""
    active = [
        volume for volume in replica.peer_volumes if volume.replication.is_resyncing or volume.replication.is_verifying
    ]
    job.report_progress(title, min((volume.progress.fraction for volume in active if volume.progress), default=None))
    return any(not volume.replication.is_paused for volume in active)


def _is_in_sync(replica: Replica, source_connection: str) -> bool:
    connected = [peer for peer in replica.peers if peer.is_connected]
    if source_connection and all(peer.connection_name != source_connection for peer in connected):
        return False
    disks = {volume.disk_state for peer in connected for volume in peer.volumes} - {DiskState.DISKLESS}
    has_differences = any(peer.out_of_sync_bytes for peer in connected)
    return replica.disks_report_up_to_date and disks == {DiskState.UP_TO_DATE} and not has_differences


def wait_for_resync(node: Node, step: Step, job: Job) -> None:
    names = {"resource": step.driver_args["resource"], "node": step.node}
    deadline = time.monotonic() + START_SECONDS
    while replica := read_snapshot(node, job).replicas.get(names["resource"]):
        is_running = _report_progress(replica, _("Resynchronising {resource}").format(**names), job)
        # A paused resync must end the plan, because the plan that resumes it waits for this one.
        if is_running:
            deadline = time.monotonic() + START_SECONDS
        elif _is_in_sync(replica, step.driver_args.get("source_connection", "")):
            return
        elif time.monotonic() > deadline:
            raise NasError(
                _("The resync of {resource} is not running.").format(**names), hint=describe_replica(replica)
            )
        job.sleep(POLL_SECONDS)
    raise NasError(_("{resource} is down on {node}.").format(**names))
