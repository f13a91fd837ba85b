"""Rebalance: parsing the nodes' state, the findings, the history, and the plans for orphaned or stale runs."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, InvalidInput, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.drivers import task_waiters_by_name
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import NodeProgress, TaskKind, TaskState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.rebalance import read
from nasclustergui.subsystems.gluster.rebalance.findings import RebalanceAction, node_name, rebalance_findings
from nasclustergui.subsystems.gluster.rebalance.history import TaskHistory
from nasclustergui.subsystems.gluster.rebalance.model import (
    NodeRebalance,
    NotMovedStatus,
    RebalanceSurvey,
    last_run_kind,
    last_run_progress,
    last_run_state,
    nodes_with_orphaned_process,
)
from nasclustergui.subsystems.gluster.rebalance.plans import (
    plan_clear_by_volume_restart,
    plan_clear_stale_record,
    plan_monitor_rebalance,
    plan_terminate_orphans,
    plan_wait_for_orphans,
)
from nasclustergui.subsystems.gluster.rebalance.read import nodes_with_stale_record
from tests.recorded.fake_gluster import FOLDER, FakeNodes, ok, recorded, refused
from tests.recorded.plan_text import to_json
from tests.recorded.pools import state, task, volume
from tests.support.gluster_checks import precondition_difference

DISTRIBUTED = volume(VolumeType.DISTRIBUTE, (1, 2, 3))
STOPPED_STATE = """rebalance_status=1
status=2
rebalance_op=0
rebalance-id=00000000-0000-0000-0000-000000000000
rebalanced-files=4
size=16384
scanned=165
failures=1
skipped=3
run-time=12.000000
logged=1795438122
"""
ORPHANED_STATE = STOPPED_STATE.replace("status=2\n", "status=1\n") + "process=102\nrunning=25\n"
LOG = (FOLDER / "rebalance-not-moved.lines").read_text()  # as written by GlusterFS 10.3


def answer(stdout: str, status: int = 0, stderr: str = "", node: str = "node1") -> GlusterResponse:
    return GlusterResponse(Command(("sh", "-c", "look")), Result(status, stdout, stderr), node)


def run_of(text: str) -> NodeRebalance:
    found = read.parse_node_rebalance(answer(text, node="node2"), "uuid2")
    assert found is not None
    return found


def survey_of(**texts: str) -> RebalanceSurvey:
    runs = {name: read.parse_node_rebalance(answer(text, node=name), f"uuid{name[-1]}") for name, text in texts.items()}
    return RebalanceSurvey(100.0, {name: run for name, run in runs.items() if run is not None})


def titles(vol: Volume, survey: RebalanceSurvey | None) -> list[str]:
    return [f.title for f in rebalance_findings(vol, state(vol), None, survey, 200.0)]


# ---- Parsing


def test_node_keeps_counters_of_stopped_rebalance() -> None:
    run = run_of(STOPPED_STATE)
    assert run.progress == NodeProgress(
        node="node2",
        host_uuid="uuid2",
        files=4,
        bytes=16384,
        lookups=165,
        failures=1,
        skipped=3,
        state=TaskState.STOPPED,
        run_time_seconds=12.0,
    )
    assert (run.kind, run.pid, run.logged_at) == (TaskKind.REBALANCE, 0, 1795438122.0)


def test_fix_layout_and_removal_are_distinguished() -> None:
    assert run_of(STOPPED_STATE.replace("rebalance_status=1", "rebalance_status=4")).kind is TaskKind.FIX_LAYOUT
    assert run_of(STOPPED_STATE.replace("_op=0", "_op=15")).kind is TaskKind.REMOVE_BRICK


def test_never_rebalanced_volume_has_no_last_run() -> None:
    never = STOPPED_STATE.replace("status=2", "status=0")
    assert last_run_kind(survey_of(node1=never)) is None
    assert last_run_progress(survey_of(node1=never)) == ()


def test_node_without_the_volume_returns_none() -> None:
    assert read.parse_node_rebalance(answer("unknown\n")) is None


@pytest.mark.parametrize("text", ["", "rebalance_status=1\n", "some noise\n"])
def test_output_without_counters_raises(text: str) -> None:
    with pytest.raises(UnexpectedOutput):
        read.parse_node_rebalance(answer(text, node="node2"), "uuid2")
    with pytest.raises(UnexpectedOutput):
        read.parse_node_rebalance(answer(STOPPED_STATE.replace("status=2", "status=99")))


def test_failed_script_raises() -> None:
    with pytest.raises(CommandFailed):
        read.parse_node_rebalance(answer("", 1, "cat: input/output error"))


def test_log_lists_each_file_once_with_reason() -> None:
    found = read.parse_not_moved(answer(LOG))
    assert [(f.path, f.status, f.reason) for f in found] == [
        ("/d1/f 27", NotMovedStatus.FAILED, "Operation not permitted"),
        ("/d1", NotMovedStatus.FAILED, "Operation not permitted"),
        ("/d1/l16", NotMovedStatus.SKIPPED, "file has hardlinks"),
        ("/d39/f38", NotMovedStatus.SKIPPED, found[3].reason),
    ]
    assert "lower disk space" in found[3].reason
    assert found[0].time == "2026-11-23 12:48:37"
    assert read.parse_not_moved(answer("", 1)) == ()
    with pytest.raises(CommandFailed):
        read.parse_not_moved(answer("", 2, "grep: no such file"))


# ---- Findings


def test_orphaned_process_is_detected() -> None:
    survey = survey_of(node1=STOPPED_STATE, node2=ORPHANED_STATE, node3=STOPPED_STATE)
    assert nodes_with_orphaned_process(DISTRIBUTED, survey) == ("node2",)
    found = rebalance_findings(DISTRIBUTED, state(DISTRIBUTED), None, survey, 200.0)
    assert found[0].title == "node2 is running an orphaned rebalance that the rest of the pool no longer knows of"
    assert found[0].offered_actions == (RebalanceAction.WAIT, RebalanceAction.TERMINATE)
    assert "already started" in found[0].text


def test_process_finishing_its_last_file_is_not_orphaned() -> None:
    assert nodes_with_orphaned_process(DISTRIBUTED, survey_of(node2=STOPPED_STATE + "process=102\nrunning=25\n")) == ()


def test_process_known_to_pool_is_not_orphaned() -> None:
    assert nodes_with_orphaned_process(replace(DISTRIBUTED, tasks=(task(),)), survey_of(node2=ORPHANED_STATE)) == ()


def test_stale_task_without_process_offers_start_and_force() -> None:
    stale = replace(DISTRIBUTED, tasks=(task(status=TaskState.STALE),))
    found = rebalance_findings(stale, state(stale), None, survey_of(node1=STOPPED_STATE), 200.0)
    assert found[0].offered_actions == (RebalanceAction.START, RebalanceAction.RESTART_VOLUME)


def test_last_run_has_state_of_its_worst_node() -> None:
    done = STOPPED_STATE.replace("status=2", "status=3")
    failed = STOPPED_STATE.replace("status=2", "status=4")
    assert last_run_state(survey_of(node1=done, node2=failed)) is TaskState.FAILED
    assert "The last rebalance failed on node2" in titles(DISTRIBUTED, survey_of(node1=done, node2=failed))
    assert "The last rebalance was stopped" in titles(DISTRIBUTED, survey_of(node1=done, node2=STOPPED_STATE))
    assert titles(DISTRIBUTED, survey_of(node1=done)) == [
        "1 file could not be migrated",
        "3 files were skipped",
    ]
    clean = done.replace("failures=1", "failures=0").replace("skipped=3", "skipped=0")
    assert titles(DISTRIBUTED, survey_of(node1=clean)) == ["The last rebalance completed successfully"]
    layout = clean.replace("rebalance_status=1", "rebalance_status=4")
    assert titles(DISTRIBUTED, survey_of(node1=layout)) == ["New files are distributed across all sets"]


def test_unreachable_nodes_are_listed() -> None:
    survey = replace(survey_of(node1=STOPPED_STATE.replace("status=2", "status=0")), node_errors={"node3": "No route."})
    assert "Not checked: node3" in titles(DISTRIBUTED, survey)


def test_failed_node_is_reported_while_others_run() -> None:
    nodes = (
        NodeProgress(
            node="localhost",
            host_uuid="uuid1",
            files=3,
            bytes=3,
            lookups=9,
            failures=0,
            skipped=0,
            state=TaskState.FAILED,
            run_time_seconds=1.0,
        ),
        NodeProgress(
            node="node2",
            host_uuid="uuid2",
            files=3,
            bytes=3,
            lookups=9,
            failures=0,
            skipped=0,
            state=TaskState.RUNNING,
            run_time_seconds=5.0,
        ),
    )
    running = replace(DISTRIBUTED, tasks=(replace(task(), node_progress=nodes),))
    found = rebalance_findings(running, state(running), None, None, 200.0)
    assert [f.severity for f in found] == [Severity.WARN, Severity.BUSY]
    assert found[0].title == "Failed on node1, still running on the other nodes"
    assert node_name(nodes[0], state(running)) == "node1"


def test_removal_and_stopped_volume_take_precedence() -> None:
    removing = replace(DISTRIBUTED, tasks=(task(TaskKind.REMOVE_BRICK),))
    assert titles(removing, None) == ["Bricks are being removed from data"]
    assert titles(replace(DISTRIBUTED, status=VolumeStatus.STOPPED), None) == ["The volume is stopped"]


def test_long_time_without_completed_file_is_explained() -> None:
    history = TaskHistory()
    running = replace(DISTRIBUTED, tasks=(task(lookups=10, moved=5),))
    for at in (1000.0, 1010.0, 1400.0):
        history.record(state(running, status_read_at=at))
    progress = history.running_task(running)
    assert progress is not None
    found = rebalance_findings(running, state(running), progress, None, 1400.0)
    assert any("No file has been completed for" in f.title for f in found)


def test_node_with_stalled_run_time_is_reported() -> None:
    history = TaskHistory()
    running = replace(DISTRIBUTED, tasks=(task(lookups=10, moved=5),))
    for at in (1000.0, 1020.0, 1040.0):
        history.record(state(running, status_read_at=at))
    found = rebalance_findings(running, state(running), history.running_task(running), None, 1040.0)
    assert found[0].title == "The rebalance has stalled on node1"
    assert "Stop the rebalance" in found[0].advice[0]


# ---- History


def test_history_keeps_last_counters_after_task_ends() -> None:
    history = TaskHistory()
    first = replace(DISTRIBUTED, tasks=(task(lookups=100, moved=50),))
    history.record(state(first, status_read_at=1000.0))
    second = replace(DISTRIBUTED, tasks=(task(lookups=200, moved=70),))
    history.record(state(second, status_read_at=1010.0))
    progress = history.running_task(second)
    assert progress is not None
    assert progress.file_rates.last_value == 2.0
    history.record(state(DISTRIBUTED, status_read_at=1020.0))
    assert history.running_task(DISTRIBUTED) is None
    kept = history.for_volume(DISTRIBUTED)
    assert kept is not None
    assert kept.task.node_progress[0].files == 70


def test_new_task_starts_new_history() -> None:
    history = TaskHistory()
    history.record(state(replace(DISTRIBUTED, tasks=(task(moved=50),)), status_read_at=1000.0))
    history.record(state(replace(DISTRIBUTED, tasks=(replace(task(moved=1), id="task-2"),)), status_read_at=1010.0))
    progress = history.for_volume(DISTRIBUTED)
    assert progress is not None
    assert len(progress.file_rates) == 0


# ---- Plans


def checked(plan: Plan) -> Plan:
    assert from_json(to_json(plan)) == plan
    for step in plan.steps:
        assert step.background_task in ("", "rebalance", "bricks_up") or step.background_task in task_waiters_by_name()
    return plan


def test_monitoring_changes_nothing() -> None:
    running = replace(DISTRIBUTED, tasks=(task(),))
    plan = checked(plan_monitor_rebalance(running, state(running), "lab"))
    assert plan.risk is Risk.SAFE
    assert str(plan.steps[0].command).endswith("volume rebalance data status")
    assert (plan.steps[0].background_task, plan.steps[0].undo_command) == ("rebalance", None)
    with pytest.raises(InvalidInput):
        plan_monitor_rebalance(DISTRIBUTED, state(DISTRIBUTED), "lab")


def test_orphan_is_terminated_on_its_node_before_new_start() -> None:
    plan = checked(plan_terminate_orphans(DISTRIBUTED, ("node2",), state(DISTRIBUTED), "lab"))
    assert [step.node for step in plan.steps] == ["node2", "node1", "node1"]
    assert plan.risk is Risk.CAUTION
    assert "rebalance_left_over" in plan.steps[0].precondition
    assert str(plan.steps[-1].command).endswith("volume rebalance data start")
    with pytest.raises(InvalidInput):
        plan_terminate_orphans(DISTRIBUTED, (), state(DISTRIBUTED), "lab")


def test_waiting_precedes_new_start() -> None:
    plan = checked(plan_wait_for_orphans(DISTRIBUTED, ("node2", "node3"), state(DISTRIBUTED), "lab"))
    assert [step.background_task for step in plan.steps] == [
        "rebalance_left_over",
        "rebalance_left_over",
        "",
        "rebalance",
    ]
    assert plan.risk is Risk.SAFE


def test_clearing_by_force_warns_of_lost_access() -> None:
    plan = checked(plan_clear_by_volume_restart(DISTRIBUTED, state(DISTRIBUTED), "lab"))
    lines = [str(step.command).partition("--xml ")[2] for step in plan.steps]
    assert lines == ["volume stop data force", "volume start data"]
    assert plan.risk is Risk.CAUTION
    assert plan.auto_confirmed_prompts
    assert "lose access" in plan.consequences[0].title
    running = replace(DISTRIBUTED, tasks=(task(),))
    with pytest.raises(InvalidInput):
        plan_clear_by_volume_restart(running, state(running), "lab")


# ---- Against a fake pool


def pool_with(text: str) -> tuple[GlusterManager, FakeNodes]:
    def script(node: str, words: tuple[str, ...]) -> Result:
        if words[0] == "sh":
            return Result(0, text if node == "node2" else STOPPED_STATE)
        if words[:2] == ("pool", "list"):
            return recorded("pool-list-3nodes")
        if words[:2] == ("volume", "info"):
            return recorded("volume-info-dist-while-rebalance")
        if words[:2] == ("volume", "status"):
            return ok("<volStatus><volumes><volume><volName>dist</volName><tasks/></volume></volumes></volStatus>")
        return refused("not in this test")

    nodes = FakeNodes(script)
    return GlusterManager(nodes, {}, "lab"), nodes


@pytest.mark.parametrize(("text", "why"), [(STOPPED_STATE, ""), (ORPHANED_STATE, "An orphaned rebalance")])
def test_start_is_refused_with_reason_while_orphan_runs(text: str, why: str) -> None:
    manager, _nodes = pool_with(text)
    dist = manager.pool.read_volumes_and_peers(Job("now")).volumes[0]
    plan = plan_terminate_orphans(dist, ("node2",), manager.pool.read_volumes_and_peers(Job("now")), "lab")
    assert precondition_difference("no_rebalance_left_over", manager.pool, plan.steps[1], Job("check")).startswith(why)
    assert bool(precondition_difference("rebalance_left_over", manager.pool, plan.steps[0], Job("check"))) is not bool(
        why
    )


@pytest.mark.parametrize(
    ("pool_says", "process", "online", "expected"),
    [
        (TaskState.COMPLETED, "", True, TaskState.COMPLETED),
        (TaskState.COMPLETED, "process=102\n", True, TaskState.RUNNING),
        (TaskState.COMPLETED, "", None, TaskState.RUNNING),
        (TaskState.STALE, "", True, TaskState.RUNNING),
    ],
)
def test_unrecorded_completion_is_taken_from_pool(
    pool_says: TaskState, process: str, online: bool | None, expected: TaskState
) -> None:
    manager, _nodes = pool_with(STOPPED_STATE.replace("status=2\n", "status=1\n") + process)
    bricks = tuple(replace(brick, online=online) for brick in DISTRIBUTED.bricks)
    known = replace(DISTRIBUTED, bricks=bricks, tasks=(task(status=pool_says),))
    assert read.survey_rebalance(manager.pool, known, Job("look")).nodes["node2"].progress.state is expected


def test_wait_ends_when_process_exits() -> None:
    manager, _nodes = pool_with(STOPPED_STATE)
    dist = manager.pool.read_volumes_and_peers(Job("now")).volumes[0]
    plan = plan_wait_for_orphans(
        dist, ("node2",), manager.pool.read_volumes_and_peers(Job("now")), "lab", then_rebalance=False
    )
    job = Job("wait")
    task_waiters_by_name()["rebalance_left_over"](manager.pool, plan.steps[0], job)
    assert "finished" in job.output[-1][2]


def test_glusterd_restart_names_affected_volumes() -> None:
    copies = replace(volume(VolumeType.REPLICATE, (1, 2, 3)), name="safe")
    plan = checked(plan_clear_stale_record(DISTRIBUTED, ("node2",), state(DISTRIBUTED, copies), "lab"))
    assert str(plan.steps[0].command) == "systemctl restart glusterd"
    assert plan.consequences[0].title == "Some files of data are inaccessible for a few seconds"
    quiet = plan_clear_stale_record(volume(VolumeType.REPLICATE, (1, 2, 3)), ("node2",), state(copies), "lab")
    assert quiet.consequences[0].title == "Clients keep working with the replicas on other nodes"


def test_stale_record_offers_start_before_glusterd_restart() -> None:
    survey = replace(survey_of(node1=STOPPED_STATE.replace("status=2", "status=4")), stale_record_nodes=("node2",))
    found = rebalance_findings(DISTRIBUTED, state(DISTRIBUTED), None, survey, 200.0)
    assert found[0].title == "node2 has a stale rebalance that the rest of the pool no longer knows of"
    assert found[0].offered_actions == (RebalanceAction.START, RebalanceAction.RESTART_GLUSTERD)


@pytest.mark.parametrize(
    ("said_by_node2", "held"),
    [
        (recorded("rebalance-status-from-node2-stale"), ("node2",)),
        (recorded("rebalance-status-never-started"), ()),
        (recorded("rebalance-status-poll-last"), ()),
    ],
)
def test_only_node_contradicted_by_others_has_stale_record(said_by_node2: Result, held: tuple[str, ...]) -> None:
    def script(node: str, words: tuple[str, ...]) -> Result:
        return said_by_node2 if node == "node2" else recorded("rebalance-status-never-started")

    manager = GlusterManager(FakeNodes(script), {}, "lab")
    assert nodes_with_stale_record(manager.pool, DISTRIBUTED, Job("ask")) == held


def test_last_run_is_not_called_successful_while_a_node_is_unchecked() -> None:
    clean = (
        STOPPED_STATE.replace("status=2", "status=3")
        .replace("failures=1", "failures=0")
        .replace("skipped=3", "skipped=0")
    )
    for survey in (survey_of(node1=clean), survey_of()):
        assert titles(DISTRIBUTED, replace(survey, node_errors={"node2": "no connection"})) == ["Not checked: node2"]
