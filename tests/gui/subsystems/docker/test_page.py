"""The Docker page: rows, buttons with their plans and disabled reasons, action IDs, and logs."""

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QFileDialog
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import NBSP
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystems.docker.actions import container_actions
from nasclustergui.subsystems.docker.health import problems
from nasclustergui.subsystems.docker.logs import ContainerLogLine, ContainerLogQuery
from nasclustergui.subsystems.docker.model import Container, DockerState, UpdateStatus
from nasclustergui.subsystems.docker.page import DockerPage
from nasclustergui.subsystems.docker.page.detail import ServiceDetail
from nasclustergui.subsystems.docker.page.tables import DockerTable
from nasclustergui.subsystems.docker.row_data import NodeContainer
from nasclustergui.subsystems.docker.search import search_items
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.widgets.console import MAX_LINES, OutputView
from tests.support import docker_states as states
from tests.support.search import choose

DOWN = ServiceDown("node1, node2 and node3 do not answer.")


class FakeLogManager:
    """A fake manager for logs: it emits `lines` lines, then waits to be cancelled."""

    def __init__(self, lines: int = 3, error: ServiceDown | None = None) -> None:
        self.lines = lines
        self.error = error
        self.wanted = [ContainerLogQuery()]
        self.ended = False

    def stream_logs(
        self, wanted: ContainerLogQuery, on_lines: Callable[[Sequence[ContainerLogLine]], None], job: Job
    ) -> None:
        self.wanted.append(wanted)
        if self.error is not None:
            raise self.error
        for first in range(0, self.lines, 500):
            numbers = range(first, min(first + 500, self.lines))
            on_lines([ContainerLogLine(1_795_000_000.0, "node1", "web.2", f"GET /{n}", False) for n in numbers])
        try:
            job.sleep(30)
        finally:
            self.ended = True


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[DockerPage]:
    made = open_page(qtbot)
    made.set_state(states.busy())
    yield made
    for part in made.tables.values():
        if part.dialog is not None:
            part.dialog.reject()


def open_page(qtbot: QtBot, desk: BackgroundReader | None = None) -> DockerPage:
    page = DockerPage(states.PROFILE, desk)
    qtbot.addWidget(page)
    page.resize(1200, 800)
    page.command_requested.connect(page.run_action)  # as the window does
    page.show()
    return page


@pytest.fixture
def proposed(page: DockerPage) -> list[Plan]:
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    return plans


def find_row(part: DockerTable, key: str) -> Row:
    row = part.tree.tree_model.row(part.tree.tree_model.find(key))
    assert row is not None, key
    return row


def button_reasons(part: DockerTable) -> dict[str, str]:
    """Map each visible button to the reason why it is disabled, or ""."""
    return {one.text(): "" if one.isEnabled() else one.toolTip() for one in part.applicable_buttons()}


# ---- Services


def test_service_rows_show_task_counts_and_errors(page: DockerPage) -> None:
    body = page.body
    assert [find_row(body, key).cells[1][:1] for key in ("shop_web", "shop_worker", "encode")] == [
        ("3/3",),
        ("1/2",),
        ("0/1",),
    ]
    assert [find_row(body, key).cells[1].state for key in ("shop_web", "shop_worker", "encode")] == [
        "ok",
        "warn",
        "critical",
    ]
    assert find_row(body, "shop_worker").cells[1].tip.startswith("The node does not have image")
    assert find_row(body, "media").cells[1].secondary_text == "updating"
    assert find_row(body, "agent").cells[2].text == "global"
    worker = find_row(body, "shop_worker").children
    # replaced tasks are not highlighted
    assert [row.cells[1].state for row in worker] == ["ok", "wait", "stopped", "stopped"]
    assert find_row(body, " shop").cells[1].text == "1 of 2 services"
    body.tree.select_key("encode")
    assert body.action_bar.status().startswith("No suitable node")


def test_tasks_of_unreachable_node_are_unknown_until_swarm_notices(page: DockerPage) -> None:
    state = states.busy()
    book = SeriesStore()
    for late, shown in (0, ("2/3", "unknown")), (60, ("3/3", "ok")):
        lost = NodeState(
            "node3", "10.20.0.13", connection_state=LinkState.LOST, last_seen_at=state.swarm_read_at - late
        )
        page.set_cluster(NodesState((lost,)), book, ())
        badge = find_row(page.body, "shop_web").cells[1]
        assert (badge.text, badge.state) == shown


def test_leader_change_does_not_make_tasks_unknown(page: DockerPage) -> None:
    """A new leader reports each node as "unknown" until that node has reconnected."""
    state = states.busy()
    page.set_state(replace(state, members=tuple(replace(each, status="unknown") for each in state.members)))
    assert find_row(page.body, "shop_web").cells[1].text == "3/3"


def test_paused_update_shows_reason(page: DockerPage) -> None:
    page.set_state(
        states.with_service_changes(
            states.busy(), "media", update_status=UpdateStatus("paused", "update paused due to failure")
        )
    )
    assert find_row(page.body, "media").cells[1][:5] == (
        "4/4",
        "state",
        "",
        "A new task failed, so Docker paused the update.",
        "warn",
    )


def test_task_rows_are_built_when_service_is_expanded(page: DockerPage) -> None:
    tree = page.body.tree
    assert len(find_row(page.body, "shop_web").children) == 1
    assert len(find_row(page.body, "shop_worker").children) == 4  # expanded from the start because it has a problem
    tree.expand_key("shop_web")
    assert [row.cells[2].text for row in find_row(page.body, "shop_web").children] == ["node1", "node2", "node3"]
    tree.expand_key("shop_web", False)
    page.tabs.filter_field.setText("media.3")
    assert tree.tree_model.find("media/media-t2").isValid()
    assert not tree.tree_model.find("agent").isValid()


def test_rows_of_unchanged_services_are_reused(page: DockerPage) -> None:
    state = page.body.state
    before = {key: find_row(page.body, key) for key in ("shop_web", "media")}
    media = replace(state.services_by_name["media"], updated_at=time.time())
    newer = replace(state, services=tuple(media if each.name == "media" else each for each in state.services))
    page.set_state(newer)
    assert find_row(page.body, "shop_web") is before["shop_web"]
    assert find_row(page.body, "media") is not before["media"]
    silent = tuple(replace(each, status="down") if each.name == "node1" else each for each in state.members)
    page.set_state(replace(newer, members=silent))
    assert find_row(page.body, "shop_web").children[0].cells[1].secondary_text == "node1 is unreachable"


def test_buttons_match_selected_row_and_explain_when_disabled(page: DockerPage, proposed: list[Plan]) -> None:
    body = page.body
    body.tree.select_key("media")
    assert list(button_reasons(body)) == [
        "Open",
        "Logs",
        "Scale…",
        "Edit…",
        "Roll back…",
        "Restart…",
        "Pull image…",
        "Rebalance…",
        "Remove…",
    ]
    body.trigger_action("rollback")
    body.trigger_action("remove")
    body.tree.select_key("agent")
    assert "Scale…" not in button_reasons(body)
    assert button_reasons(body)["Roll back…"]
    body.tree.select_key(" shop")
    assert list(button_reasons(body)) == ["Open", "Logs", "Redeploy…", "Roll back…", "Remove…"]
    body.trigger_action("remove")
    assert [plan.title for plan in proposed] == [
        "Roll back media",
        "Remove service media",
        "Remove stack shop",
    ]


def test_keyboard_shortcuts(page: DockerPage, proposed: list[Plan], qtbot: QtBot) -> None:
    body = page.body
    body.tree.select_key("media")
    qtbot.keyClick(body.tree, Qt.Key.Key_Delete)
    assert len(proposed) == 1
    qtbot.keyClick(body.tree, Qt.Key.Key_Return)
    assert page.page_layout.detail is not None
    qtbot.keyClick(page.page_layout.detail, Qt.Key.Key_Escape)
    assert (body.isVisible(), body.tree.current_key()) == (True, "media")
    qtbot.keyClick(body.tree, Qt.Key.Key_Return, Qt.KeyboardModifier.AltModifier)
    assert body.dialog is not None


def test_last_change_is_an_age(page: DockerPage) -> None:
    page.set_state(states.with_service_changes(states.busy(), "media", updated_at=time.time() - 7230))
    assert find_row(page.body, "media").cells[5].text == f"2{NBSP}h ago"


def test_details_follow_the_selected_service_task_or_stack(page: DockerPage) -> None:
    task = find_row(page.body, "shop_worker").children[0]
    page.body.tree.select_key(task.key)
    assert page.details.title.name.text() == "shop_worker"
    page.body.tree.select_key(" shop")
    assert list(page.details.stack_summary.services_card.values_by_name()) == ["shop_web", "shop_worker"]
    assert not page.details.summary.isVisible()


@pytest.mark.extended
def test_every_search_item_is_handled(page: DockerPage) -> None:
    for item in search_items(states.busy()):
        choose(page, item)
        for table in page.tables.values():
            if table.dialog is not None:
                table.dialog.reject()
    assert not list(search_items(states.no_docker()))


# ---- The detail page of a service


def open_detail(page: DockerPage, service: str) -> ServiceDetail:
    assert page.run_action(f"docker.open:{service}")
    assert page.detail is not None
    assert page.detail.isVisible()
    return page.detail


def test_summary_says_why_a_service_is_down(page: DockerPage) -> None:
    summary = open_detail(page, "encode").summary
    assert summary.banner.isVisible()
    assert summary.banner.accessibleName().startswith("Service encode is down No suitable node")
    assert summary.replicas_card.values_by_name()["Running"] == "0/1"
    detail = open_detail(page, "shop_web")
    assert not summary.banner.isVisible()
    assert summary.service_card.values_by_name()["Image"] == page.body.state.services_by_name["shop_web"].spec.image
    assert summary.replicas_card.values_by_name()["Nodes"] == "node1, node2, node3"
    assert detail.tasks_table.tree.tree_model.rowCount() == 3
    assert not page.run_action("docker.open:gone")


def test_detail_page_acts_on_its_own_service(page: DockerPage, proposed: list[Plan]) -> None:
    detail = open_detail(page, "media")
    assert detail.actions_button is not None
    entries = [action for action in detail.actions_button.filled_menu().actions() if action.text()]
    entries[-1].trigger()
    assert [plan.title for plan in proposed] == ["Remove service media"]
    page.set_state(page.body.state, DOWN)
    assert not any(button.isEnabled() for button in detail.buttons.present_buttons())
    page.set_state(replace(states.busy(), services=()))
    assert detail.notice.title() == "media is no longer listed"
    assert not detail.actions_button.isEnabled()


def test_configuration_masks_secret_values(page: DockerPage) -> None:
    spec = page.body.state.services_by_name["media"].spec.with_setting("env", "DB_PASSWORD=hunter2", "MODE=fast")
    page.set_state(states.with_service_changes(states.busy(), "media", spec=spec))
    settings = open_detail(page, "media").settings.tree_model
    rows = [settings.row(settings.index(number, 0)) for number in range(settings.rowCount())]
    values = [row.cells[2].text for row in rows if row is not None]
    assert "MODE=fast" in values
    assert not any("hunter2" in value for value in values)


def test_logs_tab_follows_only_while_visible(qtbot: QtBot) -> None:
    writer = FakeLogManager()
    page = open_page(qtbot, BackgroundReader(JobRunner(), lambda: writer))
    page.set_state(states.busy())
    detail = open_detail(page, "media")
    assert len(writer.wanted) == 1
    detail.tasks_table.trigger_action("logs")
    qtbot.waitUntil(lambda: writer.wanted[-1].api_paths == ("tasks/media-t0",))
    detail.tabs.show_tab("summary")
    qtbot.waitUntil(lambda: writer.ended)
    detail.tabs.show_tab("logs")
    qtbot.waitUntil(lambda: writer.wanted[-1].api_paths == ("services/media",))
    assert page.run_action("docker.logs:agent")
    qtbot.waitUntil(lambda: writer.wanted[-1].api_paths == ("services/agent",))
    assert detail.logs_tab.isVisible()
    page.shut_down()


# ---- Nodes, containers, networks and data


def test_type_filter_shows_one_kind_and_offers_to_create_it(page: DockerPage) -> None:
    page.tabs.show_tab("objects")
    table = page.tables["objects"]
    page.type_filter.setCurrentIndex(page.type_filter.findData("secret"))
    rows = table.tree.tree_model
    assert {rows.key(rows.index(number, 0)).split("/")[0] for number in range(rows.rowCount())} == {"secret"}
    page.set_state(replace(states.busy(), objects=()))
    assert (table.stack.current_view_name(), table.empty_button.text()) == ("empty", "Create secret…")


def test_nodes_tab_shows_roles_and_actions(page: DockerPage, proposed: list[Plan]) -> None:
    page.tabs.show_tab("nodes")
    part = page.tables["nodes"]
    assert [cell.text for cell in find_row(part, "node1").cells[1:4]] == ["Manager", "Ready", "3"]
    assert find_row(part, "node1").cells[4].bar_fraction == pytest.approx(2.5 / 8)
    part.tree.select_key("node4")
    assert "Promote…" in button_reasons(part)
    part.trigger_action("drain")
    part.trigger_action("promote")
    assert len(proposed) == 2
    members = (*states.busy().members[:3], states.member(4, status="down", status_message="heartbeat failure"))
    page.set_state(replace(states.busy(), members=members))
    assert find_row(part, "node4").cells[2][:5] == ("Down", "state", "", "heartbeat failure", "critical")
    assert "Leave swarm…" not in button_reasons(part)


def test_service_containers_offer_only_logs_and_shell(page: DockerPage, proposed: list[Plan]) -> None:
    page.tabs.show_tab("containers")
    part = page.tables["containers"]
    assert part.tree.tree_model.key(part.tree.tree_model.index(0, 0)) == "node1/registry"
    assert list(button_reasons(part)) == ["Logs", "Shell", "Restart…", "Stop…", "Convert to service…", "Remove…"]
    part.trigger_action("stop")
    part.tree.select_key("node2/backup")
    assert "Start…" in button_reasons(part)
    part.tree.select_key("node1/media.4")
    assert list(button_reasons(part)) == ["Logs", "Shell"]
    assert len(proposed) == 1


@pytest.mark.parametrize("status", ["restarting", "paused"])
def test_active_container_offers_stop_instead_of_start(status: str) -> None:
    container = Container(id="1", name="web", image="nginx", state=status, status_text="")
    item = NodeContainer("node1", container, is_stale=False)
    offered = {action.id for action in container_actions() if action.applies_to(item)}
    assert offered & {"start", "stop"} == {"stop"}


def test_objects_tab_shows_users_and_protects_used_objects(page: DockerPage, proposed: list[Plan]) -> None:
    page.tabs.show_tab("objects")
    part = page.tables["objects"]
    assert find_row(part, "secret/shop_key/").cells[5].text == "shop_web"
    part.tree.select_key("secret/shop_key/")
    assert button_reasons(part)["Remove…"]  # it is in use
    part.tree.select_key("volume/old/node2")
    part.trigger_action("remove")
    assert len(proposed) == 1


# ---- Failures


def test_swarm_actions_are_disabled_without_quorum(page: DockerPage, proposed: list[Plan]) -> None:
    state = states.no_quorum()
    page.set_state(state)
    page.set_problems(problems(state))
    assert page.banner.isVisible()
    assert not page.header_buttons[1].isEnabled()
    assert find_row(page.body, "shop_web").cells[1].state == "stale"
    page.banner._action_button.click()
    assert len(proposed) == 1
    page.tabs.show_tab("containers")
    assert not button_reasons(page.tables["containers"])["Stop…"]  # a standalone container needs no quorum
    page.tables["containers"].tree.select_key("node2/grafana")
    assert button_reasons(page.tables["containers"])["Stop…"] == "node2 is not responding."
    page.set_state(states.busy())
    page.set_problems(problems(states.busy()))
    assert not page.banner.isVisible()


def test_stale_values_are_grey(page: DockerPage) -> None:
    page.set_state(page._state, DOWN)
    assert find_row(page.body, "shop_web").cells[1].state == "stale"
    assert {text for text, reason in button_reasons(page.body).items() if not reason} == {"Open", "Logs"}
    assert page.body.stack.current_view_name() == "content"


@pytest.mark.parametrize(
    ("state", "title"),
    [(states.no_swarm(), "CreateSwarmDialog"), (replace(states.busy(), services=()), "ServiceDialog")],
)
def test_empty_state_offers_first_step(state: DockerState, title: str, page: DockerPage) -> None:
    page.set_state(state)
    assert page.body.stack.current_view_name() == "empty"
    page.body.empty_button.click()
    assert type(page.body.dialog).__name__ == title


def test_problem_and_menu_actions_are_dispatched(page: DockerPage, proposed: list[Plan]) -> None:
    notices: list[str] = []
    page.toast_requested.connect(lambda _state, text: notices.append(text))
    actions = {"services": "service:shop_web", "nodes": "member:node3", "containers": "container:node2/backup"}
    for tab_id, action in actions.items():
        assert page.run_action(f"docker.{action}")
        assert page.tabs.current_id == tab_id
        assert page.tables[tab_id].tree.current_key() == action.partition(":")[2]
    assert page.run_action("docker.drain:node4")
    assert page.run_action("docker.promote:node4")
    assert page.run_action("docker.rollback:media")
    assert len(proposed) == 3
    assert page.run_action("docker.rollback:agent")
    assert len(notices) == 1  # the reason why it is disabled
    assert not page.run_action("docker.activate:node4")
    assert not page.run_action("docker.service:gone")
    assert not page.run_action("docker.read")
    assert not page.run_action("balancer.service:media")


# ---- Logs


def open_logs(qtbot: QtBot, writer: FakeLogManager) -> DockerPage:
    page = open_page(qtbot, BackgroundReader(JobRunner(), lambda: writer))
    page.set_state(states.busy())
    page.body.tree.select_key(" shop")
    page.body.trigger_action("logs")
    return page


def test_logs_are_followed_filtered_copied_and_saved(
    qtbot: QtBot, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    writer = FakeLogManager()
    page = open_logs(qtbot, writer)
    logs = page.logs
    qtbot.waitUntil(lambda: "GET /2" in logs.console.toPlainText())
    assert writer.wanted[-1] == ContainerLogQuery(("services/shop_web", "services/shop_worker"), follow=True)
    assert logs.console.toPlainText().splitlines()[0].endswith(" node1 web.2  GET /0")
    logs.filter_field.setText("get /1")
    assert len(logs.console.toPlainText().splitlines()) == 1
    monkeypatch.setattr(QFileDialog, "getSaveFileName", lambda *_about: (str(tmp_path / "media.log"), ""))
    logs.save()
    qtbot.waitUntil((tmp_path / "media.log").exists)
    assert (tmp_path / "media.log").read_text().endswith("GET /1\n")
    logs.copy.click()
    assert QGuiApplication.clipboard().text().endswith("GET /1")
    page.shut_down()
    qtbot.waitUntil(lambda: writer.ended)


def test_log_pane_keeps_its_height_beside_empty_table(qtbot: QtBot) -> None:
    """The page is as low as when the jobs dock is open."""
    page = open_page(qtbot)
    page.set_state(states.busy())
    page.resize(1200, 460)
    page.body.tree.select_key(" shop")
    page.body.trigger_action("logs")
    page.set_state(replace(states.busy(), services=()))
    qtbot.waitUntil(lambda: page.logs.stack.height() > 130)
    assert page.height() == 460
    page.shut_down()


def test_unreadable_logs_show_reason(qtbot: QtBot) -> None:
    page = open_logs(qtbot, FakeLogManager(error=DOWN))
    qtbot.waitUntil(lambda: bool(page.logs.stack._error_banner and page.logs.stack._error_banner.isVisible()))
    page.shut_down()


@pytest.mark.extended
def test_ten_megabytes_of_logs_are_drawn_in_small_batches(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    batches = []
    write = OutputView.write

    def record_and_write(console, lines):
        batches.append(list(lines))
        write(console, batches[-1])

    monkeypatch.setattr(OutputView, "write", record_and_write)
    page = open_logs(qtbot, FakeLogManager(100_000))
    qtbot.waitUntil(lambda: page.logs.console.document().lastBlock().text().endswith("GET /99999"), timeout=60_000)
    assert max(map(len, batches)) <= 200
    assert page.logs._count_label.text() == "latest 10,000 of 100,000 lines"
    lines = page.logs.console.toPlainText().splitlines()
    assert len(lines) == MAX_LINES
    assert lines[0].endswith("GET /90000")
    page.shut_down()


def test_dialog_opened_from_another_tab_gets_latest_state(page: DockerPage) -> None:
    page.tabs.show_tab("objects")
    newest = states.large_swarm(1, 1)
    page.set_state(newest)
    page.create_new()
    assert page.body.dialog._state is newest  # type: ignore[union-attr]
