"""Screenshots of the Docker page, for visual review."""

from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core import i18n
from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.docker.health import problems
from nasclustergui.subsystems.docker.logs import ContainerLogLine
from nasclustergui.subsystems.docker.page import DockerPage
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support import docker_states as states

LARGE = QSize(1216, 864)
SMALL = QSize(1056, 764)
TITLE = "Docker Swarm"


@pytest.mark.extended
def test_page(qtbot: QtBot, output: Path) -> None:
    page = DockerPage(states.PROFILE)
    page.set_state(states.busy())
    window = show_with_header(page, TITLE, qtbot, LARGE)
    for name in ("light", "dark"):
        theme.apply_theme(name)
        save_screenshot(window, output / f"docker-{name}.png")
    theme.apply_theme("light")
    for name in ("nodes", "containers", "objects"):
        page.tabs.show_tab(name)
        save_screenshot(window, output / f"docker-{name}.png")
    page.tabs.show_tab("services")
    window.resize(SMALL)
    save_screenshot(window, output / "docker-1280.png")
    assert page.body.tree.tree_model.visible_row_count() == 4
    assert page.run_action("docker.open:shop_worker")
    save_screenshot(window, output / "docker-service.png")


@pytest.mark.parametrize("name", ["no_swarm", "no_docker", "no_quorum", "old", "failed"])
def test_empty_failed_and_stale_states(name: str, qtbot: QtBot, output: Path) -> None:
    down = ServiceDown("node1, node2 and node3 do not answer.", hint="Is this workstation in their network?")
    page = DockerPage(states.PROFILE)
    if name != "failed":
        page.set_state(getattr(states, name, states.busy)())
        page.set_problems(problems(page.body.state))
    if name in ("old", "failed"):
        page.set_state(page._state, down)
    window = show_with_header(page, TITLE, qtbot, QSize(1056, 640))
    save_screenshot(window, output / f"docker-{name}.png")
    assert page.body.stack.current_view_name() == {"no_quorum": "content", "old": "content", "failed": "failed"}.get(
        name, "empty"
    )


def test_logs(qtbot: QtBot, output: Path) -> None:
    page = DockerPage(states.PROFILE)
    page.set_state(states.busy())
    window = show_with_header(page, TITLE, qtbot, LARGE)
    page.run_action("docker.logs:shop_web")
    assert page.detail is not None
    logs = page.detail.logs_tab.panel
    logs.stack.show_content()
    texts = ("GET /cart 200 12 ms", "GET /favicon.ico 404 1 ms", "worker took order 4711 from the queue")
    lines = (
        ContainerLogLine(1_797_900_000.0 + n, f"node{1 + n % 3}", f"shop_web.{1 + n % 3}", texts[n % 3], False)
        for n in range(60)
    )
    logs._pending_lines.extend(zip(lines, range(60), strict=False))
    logs._tick()
    save_screenshot(window, output / "docker-logs.png")
    assert logs.isVisible()


def test_large_text_and_german(qtbot: QtBot, output: Path) -> None:
    i18n.set_language("de")
    theme.apply_theme("light", 1.5)
    page = DockerPage(states.PROFILE)
    page.set_state(states.busy())
    save_screenshot(show_with_header(page, TITLE, qtbot, LARGE), output / "docker-de-150.png")
