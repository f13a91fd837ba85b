"""Every feature takes part in every life event of a node, or refuses it before any change.

`lab/desired_state` judges the results on real services.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.addresses.validation import require_supported_services
from nasclustergui.cluster.membership.leave.plans import plan_remove_node
from nasclustergui.cluster.power.ups.desired import ups_leave_steps
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.plan import Plan
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.machines.programs.catalog import BOOT_GUARD, BRICK_GUARD, REPLICA_VERIFICATION
from nasclustergui.machines.programs.model import InstalledProgram, ProgramInventory
from nasclustergui.machines.ups import NutState
from nasclustergui.registry import subsystems
from nasclustergui.session.desired.scope import closing_scope, with_closing_notice
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps, Subsystem
from nasclustergui.subsystem.desired import NeedCause
from nasclustergui.subsystems.backup.lifecycle import leave_steps as backup_leave_steps
from nasclustergui.subsystems.backup.model import BackupNode
from nasclustergui.subsystems.backup.rebuild import _lacks_part_of, read_node_needs
from nasclustergui.subsystems.ceph.node_removal.model import CephRemovalFacts
from nasclustergui.subsystems.ceph.node_removal.plans import removal_steps as ceph_removal_steps
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.gluster.desired import program_needs, schedule_needs
from nasclustergui.subsystems.gluster.disk_replacement.plans import plan_reset
from nasclustergui.subsystems.gluster.snapshots.schedule import NodeSchedule, ScheduleStatus
from nasclustergui.subsystems.monitoring.alerts.spare_secrets import SecretCopies, spare_steps
from nasclustergui.subsystems.monitoring.model import MonitoringNode, Receivers
from nasclustergui.subsystems.monitoring.rebuild import rebuild_steps
from nasclustergui.subsystems.monitoring.scraping.probes import monitored_probes
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.file_import.lifecycle import leave_blockers as import_leave_blockers
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.plans import addresses, lifecycle, power, rebuild, share_import
from tests.recorded import ceph_states, drbd_states
from tests.support import backup_jobs, nfs, shares, storage_scenes
from tests.support.monitoring_states import healthy_monitoring
from tests.support.rebuild_targets import rebuild_target

HOOKS_BY_EVENT = {
    "join": ("lifecycle_steps", "read_lifecycle_steps"),
    "remove": ("lifecycle_steps", "read_lifecycle_steps"),
    "rebuild or replace": ("read_rebuild_steps",),
    "restore": ("backup_services",),
    "rename": ("read_rename_steps",),
    "change the address": ("read_address_steps",),
}
# The terminal leaves nothing on the nodes.
FEATURES = [subsystem for subsystem in subsystems() if subsystem.id != "terminal"]
PLANNED_BY_THE_EVENT_ITSELF = {("etcd", "join"), ("etcd", "remove")}

UPS_CLIENT = NutState(is_logged_in=True, managed_files=("nut.conf", "upsmon.conf"))
UPS_SERVER = replace(UPS_CLIENT, managed_files=(*UPS_CLIENT.managed_files, "ups.conf", "upsd.conf", "upsd.users"))
SOLE_JOB = replace(backup_jobs.JOB, nodes=backup_jobs.JOB.nodes[:1])
REFUSED_REMOVALS: dict[str, Callable[[], LifecycleSteps]] = {
    "UPS cable": lambda: ups_leave_steps({"node1": UPS_SERVER, "node2": UPS_CLIENT}, "node1"),
    "last node of a backup job": lambda: backup_leave_steps(backup_jobs.state(SOLE_JOB), "node1"),
    "unfinished import": lambda: LifecycleSteps(blockers=import_leave_blockers(share_import.facts_after().imports)),
    "Ceph": lambda: CEPH.lifecycle_steps(ceph_states.healthy(), "node1", LifecycleEvent.LEAVE),
    "no room in Ceph": lambda: ceph_removal_steps(CephRemovalFacts("node1", ceph_states.healthy())),
    "DRBD": lambda: DRBD.lifecycle_steps(drbd_states.with_new_volume(), "node1", LifecycleEvent.LEAVE),
}


def first_plan(area: Any, title: str) -> Plan:
    return next(plan for plan in area.examples() if plan.title.startswith(title))


@pytest.mark.parametrize("event", HOOKS_BY_EVENT)
@pytest.mark.parametrize("feature", FEATURES, ids=lambda feature: feature.id)
def test_feature_takes_part_or_refuses(feature: Subsystem[Any, Any], event: str) -> None:
    has_hook = any(hook in vars(type(feature)) for hook in HOOKS_BY_EVENT[event])
    if has_hook or event not in ("rename", "change the address"):
        assert has_hook or (feature.id, event) in PLANNED_BY_THE_EVENT_ITSELF
        return
    section = replace(getattr(addresses.PROFILE, feature.id), nodes=("node1",))
    with pytest.raises(InvalidInput, match="node1 takes part in") as refusal:
        require_supported_services(replace(addresses.PROFILE, **{feature.id: section}), addresses.REFERENCES[0])
    assert refusal.value.hint


@pytest.mark.parametrize("feature", REFUSED_REMOVALS)
def test_removal_is_refused_with_the_reason(feature: str) -> None:
    part = REFUSED_REMOVALS[feature]()
    facts = replace(lifecycle.leaving(), lifecycle_steps=part)
    with pytest.raises(InvalidInput) as refusal:
        plan_remove_node(facts, lifecycle.suggest_destinations(facts), lifecycle.PROFILE)
    assert part.blockers[0].title in str(refusal.value)


def test_geo_replication_refuses_a_removal_and_a_new_disk_before_any_change() -> None:
    facts = lifecycle.leaving()
    bricks = tuple(replace(each, diagnosis=replace(each.diagnosis, is_geo_replicating=True)) for each in facts.bricks)
    with pytest.raises(InvalidInput, match="while geo-replication runs"):
        plan_remove_node(replace(facts, bricks=bricks), lifecycle.suggest_destinations(facts), lifecycle.PROFILE)
    with pytest.raises(InvalidInput, match="while geo-replication runs"):
        plan_reset(bricks[0].diagnosis, facts.gluster, "lab")


@pytest.mark.parametrize(
    ("area", "title", "has_new_node"),
    [
        (lifecycle, "Join", True),
        (rebuild, "Rebuild", True),
        (rebuild, "Replace", True),
        (addresses, "Rename", False),
        (addresses, "Change the address of", False),
        (lifecycle, "Undo the join", False),
    ],
)
def test_event_announces_and_ends_with_the_desired_state(area: Any, title: str, has_new_node: bool) -> None:
    plan = first_plan(area, title)
    scope = closing_scope(plan)
    assert scope.causes >= {NeedCause.MEMBERS, NeedCause.ENDPOINTS, NeedCause.RECEIVERS}
    assert NeedCause.NEW_NODE not in scope.causes
    assert len(scope.new_nodes) == has_new_node
    assert with_closing_notice(plan, runs_probes=False).consequences[:-1] == plan.consequences


def test_shutdown_start_and_maintenance_leave_the_probes() -> None:
    assert [plan.title for plan in power.examples() if closing_scope(plan).causes] == []


def test_a_failover_keeps_the_probes_and_a_fault_does_not_shorten_them() -> None:
    moved = tuple(replace(address, node="node1") for address in shares.OFFICE.public_addresses)
    checksums = {
        monitored_probes(SHARE.lasting_endpoints(state, shares.PROFILE), shares.NODES).checksum
        for state in (shares.OFFICE, shares.with_ctdb(addresses=moved))
    }
    assert len(checksums) == 1
    for faulty in (shares.UNHEALTHY, shares.NODE_DOWN, shares.with_nodes(shares.OFFICE, "node3", mounts=())):
        assert SHARE.lasting_endpoints(faulty, shares.PROFILE) is None


@pytest.mark.parametrize("title", nfs.TROUBLES)
def test_a_fault_of_an_nfs_server_does_not_shorten_the_probes(title: str) -> None:
    def count_probes(state: Any) -> int | None:
        endpoints = SHARE.lasting_endpoints(state, shares.PROFILE)
        return None if endpoints is None else sum(len(endpoint.probes) for endpoint in endpoints)

    faulty = nfs.TROUBLES[title]
    complete = count_probes(nfs.SERVING if faulty.nfs.exports else nfs.NOT_SET_UP)

    assert complete
    assert count_probes(faulty) is None or count_probes(faulty) >= complete


def test_the_probes_are_still_known_if_the_volume_of_an_export_is_stopped() -> None:
    state = nfs.with_servers(nfs.SERVING, *shares.NODES, unavailable_export_ids=(1,))
    volumes = tuple(replace(volume, is_started=False) for volume in state.nodes[0].volumes)
    assert SHARE.lasting_endpoints(shares.with_nodes(state, *shares.NODES, volumes=volumes), shares.PROFILE)


@pytest.mark.parametrize("program", [BRICK_GUARD, BOOT_GUARD, REPLICA_VERIFICATION], ids=lambda program: program.name)
@pytest.mark.parametrize(("owners", "lacking"), [(["node1", "node2"], ["node3"]), (["node1"], [])])
def test_a_peer_needs_the_programs_of_most_others(program: Any, owners: list[str], lacking: list[str]) -> None:
    inventory = ProgramInventory(tuple(InstalledProgram(program, node, 1) for node in owners), errors={})
    assert [need.node for need in program_needs(inventory, shares.NODES)] == lacking


def test_a_peer_without_a_running_timer_gets_the_schedule_and_edited_copies_stay() -> None:
    schedule = SnapshotSchedule("data", SchedulePeriod.DAILY, keep=7)
    copy = NodeSchedule("node1", "data", schedule.period, schedule, peer_uuids=("gone",), timer_active=True)
    copies = (copy, replace(copy, node="node2", schedule=None), replace(copy, node="node3", timer_active=False))
    status = ScheduleStatus("data", schedule.period, copies, missing_on=("node4",))
    needs = list(schedule_needs(storage_scenes.pool(), [status]))
    assert {need.node: need.cause for need in needs} == {
        "node3": NeedCause.NEW_NODE,
        "node4": NeedCause.NEW_NODE,
        "node1": NeedCause.MEMBERS,
    }
    assert all(storage_scenes.uuid_of("node4") in need.steps[0].command_text for need in needs)


def test_a_schedule_that_has_lost_its_script_is_installed_again() -> None:
    pool = storage_scenes.pool()
    schedule = SnapshotSchedule("data", SchedulePeriod.DAILY, keep=7)
    uuids = tuple(peer.uuid for peer in pool.peers)
    copy = NodeSchedule("node1", "data", schedule.period, schedule, peer_uuids=uuids, timer_active=True)
    status = ScheduleStatus("data", schedule.period, (copy, replace(copy, node="node2")))
    assert [need.node for need in schedule_needs(pool, [status], without_script=["node2"])] == ["node2"]


def test_a_backup_node_needs_the_timers_of_its_job() -> None:
    node = backup_jobs.state(backup_jobs.JOB).nodes[0]
    assert not _lacks_part_of(node, backup_jobs.JOB)
    assert _lacks_part_of(replace(node, active_timers=()), backup_jobs.JOB)


def test_a_backup_runner_that_does_not_answer_is_not_compared() -> None:
    failed = BackupNode("node1", error="timeout", has_runner_failed=True, is_runner_current=True)
    state = replace(backup_jobs.state(backup_jobs.JOB), nodes=(failed,))
    with pytest.raises(NasError, match="node1: timeout"):
        list(read_node_needs(state, None, None, None))


def test_a_removed_ups_client_stops_and_a_dead_server_is_a_warning() -> None:
    assert {step.node for step in ups_leave_steps({"node1": UPS_SERVER, "node2": UPS_CLIENT}, "node2").steps} == {
        "node2"
    }
    orphaned = {"node1": NutState(error="down"), "node2": replace(UPS_CLIENT, is_logged_in=False)}
    assert "no longer shut down" in ups_leave_steps(orphaned, "node1").consequences[0].title


@pytest.mark.parametrize("is_dead", [False, True])
def test_another_node_takes_over_from_a_removed_central_node(is_dead: bool) -> None:
    state = healthy_monitoring()
    if is_dead:
        state = replace(state, nodes=(MonitoringNode("node1", error="down", unreachable=True), *state.nodes[1:]))
    steps = MONITORING.lifecycle_steps(state, "node1", LifecycleEvent.LEAVE).steps
    assert ("node2", "Configure and start alertmanager") in [(step.node, step.title) for step in steps]


def test_a_rebuilt_central_node_gets_its_secrets_from_the_spare_copy() -> None:
    state = replace(healthy_monitoring(), receivers=Receivers(webhooks=("https://example.org/***#0123abcd",)))
    survivors = replace(state, nodes=state.nodes[1:])
    state = replace(state, nodes=(MonitoringNode("node1", host="10.20.0.11"), *survivors.nodes))
    target = rebuild_target(1, 1, survivors=(2, 3, 4))
    assert rebuild_steps(state, survivors, target).left_out
    part = rebuild_steps(state, survivors, target, SecretCopies({}, {"node3": {"webhooks/0123abcd": "digest"}}))
    assert not part.left_out
    assert any("node3 node1 --spare source" in step.command_text for step in part.steps)
    assert any(b"0123abcd" in (step.command.stdin or b"") for step in part.steps)


@pytest.mark.parametrize(
    ("in_use", "has_standby", "programs"),
    [({"a": "1"}, False, []), ({"a": "2"}, False, ["nasclustergui"]), ({}, False, ["rm"]), ({"a": "1"}, True, ["rm"])],
)
def test_one_spare_copy_follows_the_secrets(in_use: dict[str, str], has_standby: bool, programs: list[str]) -> None:
    copies = SecretCopies(in_use, {"node1": {}, "node2": {}, "node3": {"a": "1"}})
    steps = [(node, step.command.argv[0]) for node, step in spare_steps("node1", copies, has_standby=has_standby)]
    assert steps == [("node3", program) for program in programs]
