"""Example plans for NFS."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.nfs import plans
from nasclustergui.subsystems.share.nfs.directory import plan_set_export_owner
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from nasclustergui.subsystems.share.nfs.version import plan_set_nfs_version
from tests.support import failover_nfs
from tests.support.nfs import BUILDS, NOT_SET_UP, SERVING, setup_facts


def examples() -> Iterator[Plan]:
    yield plan_setup_nfs(NOT_SET_UP, setup_facts(), "lab")
    yield plans.plan_create_export(
        SERVING, replace(BUILDS, name="films", volume="media"), "lab", accepted=tuple(NfsRisk)
    )
    yield plans.plan_change_export(SERVING, "builds", {"read_only": ()}, "lab", accepted=tuple(NfsRisk))
    yield plans.plan_delete_export(SERVING, "builds", "lab")
    yield plans.plan_set_volume_options("files", "node1", "lab")
    yield plan_set_nfs_version(SERVING, "4.1", "lab")
    yield plan_set_export_owner(SERVING, "builds", "1000:1000", "lab")
    yield plan_setup_nfs(failover_nfs.LOCK_IN_CEPH, setup_facts(), "lab")
    yield plans.plan_create_export(failover_nfs.PREPARED, failover_nfs.EXPORT, "lab")
    yield plans.plan_delete_export(failover_nfs.SERVING, "projects", "lab")
