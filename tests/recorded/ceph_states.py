"""Handmade states of a Ceph cluster on three nodes, healthy and with each kind of problem."""

from dataclasses import replace

from nasclustergui.core.profile import CephProfile
from nasclustergui.subsystems.ceph.crush_rule import CrushRule
from nasclustergui.subsystems.ceph.model import (
    CephHost,
    CephState,
    ClientIo,
    DaemonKind,
    HealthCheck,
    HealthStatus,
    ImageMapping,
    ImageSnapshot,
    KeyWithoutPools,
    Monitor,
    Osd,
    PlacementGroups,
    Pool,
    RbdImage,
    Recovery,
    ServiceDaemon,
    TrashedImage,
)

GIB = 1 << 30
NODES = ("node1", "node2", "node3")
CEPH_PROFILE = CephProfile(NODES)


def groups(pool_id: int, acting: tuple[int, ...], state: str = "active+clean") -> PlacementGroups:
    return PlacementGroups(pool_id, frozenset(state.split("+")), frozenset(acting), count=32)


def osd(osd_id: int, node: str, rack: str = "") -> Osd:
    return Osd(
        id=osd_id,
        node=node,
        host=node,
        rack=rack,
        crush_weight=3.6,
        device_class="ssd",
        devices=("/dev/sdb" if osd_id < 3 else "/dev/sdc",),
        size=3726 * GIB,
        used=(1400 + 37 * (osd_id % 9)) * GIB,
        pg_count=64,
        latency_ms=2 + osd_id % 3,
    )


def healthy() -> CephState:
    """Node N has osd.(N-1) and osd.(N+2). node2 has vms/database mapped."""
    pool = Pool(
        1, "vms", pg_num=64, applications=("rbd",), stored=1900 * GIB, objects=486_400, max_available=3900 * GIB
    )
    mappings = {"node2": (ImageMapping("node2", "vms/database", "/dev/rbd0"),)}
    return CephState(
        profile=CEPH_PROFILE,
        admin_node="node1",
        versions=("18.2.7",),
        monitors=tuple(Monitor(f"node{n}", f"node{n}", f"10.0.0.{n}", is_leader=n == 1) for n in (1, 2, 3)),
        daemons=(
            ServiceDaemon(DaemonKind.MANAGER, "node1", node="node1"),
            ServiceDaemon(DaemonKind.MANAGER, "node2", node="node2", status="standby"),
        ),
        osds=tuple(osd(osd_id, NODES[osd_id % 3], rack="rack-a") for osd_id in range(6)),
        pools=(pool, replace(pool, id=2, name="backups", stored=1080 * GIB, quota_bytes=2048 * GIB)),
        placement_groups=tuple(groups(pool_id, acting) for pool_id in (1, 2) for acting in ((0, 1, 2), (3, 4, 5))),
        client_io=ClientIo(
            read_bytes_per_second=84_000_000, write_bytes_per_second=31_000_000, read_iops=920, write_iops=410
        ),
        hosts=tuple(CephHost(node, node, (f"10.0.0.{node[-1]}",), mappings.get(node, ())) for node in NODES),
        images=(
            RbdImage("vms", "base", size=20 * GIB, snapshots=(ImageSnapshot("release", 20 * GIB, protected=True),)),
            RbdImage("vms", "database", size=2048 * GIB, is_locked=True),
            RbdImage("vms", "web", size=40 * GIB, parent="vms/base@release"),
        ),
        trash=(TrashedImage("vms", "old", id="10a4c6f2", deleted_at="Mon Nov 23 06:28:58 2026"),),
        images_loaded=True,
        read_at=1_800_000_000.0,
    )


def with_osds_down(state: CephState, *osd_ids: int) -> CephState:
    """Mark OSDs down, as in the moment before the manager reports on their placement groups."""
    down = {"is_up": False, "size": None, "used": None, "pg_count": None, "latency_ms": None}
    return replace(state, osds=tuple(replace(each, **down) if each.id in osd_ids else each for each in state.osds))


def degraded() -> CephState:
    """osd.2 on node3 is down."""
    summary = "Degraded data redundancy: 121600/1459200 objects degraded (8.333%), 64 pgs degraded"
    placement = (((0, 1), "active+undersized+degraded"), ((3, 4, 5), "active+clean"))
    return replace(
        with_osds_down(healthy(), 2),
        health=HealthStatus.WARNING,
        checks=(
            HealthCheck("OSD_DOWN", HealthStatus.WARNING, "1 osds down", ("osd.2 (root=default,host=node3) is down",)),
            HealthCheck("PG_DEGRADED", HealthStatus.WARNING, summary),
        ),
        placement_groups=tuple(groups(pool_id, *entry) for pool_id in (1, 2) for entry in placement),
        recovery=Recovery(121_600, peak_objects=243_200, objects_per_second=90, bytes_per_second=377_000_000),
    )


def without_manager() -> CephState:
    return replace(healthy(), daemons=(), placement_groups=(), statistics_error="No manager is active.")


def with_rule(*hosts: frozenset[int]) -> CephState:
    """The pool vms uses a rule that finds these OSDs on each host."""
    vms, backups = healthy().pools
    rule = CrushRule("fast", "default~nvme", "host", domains=hosts)
    return replace(healthy(), pools=(replace(vms, crush_rule=rule.name), backups), crush_rules=(rule,))


def with_copies_on_one_host(failure_domain: str = "") -> CephState:
    """The pool vms has both copies of its objects on node3."""
    state = healthy()
    pool = replace(state.pools[0], size=2, min_size=1)
    return replace(
        state,
        osds=(*state.osds, replace(state.osds[2], id=9)),
        pools=(pool,),
        crush_rules=(CrushRule(pool.crush_rule, "default", failure_domain, (frozenset({2}), frozenset({9}))),),
        placement_groups=(groups(pool.id, (2, 9)),),
    )


TROUBLES = {
    "a CRUSH rule places all copies on one host": with_copies_on_one_host(),
    "a CRUSH rule finds no OSD": with_rule(),
    "a key lacks capabilities": replace(
        healthy(), keys_without_pools=(KeyWithoutPools("client.vm", is_for_storage=True),)
    ),
    "an address is blocklisted": replace(healthy(), blocklisted_addresses=("10.0.0.9",)),
    "an OSD is down": degraded(),
    "two OSDs are down": with_osds_down(degraded(), 1),
    "a failed OSD is out": replace(
        healthy(), osds=(*healthy().osds, Osd(6, is_up=False, is_in=False, flags=frozenset({"autoout"})))
    ),
    "Ceph has no manager": without_manager(),
    "rbd hangs": replace(healthy(), image_errors={"vms": "rbd on node1 did not respond within 15 s."}),
    "an image is unreadable": replace(healthy(), images=(RbdImage("vms", "web", error="rbd: error opening web"),)),
}
