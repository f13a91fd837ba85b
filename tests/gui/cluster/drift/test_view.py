"""The Drift tab: the actions of each row, and when the comparison is repeated."""

from dataclasses import replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.drift import view as drift_view
from nasclustergui.cluster.drift.node_settings import plan_set_timezone
from nasclustergui.cluster.drift.page import DriftPage
from nasclustergui.cluster.drift.report import DriftReport
from nasclustergui.cluster.drift.view import DriftSection
from nasclustergui.core.drift import Drift, DriftIgnoreEntry
from nasclustergui.core.events import Action, Severity
from nasclustergui.core.plan import Plan
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.drift import drifts
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support import balancer_scenes
from tests.support.cluster_scenes import PROFILE

ZONE = Drift(
    "nodes/zone/node4", "Time zone", "node4", "Europe/Berlin", running_value="Etc/UTC", first_seen_at=1_790_000_000.0
)
VALUES = ("haproxy 2.6.12-1+deb12u2", "haproxy 2.6.12-1+deb12u1")
VERSIONS = Drift(
    "nodes/versions/node5", "Package versions", "node5", VALUES[0], running_value=VALUES[1], severity=Severity.INFO
)


@pytest.fixture
def looks(monkeypatch: pytest.MonkeyPatch) -> list[DriftReport]:
    """Replace the comparison with a fake, and return the list of its results."""
    nobody: Any = None
    to_berlin = partial(plan_set_timezone, "node4", "Europe/Berlin", "Etc/UTC")
    first = ZONE._replace(
        enforce_plan_factory=to_berlin, adopt_plan_factory=to_berlin, explanation="Its log times are wrong."
    )
    show = VERSIONS._replace(repair_action=Action("nodes.software", "node5", "Versions"))
    ignored = show._replace(
        key="nodes/versions/node6", node="node6", ignore_entry=DriftIgnoreEntry("anna", 1.0, "a test machine")
    )
    edited = drifts(balancer_scenes.drifted(), None, nobody, nobody)
    made: list[DriftReport] = []
    found = DriftReport((first, *edited, show, ignored), 1.0)

    def look(*_about: object) -> DriftReport:
        made.append(found)
        return found

    monkeypatch.setattr(drift_view, "read_drift", look)
    return made


def test_each_row_offers_its_actions(looks: list[DriftReport], qtbot: QtBot, output: Path) -> None:
    session: Any = SimpleNamespace(profile=PROFILE, user="anna")
    drift_section = DriftSection(session, JobRunner())
    page = DriftPage(drift_section)
    qtbot.addWidget(page)
    page.resize(1180, 520)
    assert not looks, "nobody looked yet"
    page.show()
    assert page.run_action("alerts.drift")
    qtbot.waitUntil(lambda: drift_section.tree.current_key() == ZONE.key)
    qtbot.wait(20)  # let the row be laid out
    page.grab().save(str(output / "differences.png"))

    def offered(key: str) -> list[str]:
        drift_section.tree.select_key(key)
        return [
            drift_section.actions_by_button[one].id for one in drift_section.applicable_buttons() if one.isEnabled()
        ]

    assert offered(VERSIONS.key) == ["show", "ignore"]
    assert offered("nodes/versions/node6") == ["show", "unignore"]
    assert offered("balancer/file/node3") == ["edit", "adopt", "ignore"]
    assert drift_section.details.values_by_name()["Desired"] == drift_section.tree.current_row().data.desired_value
    plans: list[Plan] = []
    commands: list[str] = []
    page.plan_proposed.connect(plans.append)
    page.command_requested.connect(commands.append)
    drift_section.trigger_action("edit")
    assert plans[0].title == "Copy the configuration of node1 to all HAProxy nodes"
    drift_section.trigger_action("ignore")
    drift_section.dialog.reason.setText("until Friday")
    drift_section.dialog.accept()
    assert plans[1].title == "Ignore: haproxy.cfg, node3"
    offered(VERSIONS.key)
    drift_section.trigger_action("show")
    assert commands == ["nodes.software:node5"]


def test_comparison_is_repeated_once_all_subsystems_were_reread(looks: list[DriftReport], qtbot: QtBot) -> None:
    session: Any = SimpleNamespace(profile=replace(PROFILE, balancers=()), user="anna")
    drift_section = DriftSection(session, JobRunner())
    qtbot.addWidget(drift_section)
    drift_section.show()
    qtbot.waitUntil(lambda: len(looks) == 1)
    names = [each.id for each in ClusterState(session.profile).never_read_subsystems]
    state = ClusterState(
        session.profile, states_by_subsystem=dict.fromkeys(names, 0), read_at=dict.fromkeys(names, 5.0)
    )
    drift_section.set_state(replace(state, states_by_subsystem={}))
    drift_section.set_state(state)
    qtbot.waitUntil(lambda: len(looks) == 2)
    drift_section.set_state(state)
    drift_section.schedule_refresh()
    drift_section.set_state(state)
    drift_section.set_state(replace(state, read_at=dict.fromkeys(names, 4e9)))
    qtbot.waitUntil(lambda: len(looks) == 3)
