"""Groups of steps that run in parallel across nodes."""

import json
import threading
from dataclasses import asdict

import pytest

from nasclustergui.cluster.audit.reader import change_details
from nasclustergui.console.job_runner import ProgressPrinter
from nasclustergui.core.errors import Cancelled, CommandFailed
from nasclustergui.core.job import Job, NodeProgress
from nasclustergui.core.outcome import StepState
from nasclustergui.core.plan import in_parallel
from nasclustergui.core.plan_json import from_json, plan_data
from nasclustergui.execution.executor import Executor
from nasclustergui.local.audit_reader import AuditedChange
from tests.support.executor_fakes import PROFILE, FakeAudit, FakeDriver, fails, plan, refused, states, step, undoable

PATIENCE = 60.0  # Seconds until a test that would hang fails instead
GROUP = in_parallel("Install", (undoable("a1"), step("a2"), undoable("b1", node="node2"), step("b2", node="node2")))


class TwoNodes:
    """Runs a plan whose first steps on both nodes wait for each other, then call `on_node1` or `on_node2`."""

    def __init__(self):
        self.driver = FakeDriver()
        self.audit = FakeAudit()
        self.job = Job("x")
        self.outcomes = []

    def run(self, plan_to_run, on_node1=lambda: None, on_node2=lambda: None):
        both_running = threading.Barrier(2, timeout=PATIENCE)

        def meet_and_call(action):
            both_running.wait()
            action()

        self.driver.behaviour["run a1"] = lambda: meet_and_call(on_node1)
        self.driver.behaviour["run b1"] = lambda: meet_and_call(on_node2)
        Executor({"gluster": self.driver}, self.audit, PROFILE).run(plan_to_run, self.job, outcomes=self.outcomes)

    def wait_until_node1_has_failed(self):
        while not self.job.node_progress["node1"].failed:
            self.job.sleep(0.001)

    def cancel(self):
        self.job.cancel()
        self.wait_for_cancellation()

    def wait_for_cancellation(self):
        self.driver.job_of_call["run b1"].sleep(PATIENCE)


@pytest.fixture
def nodes():
    return TwoNodes()


def test_nodes_run_together_and_the_plan_waits_for_all(nodes):
    nodes.run(plan(step("first"), *GROUP, step("last")))
    order = [call.removeprefix("run ") for call in nodes.driver.seen if call.startswith("run ")]
    assert (order[0], set(order[1:3]), set(order[3:5]), order[5]) == ("first", {"a1", "b1"}, {"a2", "b2"}, "last")
    assert states(nodes.outcomes) == [StepState.DONE] * 6
    assert ("node2", "$ gluster b2") in [(node, line) for _at, node, line in nodes.job.output]
    assert nodes.job.node_progress == {}


def test_progress_is_printed_for_each_node(nodes, capsys):
    nodes.run(plan(*GROUP))
    assert nodes.job.node_progress == {"node1": NodeProgress("Do a2", 2, 2), "node2": NodeProgress("Do b2", 2, 2)}
    ProgressPrinter(nodes.job).show()
    assert capsys.readouterr().err == "Step 4 of 4: Install\n  node1 [2/2] Do a2\n  node2 [2/2] Do b2\n"


@pytest.mark.parametrize(("rollback", "finished"), [(False, StepState.DONE), (True, StepState.UNDONE)])
def test_after_a_failure_running_steps_finish_and_no_other_starts(nodes, rollback, finished):
    with pytest.raises(CommandFailed):
        nodes.run(plan(*GROUP, rollback_on_failure=rollback), fails(refused("a1")), nodes.wait_until_node1_has_failed)
    assert states(nodes.outcomes) == [StepState.FAILED, StepState.NOT_RUN, finished, StepState.NOT_RUN]


def test_every_failure_is_reported_with_its_own_command(nodes):
    disk_full = CommandFailed("node2", "gluster b1", 1, "disk full")
    with pytest.raises(CommandFailed) as raised:
        nodes.run(plan(*GROUP), fails(refused("a1")), fails(disk_full))
    assert "no quorum" in raised.value.details
    assert "disk full" in raised.value.details
    entries = [asdict(entry) for entry in nodes.audit.entries]
    transcript = change_details(AuditedChange("key", at=1.0, title="x"), entries, changes=()).text
    assert "node1$ gluster a1\n  FAILED\n  node1$ gluster a1\n  volume: failed: no quorum" in transcript
    assert "node2$ gluster b1\n  FAILED\n  node2$ gluster b1\n  disk full" in transcript


def test_cancelling_undoes_the_running_step_of_each_node(nodes):
    with pytest.raises(Cancelled):
        nodes.run(plan(*GROUP), nodes.cancel, nodes.wait_for_cancellation)
    assert states(nodes.outcomes) == [StepState.UNDONE, StepState.NOT_RUN] * 2
    assert nodes.audit.summary[-1] == "end cancelled"


def test_a_step_cancelled_beside_a_failure_has_an_unknown_outcome(nodes):
    with pytest.raises(CommandFailed):
        nodes.run(plan(*GROUP), fails(refused("a1")), nodes.cancel)
    assert states(nodes.outcomes) == [StepState.FAILED, StepState.NOT_RUN, StepState.UNKNOWN, StepState.NOT_RUN]


def test_the_hint_of_a_long_plan_counts_the_steps(nodes):
    nodes.driver.behaviour["run 20"] = fails(refused())
    with pytest.raises(CommandFailed) as raised:
        nodes.run(plan(*(step(str(number)) for number in range(1, 51))))
    assert raised.value.hint.startswith("Done: 19 of 50 steps. Failed: 20 Do 20. Not run: 30 of 50 steps.")


def test_a_stored_plan_keeps_its_groups():
    assert from_json(json.dumps(plan_data(plan(*GROUP)))).steps == GROUP
