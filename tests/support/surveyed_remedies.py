"""Planners of the remedies that survey the nodes first.

Each survey takes what it can from the state that raised the problem, and finds the nodes sound otherwise.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.add_service.model import ServiceFacts
from nasclustergui.cluster.add_service.plans import plan_add_service
from nasclustergui.cluster.credentials.model import ReplacementRecord, ReplacementSpec
from nasclustergui.cluster.credentials.plans import plan_replace_credentials
from nasclustergui.cluster.discovery.findings import undismissed_gaps
from nasclustergui.cluster.discovery.plans import plan_dismiss_warnings
from nasclustergui.cluster.gluster_tls.plans import plan_enable_tls
from nasclustergui.cluster.gluster_tls.read import GlusterTlsFacts
from nasclustergui.cluster.membership.join.plans import plan_heartbeat, plan_join
from nasclustergui.cluster.membership.leave.bricks import suggest_destinations
from nasclustergui.cluster.membership.leave.plans import plan_remove_node
from nasclustergui.cluster.power.model import NodePower, PowerFacts, ShutdownFacts
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.cluster.rebuild.plans import plan_rebuild
from nasclustergui.cluster.storage.replace_disk.plans import plan_replace_data_disk
from nasclustergui.cluster.update.plans import UpdateFacts, plan_update_cluster
from nasclustergui.core.plan import Plan
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildTarget
from nasclustergui.subsystems.ceph.desired import node_needs
from nasclustergui.subsystems.ceph.manager_modules.plans import plan_repair_manager_modules
from nasclustergui.subsystems.ceph.safeguards.plans import plan_ceph_access
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts, cluster_filter, guarded_hosts
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.consul.recovery.model import QuorumSurvey
from nasclustergui.subsystems.consul.recovery.plans import plan_rebuild_quorum
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.drbd.disks.plans import plan_replace_disk
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.disk_replacement.plans import plan_replace, plan_reset
from nasclustergui.subsystems.gluster.guard.plans import plan_install_guard
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis
from nasclustergui.subsystems.gluster.peers.plans import plan_repair_peer
from nasclustergui.subsystems.gluster.replicas.plans import plan_start_comparisons
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind
from nasclustergui.subsystems.gluster.split_brain.plans import plan_resolve
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy, decide
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.tls.read import TlsSurvey
from nasclustergui.subsystems.k3s.hosts.model import HostSurvey
from nasclustergui.subsystems.k3s.hosts.plans import plan_renew_certificates
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.monitoring.alerts.delivery import needs_message_update
from nasclustergui.subsystems.monitoring.alerts.receivers import sync_receivers_steps
from nasclustergui.subsystems.monitoring.desired import _smartd_needs, firewall_needs
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.failover.desired import failover_needs
from nasclustergui.subsystems.share.samba.bin_guard import bin_guard_needs
from nasclustergui.subsystems.share.setup.model import SambaFacts
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.plans import add_service, consul, drbd, gluster, gluster_tls, k3s, smb_setup
from tests.recorded import joining, power_states
from tests.recorded.pools import spec_brick
from tests.support import data_disk_states, disk_states
from tests.support.credential_facts import OWN_KEY, credential_facts
from tests.support.firewalls import closed_firewalls
from tests.support.node_removal_states import leaving
from tests.support.rebuild_facts import rebuild_facts

CLUSTER = "office"
SPARE_BRICK = "/bricks/d1/spare"


def _enable_tls(state: ClusterState, _subject: str) -> Plan:
    nodes = dict.fromkeys(power_states.NAMES, gluster_tls.SECURE) | dict(state.state_of(GLUSTER).tls_nodes)
    cluster = ShutdownFacts(power_states.power_facts(power_states.RUNNING), state)
    return plan_enable_tls(GlusterTlsFacts(cluster, TlsSurvey(nodes, has_authority=True)))


def _finish_replacing_credentials(_state: ClusterState, _subject: str) -> Plan:
    record = ReplacementRecord("20260312-031200", revoked=(OWN_KEY.fingerprint,))
    return plan_replace_credentials(replace(credential_facts(), record=record), ReplacementSpec())


def _recover_consul(state: ClusterState, _subject: str) -> Plan:
    voters = dict(enumerate(state.state_of(CONSUL).voters, start=1))
    peers = tuple(f"10.0.0.{n}:8300" for n in voters)
    hosts = tuple(consul.running_server(n, peers) for n, voter in voters.items() if voter.is_healthy_voter)
    errors = {f"node{n}": "timeout" for n, voter in voters.items() if not voter.is_healthy_voter}
    return plan_rebuild_quorum(QuorumSurvey(hosts=hosts, errors=errors), CLUSTER)


def _dismiss_gaps(state: ClusterState, _subject: str) -> Plan:
    return plan_dismiss_warnings(state, [gap.key for gap in undismissed_gaps(state)], reason="A test", user="anna")


def _replace_drbd_disk(state: ClusterState, path: str) -> Plan:
    resource, node = path.split("/")
    return plan_replace_disk(state.state_of(DRBD), drbd.survey(node), resource, "vdc", CLUSTER)


def _replace_data_disk(state: ClusterState, _subject: str) -> Plan:
    new = data_disk_states.NEW
    return plan_replace_data_disk(data_disk_states.facts_of(state, new), new.serial, CLUSTER)


def _reset_brick(state: ClusterState, name: str) -> Plan:
    pool = state.state_of(GLUSTER)
    volume = pool.volume(name)
    brick = min(volume.bricks, key=lambda brick: bool(brick.online))
    new_disk = replace(disk_states.GONE, node=brick.node, path=brick.path)
    return plan_reset(disk_states.diagnosis_of(new_disk, volume, pool), pool, CLUSTER)


def _replace_brick(state: ClusterState, name: str) -> Plan:
    pool = state.state_of(GLUSTER)
    volume = pool.volume(name)
    brick = volume.bricks[-1]
    old_disk = replace(disk_states.HEALTHY, node=brick.node, path=brick.path, volume_id=volume.uuid)
    new_disk = replace(disk_states.GONE, node="node4", path=SPARE_BRICK)
    diagnosis = disk_states.diagnosis_of(old_disk, volume, pool)
    return plan_replace(diagnosis, spec_brick(4, SPARE_BRICK), new_disk, pool, CLUSTER)


def _repair_peer(state: ClusterState, node: str) -> Plan:
    pool = state.state_of(GLUSTER)
    agreeing = tuple(peer.node for peer in pool.peers if peer.state is PeerState.CONNECTED)
    rejected = tuple(peer.node for peer in pool.peers if peer.state is PeerState.REJECTED)
    diagnosis = PeerDiagnosis(agreeing, has_majority=2 * len(agreeing) > len(pool.peers), rejected_nodes=rejected)
    return plan_repair_peer(node, diagnosis, pool, CLUSTER)


def _resolve_split_brain(state: ClusterState, name: str) -> Plan:
    pool = state.state_of(GLUSTER)
    volume = pool.volume(name)
    copies = tuple(
        BrickCopy(brick.name, brick.node, gfid=gluster.GFID, type=FileType.FILE, path="/file", size=size)
        for size, brick in enumerate(volume.bricks[: volume.set_size], start=1)
    )
    entry = SplitBrainEntry(f"gfid:{gluster.GFID}", "/file", 1, SplitBrainKind.DATA, copies)
    return plan_resolve(volume, [decide(entry, ResolutionPolicy.BIGGER_FILE)], pool, CLUSTER)


def _renew_k3s_certificates(state: ClusterState, _subject: str) -> Plan:
    certificates = state.state_of(K3S).certificates
    hosts = tuple(replace(k3s.server_host(each.profile_node), cert_expires_at=each.expires_at) for each in certificates)
    return plan_renew_certificates(HostSurvey(hosts), CLUSTER)


def _inspect(state: ClusterState, node: str) -> joining.JoinFacts:
    others = tuple(name for name in joining.NODES if name != node)
    return joining.inspection(
        node=state.profile.node(node),
        machine=joining.machine(node),
        other_nodes=others,
        other_machines={name: joining.machine(name) for name in others},
        gluster=state.state_of(GLUSTER),
        etcd=state.state_of(ETCD),
    )


def _join(state: ClusterState, node: str) -> Plan:
    return plan_join(joining.verdict(_inspect(state, node)), joining.LOGIN, CLUSTER, timestamp="20260312-031200")


def _remove_node(state: ClusterState, node: str) -> Plan:
    facts = leaving(node=node, etcd=state.state_of(ETCD), pool=state.state_of(GLUSTER))
    return plan_remove_node(facts, suggest_destinations(facts), state.profile)


def _resume_replacement(state: ClusterState, path: str) -> Plan:
    former, machine = path.split("/")
    nodes = {node.name: NodeIdentity(node.name, (node.host,)) for node in state.profile.nodes}
    survivors = tuple(node for name, node in nodes.items() if name not in (former, machine))
    target = RebuildTarget(nodes[former], nodes[machine], survivors=survivors, is_resumed=True)
    return plan_rebuild(replace(rebuild_facts(target), profile=state.profile))


def _start_cluster(state: ClusterState, _subject: str) -> Plan:
    nodes = dict.fromkeys(power_states.NAMES, NodePower())
    for name, scan in state.discovery.scans.items():
        node = power_states.STOPPED if scan.awaits_start else NodePower()
        nodes[name] = replace(node, has_missing_mounts=bool(scan.missing_mounts))
    return plan_cluster_start(PowerFacts(state.profile, nodes, missing={}))


def _install_service(state: ClusterState, path: str) -> Plan:
    service, name = path.split("/")
    node = replace(add_service.FRESH_NODES[0], name=name)
    return plan_add_service(ServiceFacts(state.profile, service, (name,), (node,)))


def _set_up_smb(state: ClusterState, _subject: str) -> Plan:
    servers = state.state_of(SHARE)
    facts = smb_setup.FRESH
    for name in (node.name for node in servers.nodes if node.smbd_running):
        shares = tuple(share.name for share in servers.shares if name in share.nodes)
        samba = SambaFacts(is_configured=True, shares=shares)
        facts = smb_setup.changed(facts, name, samba=samba, active_units=("smbd",))
    return plan_set_up_smb(facts, smb_setup.SPEC)


def _update_cluster(state: ClusterState, _subject: str) -> Plan:
    corrections = []
    if ceph := state.state_of(CEPH):
        corrections.append(partial(plan_repair_manager_modules, ceph))
        if guarded_hosts(ceph.hosts) and cluster_filter(ceph) is None:
            corrections.append(partial(plan_ceph_access, CephAccessFacts(ceph)))
    if pool := state.state_of(GLUSTER):
        corrections.append(partial(plan_install_guard, pool))
        corrections += (partial(plan_start_comparisons, volume, pool) for volume in pool.volumes)
    monitoring = state.state_of(MONITORING)
    needs = (*_smartd_needs(monitoring), *firewall_needs(monitoring, closed_firewalls())) if monitoring else ()
    needs += tuple(node_needs(ceph)) if ceph else ()
    if shares := state.state_of(SHARE):
        needs += (*failover_needs(shares), *bin_guard_needs(shares))
    for node in monitoring.nodes if monitoring else ():
        if needs_message_update(monitoring, node):
            steps = tuple(sync_receivers_steps(monitoring, node, monitoring.receivers))
            needs += (
                NodeNeed(f"monitoring/receivers/{node.node}", "Receivers", node.node, NeedCause.RECEIVERS, steps),
            )
    return plan_update_cluster(UpdateFacts(tuple(corrections), tuple(needs)), CLUSTER)


SURVEYED_PLANNERS: dict[str, Callable[[ClusterState, str], Plan]] = {
    "cluster.gluster_tls": _enable_tls,
    "cluster.replace_credentials": _finish_replacing_credentials,
    "cluster.update": _update_cluster,
    "consul.recover": _recover_consul,
    "discovery.review": _dismiss_gaps,
    "drbd.replace-disk": _replace_drbd_disk,
    "gluster.failed-disk": _reset_brick,
    "gluster.peers": _repair_peer,
    "gluster.replace-brick": _replace_brick,
    "gluster.split-brain": _resolve_split_brain,
    "k3s.certificates": _renew_k3s_certificates,
    "node.heartbeat": lambda state, node: plan_heartbeat(_inspect(state, node), joining.LOGIN, CLUSTER),
    "node.join": _join,
    "node.remove": _remove_node,
    "node.replace": _resume_replacement,
    "power.start": _start_cluster,
    "service.install": _install_service,
    "share.setup": _set_up_smb,
    "storage.replace-disk": _replace_data_disk,
}
