"""How it is shown, for each button of a problem, that its planner accepts the state that raised the problem.

A button that is not listed here must open a finished plan in the window; tests/gui/test_problem_buttons.py checks that.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from nasclustergui.cluster.file_server.restore.failover import snapshot_points
from nasclustergui.cluster.file_server.restore.read import require_share_location
from nasclustergui.cluster.file_server.restore.rollback.model import RollbackSpec, last_good_point
from nasclustergui.cluster.file_server.restore.rollback.plans import plan_rollback
from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceRecord, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_maintenance, plan_resume_maintenance
from nasclustergui.cluster.membership.leave.model import DrainFacts
from nasclustergui.cluster.membership.leave.plans import plan_drain, plan_undrain
from nasclustergui.cluster.membership.lifecycle_steps import merge_drain_renewal_steps
from nasclustergui.cluster.s3_setup.plans import plan_set_up_s3
from nasclustergui.core.command import Secret
from nasclustergui.core.events import Action
from nasclustergui.core.plan import Plan
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.nodes.drain import DrainKeyState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.plans.jobs import plan_create_job
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites
from nasclustergui.subsystems.balancer.following.plans import plan_follow_service
from nasclustergui.subsystems.docker.plans.access import plan_unlock
from nasclustergui.subsystems.drbd.roles.plans import plan_promote
from nasclustergui.subsystems.drbd.split_brain.plans import plan_resolve_split_brain
from nasclustergui.subsystems.drbd.sync.plans import plan_repair
from nasclustergui.subsystems.gluster.volumes.plans.lifecycle import plan_rebalance
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.domain.volume_names import plan_register_volume_name
from nasclustergui.subsystems.share.model.alarms import open_alarm
from nasclustergui.subsystems.share.move.plans import plan_move_share
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server
from nasclustergui.subsystems.share.smb.plans import plan_edit_share
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share
from nasclustergui.subsystems.share.users.plans import plan_add_user
from tests.plans.docker import UNLOCK_KEY
from tests.plans.failover_volumes import LOGIN
from tests.support import add_space, home_folder_states, nfs, rollback_scenes, share_moves
from tests.support.backup_jobs import FAILOVER_JOB, credentials
from tests.support.s3_setup_states import SPEC, finished_facts
from tests.support.share_speed import volume_options
from tests.support.surveyed_remedies import CLUSTER, SURVEYED_PLANNERS


def _of(state: ClusterState, subsystem: str) -> Any:
    return state.states_by_subsystem[subsystem]


def _drain_facts(state: ClusterState, node: str) -> DrainFacts:
    etcd = _of(state, "etcd")
    renewal = merge_drain_renewal_steps(state.subsystem_states, node)
    return DrainFacts(node, etcd, DrainKeyState(etcd.drains[node], 1), lifecycle_steps=renewal)


def _reboot(state: ClusterState, node: str) -> Plan:
    return plan_maintenance(MaintenanceFacts(state, {node: "boot"}), (node,), MaintenanceWork(reboot=True))


def _resume_maintenance(state: ClusterState, node: str) -> Plan:
    record = MaintenanceRecord(MaintenanceWork(reboot=True), at=1.0, boot_id="boot")
    return plan_resume_maintenance(MaintenanceFacts(state, {node: "boot"}, records={node: record}))


def _apply_user_limit(state: ClusterState, name: str) -> Plan:
    changes = {"user_limit": home_folder_states.LIMIT}
    return plan_edit_share(_of(state, "share"), name, changes, CLUSTER, home_folder_states.QUOTAS)


def _set_up_s3(state: ClusterState, _subject: str) -> Plan:
    ceph = _of(state, "ceph")
    facts = replace(finished_facts(), ceph=ceph)
    running = {daemon.node for daemon in ceph.daemons if daemon.name.startswith("nascluster.")}
    nodes = {
        name: node if name in running else replace(node, is_active=False, serves_certificate=False)
        for name, node in facts.gateway_nodes.items()
    }
    return plan_set_up_s3(replace(facts, gateway_nodes=nodes), SPEC)


def _follow_service(state: ClusterState, name: str) -> Plan:
    return plan_follow_service(
        _of(state, "balancer"),
        FollowerPrerequisites(),
        balancer=name,
        service=name,
        store=_of(state, "balancer").cluster_store or StoreKind.ETCD,
        cluster=CLUSTER,
    )


def _rebalance(state: ClusterState, name: str) -> Plan:
    pool = _of(state, "gluster")
    return plan_rebalance(pool.volume(name), pool, CLUSTER)


def _repair_announcements(state: ClusterState, _subject: str) -> Plan:
    return plan_change_smb_server(_of(state, "share"), AnnouncerFacts(("node1", "node3")), CLUSTER, announce=True)


def _add_space(state: ClusterState, name: str) -> Plan:
    pool = state.states_by_subsystem.get("gluster")
    if full := pool and pool.volume(name):
        gluster = add_space.gluster_volume(volume=full, state=pool)
        return gluster.plan(gluster.candidates()[: full.set_size])
    failover = add_space.failover_volume(shares=_of(state, "share"))
    return failover.plan(failover.candidates())


def _move_share(state: ClusterState, name: str) -> Plan:
    return plan_move_share(_of(state, "share"), share_moves.FACTS, name, "fast", CLUSTER)


def _roll_back(state: ClusterState, name: str) -> Plan:
    shares = _of(state, "share")
    location = require_share_location(shares, name)
    point = last_good_point(snapshot_points(shares, location), open_alarm(shares.require_share(name)))
    return plan_rollback(shares, RollbackSpec(location, point), point, rollback_scenes.DAMAGE, CLUSTER)


def _tune(state: ClusterState, name: str) -> Plan:
    spec = TuningSpec(name, next(iter(WorkloadProfile)), benchmark=None)
    return plan_tune_share(_of(state, "share"), spec, volume_options(), state.profile)


# These need a choice or a further reading. Each takes the problem's state and the action's subject.
PLANNERS: dict[str, Callable[[ClusterState, str], Plan]] = {
    "backup.create": lambda state, _subject: plan_create_job(
        _of(state, "backup"), FAILOVER_JOB, credentials(), CLUSTER
    ),
    "balancer.follow": _follow_service,
    "docker.unlock": lambda state, node: plan_unlock(_of(state, "docker"), node.split(), UNLOCK_KEY, CLUSTER),
    "drbd.promote": lambda state, path: plan_promote(_of(state, "drbd"), *path.split("/"), CLUSTER, force=True),
    "drbd.repair": lambda state, name: plan_repair(_of(state, "drbd"), name, "node1", CLUSTER),
    "drbd.resolve": lambda state, name: plan_resolve_split_brain(_of(state, "drbd"), name, "node1", CLUSTER),
    "gluster.rebalancing": _rebalance,
    "node.drain": lambda state, node: plan_drain(_drain_facts(state, node), "", "anna", CLUSTER),
    "node.reboot": _reboot,
    "node.resume_maintenance": _resume_maintenance,
    "node.undrain": lambda state, node: plan_undrain(_drain_facts(state, node), CLUSTER),
    "restore.rollback": _roll_back,
    "s3.setup": _set_up_s3,
    "share.failover.register": lambda state, name: plan_register_volume_name(_of(state, "share"), name, LOGIN, CLUSTER),
    "share.nfs.setup": lambda state, _subject: plan_setup_nfs(_of(state, "share"), nfs.setup_facts(), CLUSTER),
    "share.smb.edit": _apply_user_limit,
    "share.smb.move": _move_share,
    "share.smb.server": _repair_announcements,
    "share.smb.tune": _tune,
    "share.users.create": lambda state, _subject: plan_add_user(_of(state, "share"), "anna", Secret("x"), CLUSTER),
    "storage.add-space": _add_space,
    **SURVEYED_PLANNERS,
}
# All of its steps come from a survey of the nodes, so a module of tests/lab runs it against real ones.
LAB_TESTS = {"node.rebuild": "rebuild"}
# These open a view, an editor or a login.
WITHOUT_PLAN = frozenset({
    "balancer.certificates", "balancer.edit-config", "balancer.versions", "config.access", "consul.login", "nodes.add",
    "nodes.connect", "power.ups", "restore.files", "share.smb.import-files", "share.users.domain-status",
})  # fmt: skip


def is_remedy(action: Action) -> bool:
    return action.label.endswith("…") and action.id not in WITHOUT_PLAN


def must_open_plan(action: Action) -> bool:
    return is_remedy(action) and action.id not in (*PLANNERS, *LAB_TESTS)
