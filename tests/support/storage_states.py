"""Offices with their disks, for the Storage page."""

from dataclasses import replace

from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MachineFacts
from nasclustergui.machines.details.smart import SmartData
from nasclustergui.session.state import ClusterState
from tests.recorded import ceph_states, pools
from tests.recorded.states import having
from tests.support import file_servers
from tests.support.failover_states import GIB
from tests.support.shares import NODES

DISK_BYTES = 1000 * GIB


def with_disks(state: ClusterState, mounts: tuple[str, ...] = (), *, passed: bool | None = True) -> ClusterState:
    """Give each node a system disk and the data disk sdb, whose serial number is "S-" and the node's name."""
    details = {}
    for node in NODES:
        devices = (
            BlockDevice("/dev/sda", 64 * GIB, "System", f"BOOT-{node}", mounts=("/",)),
            BlockDevice("/dev/sdb", DISK_BYTES, "Data", f"S-{node}", mounts=mounts),
        )
        smart = tuple(SmartData(device.path, serial=device.serial, passed=passed) for device in devices)
        details[node] = MachineDetails(MachineFacts(devices=devices), 1.0, smart, 1.0)
    return replace(state, machine_details=details)


def failover_office(*, passed: bool | None = True, **last_osd_changes) -> ClusterState:
    state = file_servers.failover_office()
    sizes = {"size": DISK_BYTES, "used": 20 * GIB, "crush_weight": DISK_BYTES / 2**40}
    *osds, last = (replace(ceph_states.osd(n, node), devices=("/dev/sdb",), **sizes) for n, node in enumerate(NODES))
    ceph = state.states_by_subsystem["ceph"]
    ceph = replace(ceph, osds=(*osds, replace(last, **last_osd_changes)), pools=ceph.pools[1:])
    return with_disks(having(state, ceph=ceph), passed=passed)


def gluster_office(**last_brick_changes) -> ClusterState:
    """The bricks' file systems have four fifths of the disks."""
    state = file_servers.office()
    sizes = {"size": 800 * GIB, "free": 600 * GIB, "device": "/dev/mapper/brick"}
    volume = pools.with_bricks(pools.volume(name="files"), sizes, sizes, sizes | last_brick_changes)
    gluster = replace(state.states_by_subsystem["gluster"], volumes=(volume,))
    return with_disks(having(state, gluster=gluster), mounts=("/bricks/d1",))
