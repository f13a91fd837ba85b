"""Read what the replacement of a disk is planned from. Nothing is changed."""

from contextlib import suppress

from nasclustergui.cluster.storage.replace_disk.facts import BrickFacts, DiskReplacementFacts, OsdFacts
from nasclustergui.cluster.storage.replace_disk.inventory import bricks_on, judge_disks
from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.core.errors import InvalidInput, NasError, NotFound
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.block_devices.data_disks import read_data_disks
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.disk_replacement.read import diagnose_volume
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.holders.read import read_pool_facts


def read_replacement_facts(session: Session, node: str, name: str, job: Job) -> DiskReplacementFacts:
    """Read the disk that `DataDisk.is_named`, or without a name the node's only one that needs a replacement.

    Raises NasError.
    """
    session.plan_input_readers[DiskReplacementFacts] = lambda old, replanner: read_replacement_facts(
        session, old.disk.node, old.disk.usage.use, replanner.job
    )
    found = read_data_disks(session.nodes[node], job)
    has_bricks = any(usage.bricks for usage in found.usages)
    has_osds = bool(session.profile.ceph.nodes) and not (has_bricks and all(usage.bricks for usage in found.usages))
    ceph = session.require_manager(CEPH).read(job) if has_osds else None
    gluster = session.require_manager(GLUSTER).read_for_planning(job) if has_bricks else None
    failing = _failing_serials(session, node, job)
    disk = _select(judge_disks(node, found, ceph, gluster, failing), node, name)
    return DiskReplacementFacts(
        disk=disk,
        survey=session.nodes_manager.survey_disks(node, job),
        has_smart_fault=disk.identity.serial in failing,
        osd=_read_osd(session, ceph, disk, job) if ceph and disk.osd_id is not None else None,
        bricks=_read_bricks(session, gluster, disk, job) if gluster else (),
    )


def _failing_serials(session: Session, node: str, job: Job) -> set[str]:
    inspector = session.nodes_manager.inspector
    with suppress(NasError):  # A disk can be replaced whatever SMART says.
        inspector.read_smart(node, job)
    details = inspector.cached_details(node)
    return {disk.serial for disk in (details and details.smart) or () if disk.fault and disk.serial}


def _select(disks: list[DataDisk], node: str, name: str) -> DataDisk:
    if name:
        matches = [disk for disk in disks if disk.is_named(name)]
    else:
        matches = [disk for disk in disks if disk.status.awaits_replacement or disk.status is DataDiskStatus.FAILING]
    if len(matches) == 1 or (name and len({disk.key for disk in matches}) == 1):
        return matches[0]
    listed = ", ".join(f"{disk.key} ({disk.status.label})" for disk in matches or disks)
    hint = _("Name one of these disks: {disks}.").format(disks=listed) if listed else ""
    if name:
        text = _("{node} has no disk “{name}” that holds a volume.").format(node=node, name=name)
        raise NotFound(text, hint=hint, field="old")
    text = (
        _("Several disks of {node} need a replacement.") if matches else _("No disk of {node} is known to be faulty.")
    )
    raise InvalidInput(text.format(node=node), hint=hint, field="old")


def _read_osd(session: Session, ceph: CephState, disk: DataDisk, job: Job) -> OsdFacts:
    assert disk.osd_id is not None
    osd = ceph.osd(disk.osd_id)
    keys = session.require_manager(CEPH).query("config-key", "ls", job=job)
    return OsdFacts(
        ceph=ceph,
        pool=read_pool_facts(session.nodes[ceph.admin_node], job) if ceph.pool(FAILOVER_POOL) else None,
        is_encrypted=osd is not None and f"dm-crypt/osd/{osd.uuid}/luks" in keys,
    )


def _read_bricks(session: Session, gluster: GlusterState, disk: DataDisk, job: Job) -> tuple[BrickFacts, ...]:
    pool = session.require_manager(GLUSTER).pool
    bricks = []
    for volume, brick in bricks_on(disk.usage, disk.node, gluster):
        findings = diagnose_volume(pool, volume.name, job, brick_to_replace=brick.name)
        if diagnosis := findings.for_brick(brick.name):
            bricks.append(BrickFacts(findings, diagnosis))
    return tuple(bricks)
