"""The Scaling tab: what it shows, and the plans that its buttons propose."""

from dataclasses import replace
from pathlib import Path

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.docker.page import DockerPage
from nasclustergui.subsystems.scaling.history import PolicyPreview
from nasclustergui.subsystems.scaling.model import ScalingPause, ScalingPolicy, ScalingState
from nasclustergui.subsystems.scaling.page import ScalingPage
from nasclustergui.subsystems.scaling.page.service_tab import ServiceScalingTab
from nasclustergui.subsystems.scaling.search import search_items
from tests.support import cluster_scenes, docker_states
from tests.support.scaling_states import active_scaling
from tests.support.search import choose


@pytest.fixture
def host(qtbot: QtBot) -> DockerPage:
    docker = DockerPage(docker_states.PROFILE)
    qtbot.addWidget(docker)
    docker.resize(1200, 760)
    docker.show()
    return docker


@pytest.fixture
def page(host: DockerPage) -> ScalingPage:
    scaling = ScalingPage(cluster_scenes.PROFILE, "anna")
    host.embed_page(scaling, "Scaling")
    host.set_state(docker_states.busy())
    scaling.set_state(active_scaling())
    host.show_embedded_page(scaling)
    return scaling


def is_enabled(page: ScalingPage, action_id: str) -> bool:
    return next(
        button.isEnabled() for button, action in page.policies.actions_by_button.items() if action.id == action_id
    )


@pytest.fixture
def proposed(page: ScalingPage) -> list[Plan]:
    found: list[Plan] = []
    page.plan_proposed.connect(found.append)
    return found


def test_page_shows_policies_decisions_and_engines(host: DockerPage, page: ScalingPage, output: Path) -> None:
    assert host.grab().save(str(output / "scaling.png"))
    assert host.subtitle == "3 policies · leader: node1"
    assert [tree.tree_model.rowCount() for tree in (page.policies.tree, page.decisions, page.engines.tree)] == [3, 3, 3]
    page.set_state(ScalingState())
    assert page.policies.stack.current_view_name() == "empty"
    page.set_state(replace(active_scaling(), store_error="No endpoint answers."))
    assert not is_enabled(page, "create")


def test_buttons_propose_plans(page: ScalingPage, proposed: list[Plan]) -> None:
    assert page.policies.trigger_action("pause")
    assert page.engines.trigger_action("uninstall")
    assert page.run_action("scaling.policy:web")
    assert page.policies.trigger_action("remove")
    assert [plan.title for plan in proposed] == [
        "Pause all scaling",
        "Remove the scaling engine",
        "Delete the scaling policy of web",
    ]
    page.set_state(replace(active_scaling(), pause=ScalingPause("anna", 1.0)))
    assert page.banner.isVisible()
    assert not is_enabled(page, "pause")


def test_new_policy_starts_in_observe_mode(page: ScalingPage, proposed: list[Plan]) -> None:
    page.create_new()
    form = page.policies.dialog
    choices = [form.service.itemText(index) for index in range(form.service.count())]
    assert "shop_web" in choices
    assert "web" not in choices, "it has a policy"
    assert "agent" not in choices, "it is a global service"
    form.service.setCurrentText("shop_web")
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
    assert "shop" in proposed[0].steps[0].command_text


def test_policy_cannot_be_created_without_a_service(host: DockerPage, page: ScalingPage) -> None:
    host.set_state(replace(docker_states.busy(), services=()))
    page.set_state(replace(active_scaling(), usage=()))
    host.create_new()
    assert not page.policies.dialog.review_button.isEnabled()
    page.policies.dialog.reject()


def test_service_detail_page_shows_its_policy(host: DockerPage, page: ScalingPage, proposed: list[Plan]) -> None:
    assert host.run_action("docker.open:encode")
    assert host.detail is not None
    tab = host.detail.tabs.content("scaling")
    assert isinstance(tab, ServiceScalingTab)
    assert tab.stack.current_view_name() == "empty"
    tab.create_button.click()
    page.policies.dialog.review_button.click()
    page.set_state(replace(active_scaling(), policies=(ScalingPolicy("encode", maximum=8),)))
    assert tab.limits_card.values_by_name()["Limits"] == "1–8"
    tab.action_set.button("remove").click()
    assert [plan.title for plan in proposed] == [
        "Save the scaling policy of encode",
        "Delete the scaling policy of encode",
    ]
    assert host.run_action("docker.open:agent")
    assert (tab.stack.current_view_name(), tab.create_button.isEnabled()) == ("empty", False)


def test_every_search_item_is_handled(host: DockerPage, page: ScalingPage) -> None:
    items = list(search_items(active_scaling()))
    assert "details:scaling.policy#web" in [item.action_id for item in items]
    for item in items:
        host.show_embedded_page(page)  # As the window does
        choose(page, item)
        if page.policies.dialog is not None:
            page.policies.dialog.reject()


@pytest.mark.parametrize(
    ("running", "store_error", "text"),
    [(True, "", "no leader"), (False, "", "no engine running"), (True, "No endpoint answers.", "leader unknown")],
)
def test_subtitle_without_a_leader(
    host: DockerPage, page: ScalingPage, running: bool, store_error: str, text: str
) -> None:
    state = active_scaling()
    engines = tuple(engine._replace(is_leader=False, running=running) for engine in state.engines)
    page.set_state(replace(state, engines=engines, store_error=store_error))
    assert host.subtitle == f"3 policies · {text}"
