"""The plans that measure and tune a share, and the results of a measurement."""

import json
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.recipe import build_plan
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystems.share.benchmark import commands
from nasclustergui.subsystems.share.benchmark.checks import HasRoomForBenchmark
from nasclustergui.subsystems.share.benchmark.driver import run_benchmark
from nasclustergui.subsystems.share.benchmark.plans import plan_benchmark_share
from nasclustergui.subsystems.share.benchmark.target import benchmark_target
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.model.benchmark import BenchmarkPhase, ShareBenchmarkSettings, ShareWorkload
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share
from tests.support.share_speed import MEASURABLE, volume_options
from tests.support.shares import NODES, OFFICE, PROFILE, WITH_ROUND_TRIPS, share, with_flag, with_nodes

SETTINGS = ShareBenchmarkSettings()


def with_team(parameters: dict[str, str]) -> ShareState:
    return replace(MEASURABLE, shares=(replace(share("team"), parameters=parameters),))


def node_that_prints(output: str) -> Any:
    def stream(_command: Command, handler: Any, _job: Job) -> Result:
        for character in output:
            handler.received(character.encode())
        return Result(0, "", "")

    return SimpleNamespace(name="node1", stream=stream, run=lambda _command, _job: Result(0, output, ""))


def report(rate: object) -> str:
    return json.dumps({"rates": {"smb": dict.fromkeys(ShareWorkload, rate)}}) + "\n"


@pytest.mark.parametrize(
    ("state", "name", "protocols"),
    [(MEASURABLE, "TEAM", ["smb", "nfs"]), (MEASURABLE, "/builds", ["nfs"]), (WITH_ROUND_TRIPS, "team", ["smb"])],
)
def test_protocols_follow_the_share_and_its_volume(state: ShareState, name: str, protocols: list[str]) -> None:
    assert list(benchmark_target(state, name).clients) == protocols


def test_hidden_share_copies_what_affects_speed_but_grants_nothing() -> None:
    own = share("team", macos=True, audit=True, guest=True, admins=("bob",), previous_versions=True).parameters
    parameters = benchmark_target(with_team({**own, "ea support": "no", "preexec": "x"}), "team").smb_parameters
    assert parameters["vfs objects"] == "fruit streams_xattr glusterfs_fuse"
    assert (parameters["ea support"], parameters["fruit:metadata"]) == ("no", "stream")
    assert (parameters["guest ok"], parameters["valid users"], parameters["preexec"]) == ("no", "nascluster-probe", "")
    assert parameters["path"] == "/srv/gluster/files/.%U/shares/benchmark"
    assert "admin users" not in parameters


def test_hidden_share_uses_libgfapi_if_the_share_does() -> None:
    parameters = benchmark_target(with_team({"path": "/", "vfs objects": "glusterfs"}), "team").smb_parameters
    assert (parameters["vfs objects"], parameters["glusterfs:volume"]) == ("glusterfs", "files")
    assert parameters["path"] == "/.%U/shares/benchmark"


@pytest.mark.parametrize(
    ("state", "settings", "message"),
    [
        (OFFICE, SETTINGS, "round trips"),
        (with_team({"vfs objects": "glusterfs", "glusterfs:volfile_server": "other"}), SETTINGS, "another pool"),
        (MEASURABLE, replace(SETTINGS, file_size_mib=10**6), "file size"),
        (MEASURABLE, replace(SETTINGS, entries=0), "number of files"),
        (replace(MEASURABLE, ctdb=with_flag(CtdbFlag.DISABLED, "node3").ctdb), replace(SETTINGS, node="node3"), "node"),
        (with_nodes(MEASURABLE, *NODES, volumes=(PoolVolume("files", retains_writes=True),)), SETTINGS, "keep"),
        (with_nodes(MEASURABLE, *NODES, volumes=(PoolVolume("files", is_started=False),)), SETTINGS, "not started"),
    ],
)
def test_benchmark_is_refused(state: ShareState, settings: ShareBenchmarkSettings, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        plan_benchmark_share(state, "team", settings, PROFILE)


def test_unknown_share_is_not_found() -> None:
    with pytest.raises(NotFound):
        plan_benchmark_share(MEASURABLE, "nothing", SETTINGS, PROFILE)


@pytest.mark.parametrize(
    ("usage", "fits"),
    [("1024 1000 201 1000 200", True), ("1024 1000 199 1000 200", False), ("1024 1000 900 1000 199", False)],
)
def test_a_tenth_of_the_volume_must_remain_free(usage: str, fits: bool) -> None:
    check = HasRoomForBenchmark("node1", "/srv", needed_bytes=102_400, needed_inodes=100)
    step = plan_benchmark_share(MEASURABLE, "team", SETTINGS, PROFILE).steps[0]
    assert step.precondition == check.precondition_name
    assert (check.find_difference({"node1": node_that_prints(usage)}, step, Job("")) == "") is fits


def test_second_measurement_is_compared_with_the_first() -> None:
    job = Job("")
    for phase, rate in ((BenchmarkPhase.BEFORE, 40), (BenchmarkPhase.AFTER, 100)):
        command = commands.measure_command("/srv/test", "{}", phase)
        assert commands.measured_phase(command) is phase
        run_benchmark(node_that_prints(f"a warning\n{report(rate)}"), command, phase, job)
    assert "SMB, list a folder: 40 files/s → 100 files/s (2.5 ×)" in job.result_text
    assert list(job.result_data) == ["before", "after"]


@pytest.mark.parametrize("output", ["", report(0), report("fast"), '{"rates": {"smb": {}}}\n'])
def test_run_without_valid_rates_fails(output: str) -> None:
    with pytest.raises(UnexpectedOutput):
        run_benchmark(node_that_prints(output), Command(("true",)), BenchmarkPhase.ONLY, Job(""))


def test_change_lies_between_two_measurements_on_one_node() -> None:
    before = plan_tune_share(MEASURABLE, TuningSpec("team", WorkloadProfile.OFFICE), volume_options(), PROFILE)
    change = build_plan(before.follow_up_recipe)
    after = build_plan(change.follow_up_recipe)
    phases = [commands.measured_phase(step.command) for plan in (before, change, after) for step in plan.steps]
    assert list(filter(None, phases)) == [BenchmarkPhase.BEFORE, BenchmarkPhase.AFTER]
    assert after.rebuild_recipe.args[2].node == before.nodes[0]
    assert set(change.consequences) <= set(before.consequences)


def test_undo_restores_the_values_of_the_administrator() -> None:
    state = with_team({**share("team").parameters, "ea support": "yes"})
    spec = TuningSpec("team", WorkloadProfile.OFFICE, benchmark=None)
    undo = undo_plan(plan_tune_share(state, spec, volume_options({"client.event-threads": "8"}), PROFILE))
    texts = [step.command_text for step in undo.steps]
    assert "net conf setparm -- team 'ea support' yes" in texts
    assert any("set files client.event-threads 8" in text for text in texts)


def test_new_share_has_the_general_profile() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_tune_share(MEASURABLE, TuningSpec("team", WorkloadProfile.GENERAL), volume_options(), PROFILE)


@pytest.mark.parametrize("added", [{}, {"ea support": "no"}])
def test_creating_an_older_or_tuned_share_again_is_no_conflict(added: dict[str, str]) -> None:
    older = {name: value for name, value in share("team").parameters.items() if not name.startswith("smbd")}
    with pytest.raises(AlreadyInEffect):
        plan_create_share(with_team(older | added), ShareSpec("team", "files", directory="team"), "lab")
