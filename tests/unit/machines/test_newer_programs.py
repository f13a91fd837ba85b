"""A program from a later release is no problem: it causes no drift, no need and no plan, and is never overwritten."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.programs.drift import program_drifts
from nasclustergui.cluster.programs.plans import plan_update_programs
from nasclustergui.cluster.update.plans import UpdateFacts, plan_update_cluster
from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.heartbeat import commands as heartbeat
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.machines.programs import catalog
from nasclustergui.machines.programs.downgrade import programs_installed_by, refuse_downgrades
from nasclustergui.machines.programs.model import NodeProgram, ProgramInventory, ProgramStatus
from nasclustergui.machines.programs.read import read_programs
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.subsystems.backup import drift as backup_drift
from nasclustergui.subsystems.backup import health as backup_health
from nasclustergui.subsystems.backup import steps as backup_steps
from nasclustergui.subsystems.backup.plans.jobs import plan_install_runner
from nasclustergui.subsystems.backup.read import parse_node
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites
from nasclustergui.subsystems.balancer.following.plans import plan_follow_service
from nasclustergui.subsystems.ceph.safeguards.steps import crash_report_steps
from nasclustergui.subsystems.gluster.boot_guard.health import snapshot_store_problems
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.boot_guard.read import read_snapshot_stores
from nasclustergui.subsystems.gluster.guard.plans import install_guard_steps
from nasclustergui.subsystems.gluster.replicas.program import install_steps as verification_steps
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import install_schedule_step
from nasclustergui.subsystems.monitoring import health as monitoring_health
from nasclustergui.subsystems.monitoring.alerts.receivers import load_receivers_steps
from nasclustergui.subsystems.monitoring.model import (
    MonitoredProbes,
    MonitoringState,
    NamedReceiver,
    ReceiverKind,
    Receivers,
)
from nasclustergui.subsystems.monitoring.plans import member_steps, plan_setup
from nasclustergui.subsystems.monitoring.scraping.read import SETUP_PROGRAMS, parse_scraping_facts
from nasclustergui.subsystems.monitoring.scraping.smartd import smartd_steps
from nasclustergui.subsystems.scaling import drift as scaling_drift
from nasclustergui.subsystems.scaling import plans as scaling
from nasclustergui.subsystems.share.announcements.steps import announcer_steps
from nasclustergui.subsystems.share.domain.dns_renewal import dns_renewal_steps
from nasclustergui.subsystems.share.failover.rescue.plans import plan_rescue
from nasclustergui.subsystems.share.file_import.plans import plan_create_import
from nasclustergui.subsystems.share.file_import.read import read_import_facts
from nasclustergui.subsystems.share.holders.steps import agent_installation_steps
from nasclustergui.subsystems.share.home_folders.steps import installation_steps as user_limit_steps
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from nasclustergui.subsystems.share.samba.bin_cleaner import cleaner_steps
from nasclustergui.subsystems.share.samba.change_log_steps import change_log_steps
from nasclustergui.subsystems.share.subvolumes.steps import installation_steps
from nasclustergui.subsystems.share.versions.steps import version_service_steps
from tests.plans import share_import
from tests.recorded import pools
from tests.recorded.gluster_troubles import SNAPSHOT_BRICK
from tests.support import backup_jobs, nfs, scaling_states, service_scenes
from tests.support.failover_states import ONE_LEFT
from tests.support.monitoring_states import healthy_monitoring
from tests.support.platforms import needs_linux
from tests.support.shares import OFFICE as SMB_OFFICE
from tests.unit.machines.heartbeat.test_heartbeat import SETTINGS as HEARTBEAT_SETTINGS
from tests.unit.machines.test_node_programs import OnlineNodes, each_program, run_here
from tests.unit.subsystems.monitoring.test_plans import configured_node

JOB = Job("test")
LATER = 999
ALL_NEWER = "".join(f"@installed {program.name} {LATER}\n" for program in catalog.NODE_PROGRAMS)
PROBES = MonitoredProbes("checksum", (), "[]")


def answer(lines: str = "") -> Result:
    return Result(0, f"{ALL_NEWER}{lines}@end\n")


def newer_node(lines: str = "") -> Any:
    return SimpleNamespace(name="node1", run=lambda _command, _job: answer(lines))


def newer_monitoring() -> MonitoringState:
    facts = parse_scraping_facts(answer(f"@python\n@exporter later\n@probes {PROBES.checksum}\n"))
    node = replace(configured_node(1, is_central=True), scraping_facts=facts, is_central=True)
    return MonitoringState((node,), retention_days=15, receivers=Receivers(webhooks=("https://example.org/",)))


def change_monitoring() -> tuple[Step, ...]:
    """Give the node other probes, another retention and a standby node."""
    state = newer_monitoring()
    nodes = (*state.nodes, replace(configured_node(2), scraping_facts=state.nodes[0].scraping_facts))
    state = replace(state, nodes=nodes, pending_probes=PROBES._replace(checksum="other"))
    return plan_setup(state, "node1", 30, "lab", standby_node="node2").steps


def change_heartbeat(store: StoreKind) -> tuple[Step, ...]:
    status = HeartbeatStatus(version=LATER, settings={"HEARTBEAT_STORE": store})
    assert not status.is_outdated
    return heartbeat.install_steps("node1", replace(HEARTBEAT_SETTINGS, store=store), status)


def start_scaling_engine() -> list[Step]:
    state = scaling_states.active_scaling()
    engine = state.engines[0]._replace(installed_version=LATER, up_to_date=False)
    state = replace(state, engines=(engine,))
    assert not list(scaling_drift.drifts(state, None, Mock(), JOB))
    with pytest.raises(AlreadyInEffect):
        scaling.plan_install_engine(state, [engine.node], "lab")
    return scaling.install_steps(engine, StoreKind.CONSUL)


def follow_service() -> tuple[Step, ...]:
    state = service_scenes.balancer_state()
    prerequisites = FollowerPrerequisites(nodes_with_newer_agent=tuple(host.node for host in state.hosts))
    return plan_follow_service(state, prerequisites, "web", "site", StoreKind.ETCD, "lab").steps


def create_import() -> tuple[Step, ...]:
    facts = read_import_facts({"node1": newer_node("@imports []\n")}, JOB)
    assert facts.nodes["node1"].is_program_current
    credentials = share_import.ssh_credentials()
    return plan_create_import(share_import.OFFICE, facts, share_import.SPEC, credentials, "lab").steps


def prepare_backup_node() -> Iterator[Step]:
    return backup_steps.software_steps(parse_node("node1", answer("@no_refresh_timer\n")), backup_jobs.JOB)


def add_teams_receiver() -> list[Step]:
    receiver = NamedReceiver("chat", ReceiverKind.TEAMS, url="https://example.org/***#0123abcd")
    return load_receivers_steps("node1", Receivers(named=(receiver,)))


def schedule_snapshots() -> list[Step]:
    schedule = SnapshotSchedule("data", SchedulePeriod.DAILY, keep=7)
    return [install_schedule_step(schedule, "node1", ("uuid",), is_new=True, keeps_fewer=False)]


# For each program, a change of its feature that installs it where it is missing.
CHANGES: dict[NodeProgram, Callable[[], Iterable[Step]]] = {
    catalog.ETCD_HEARTBEAT: lambda: change_heartbeat(StoreKind.ETCD),
    catalog.CONSUL_HEARTBEAT: lambda: change_heartbeat(StoreKind.CONSUL),
    catalog.REPLICA_VERIFICATION: lambda: verification_steps("node1"),
    catalog.BRICK_GUARD: lambda: install_guard_steps("node1"),
    catalog.BOOT_GUARD: lambda: boot_guard_steps("node1"),
    catalog.SNAPSHOT_SCRIPT: schedule_snapshots,
    catalog.RECYCLE_BIN_CLEANER: lambda: cleaner_steps(["node1"]),
    catalog.ANNOUNCEMENTS: lambda: announcer_steps("node1", None),
    catalog.CHANGE_COLLECTOR: lambda: change_log_steps(SMB_OFFICE),
    catalog.DNS_RENEWAL: lambda: dns_renewal_steps(["node1"]),
    catalog.NFS_EVENTS: lambda: plan_setup_nfs(nfs.NOT_SET_UP, nfs.setup_facts(), "lab").steps,
    catalog.FAILOVER_AGENT: lambda: agent_installation_steps("node1"),
    catalog.SUBVOLUME_MAINTENANCE: lambda: installation_steps("node1"),
    catalog.USER_LIMITS: lambda: user_limit_steps(["node1"]),
    catalog.PREVIOUS_VERSIONS: lambda: version_service_steps(["node1"]),
    catalog.FAILOVER_RESCUE: lambda: plan_rescue(ONE_LEFT, "lab").steps,
    catalog.CEPH_CRASH_FILTER: lambda: crash_report_steps("node1"),
    catalog.FILE_IMPORT: create_import,
    catalog.BACKUP_RUNNER: prepare_backup_node,
    catalog.BACKEND_SYNC_AGENT: follow_service,
    catalog.SCALING_ENGINE: start_scaling_engine,
    catalog.SMARTD: lambda: smartd_steps(healthy_monitoring()),
    catalog.TEAMS_RELAY: add_teams_receiver,
    **dict.fromkeys(SETUP_PROGRAMS, change_monitoring),
}


@each_program
def test_only_the_notice_follows(program: NodeProgram) -> None:
    inventory = ProgramInventory(tuple(read_programs(newer_node(), JOB, [program])), errors={})
    assert [each.status for each in inventory.installed] == [ProgramStatus.NEWER]
    assert program_drifts(newer_node(), JOB) == []
    with pytest.raises(AlreadyInEffect, match="Update the application on this workstation"):
        plan_update_programs(inventory, None, "lab")
    with pytest.raises(AlreadyInEffect, match="Update the application on this workstation"):
        plan_update_cluster(UpdateFacts(notice=inventory.later_release_notice), "lab")


@each_program
def test_its_feature_can_still_be_changed(program: NodeProgram) -> None:
    if program.setup_command:  # Its settings are part of its files.
        assert program not in CHANGES
        return
    steps = tuple(CHANGES[program]())
    assert steps
    refuse_downgrades(OnlineNodes(node1=newer_node()), Plan("Change", "lab", steps), JOB)


@needs_linux("GNU coreutils")
@each_program
def test_installation_leaves_it_alone(program: NodeProgram, tmp_path: Path) -> None:
    files = {f"{tmp_path}{path}": text for path, text in program.files().items()}
    moved = replace(
        program,
        own_files=lambda: files,
        paths=tuple(f"{tmp_path}{path}" for path in program.paths),
        main_file=f"{tmp_path}{program.main_file}",
        version_file=f"{tmp_path}{program.version_path}",
    )
    version_file = Path(moved.version_path)
    version_file.parent.mkdir(parents=True)
    version_file.write_text(f"#!/bin/sh\n# nascluster-{program.name} {LATER}\n")
    step = program_step(moved, "node1")
    assert [run_here(each.command).status for each in (step, *step.postconditions)] == [0, 0]
    assert [path for path in tmp_path.rglob("*") if path.is_file()] == [version_file]
    assert str(LATER) in version_file.read_text()


def test_boot_guard_is_not_reported_as_missing() -> None:
    node = newer_node('@enabled\n@release 11\n@report {"damaged_records": [], "bricks": []}\n')
    (store,) = read_snapshot_stores(Mock(nodes={"node1": node}), ["node1"], JOB).values()
    stores = (replace(store, bricks=(SNAPSHOT_BRICK,)),)
    assert not list(snapshot_store_problems(replace(pools.state(), snapshot_stores=stores)))
    with pytest.raises(AlreadyInEffect):
        plan_boot_guard(stores, pools.state(), "lab")


def test_backup_runner_is_not_offered_for_installation() -> None:
    found = parse_node("node1", answer())
    fields = {"is_runner_current": found.is_runner_current, "has_newer_runner": found.has_newer_runner}
    state = backup_jobs.with_node(backup_jobs.state(), "node1", **fields)
    assert not list(backup_drift.drifts(state, None, Mock(), JOB))
    unreadable = backup_jobs.with_node(state, "node1", error="another format", has_runner_failed=True)
    (problem,) = backup_health._node_problems(unreadable)
    assert "Update the application" in problem.text
    for each in (state, unreadable):
        with pytest.raises(AlreadyInEffect, match="later release"):
            plan_install_runner(each, "lab")


def test_monitoring_lacks_nothing() -> None:
    state = replace(newer_monitoring(), pending_probes=PROBES)
    assert not list(member_steps(state, state.nodes[0]))
    assert not [problem.key for problem in monitoring_health.problems(state, ()) if "/old" in problem.key]
    assert not [
        step.title for step in change_monitoring() if step.node == "node1" and programs_installed_by(step.command)
    ]
