"""The Scaling tab: what it shows, and the plans that its buttons propose."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.scaling.history import PolicyPreview
from nasclustergui.subsystems.scaling.model import ScalingPause, ScalingState
from nasclustergui.subsystems.scaling.page import ScalingPage
from tests.support import cluster_scenes
from tests.support.scaling_states import active_scaling


@pytest.fixture
def page(qtbot: QtBot) -> ScalingPage:
    made = ScalingPage(cluster_scenes.PROFILE, "anna")
    qtbot.addWidget(made)
    made.resize(1200, 760)
    made.set_state(active_scaling())
    made.show()
    return made


@pytest.fixture
def proposed(page: ScalingPage) -> list[Plan]:
    found: list[Plan] = []
    page.plan_proposed.connect(found.append)
    return found


def test_page_shows_policies_decisions_and_engines(page: ScalingPage, output: Path) -> None:
    assert page.grab().save(str(output / "scaling.png"))
    assert page.subtitle == "3 policies · leader: node1"
    assert [part.tree.model().rowCount() for part in (page.policies, page.decisions, page.engines)] == [3, 3, 3]
    page.set_state(ScalingState())
    assert page.policies.stack.showing() == "empty"
    page.set_state(replace(active_scaling(), etcd_error="No endpoint answers."))
    assert not page.create_button.isEnabled()


def test_buttons_propose_plans(page: ScalingPage, proposed: list[Plan]) -> None:
    page.pause_button.click()
    assert page.engines.press("uninstall")
    assert page.run_action("scaling.policy:web")
    assert page.policies.press("remove")
    assert [plan.title for plan in proposed] == [
        "Pause all scaling",
        "Remove the scaling engine",
        "Delete the scaling policy of web",
    ]
    page.set_state(replace(active_scaling(), pause=ScalingPause("anna", 1.0)))
    assert page.banner.isVisible()
    assert not page.pause_button.isEnabled()


def test_new_policy_starts_in_observe_mode(page: ScalingPage, proposed: list[Plan]) -> None:
    page.create_button.click()
    form = page.policies.dialog
    assert not form.review_button.isEnabled()
    form.service.setText("shop")
    form.high.setText("x")
    assert not form.review_button.isEnabled()
    form.high.setText("80,5")
    assert (form.policy().high, form.policy().observe_only) == (80.5, True)
    form.preview_label.set_text("…")
    form._show_preview(PolicyPreview(0.0, 3600.0, active_scaling().decisions), form.policy())
    assert "3 times" in form.preview_label.text()
    form.hours.set_lines(["Mon-Fri 08:00-18:00 2-6"])
    assert form.preview_label.text() == "", "that was another policy"
    form.review_button.click()
    assert "shop" in proposed[0].steps[0].line
