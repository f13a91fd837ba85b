"""The window runs a rebuild over the session that planned it, and always closes that session."""

from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.rebuild import workflow
from nasclustergui.cluster.rebuild.flow import RebuildFlow
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DiskSurvey
from tests.support.rebuild_facts import PROFILE

PLAN = Plan("Rebuild node3", PROFILE.name, steps=())


@pytest.fixture
def session(monkeypatch):
    session = Mock(is_plan_preliminary=False, read_and_plan=lambda _job: PLAN)
    session.nodes_manager.survey_disks.return_value = DiskSurvey("node3")
    monkeypatch.setattr(workflow, "RebuildSession", lambda *_arguments: session)
    return session


@pytest.fixture
def flow(qapp, session):
    """A flow whose dialog has proposed the plan."""
    window = QWidget()
    jobs = Mock()
    flow = RebuildFlow(Mock(profile=PROFILE, playback=None), jobs, window)
    assert flow.run_action("node.rebuild:node3")
    flow.dialog.accept()
    _owner, job, work, on_done, _on_failed = jobs.submit.call_args.args
    on_done(work(job))
    session.close.assert_not_called()
    yield flow
    flow.close()


def test_confirmed_plan_runs_in_its_own_session(flow, session):
    plan = PLAN.with_author("anna")
    job = Job(plan.title)
    assert flow.plan_runner(replace(PLAN, created_at=0.0)) is None
    flow.plan_runner(plan)(plan, job, typed_confirmation="", lock_timeout=0.0)
    session.executor.run.assert_called_once()
    flow.on_plan_ended(job, plan, error=None)
    session.close.assert_called_once()


def test_discarded_plan_releases_the_machine(flow, session):
    flow.on_plan_discarded(PLAN)
    session.close.assert_called_once()
