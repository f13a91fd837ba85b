"""Example plans for DRBD's operations, and the inputs that they need besides the state."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.subsystems.drbd.connections.plans import plan_connect, plan_disconnect, plan_down, plan_up
from nasclustergui.subsystems.drbd.disks.model import BackingDisk, InspectedResource
from nasclustergui.subsystems.drbd.disks.plans import plan_attach, plan_replace_disk, plan_resize
from nasclustergui.subsystems.drbd.dual_primary.plans import plan_disable_dual_primary, plan_enable_dual_primary
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.resources.model import ReplicaSpec, ResourceSpec
from nasclustergui.subsystems.drbd.resources.plans import plan_create, plan_delete
from nasclustergui.subsystems.drbd.resources.read import CandidateNode
from nasclustergui.subsystems.drbd.roles.plans import plan_demote, plan_promote, plan_switch_over
from nasclustergui.subsystems.drbd.sync import plans as sync
from tests.recorded.drbd_states import cluster_with, recorded, state_of, with_new_volume
from tests.support.disk_surveys import disk_output, survey_of

NODES = ("node1", "node2")


def survey(node: str) -> DiskSurvey:
    return survey_of(
        disk_output("vda", "mounted /"),
        disk_output("vdb", "signature drbd 01"),
        disk_output("vdc"),
        disk_output("vdd", "signature xfs 02"),
        disk_output("vde", size=32 << 20),
        node=node,
    )


def candidates() -> dict[str, CandidateNode]:
    return {node: CandidateNode(survey(node), FirewallFacts()) for node in NODES}


def inspected(state: DrbdState, *signatures: str, sizes_mb: tuple[int, int] = (64, 64)) -> InspectedResource:
    disks = (BackingDisk(node, 0, size << 20, signatures) for node, size in zip(NODES, sizes_mb, strict=True))
    return InspectedResource(state, "r0", tuple(disks))


def creation(state: DrbdState, device: str = "vdc", **changes: Any) -> Plan:
    spec = ResourceSpec("r1", tuple(ReplicaSpec(node, device) for node in NODES))
    return plan_create(state, candidates(), replace(spec, **changes), cluster_with(state).profile)


def examples() -> Iterator[Plan]:
    idle = recorded("primary-secondary")
    mounted = recorded("mounted")
    yield creation(idle)
    yield creation(idle, "vdd", overwrite=True)
    yield plan_delete(idle, "r0", "lab")
    yield plan_up(state_of(node1={}, node2={}), "r0", "", "lab")
    yield plan_down(idle, "r0", "", "lab")
    yield plan_connect(recorded("disconnected-manually"), "r0", "", "lab")
    yield plan_disconnect(idle, "r0", "node2", "lab")
    yield plan_promote(recorded("primary-lost"), "r0", "node2", "lab", force=True, mount_point="/srv/data")
    yield plan_demote(mounted, "r0", "", "lab")
    yield plan_switch_over(mounted, "r0", "node2", "lab")
    yield plan_enable_dual_primary(inspected(idle, "gfs2"), "lab")
    yield plan_disable_dual_primary(recorded("dual-primary"), "r0", "node1", "lab")
    yield sync.plan_verify(idle, "r0", "", "lab")
    yield sync.plan_stop_verify(recorded("verifying"), "r0", "lab")
    yield sync.plan_repair(recorded("reconnect-of-two-secondaries"), "r0", "node2", "lab")
    yield sync.plan_first_sync(with_new_volume(), "r0", "lab")
    yield sync.plan_pause_sync(recorded("first-sync"), "r0", "", "lab")
    yield sync.plan_resume_sync(recorded("sync-paused"), "r0", "lab")
    yield sync.plan_limit_sync(idle, "r0", "50M", "lab")
    yield plan_resize(inspected(mounted, sizes_mb=(96, 96)), "lab")
    yield plan_attach(recorded("primary-diskless"), "r0", "", "lab")
    yield plan_replace_disk(recorded("primary-diskless"), survey("node2"), "r0", "vdc", "lab")
