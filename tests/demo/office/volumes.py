"""The queries about volumes that a walk does not reach: it presses no plain buttons, and fills in a form only once."""

from nasclustergui.cluster.file_server.protection.folders import read_folders, usable_bricks
from nasclustergui.core.job import Job
from nasclustergui.machines.usage.recording import record_usage
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.boot.read import read_obstacles
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_path
from nasclustergui.subsystems.gluster.heal.read import read_crawl_statistics
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES
from nasclustergui.subsystems.gluster.performance.model import TopMetric
from nasclustergui.subsystems.gluster.performance.read import read_top
from nasclustergui.subsystems.gluster.performance.view.panels import LIST_SIZES
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.usage.read import scan_usage
from tests.demo.office.names import PROJECTS, SHARED_FOLDERS
from tests.demo.office.setup import DOCUMENTS, MOUNTS


def read_volumes(session: Session, recorder: Recorder, job: Job) -> None:
    manager = session.require_manager(GLUSTER)
    for volume in manager.read_once(job).volumes:
        if volume.type in REPLICATED_TYPES:
            read_crawl_statistics(manager.pool, volume, job)
        for brick in volume.bricks:
            read_obstacles(manager.pool, brick.node, [brick.path], job, expects_snapshots=True)
        for metric in TopMetric:
            read_top(manager.pool, volume.name, metric, LIST_SIZES[0], job)
        top_folders = {path.partition("/")[0] for path in DOCUMENTS.get(volume.name, ())}  # They may be shares.
        for folder in ("", *top_folders):
            record_usage(recorder, scan_usage(manager.pool, volume, f"/{folder}", job))
        if volume.name == PROJECTS:  # Only the shares' lab knows that they are shared.
            read_folders(session.nodes, PROJECTS, usable_bricks(volume), job, paths=SHARED_FOLDERS, exclusions=())


def inspect_destinations(session: Session, job: Job) -> None:
    pool = session.require_manager(GLUSTER).pool
    for disk in session.read_disks(job):
        if disk.usable and not disk.is_blank:
            for volume in MOUNTS:
                inspect_path(pool, disk.node, disk.path_of(volume), job)
