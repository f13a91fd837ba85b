"""What follows from the declaration of the node programs."""

import json
import re
import subprocess
from argparse import Namespace
from collections import Counter
from dataclasses import replace
from fnmatch import fnmatch
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.cluster.backup.services import declared_services
from nasclustergui.cluster.programs import cli
from nasclustergui.cluster.programs.plans import plan_remove_program, plan_update_programs
from nasclustergui.cluster.update.plans import UpdateFacts, plan_update_cluster
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import bundled_path
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.machines.programs import catalog
from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.downgrade import programs_installed_by, refuse_downgrades
from nasclustergui.machines.programs.model import (
    FIRST_VERSION,
    UNITS_DIR,
    InstalledProgram,
    NodeProgram,
    ProgramInventory,
    ProgramStatus,
)
from nasclustergui.machines.programs.read import read_programs
from nasclustergui.machines.programs.steps import program_step, update_steps
from nasclustergui.registry import subsystems
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.backup.steps import runner_steps
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.guard.plans import install_guard_steps
from nasclustergui.subsystems.gluster.replicas.program import install_steps as verification_steps
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import install_schedule_step
from nasclustergui.subsystems.monitoring.model import MonitoredProbes, MonitoringState, ScrapingFacts
from nasclustergui.subsystems.monitoring.plans import plan_setup
from nasclustergui.subsystems.monitoring.scraping.probes import probe_steps
from nasclustergui.subsystems.monitoring.scraping.read import SETUP_PROGRAMS
from tests.recorded.node_programs import files_digest, known_digests
from tests.support.monitoring_states import healthy_monitoring
from tests.support.platforms import needs_linux

JOB = Job("test")
each_program = pytest.mark.parametrize("program", NODE_PROGRAMS, ids=lambda program: program.name)


class OnlineNodes(dict[str, Any]):
    def online_names(self) -> tuple[str, ...]:
        return tuple(self)


def run_here(command: Command, _job: Job | None = None) -> Result:
    done = subprocess.run(command.argv, input=command.stdin, capture_output=True, check=False)
    return Result(done.returncode, done.stdout.decode(), done.stderr.decode())


def inventory_of(*installed: InstalledProgram) -> ProgramInventory:
    return ProgramInventory(installed, errors={})


@pytest.mark.parametrize("program", NODE_PROGRAMS, ids=lambda program: program.name)
def test_files_change_only_with_a_new_version(program: NodeProgram) -> None:
    known = known_digests().get(program.name, {})
    advice = "raise the version in the catalog and the main file, and run python -m tests.recorded.node_programs"
    assert known.get(str(program.version)) == files_digest(program), advice
    assert program.version == max(map(int, known))


@each_program
def test_files_state_the_declared_version(program: NodeProgram) -> None:
    head = program.files()[program.version_file or program.main_file].splitlines()[:5]
    stated = [int(match[1]) for line in head if (match := re.fullmatch(r"(?:# nascluster-[a-z-]* )?(\d+)", line))]
    assert (stated or [FIRST_VERSION]) == [program.version]


@each_program
def test_manual_lists_it(program: NodeProgram) -> None:
    for language in ("user", "de"):
        page = (bundled_path().parent / "docs" / language / "reference" / "node-software.md").read_text("utf-8")
        (row,) = (line for line in page.splitlines() if line.startswith(f"| `{program.name}` |"))
        assert [word for word in (*program.paths, *program.units, *program.packages) if f"`{word}`" not in row] == []


def test_every_directory_that_a_resource_names_belongs_to_a_program() -> None:
    files = (path for suffix in ("service", "conf", "sh") for path in bundled_path().rglob(f"*.{suffix}"))
    pattern = re.compile(r"/usr/local/(?:lib|sbin)/nascluster[\w-]*\b(?![\w$-])")
    named = {path for file in files for path in pattern.findall(file.read_text("utf-8"))}
    assert named <= {path for program in NODE_PROGRAMS for path in program.paths}


def test_cluster_backup_has_every_file() -> None:
    services = declared_services(Profile("lab", ()))
    services += [service for subsystem in subsystems() for service in subsystem.backup_services()]
    saved = [path for service in services for path in service.paths]
    saved += [f"{UNITS_DIR}/{unit}{suffix}" for service in services for unit in service.units for suffix in ("", ".d")]
    # A restore installs the announcements anew, and the script that reads the facts of Samba adds the unit of NFS.
    elsewhere = {*catalog.ANNOUNCEMENTS.files(), f"{UNITS_DIR}/nfs-ganesha.service"}
    elsewhere |= catalog.FAILOVER_RESCUE.files().keys()  # Each rescue installs it.
    elsewhere |= catalog.CEPH_CRASH_FILTER.files().keys()  # The restore of Ceph installs it with its key.
    files = {path for program in NODE_PROGRAMS for path in program.files()} - elsewhere
    missing = [file for file in files if not any(fnmatch(file, path) or fnmatch(file, f"{path}/*") for path in saved)]
    assert missing == []


@needs_linux("GNU coreutils")
def test_versions_and_contents_are_compared_and_an_update_makes_it_current(tmp_path: Path) -> None:
    main = tmp_path / "main.py"
    files = {str(main): "#!/bin/sh\n# nascluster-demo 2\n", str(tmp_path / "library.py"): "library\n"}
    program = NodeProgram("demo", "Demo", 2, lambda: files, main_file=str(main), paths=(str(tmp_path),))
    node: Any = SimpleNamespace(name="node1", run=run_here)
    assert read_programs(node, JOB, [program]) == []

    for text, version, status in (
        ("# nascluster-demo 10\n", 10, ProgramStatus.NEWER),
        (files[str(main)], 2, ProgramStatus.OUTDATED),  # The library is missing.
        ("from before there were versions\n", 1, ProgramStatus.OUTDATED),
    ):
        main.write_text(text)
        (installed,) = read_programs(node, JOB, [program])
        assert (installed.version, installed.status) == (version, status)

    assert [run_here(step.command).status for step in update_steps(installed)] == [0]
    assert read_programs(node, JOB, [program])[0].status is ProgramStatus.CURRENT


def test_plan_that_would_downgrade_is_refused() -> None:
    def node_with(version: int) -> Any:
        output = f"@installed backup {version}\n@end\n"
        return OnlineNodes(node1=SimpleNamespace(name="node1", run=lambda _command, _job: Result(0, output)))

    plan = Plan("Edit a job", "lab", tuple(runner_steps("node1")))
    bundled = catalog.BACKUP_RUNNER.version
    refuse_downgrades(node_with(bundled), plan, JOB)
    with pytest.raises(InvalidInput, match=f"Backup runner on node1 has version {bundled + 1}"):
        refuse_downgrades(node_with(bundled + 1), plan, JOB)


def test_other_plans_ask_no_node() -> None:
    step = Step("Sync", "node1", Command(("sync",)), "nodes")
    assert programs_installed_by(step.command) == []
    refuse_downgrades({}, Plan("Sync", "lab", (step,)), JOB)


def test_update_leaves_out_newer_and_busy_programs_and_says_so() -> None:
    runner = InstalledProgram(catalog.BACKUP_RUNNER, "node1", 1, differing_files=(catalog.BACKUP_RUNNER.main_file,))
    busy = replace(runner, node="node2", running_tasks=("nascluster-backup@office.service",))
    newer = replace(runner, node="node3", version=99)
    plan = plan_update_programs(inventory_of(runner, busy, newer), None, "lab")
    assert plan.nodes == ("node1",)
    assert [consequence.title for consequence in plan.consequences] == [
        "Not updated on node2: Backup runner",
        "Backup runner on node3 is from a later release. Update the application on this workstation.",
    ]
    with pytest.raises(AlreadyInEffect):
        plan_update_programs(inventory_of(newer), None, "lab")
    with pytest.raises(InvalidInput, match="Not checked: node4"):
        plan_update_programs(ProgramInventory((newer,), errors={"node4": "unreachable"}), None, "lab")


def test_program_in_use_is_not_removed() -> None:
    with pytest.raises(InvalidInput, match="in use") as caught:
        plan_remove_program(inventory_of(InstalledProgram(catalog.BACKUP_RUNNER, "node1", 1)), "backup", "node1", "lab")
    assert "backup delete" in caught.value.hint


def outdated_monitoring() -> MonitoringState:
    facts = ScrapingFacts(programs=tuple((program.name, ProgramStatus.OUTDATED) for program in SETUP_PROGRAMS))
    state = healthy_monitoring()
    return replace(state, nodes=tuple(replace(node, scraping_facts=facts) for node in state.nodes))


def test_cluster_upgrade_writes_each_program_once_per_node() -> None:
    """Corrections, the setup of Prometheus, the update of the programs and the needs all install some."""
    monitoring = outdated_monitoring()
    nodes = [node.node for node in monitoring.nodes]
    programs = [program for program in NODE_PROGRAMS if not program.setup_command]
    inventory = inventory_of(*(InstalledProgram(program, node, 0) for node in nodes for program in programs))
    guards = tuple(step for node in nodes for step in (*install_guard_steps(node), *boot_guard_steps(node)))
    schedule = SnapshotSchedule("data", SchedulePeriod.DAILY, keep=7)
    needed = (
        *verification_steps("node1"),
        *runner_steps("node1"),
        *probe_steps(monitoring.nodes[0], MonitoredProbes("new", (), '[{"nodes": []}]')),
        install_schedule_step(schedule, "node1", ("uuid",), is_new=True, keeps_fewer=False),
    )
    facts = UpdateFacts(
        corrections=(lambda name: Plan("Guards", name, guards), partial(plan_update_programs, inventory, monitoring)),
        needs=(NodeNeed("nodes/all/node1", "Everything", "node1", NeedCause.NEW_NODE, needed),),
    )
    steps = plan_update_cluster(facts, "lab").steps
    writes = Counter((step.node, program.name) for step in steps for program in programs_installed_by(step.command))
    assert writes == {(node, program.name): 1 for node in nodes for program in programs}


@pytest.mark.parametrize("program", SETUP_PROGRAMS, ids=lambda program: program.name)
def test_setup_of_prometheus_installs_all_files(program: NodeProgram) -> None:
    state = replace(outdated_monitoring(), pending_probes=MonitoredProbes("new", (), '[{"nodes": []}]'))
    commands = (step.command for step in plan_setup(state, "node1", 15, "lab").steps if step.node == "node1")
    (command,) = (command for command in commands if program in programs_installed_by(command))
    assert set(program.files()) <= set(command.argv)
    assert len(command.unmasked_command_line()) < 30_000


@needs_linux("GNU coreutils")
def test_update_deletes_former_modules_and_keeps_settings(tmp_path: Path) -> None:
    files = {f"{tmp_path}/main.py": "# nascluster-demo 2\n", f"{tmp_path}/new/module.py": "new\n"}
    program = NodeProgram("demo", "Demo", 2, lambda: files, main_file=f"{tmp_path}/main.py", paths=(str(tmp_path),))
    for name in ("main.py", "gone.py", "settings.json", "old/a.py", "old/.a.py.old~", "old/__pycache__/a.pyc"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text("earlier\n")
    step = program_step(program, "node1")
    assert [run_here(each.command).status for each in (*step.postconditions, step, *step.postconditions)] == [1, 0, 0]
    left = {path.relative_to(tmp_path).as_posix() for path in tmp_path.rglob("*")}
    assert left == {"main.py", ".main.py.old~", "settings.json", "new", "new/module.py"}


def test_monitoring_programs_are_updated_after_the_setup_of_prometheus() -> None:
    probes = InstalledProgram(
        catalog.INSTALLED_PROBES, "node1", 1, differing_files=(catalog.INSTALLED_PROBES.main_file,)
    )
    *setup, update = plan_update_programs(inventory_of(probes), outdated_monitoring(), "lab").steps
    assert any(catalog.METRICS_COLLECTORS in programs_installed_by(step.command) for step in setup)
    assert update.title == "Update: Probes"
    with pytest.raises(InvalidInput, match="Not updated on node1: Probes"):
        plan_update_programs(inventory_of(probes), None, "lab")


def test_list_as_json(capsys: pytest.CaptureFixture[str]) -> None:
    node = SimpleNamespace(name="node1", run=lambda _command, _job: Result(0, "@installed snapshot\n@end\n"))
    session: Any = SimpleNamespace(nodes={"node1": node})
    assert cli.list_programs(session, Namespace(names=[], json=True)) is Exit.OK
    (listed,) = json.loads(capsys.readouterr().out)["programs"]
    assert (listed["name"], listed["version"], listed["status"]) == ("snapshot", 1, "outdated")
    assert listed["differing_files"] == ["/usr/local/sbin/nasclustergui-snapshot"]
