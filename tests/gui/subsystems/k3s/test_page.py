"""The K3s page, fed with the state that was recorded in the lab."""

import shlex
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core import i18n
from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.k3s.page.page import K3sPage
from nasclustergui.subsystems.k3s.page.rows import RowBuilder
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.tables import TableKind
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support.k3s import CRASHING, PROFILE, RUNNING, cluster, deployment, node, office, pod
from tests.support.search import choose

pytestmark = pytest.mark.extended

SIZE = QSize(1142, 720)  # in a window of 1366 × 768
DOWN = ServiceDown("No K3s server is ready.")


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[K3sPage]:
    shown = K3sPage(PROFILE)
    shown.set_state(office())
    window = show_with_header(shown, "K3s", qtbot, SIZE)
    yield shown
    window.close()


def names(page: K3sPage) -> list[str]:
    return [row.cells[0].text for row in page.table.tree.tree_model.visible_rows()]


def test_faults_come_first_and_every_tab_has_rows(page: K3sPage, output: Path) -> None:
    assert names(page)[-4:] == ["database", "indexer", "portal", "report"]
    assert "exited with code 3" in page.table.status_text()
    for tab in page.tables:
        page.tabs.show_tab(tab)
        assert names(page)
        save_screenshot(page.window(), output / f"k3s-{tab}.png")


def test_namespace_applies_to_all_tabs_until_an_object_of_another_is_shown(page: K3sPage) -> None:
    page.table.namespace_combo.setCurrentText("office")
    assert len(names(page)) == 4
    page.tabs.show_tab("services")
    assert names(page) == ["portal", "portal"]
    assert page.run_action("k3s.show:Deployment/faulty/greedy")
    assert page.table.namespace_combo.currentText() == "All namespaces"
    assert page.table.tree.current_key() == "Deployment/faulty/greedy"


def test_every_search_result_is_handled(page: K3sPage) -> None:
    one_per_kind = {(item.action_id.partition("/")[0], item.row_action_id): item for item in K3S.search_items(office())}
    for item in one_per_kind.values():
        choose(page, item)
        command = item.action_id
        if command.startswith("k3s.open:"):
            assert page.detail.ref.key == command.removeprefix("k3s.open:")
        if page.table.dialog is not None:
            page.table.dialog.reject()


def test_details_explain_the_fault_and_outlast_the_object(page: K3sPage, output: Path) -> None:
    theme.apply_theme("dark")
    page.run_action("k3s.open:Deployment/faulty/greedy")
    assert page.detail.summary.banner.title() == "Unavailable"
    assert page.detail.summary.events.tree_model.visible_row_count()
    save_screenshot(page.window(), output / "k3s-details-dark.png")
    page.set_state(cluster(*deployment("other", 2)))
    assert page.detail.notice.title() == "faulty/greedy is no longer listed"
    assert not page.detail.actions_button.filled_menu().actions(), "they would apply to another row"


def test_empty_stale_and_failed(page: K3sPage, qtbot: QtBot, output: Path) -> None:
    page.set_state(office(), DOWN)
    assert any(cell.stale for cell in page.table.tree.current_row().cells)
    assert "ok" not in {cell.state for row in page.table.tree.tree_model.visible_rows() for cell in row.cells}
    assert not page.apply_button.isEnabled()
    save_screenshot(page.window(), output / "k3s-stale.png")
    page.set_state(cluster())
    assert page.table.stack.current_view_name() == "empty"
    save_screenshot(page.window(), output / "k3s-empty.png")
    unread = K3sPage(PROFILE)
    qtbot.addWidget(unread)
    unread.set_state(None, DOWN)
    assert unread.table.stack.current_view_name() == "failed"


@pytest.mark.qt_log_ignore("This plugin does not support grabbing the keyboard")
def test_shell_asks_for_the_container(page: K3sPage, qtbot: QtBot) -> None:
    containers = (RUNNING, replace(RUNNING, name="proxy"), replace(CRASHING, name="broken"))
    page.set_state(cluster(pod("debug", 2, containers=containers)))
    page.run_action("k3s.shell:Pod/shop/debug")
    menu = QApplication.activePopupWidget()
    assert [action.text() for action in menu.actions()] == ["app", "proxy"]
    with qtbot.waitSignal(page.command_requested) as command:
        menu.actions()[1].trigger()
    menu.close()
    assert {"terminal.run:node1", "--namespace=shop", "--container=proxy"} <= set(shlex.split(command.args[0]))


def test_only_changed_rows_are_rebuilt() -> None:
    objects = [*deployment("api", 1), *deployment("web", 2, 3)]
    build_rows = RowBuilder(TableKind.WORKLOADS)
    api, web = build_rows(cluster(*objects), stale=False)
    changed = cluster(*objects, node(3, unreachable=True))
    rows = build_rows(changed, stale=False)
    assert rows == RowBuilder(TableKind.WORKLOADS)(changed, stale=False)
    assert rows[0] is api
    assert rows[1].children[0] is web.children[0]


def test_german_page_fits_a_small_window(qtbot: QtBot, output: Path) -> None:
    i18n.set_language("de")
    try:
        page = K3sPage(PROFILE)
        page.set_state(office())
        window = show_with_header(page, "K3s", qtbot, SIZE)
        save_screenshot(window, output / "k3s-german.png", dpr=2.0)
        assert window.width() == SIZE.width()
    finally:
        i18n.set_language("en")
