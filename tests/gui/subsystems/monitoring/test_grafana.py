"""Grafana's actions in the window."""

from collections.abc import Iterator
from unittest.mock import Mock

import pytest
from PySide6.QtGui import QDesktopServices
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.grafana import read
from nasclustergui.cluster.grafana.flow import GrafanaFlow
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support.grafana_states import grafana_facts


@pytest.fixture
def flow(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[GrafanaFlow]:
    jobs = JobRunner()
    window = QWidget()
    qtbot.addWidget(window)
    facts = grafana_facts()
    monkeypatch.setattr(read, "read_facts", lambda _session, _job: facts)
    flow = GrafanaFlow(Mock(profile=facts.profile), jobs, window)
    yield flow
    flow.close()
    jobs.close()


def test_setup_needs_consent_and_adds_the_load_balancer(qtbot: QtBot, flow: GrafanaFlow) -> None:
    assert flow.run_action("grafana.setup")
    qtbot.waitUntil(lambda: flow.dialog is not None)
    dialog = flow.dialog
    assert not dialog.review_button.isEnabled()
    dialog.source.add_repository.setChecked(True)
    dialog.bind.setText(":3000")
    assert "needs port 3000" in dialog.fields["binds"].error_text
    dialog.bind.setText(":3080")
    with qtbot.waitSignal(flow.plan_ready) as ready:
        dialog.accept()
    assert any(b"10.20.0.11:3000" in step.command.stdin for step in with_steps_of_chained_plans(ready.args[0]).steps)


def test_missing_grafana_offers_the_setup(qtbot: QtBot, flow: GrafanaFlow) -> None:
    with qtbot.waitSignal(flow.follow_up_suggested) as suggestion:
        flow.run_action("grafana.remove")
    assert suggestion.args[2] == "grafana.setup"


def test_open_reuses_its_port_and_offers_an_update(
    qtbot: QtBot, flow: GrafanaFlow, monkeypatch: pytest.MonkeyPatch
) -> None:
    outdated = read.RunningGrafana(Mock(), is_up_to_date=False)
    urls = []
    monkeypatch.setattr(read, "find_running_grafana", lambda _session, _job: outdated)
    monkeypatch.setattr(QDesktopServices, "openUrl", urls.append)
    for _click in range(2):
        with qtbot.waitSignal(flow.follow_up_suggested):
            flow.run_action("grafana.open")
    assert urls[0] == urls[1]
    assert urls[0].host() == "127.0.0.1"
