"""The Nodes page gives no GO before the live checks have finished, and offers their fixes."""

import threading
from types import SimpleNamespace

import pytest

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.reboot.checks import LiveCheckResults
from nasclustergui.cluster.reboot.reader import LiveCheckReader
from nasclustergui.cluster.reboot.view import RebootCheckBar
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import CommandTimeout
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support.impact_states import cluster

NOT_ENABLED = FailureEffect(
    Harm.OUTAGE, "glusterd.service would not start again on node1", remedy_plan_factory=lambda: None
)


@pytest.mark.parametrize(
    ("result", "word", "has_remedy"),
    [
        (LiveCheckResults(), "GO", False),
        (LiveCheckResults((SubsystemEffect("nodes", NOT_ENABLED),)), "NO", True),
        (CommandTimeout("node1", "timed out"), "NO", False),
    ],
)
def test_decision_waits_for_the_live_checks(qtbot, monkeypatch, result, word, has_remedy):
    may_finish = threading.Event()

    def run_checks(*_args):
        may_finish.wait(60)
        if isinstance(result, Exception):
            raise result
        return result

    monkeypatch.setattr("nasclustergui.cluster.reboot.reader.run_live_checks", run_checks)
    line = RebootCheckBar()
    qtbot.addWidget(line)
    line.use_checks(LiveCheckReader(SimpleNamespace(), JobRunner(line), line), LockStatus)
    line.show()
    state = cluster()
    line.show_node(state, state.nodes.node("node1"))
    assert line.badge.label == "WAIT"
    may_finish.set()
    qtbot.waitUntil(lambda: line.badge.label == word, timeout=60_000)
    assert line.prepare_button.isVisible() is has_remedy

    may_finish.clear()
    line.show_node(state, state.nodes.node("node2"))
    assert line.badge.label == "WAIT", "the result for node1 says nothing about node2"
    may_finish.set()
    qtbot.waitUntil(lambda: line.badge.label == word, timeout=60_000)
