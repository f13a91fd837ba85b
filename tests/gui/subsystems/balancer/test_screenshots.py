"""Screenshots of the Load balancer page and its dialogs, for visual review."""

import math
import time
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core import i18n
from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support import balancer_scenes as scenes

pytestmark = pytest.mark.extended

LARGE = QSize(1216, 864)
SMALL = QSize(1056, 764)


def test_page(qtbot: QtBot, output: Path) -> None:
    page = BalancerPage(scenes.PROFILE)
    page.set_state(scenes.pending_confirmation(time.time()))
    page.body.tree.select_key("web-ui/node3")
    window = show_with_header(page, "Load balancer", qtbot, LARGE)
    for name in ("light", "dark", "contrast-dark"):
        theme.apply_theme(name)
        save_screenshot(window, output / f"balancer-{name}.png")
    theme.apply_theme("light")
    window.resize(SMALL)
    save_screenshot(window, output / "balancer-1280.png")
    save_screenshot(window, output / "balancer-2x.png", 2.0)
    assert page.banner.isVisible()


def test_statistics(qtbot: QtBot, output: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    page = BalancerPage(scenes.PROFILE)
    now = time.time()
    requests = 0
    for n in range(300):
        monkeypatch.setattr(time, "time", lambda at=now + 3 * (n - 300): at)
        requests = 0 if n == 200 else requests + round(120 + 40 * math.sin(n / 20) + 25 * math.sin(n * 1.7))
        state = scenes.with_traffic(requests, n // 40)
        page.set_state(state, ServiceDown("nobody answers") if 100 < n < 110 else None)
    window = show_with_header(page, "Load balancer", qtbot, LARGE)
    for name in ("light", "dark"):
        theme.apply_theme(name)
        save_screenshot(window, output / f"balancer-statistics-{name}.png")
    theme.apply_theme("light")
    window.resize(SMALL)
    page.traffic.total_button.click()
    save_screenshot(window, output / "balancer-statistics-1280.png")
    assert page.traffic.isVisible()


def test_large_text_and_german_numbers(qtbot: QtBot, output: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(i18n, "_language", "de")
    theme.apply_theme("light", 1.5)
    page = BalancerPage(scenes.PROFILE)
    page.set_state(scenes.drifted())
    window = show_with_header(page, "Load balancer", qtbot, SMALL)
    save_screenshot(window, output / "balancer-de-150.png")
    assert page.body.tree.current_row().cells[4].text == "1.214"  # type: ignore[union-attr]


@pytest.mark.parametrize("name", ["empty", "failed", "old"])
def test_empty_failed_and_stale_states(name: str, qtbot: QtBot, output: Path) -> None:
    down = ServiceDown("node1, node2 and node3 do not answer.", hint="Is this workstation in their network?")
    page = BalancerPage(scenes.PROFILE)
    if name != "failed":
        page.set_state(scenes.busy() if name == "old" else replace(scenes.busy(), balancers=(), virtual_ips=()))
    if name != "empty":
        page.set_state(scenes.busy() if name == "old" else None, down)
    window = show_with_header(page, "Load balancer", qtbot, QSize(1056, 560))
    save_screenshot(window, output / f"balancer-{name}.png")
    assert page.body.stack.current_view_name() == {"empty": "empty", "failed": "failed", "old": "content"}[name]


def test_dialogs(qtbot: QtBot, output: Path) -> None:
    page = BalancerPage(scenes.PROFILE)
    page.set_state(scenes.busy())
    window = show_with_header(page, "Load balancer", qtbot, LARGE)
    page.create_new()
    save_screenshot(page.body.dialog, output / "balancer-create.png")
    page.body.tree.select_key("web-ui")
    page.body.action_set.button("edit").click()
    save_screenshot(page.body.dialog, output / "balancer-edit.png")
    page.body.tree.select_key("web-ui/node1")
    page.body.action_set.button("weight").click()
    save_screenshot(page.body.dialog, output / "balancer-weight.png")
    page.set_state(scenes.drifted())
    page.run_action("balancer.drift")
    save_screenshot(page.body.dialog, output / "balancer-drift.png")
    page.create_vip_button.click()
    save_screenshot(page.body.dialog, output / "balancer-address.png")
    assert window.isVisible()


def test_vip_with_many_nodes_fits_small_window(qtbot: QtBot, output: Path) -> None:
    page = BalancerPage(scenes.PROFILE)
    state = scenes.busy()
    one = scenes.address()
    routers = tuple(replace(one.routers[0], node=f"storage-{n}") for n in range(2, 7))
    page.set_state(replace(state, virtual_ips=(replace(one, routers=(*one.routers, *routers)),)))
    window = show_with_header(page, "Load balancer", qtbot, QSize(960, 720))
    save_screenshot(window, output / "balancer-many-nodes.png")
    (card,) = page.vip_cards.values()
    assert page.minimumSizeHint().width() < window.width()
    assert card.height() > 2 * card.move_button.height()  # its nodes wrap onto several lines
