"""The Load balancer page: rows, banner, virtual IPs, and the plans that its buttons propose."""

import re
import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest
from PySide6.QtCore import Qt
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import NBSP
from nasclustergui.subsystems.balancer.badges import balancer_badge, server_badge
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.subsystems.balancer.page.rows import STATUS_COLUMN
from nasclustergui.subsystems.balancer.profile_form import BalancerProfileForm
from nasclustergui.subsystems.balancer.search import search_items
from nasclustergui.ui.tables.tree import Tree
from tests.support import balancer_scenes as scenes
from tests.support.page_actions import run_on_page

DOWN = ServiceDown("node1, node2 and node3 do not answer.")


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[BalancerPage]:
    made = BalancerPage(scenes.PROFILE)
    qtbot.addWidget(made)
    made.resize(1200, 800)
    made.command_requested.connect(made.run_action)  # as the window does
    made.set_state(scenes.busy())
    made.show()
    yield made
    if made.body.dialog is not None:
        made.body.dialog.reject()


@pytest.fixture
def proposed(page: BalancerPage) -> list[Plan]:
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    return plans


# ---- Rows


def test_servers_are_visible_at_first(page: BalancerPage) -> None:
    tree = page.body.tree
    assert all(tree.isExpanded(tree.tree_model.find(balancer.name)) for balancer in scenes.busy().balancers)


def test_collapsed_server_rows_update_when_expanded(page: BalancerPage) -> None:
    tree = page.body.tree
    state = scenes.busy()
    first, *rest = scenes.api().servers
    newer = replace(scenes.api(), servers=(replace(first, sessions=7), *rest))
    tree.expand_key("api", False)
    tree.tree_model.sort_by(4, True)
    page.set_state(replace(state, balancers=(scenes.web(), newer, *state.balancers[2:])))
    assert sessions(tree, "api/node1") == "41"
    assert page.select_row("api/node1")
    assert (tree.current_key(), sessions(tree, "api/node1")) == ("api/node1", "7")


@pytest.mark.parametrize(
    "change",
    [
        {"status": ServerStatus.DOWN},
        {"weight": 0},
        {"is_unresolved": True},
        {"differing_statuses": {"node2": ServerStatus.DOWN}},
    ],
)
def test_badge_of_collapsed_balancer_follows_its_servers(page: BalancerPage, change: dict[str, Any]) -> None:
    tree = page.body.tree
    tree.expand_key("api", False)
    healthy = BackendServer("node1", "10.0.0.1:80", status=ServerStatus.UP, weight=1)
    other = replace(healthy, name="node2", address="10.0.0.2:80")
    states = []
    for server in (healthy, replace(healthy, **change), healthy):
        api = replace(scenes.api(), servers=(server, other))
        page.set_state(replace(scenes.busy(), balancers=(scenes.web(), api)))
        states.append(tree.tree_model.cell(tree.tree_model.find("api").siblingAtColumn(STATUS_COLUMN)).state)
    assert [state == "ok" for state in states] == [True, False, True]


def test_filter_searches_current_data(page: BalancerPage) -> None:
    state = scenes.busy()
    first, *rest = scenes.api().servers
    newer = replace(scenes.api(), servers=(replace(first, address="10.20.0.77:80"), *rest))
    page.set_state(replace(state, balancers=(scenes.web(), newer, *state.balancers[2:])))
    page.page_layout.tabs.filter_field.setText("0.77")
    assert page.body.tree.tree_model.find("api/node1").isValid()


def sessions(tree: Tree, key: str) -> str:
    row = tree.tree_model.row(tree.tree_model.find(key))
    assert row is not None
    return row.cells[4].text


def test_badge_shows_worst_status_and_serving_count() -> None:
    servers = (scenes.server(1, 80), scenes.server(2, 80, ServerStatus.DOWN, check_status="L4CON"))
    assert balancer_badge(Balancer("b", servers=servers)) == ("warn", "1 of 2 servers", "")
    assert balancer_badge(Balancer("b", servers=servers[1:])).state == "critical"
    assert balancer_badge(Balancer("b")).label == "No servers"
    assert server_badge(servers[1]).detail == f"connection refused, 2{NBSP}h 27{NBSP}min"
    split = replace(servers[0], differing_statuses={"node2": ServerStatus.DOWN})
    assert server_badge(split) == ("warn", "UP", "DOWN · node2")


def test_status_filter_shows_only_matching_servers(page: BalancerPage) -> None:
    page.body.status_filter.setCurrentIndex(page.body.status_filter.findData("drain"))
    rows = page.body.tree.tree_model
    assert [rows.key(rows.index(n, 0)) for n in range(rows.rowCount())] == ["smb"]
    assert page.select_row("web-ui/node1")  # selecting a row clears the filter
    assert rows.rowCount() == 5


def test_duplicate_names_in_broken_file_are_tolerated(page: BalancerPage) -> None:
    twice = Balancer("a", servers=(BackendServer("x"), BackendServer("x")))
    page.set_state(BalancerState(scenes.busy().hosts, (twice, twice)))
    assert page.body.tree.tree_model.rowCount() == 1


# ---- Buttons


def test_buttons_match_selected_row(page: BalancerPage) -> None:
    body = page.body
    body.tree.select_key("smb")
    assert body.action_set.button("drain").isVisible()
    assert (body.action_set.button("drain").isEnabled(), body.action_set.button("drain").toolTip()) == (
        False,
        "Select a server.",
    )
    assert body.action_set.button("remove").text() == "Delete…"
    body.tree.select_key("smb/node6")
    assert not body.action_set.button("drain").isEnabled()
    assert body.action_set.button("drain").toolTip() == "The server is already draining."
    assert body.action_set.button("ready").isEnabled()
    assert body.action_set.button("remove").text() == "Remove…"
    body.tree.select_key("grafana/node1")
    assert body.action_set.button("weight").toolTip() == "The running HAProxy has not loaded this server."


def test_each_button_proposes_its_plan(page: BalancerPage, proposed: list[Plan]) -> None:
    body = page.body
    body.tree.select_key("web-ui/node1")
    body.action_set.button("drain").click()
    body.action_set.button("maint").click()
    body.tree.select_key("smb/node6")
    body.action_set.button("ready").click()
    assert [plan.title for plan in proposed] == [
        "Drain node1 in web-ui",
        "Put node1 in web-ui into maintenance",
        "Enable node6 in smb",
    ]


def test_delete_key_deletes_and_alt_enter_edits(page: BalancerPage, proposed: list[Plan], qtbot: QtBot) -> None:
    page.body.tree.select_key("smb")
    qtbot.keyClick(page.body.tree, Qt.Key.Key_Delete)
    assert [plan.title for plan in proposed] == ["Delete load balancer smb"]
    qtbot.keyClick(page.body.tree, Qt.Key.Key_Return, Qt.KeyboardModifier.AltModifier)
    assert page.body.dialog.title_label.text() == "Edit load balancer smb"


def test_weight_dialog_proposes_plan(page: BalancerPage, proposed: list[Plan]) -> None:
    page.body.tree.select_key("web-ui/node1")
    page.body.action_set.button("weight").click()
    dialog = page.body.dialog
    assert not dialog.review_button.isEnabled()  # the weight is already 100
    dialog.weight.setValue(50)
    dialog.review_button.click()
    assert proposed[0].title == "Set the weight of node1 in web-ui to 50"


def test_stale_data_is_grey_and_disables_changes(page: BalancerPage) -> None:
    page.set_state(scenes.busy(), DOWN)
    assert page.body.tree.tree_model.row(page.body.tree.currentIndex()).cells[4].stale  # type: ignore[union-attr]
    card = page.vip_cards["VI_51"]
    assert not any(
        one.isEnabled()
        for one in (
            page.create_button,
            page.body.action_set.button("edit"),
            card.move_button,
            card.action_set.button("edit-vip"),
        )
    )
    page.set_state(scenes.busy())
    assert page.create_button.isEnabled()


# ---- Creating and editing


def test_create_dialog_preselects_first_unused_preset(page: BalancerPage, proposed: list[Plan]) -> None:
    page.set_state(replace(scenes.busy(), balancers=(scenes.web(), scenes.api(), scenes.smb())))
    page.create_new()
    dialog = page.body.dialog
    assert dialog.preset_combo.currentData() == "nfs"
    dialog.review_button.click()
    assert proposed[0].title == "Create load balancer nfs"


def test_custom_balancer_can_be_created(page: BalancerPage, proposed: list[Plan]) -> None:
    page.create_new()
    dialog = page.body.dialog
    dialog.preset_combo.setCurrentIndex(dialog.preset_combo.findData("custom"))
    assert not dialog.review_button.isEnabled()
    dialog.text_edits["name"].setText("wiki")
    dialog.text_edits["binds"].setText("10.20.0.100:81, :82")
    line = next(line for line in dialog.servers.rows if line.name.text() == "node4")
    line.checkbox.setChecked(True)
    line.address.setText("10.20.0.14:3000")
    wish = dialog.spec()
    assert (wish.name, wish.binds) == ("wiki", ("10.20.0.100:81", ":82"))
    assert [(server.name, server.address) for server in wish.servers] == [("node4", "10.20.0.14:3000")]
    dialog.review_button.click()
    assert proposed[0].title == "Create load balancer wiki"


def test_edit_dialog_starts_from_current_settings(page: BalancerPage, proposed: list[Plan]) -> None:
    page.body.tree.select_key("smb")
    page.body.action_set.button("edit").click()
    dialog = page.body.dialog
    assert [server.name for server in dialog.spec().servers] == ["node1", "node2", "node6"]
    assert not dialog.review_button.isEnabled()  # nothing has changed yet
    dialog.servers.rows[2].checkbox.setChecked(False)
    dialog.review_button.click()
    assert proposed[0].title == "Change load balancer smb"


def test_invalid_value_is_reported_at_its_field(page: BalancerPage) -> None:
    page.create_new()
    dialog = page.body.dialog
    dialog.text_edits["timeouts"].setText("client")
    assert "client 1m" in dialog.fields["timeouts"].error_text
    assert not dialog.review_button.isEnabled()


# ---- Banner and virtual IPs


def test_pending_config_counts_down_and_offers_confirm_and_rollback(page: BalancerPage, proposed: list[Plan]) -> None:
    page.set_state(scenes.pending_confirmation(time.time(), left=62))
    assert page.banner.isVisible()
    assert re.search(f"1{NBSP}min [12]{NBSP}s left", page.banner.accessibleName())
    page.banner._action_button.click()
    page.banner._rollback_button.click()
    assert [plan.title for plan in proposed] == ["Confirm the new configuration", "Roll back to the old configuration"]
    page.set_state(scenes.busy())
    assert not page.banner.isVisible()


def test_banner_reports_earlier_automatic_rollback(page: BalancerPage) -> None:
    state = scenes.busy()
    why = "“Change load balancer api” was rolled back: it was not confirmed in time."
    page.set_state(replace(state, hosts=tuple(replace(host, rollback_message=why) for host in state.hosts)))
    assert page.banner.isVisible()
    assert why in page.banner.accessibleName()
    assert page.banner._action_button.text() == "Configuration history…"


def with_stats_passwords(*passwords: bytes) -> BalancerState:
    """Return a state in which the nodes protect the statistics of smb with these passwords."""
    state = scenes.busy()
    texts = (scenes.FILE + b"\tstats\tauth admin:%s\n" % password for password in passwords)
    hosts = tuple(replace(host, raw_config=text) for host, text in zip(state.hosts, texts, strict=True))
    return replace(state, hosts=hosts)


def test_drift_dialog_shows_that_a_secret_differs_but_not_the_secret(page: BalancerPage) -> None:
    page.set_state(with_stats_passwords(b"hunter2", b"hunter2", b"hunter3"))
    page.banner._action_button.click()
    lines = page.body.dialog.diff_view.toPlainText().splitlines()
    assert lines[-2:] == [r"-\tstats\tauth admin:***", r"+\tstats\tauth admin:***"]


def test_configuration_tab_masks_secrets(page: BalancerPage) -> None:
    page.set_state(with_stats_passwords(b"hunter2", b"hunter2", b"hunter2"))
    assert page.run_action("balancer.open:smb")
    assert page.detail is not None
    page.detail.tabs.show_tab("configuration")
    assert page.detail.configuration.toPlainText().endswith("auth admin:***")


def test_drift_dialog_shows_diff_and_copies_config(page: BalancerPage, proposed: list[Plan]) -> None:
    page.set_state(scenes.drifted())
    page.banner._action_button.click()
    dialog = page.body.dialog
    assert "-# by hand" in dialog.diff_view.toPlainText()
    dialog.source.setCurrentIndex(2)
    assert "+# by hand" in dialog.diff_view.toPlainText()
    dialog.review_button.click()
    assert proposed[0].title == "Copy the configuration of node3 to all HAProxy nodes"


def test_vip_card_proposes_move_failover_test_and_delete(page: BalancerPage, proposed: list[Plan]) -> None:
    page.vip_cards["VI_51"].move_button.click()  # node3's check is failing, so there is only one standby node
    page.vip_cards["VI_51"].action_set.button("test-vip").click()
    page.vip_cards["VI_51"].action_set.button("delete-vip").click()
    assert [plan.title for plan in proposed] == [
        "Move VI_51 to node1",
        "Test the failover of VI_51",
        "Delete virtual IP VI_51",
    ]
    page.set_state(replace(scenes.busy(), virtual_ips=()))
    assert not page.vip_cards


def test_dialog_grows_for_long_error(page: BalancerPage, qtbot: QtBot) -> None:
    page.create_vip_button.click()
    dialog = page.body.dialog
    was = dialog.height()
    dialog.address.setText("192.168.9.9/24")
    qtbot.waitUntil(lambda: dialog.height() > was)


def test_vip_can_be_created_and_changed(page: BalancerPage, proposed: list[Plan]) -> None:
    page.create_vip_button.click()
    dialog = page.body.dialog
    assert not dialog.fields["address"].error_text  # an empty field is not an error yet
    dialog.address.setText("10.20.0.100/24")
    assert dialog.fields["address"].error_text  # already in use
    dialog.address.setText("10.20.0.101/24")
    dialog.review_button.click()
    page.vip_cards["VI_51"].action_set.button("edit-vip").click()
    page.body.dialog.nodes["node3"].setChecked(False)
    page.body.dialog.review_button.click()
    assert [plan.title for plan in proposed] == ["Create virtual IP VI_52", "Change virtual IP VI_51"]


def test_problem_actions_select_their_subject(page: BalancerPage) -> None:
    assert page.run_action("balancer.show:smb/node6")
    assert page.body.tree.current_key() == "smb/node6"
    assert page.run_action("balancer.address:VI_51")
    assert not page.run_action("balancer.show:gone")
    assert not page.run_action("gluster.show:smb")


@pytest.mark.extended
def test_every_search_item_is_handled(page: BalancerPage) -> None:
    for item in search_items(scenes.busy()):
        assert run_on_page(page, item.action_id), item
        if page.body.dialog is not None:
            page.body.dialog.reject()


def test_search_action_opens_plan_for_its_own_subject(page: BalancerPage, proposed: list[Plan]) -> None:
    assert page.run_action("balancer.open:smb")
    assert page.run_action("balancer.drain:web-ui/node1")
    assert not page.run_action("balancer.drain:web-ui/gone")
    assert page.run_action("balancer.move-vip:10.20.0.100")
    assert page.run_action("balancer.open-vip:10.20.0.100")
    assert not page.run_action("balancer.open-vip:10.9.9.9")
    assert [plan.title for plan in proposed] == ["Drain node1 in web-ui", "Move VI_51 to node1"]


# ---- Detail page


def test_enter_opens_detail_page_and_back_returns(page: BalancerPage, proposed: list[Plan], qtbot: QtBot) -> None:
    page.body.tree.select_key("smb")
    qtbot.keyClick(page.body.tree, Qt.Key.Key_Return)
    detail = page.detail
    assert detail is not None
    assert (detail.isVisible(), detail.name, detail.tabs.current_id) == (True, "smb", "summary")
    assert detail.settings_card.values_by_name()["Mode"] == "tcp"
    assert next(iter(detail.servers_card.values_by_name().items()))[0] == "node6"  # the worst comes first
    detail.tabs.show_tab("configuration")
    assert " smb" in detail.configuration.toPlainText().splitlines()[0]
    assert "web-ui" not in detail.configuration.toPlainText()
    detail.tabs.show_tab("servers")
    assert detail.servers_section.tree.tree_model.rowCount() == 1
    detail.servers_section.tree.select_key("smb/node6")
    detail.servers_section.action_set.button("ready").click()
    assert [plan.title for plan in proposed] == ["Enable node6 in smb"]
    detail.back_button.click()
    assert (page.body.isVisible(), page.body.tree.current_key()) == (True, "smb")
    assert page.vip_cards["VI_51"].isVisible()


def test_detail_page_turns_stale_and_says_when_its_balancer_is_gone(page: BalancerPage) -> None:
    assert not page.run_action("balancer.open:gone")
    assert page.run_action("balancer.open:smb")
    page.set_state(scenes.busy(), DOWN)
    assert page.detail is not None
    assert not page.detail.action_set.button("edit").isEnabled()
    page.set_state(replace(scenes.busy(), balancers=(scenes.web(),)))
    assert page.detail.notice.title() == "smb is no longer listed"


def test_profile_form_edits_haproxy_nodes(qtbot: QtBot) -> None:
    form = BalancerProfileForm()
    qtbot.addWidget(form)
    form.set_profile(scenes.PROFILE)
    assert form.apply_to(Profile("x", ())).balancers == scenes.HOSTS
    form.nodes.set_lines(("node1",))
    assert form.apply_to(scenes.PROFILE).balancers == ("node1",)
