"""The step that installs a machine's packages. Prometheus and log collection install their own."""

from collections.abc import Iterator

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.cluster.setup.steps.disks import all_disks_are_thin, disk_specs
from nasclustergui.cluster.setup.steps.time_sync import TIMESYNCD, time_packages
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import NodeRole
from nasclustergui.machines.block_devices.steps import missing_packages as missing_disk_packages
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.service_catalog import CEPH, DOCKER, GLUSTERFS, HAPROXY, KEEPALIVED
from nasclustergui.subsystems.etcd.bootstrap.model import required_packages as etcd_packages
from nasclustergui.subsystems.share.holders.facts import PACKAGES as FAILOVER_PACKAGES

_GLUSTER_CLIENT = "glusterfs-client"  # lets an edge node mount volumes for its containers
_LVM = "lvm2"  # Without it, a peer refuses all snapshot commands, even if it has no bricks.
_BALANCER_PACKAGES = (*HAPROXY.packages, *KEEPALIVED.packages)
_CEPH_PACKAGES = (*CEPH.packages, "ceph-volume", *FAILOVER_PACKAGES)
ALL_PACKAGES = (
    TIMESYNCD,
    _GLUSTER_CLIENT,
    _LVM,
    *GLUSTERFS.packages,
    *etcd_packages(NodeRole.MANAGER),
    *_BALANCER_PACKAGES,
    *DOCKER.packages,
    *_CEPH_PACKAGES,
)


def package_steps(facts: SetupFacts, machine: SetupMachineFacts) -> Iterator[Step]:
    uses_gluster = facts.description.uses_gluster
    needed: list[str] = []
    if SetupPart.BASE in machine.pending_parts:
        needed += time_packages(machine.system)
        if uses_gluster:
            needed += GLUSTERFS.packages if machine.is_storage else (_GLUSTER_CLIENT,)
        needed += etcd_packages(machine.description.role)
        if uses_gluster and machine.is_storage and not machine.pending_disks and all_disks_are_thin(facts):
            needed.append(_LVM)
    if machine in facts.machines_needing_ceph:
        needed += _CEPH_PACKAGES
    if SetupPart.VIRTUAL_IP in machine.pending_parts and machine.is_manager:
        needed += _BALANCER_PACKAGES
    if SetupPart.SWARM in machine.pending_parts:
        needed += DOCKER.packages
    missing = (
        *machine.packages.missing(needed),
        *missing_disk_packages(machine.disk_survey, disk_specs(facts, machine)),
    )
    if missing:
        yield install_step(machine.name, tuple(dict.fromkeys(missing)))
