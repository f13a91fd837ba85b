"""“Update cluster…” in the window."""

from contextlib import closing
from types import SimpleNamespace

import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.membership.flow import NodeFlow
from nasclustergui.cluster.update import read
from nasclustergui.cluster.update.plans import UpdateFacts, plan_update_cluster
from nasclustergui.ui.jobs.runner import JobRunner
from tests.plans.update import NEED


@pytest.fixture
def jobs(qapp):
    with closing(JobRunner()) as runner:
        yield runner


@pytest.mark.parametrize(("needs", "expected"), [((NEED,), "Update cluster lab"), ((), "The cluster is up to date.")])
def test_the_plan_is_proposed_or_declared_unnecessary(qtbot, jobs, monkeypatch, needs, expected) -> None:
    window = QWidget()
    qtbot.addWidget(window)
    facts = UpdateFacts(needs=needs)
    monkeypatch.setattr(read, "read_and_plan_update", lambda _session, _job: plan_update_cluster(facts, "lab"))
    flow = NodeFlow(SimpleNamespace(), jobs, window)
    shown: list[str] = []
    flow.plan_ready.connect(lambda plan: shown.append(plan.title))
    flow.toast_requested.connect(lambda _state, text: shown.append(text))
    assert flow.run_action("cluster.update")
    qtbot.waitUntil(lambda: len(shown) == 2)
    assert shown == ["Checking the nodes…", expected]
