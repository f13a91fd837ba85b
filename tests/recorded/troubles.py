"""Cluster states with one fault each, which together trigger every problem that the application can report."""

import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from nasclustergui.core.errors import ServiceDown, StoreError
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.nodes.model import DrainMarker, Registration
from nasclustergui.machines.details.model import (
    BlockDevice,
    ClockOffset,
    MachineDetails,
    MachineFacts,
    MountedFileSystem,
    RaidArray,
)
from nasclustergui.machines.details.smart import SmartData, SmartUnavailableReason
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.sudo_refusals import SudoRefusal
from nasclustergui.session.probes.large_packets import LossyPath, lossy_paths_problem
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.docker.endpoints import ipvs_problem
from nasclustergui.subsystems.etcd.model import Member, MemberAlarm
from nasclustergui.subsystems.gluster.model import BlockedPort, PeerState, TaskKind, TaskState, Volume, VolumeType
from nasclustergui.subsystems.scaling.model import PeakUsage, ScalingEngineStatus, ScalingState
from nasclustergui.subsystems.share.domain.diagnosis import domain_problems
from tests.plans import domain
from tests.recorded import (
    balancer_troubles,
    ceph_diagnoses,
    ceph_states,
    ceph_troubles,
    credential_states,
    discovery_problems,
    docker_troubles,
    drbd_9,
    drbd_states,
    gluster_troubles,
    power_states,
)
from tests.recorded.pools import GIB, peer, state, task, volume, with_bricks
from tests.recorded.states import having
from tests.support import (
    backup_jobs,
    balancer_scenes,
    cluster_scenes,
    consul_states,
    data_disk_states,
    failover_nfs,
    failover_states,
    home_folder_states,
    k3s,
    monitoring_states,
    nfs,
    probe_states,
    scaling_states,
    share_moves,
    shares,
    subvolume_states,
)

DOWN = {"online": False}
TWO_SETS = volume(VolumeType.REPLICATE, (1, 2, 3, 2, 3, 4), size=3)


def troubles() -> Iterator[tuple[str, ClusterState]]:
    """Yield a description of each fault with its cluster state."""
    yield "a probe fails", probe_states.office()
    yield "a node's probes are overdue", probe_states.overdue_cluster()
    yield from _nodes()
    yield from _machines()
    yield from _bricks()
    yield from _volumes()
    yield from _peers()
    yield from _etcd()
    yield from nfs.troubles()
    yield from failover_nfs.troubles()
    lossy_path = lossy_paths_problem([LossyPath("node1", "node2", "1500")])
    yield "large packets are lost", probe_states.probed_cluster(causes=(lossy_path,))
    yield from ceph_diagnoses.troubles()
    yield from data_disk_states.troubles()
    yield from drbd_states.troubles()
    yield from credential_states.troubles()
    yield from power_states.troubles()
    yield from drbd_9.troubles()
    yield from discovery_problems.troubles()
    with_consul = replace(cluster_scenes.healthy(), profile=consul_states.PROFILE)
    for description, datacenter in consul_states.TROUBLES.items():
        yield description, having(with_consul, consul=datacenter)
    for description, balancers in balancer_troubles.TROUBLES.items():
        yield description, having(cluster_scenes.healthy(), balancer=balancers)
    with_ceph = replace(
        cluster_scenes.healthy(), profile=replace(cluster_scenes.PROFILE, ceph=ceph_states.CEPH_PROFILE)
    )
    for description, ceph in (*ceph_states.TROUBLES.items(), *ceph_troubles.of_features()):
        yield description, having(with_ceph, ceph=ceph)
    for description, pool in gluster_troubles.TROUBLES.items():
        yield description, having(cluster_scenes.healthy(), gluster=pool)
    for description, swarm in docker_troubles.TROUBLES.items():
        yield description, having(cluster_scenes.healthy(), docker=swarm)
    no_ipvs = probe_states.probed_cluster(causes=(ipvs_problem(["node1"], ["web:8080"]),))
    yield "the routing mesh has no IPVS", no_ipvs
    with_shares = replace(cluster_scenes.healthy(), profile=shares.PROFILE)
    for description, samba in (
        *shares.TROUBLES.items(),
        *failover_states.TROUBLES.items(),
        *subvolume_states.TROUBLES.items(),
        *home_folder_states.TROUBLES.items(),
    ):
        yield description, having(with_shares, share=samba)
    for description, samba in share_moves.TROUBLES.items():
        yield description, having(with_shares, share=samba)
    yield "a domain join was interrupted", having(with_shares, share=domain.HALF_JOINED)
    causes = tuple(domain_problems({"node1": replace(domain.LOOKUP, controllers=())}))
    without_controller = replace(with_shares, probes=probe_states.probes_state(causes=causes))
    yield "DNS knows no domain controller", having(without_controller, share=domain.JOINED)
    with_k3s = replace(cluster_scenes.healthy(), profile=k3s.PROFILE)
    for description, kubernetes in k3s.TROUBLES.items():
        yield description, having(with_k3s, k3s=kubernetes)
    yield "a pod takes a port from HAProxy", having(with_k3s, k3s=k3s.HOST_PORT_8080, balancer=balancer_scenes.busy())
    for description, watched in monitoring_states.PROBLEM_STATES.items():
        yield description, having(cluster_scenes.healthy(), monitoring=watched)
    for description, scaling in _scaling().items():
        yield description, having(cluster_scenes.healthy(), scaling=scaling)
    for description, jobs in backup_jobs.TROUBLES.items():
        yield description, having(cluster_scenes.healthy(), backup=jobs)
    yield "a node could go", spare()
    healthy = cluster_scenes.healthy()
    yield (
        "gluster status is unavailable",
        replace(healthy, read_errors={"gluster": ServiceDown("glusterd runs nowhere")}),
    )
    yield "etcd status is unavailable", replace(healthy, read_errors={"etcd": StoreError("no endpoint answers")})


def _scaling() -> dict[str, ScalingState]:
    now = scaling_states.active_scaling()
    idle = tuple(each._replace(running=False, is_leader=False) for each in now.engines)
    return {
        "nobody can go by a policy": now,
        "no engine leads": replace(now, engines=tuple(each._replace(is_leader=False) for each in now.engines)),
        "no engine running": replace(now, engines=idle),
        "scaling engines use the former store": replace(now, store=StoreKind.CONSUL),
        "scaling status is unavailable": replace(now, store_error="No endpoint answers.", invalid_keys=("policies/a",)),
        "a node of the Swarm has no engine": replace(
            now, engines=(*now.engines, ScalingEngineStatus("node4", in_swarm=True))
        ),
        "a node left the Swarm": replace(
            now, engines=(now.engines[0]._replace(in_swarm=False, has_docker_without_swarm=True),)
        ),
        "all nodes are busy": replace(now, at_capacity_since=now.read_at - 7200),
        **scaling_states.engine_problem_states(),
    }


def spare() -> ClusterState:
    """Return a cluster in which the other nodes could take over everything from the fourth."""
    week = PeakUsage(168, 8, 1.5, 32 * GIB, 6 * GIB)
    engines = tuple(
        ScalingEngineStatus(f"node{n}", 2, True, True, n == 1, is_swarm_manager=n < 4, in_swarm=True, peak_usage=week)
        for n in range(1, 5)
    )
    return having(_pool(), docker=docker_troubles.healthy(), scaling=ScalingState(engines, read_at=time.time()))


def _pool(*volumes: Volume, **more: Any) -> ClusterState:
    return having(cluster_scenes.healthy(), gluster=state(*volumes, **more))


def _nodes() -> Iterator[tuple[str, ClusterState]]:
    healthy = cluster_scenes.healthy()
    first = healthy.nodes.nodes[0]

    def node(**more: Any) -> ClusterState:
        nodes = (replace(first, **more), *healthy.nodes.nodes[1:])
        return replace(healthy, nodes=replace(healthy.nodes, nodes=nodes))

    yield "a node is silent", node(connection_state=LinkState.LOST, error="connection timeout")
    silent = tuple(replace(each, connection_state=LinkState.LOST, error="no route") for each in healthy.nodes.nodes)
    yield "all nodes are silent", replace(healthy, nodes=replace(healthy.nodes, nodes=silent))
    yield "a node refuses us", node(connection_state=LinkState.LOGIN_REFUSED, error="wrong password")
    yield "sudo refuses us", node(sudo_refusal=SudoRefusal("sudo requires a terminal"))
    full = FileSystem("/dev/sda1", "ext4", "/", 100, 4)
    yield (
        "a disk is full",
        node(
            last_sample=NodeMetricsSample(
                at=1.0,
                uptime=1.0,
                load=1.0,
                cpu_percent=5.0,
                memory_total=100,
                memory_available=50,
                read_rate=0,
                write_rate=0,
                receive_rate=0,
                send_rate=0,
                filesystems=(full,),
            )
        ),
    )
    yield (
        "memory is short",
        node(
            last_sample=NodeMetricsSample(
                at=1.0,
                uptime=1.0,
                load=1.0,
                cpu_percent=5.0,
                memory_total=100,
                memory_available=3,
                read_rate=0,
                write_rate=0,
                receive_rate=0,
                send_rate=0,
                filesystems=(),
            )
        ),
    )


def _machines() -> Iterator[tuple[str, ClusterState]]:
    data = volume()

    def disk(mount: str, *volumes: Volume) -> ClusterState:
        mounted = (
            MountedFileSystem(
                source="/dev/sda1", type="xfs", mount=mount, size=100, used=10, free=90, inodes=None, inodes_used=None
            ),
        )
        facts = MachineFacts(devices=(BlockDevice("/dev/sda", mounts=(mount,)),), filesystems=mounted)
        failing = SmartData("/dev/sda", passed=False)
        return replace(_pool(*volumes), machine_details={"node1": MachineDetails(facts, 1.0, (failing,), 1.0)})

    yield "a disk without bricks fails", disk("/elsewhere", data)
    yield "a disk with a brick fails", disk("/bricks/d1", data)
    yield "a disk fails whose brick is down", disk("/bricks/d1", with_bricks(data, DOWN))
    yield "a disk with an only copy fails", disk("/bricks/d1", volume(VolumeType.DISTRIBUTE, (1, 2)))
    rebalancing = replace(TWO_SETS, tasks=(task(),))
    yield "a disk fails while files are moved", disk("/bricks/d1", rebalancing)
    dead = MountedFileSystem("/dev/sdb", "xfs", "/backup", 100, 10, 90, None, None, has_io_errors=True)
    yield (
        "a file system returns errors",
        replace(_pool(), machine_details={"node1": MachineDetails(MachineFacts(filesystems=(dead,)), 1.0)}),
    )
    missing = SmartData("/dev/sdb (Z1)", SmartUnavailableReason.MISSING, serial="Z1", passed=True)
    yield "a disk is missing", replace(_pool(), machine_details={"node1": MachineDetails(smart=(missing,))})
    array = RaidArray("md0", "raid1", "active", missing_members=1)
    yield (
        "an array lacks a disk",
        replace(_pool(), machine_details={"node1": MachineDetails(MachineFacts(raid_arrays=(array,)), 1.0)}),
    )
    for name, clocks in (("a node's", (0.0, 9.0, 0.0)), ("this computer's", (30.0, 30.1, 30.2))):
        read = {f"node{n}": MachineDetails(clock=ClockOffset(at, 0.02)) for n, at in enumerate(clocks, 1)}
        yield f"{name} clock is wrong", replace(_pool(), machine_details=read)


def _bricks() -> Iterator[tuple[str, ClusterState]]:
    away = (peer(1, PeerState.DISCONNECTED), peer(2), peer(3), peer(4))
    yield "a brick is down", _pool(with_bricks(volume(), DOWN))
    yield "a brick is down with its node", _pool(with_bricks(volume(), DOWN), peers=away)
    yield "two bricks are down", _pool(with_bricks(volume(), DOWN, DOWN))
    yield "every set is lost", _pool(with_bricks(volume(VolumeType.DISTRIBUTE, (1, 2)), DOWN, DOWN))
    guarded = volume(VolumeType.DISTRIBUTE, (1, 2), options={"cluster.server-quorum-type": "server"})
    few = (peer(1), peer(2), *(peer(n, PeerState.DISCONNECTED) for n in (3, 4)))
    yield "server quorum is lost", _pool(with_bricks(guarded, DOWN, DOWN), peers=few)
    yield "nobody tells of a brick", _pool(with_bricks(volume(), {"online": None}))


def _volumes() -> Iterator[tuple[str, ClusterState]]:
    waits = {"heal_pending": 15}
    yield "files wait for a heal", _pool(with_bricks(volume(), waits, waits))
    yield "the heal backlog is not known", _pool(volume(), heal_errors={"data": "connection timeout"})
    yield "files are in split-brain", _pool(with_bricks(volume(), {"split_brain_count": 2}))
    full = with_bricks(TWO_SETS, {"free": 0})
    on_snapshot = with_bricks(volume(), {"device": f"/dev/mapper/group-{'a0' * 16}_0"})
    yield "a snapshot is mounted as a brick", _pool(replace(on_snapshot, snapshot_count=1))
    yield "a volume is full", _pool(full)
    yield "a volume is full while files are moved", _pool(replace(full, tasks=(task(),)))
    roomy = with_bricks(TWO_SETS, *({"free": 90 * GIB},) * 3)
    going = tuple(brick.name for brick in roomy.bricks[3:])
    for kind in TaskKind:
        for status in TaskState:
            yield f"{kind}: {status}", _pool(replace(roomy, tasks=(task(kind, status, bricks=going),)))
    left = task(TaskKind.REMOVE_BRICK, TaskState.COMPLETED, failures=3, bricks=going)
    yield "a removal left files behind", _pool(replace(roomy, tasks=(left,)))
    yield "brick states cannot be read", _pool(volume(), status_error="connection timeout", blocking_nodes=("node3",))
    yield (
        "a glusterd hangs",
        _pool(volume(), status_error="glusterd hung", blocking_nodes=("node3",), hung_nodes=("node3",)),
    )


def _peers() -> Iterator[tuple[str, ClusterState]]:
    for status in PeerState:
        yield f"a peer is {status}", _pool(volume(), peers=(peer(1), peer(2), peer(3), peer(4, status)))
    versions = {"node1": "10.3", "node2": "10.3", "node3": "9.6"}
    yield "servers run different versions", _pool(volume(), versions=versions)
    yield "two peers have lost each other", _pool(volume(), lost_peer_connections=(("node2", "node3"),))
    yield "the gluster command fails", _pool(volume(), cli_errors={"node2": "node2: glusterd is not running"})
    without_daemon = replace(volume(), shd_online={"node2": False})
    yield "a self-heal daemon has stopped", _pool(without_daemon, stopped_heal_daemons=("node2",))
    blocked = BlockedPort("node2", "node2", 49152, tested_from="node1")
    yield "a brick port is blocked", _pool(volume(), blocked_ports=(blocked,))


def _etcd() -> Iterator[tuple[str, ClusterState]]:
    healthy = cluster_scenes.healthy()
    known = cluster_scenes.etcd()
    first, *others = known.members

    def etcd(**more: Any) -> ClusterState:
        return having(healthy, etcd=replace(known, **more))

    def members(*found: Member) -> ClusterState:
        return etcd(members=found)

    yield (
        "a member is silent",
        members(first, *others[:-1], replace(others[-1], healthy=False, error="connection timeout")),
    )
    yield "no leader", members(*(replace(m, is_leader=False) for m in known.members))
    yield "no member answers", members(*(replace(m, is_leader=False, healthy=False) for m in known.members))
    learner = Member(9, "node4", "node4", healthy=False, is_learner=True, error="it never started")
    yield "a learner is silent", members(*known.members, learner)
    yield "versions differ", members(replace(first, version="3.5.1"), *others)
    for kind in ("NOSPACE", "CORRUPT", "WHATEVER"):
        yield f"alarm {kind}", etcd(alarms=(MemberAlarm(kind, "node1"),))
    yield "alarms are for root only", etcd(alarms_require_root=True)
    yield "followers are cut off", etcd(disconnected_followers=(("node2", "node3"),))
    yield "who belongs to etcd is for root only, and it has no leader", etcd(members=(), members_require_root=True)
    yield "a node sends no heartbeat", etcd(registrations=(Registration("node1"),), expected_nodes=("node1", "node2"))
    yield "heartbeats status is unavailable", etcd(registrations_error="not allowed")
    yield "a certificate ends", etcd(certificate_expiries=(("node1", known.read_at + 60),))
    drained = etcd(drains={"node2": DrainMarker("node2")})
    yield "a node is drained", drained
    yield "HAProxy has forgotten a drain", having(drained, balancer=balancer_scenes.busy())
    yield (
        "a maintenance was interrupted",
        etcd(
            stray_heartbeats=("node1",),
            pending_maintenance={"node2": DrainMarker("node2", "anna@desk", 1000.0, "Reboot node2")},
        ),
    )
