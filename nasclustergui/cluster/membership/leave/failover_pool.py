"""Adapt Ceph's settings for the failover volumes to the disks that remain, before a leaving node's data moves."""

from dataclasses import replace

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.share.holders.pool_settings import pool_setting_steps
from nasclustergui.subsystems.share.holders.read import read_pool_facts


def read_pool_steps(session: Session, node: str, job: Job) -> LifecycleSteps:
    """Raises NasError."""
    state = session.require_manager(CEPH).read(job)
    if state.pool(FAILOVER_POOL) is None:
        return LifecycleSteps()
    hosts = {osd.host for osd in state.osds if osd.node == node}
    pool = read_pool_facts(session.nodes[state.admin_node], job)
    remaining = replace(pool, disks=tuple(disk for disk in pool.disks if disk.host not in hosts))
    settings = pool_setting_steps(remaining, state.admin_node)
    return LifecycleSteps(data_steps=settings.steps, consequences=settings.consequences)
