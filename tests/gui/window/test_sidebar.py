"""The sidebar lists the pages that the cluster has, in groups, and offers to add the missing services."""

from collections.abc import Iterator
from dataclasses import replace

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.profile import NodeService, Profile, with_service_nodes
from nasclustergui.registry import Group, RegistryEntry
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.sidebar import SidebarBadge
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.menu_bar import MenuBar
from nasclustergui.window.services_dialog import ServicesDialog
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession
from tests.gui.window.test_small_screens import SMALLEST
from tests.support import cluster_scenes
from tests.support.registry_entries import registered

WITH_DOCKER = DockerState(engines=(DockerEngine("node1", version="27.1"),))
WITHOUT_DOCKER = DockerState(engines=(DockerEngine("node1", docker_missing=True),))


def open_workspace(profile: Profile) -> Iterator[Workspace]:
    jobs = IdleJobs()
    window = MainWindow()
    MenuBar(window)
    workspace = Workspace(window, StaticSession(profile), jobs)
    window.resize(1440, 900)
    window.show()
    yield workspace
    workspace.close()
    jobs.close()
    window.close()


@pytest.fixture
def storage_only(qapp: QApplication) -> Iterator[Workspace]:
    yield from open_workspace(Profile("lab", cluster_scenes.PROFILE.nodes))


@pytest.fixture
def all_services(qapp: QApplication) -> Iterator[Workspace]:
    profile = replace(cluster_scenes.PROFILE, balancers=("node1",))
    for service in NodeService:
        profile = with_service_nodes(profile, service, ["node1"])
    for workspace in open_workspace(profile):
        read_docker(workspace, WITH_DOCKER)
        yield workspace


def read_docker(workspace: Workspace, result: DockerState | ServiceDown) -> None:
    state = workspace.controller.state
    if isinstance(result, DockerState):
        workspace.controller.state = replace(state, states_by_subsystem={"docker": result}, read_errors={})
    else:
        workspace.controller.state = replace(state, read_errors={"docker": result})
    workspace.refresh()


def rows(window: MainWindow) -> list[str]:
    """Return the texts of the visible headings and pages."""
    view = window.sidebar.view
    model = view.model()
    return [model.index(row, 0).data() for row in range(model.rowCount()) if not view.isRowHidden(row)]


def test_pages_are_listed_in_groups(all_services: Workspace) -> None:
    assert rows(all_services.main_window) == [
        *("Overview", "Shares", "People", "Protection", "Storage", "Nodes"),
        *("Storage services", "GlusterFS", "Ceph", "DRBD", "Access"),
        *("Client access", "Load balancer"),
        *("Containers", "Docker Swarm", "K3s"),
        *("Configuration", "etcd", "Consul", "Service discovery", "Drift"),
        *("Monitoring", "Metrics", "Alerts", "Probes", "Logs", "Timeline", "Audit log"),
    ]
    assert not all_services.main_window.sidebar.add_service_button.isVisible()


def test_missing_services_are_left_out_with_their_headings(storage_only: Workspace) -> None:
    window = storage_only.main_window
    read_docker(storage_only, WITHOUT_DOCKER)
    assert not {"Client access", "Load balancer", "Containers", "Docker Swarm", "etcd"} & set(rows(window))
    assert rows(window)[:6] == ["Overview", "Protection", "Storage", "Nodes", "Storage services", "GlusterFS"]
    assert "config" not in window.pages
    missing = [entry.id for entry in window.missing_services()]
    assert missing == ["share", "ceph", "drbd", "balancer", "docker", "k3s", "config", "consul", "scaling"]
    assert window.sidebar.add_service_button.isVisible()
    window.resize(1100, 700)
    assert window.sidebar.add_service_button.isVisible()
    assert window.sidebar.add_service_button.accessibleName() == "Add service…"


def test_add_service_leads_to_the_cluster_settings(storage_only: Workspace, qtbot: QtBot) -> None:
    dialog = ServicesDialog(storage_only.main_window, storage_only.controller.state)
    dialog.show()
    with qtbot.waitSignal(storage_only.main_window.edit_cluster_requested):
        qtbot.mouseClick(dialog.edit_button, Qt.MouseButton.LeftButton)
    assert not dialog.isVisible()


def test_page_of_an_unused_service_is_listed_while_it_is_shown(storage_only: Workspace, qtbot: QtBot) -> None:
    window = storage_only.main_window
    read_docker(storage_only, WITHOUT_DOCKER)
    dialog = ServicesDialog(window, storage_only.controller.state)
    dialog.show()
    qtbot.mouseClick(dialog.page_buttons["docker"], Qt.MouseButton.LeftButton)
    read_docker(storage_only, WITHOUT_DOCKER)
    assert window.sidebar.current() == "docker"
    assert "docker" in window.sidebar.shown_pages()
    window.show_page("nodes")
    assert "docker" not in window.sidebar.shown_pages()


@pytest.mark.parametrize("later", [ServiceDown("No answer"), WITHOUT_DOCKER])
def test_service_stays_listed_once_it_was_found(all_services: Workspace, later: DockerState | ServiceDown) -> None:
    read_docker(all_services, later)
    assert "docker" in all_services.main_window.sidebar.shown_pages()


def test_service_that_could_never_be_read_is_listed(storage_only: Workspace) -> None:
    assert "docker" not in storage_only.main_window.sidebar.shown_pages()
    read_docker(storage_only, ServiceDown("No answer"))
    assert "docker" in storage_only.main_window.sidebar.shown_pages()


def test_all_pages_fit_a_small_screen_and_scroll_with_large_text(all_services: Workspace) -> None:
    window = all_services.main_window
    view = window.sidebar.view
    window.resize(SMALLEST)
    QApplication.processEvents()
    assert view.verticalScrollBar().maximum() == 0
    theme.apply_theme("light", 2.0)
    QApplication.processEvents()
    window.show_page("audit")
    assert view.viewport().rect().contains(view.visualRect(view.currentIndex()).center())


def test_a_page_is_listed_at_the_end_of_its_group(qtbot: QtBot) -> None:
    with registered(RegistryEntry("minio", "disc", "MinIO", group=Group.STORAGE)):
        window = MainWindow()
        qtbot.addWidget(window)
        listed = " / ".join(rows(window))
    assert "Storage services / GlusterFS / Ceph / DRBD / Access / MinIO / Client access" in listed


class HostPage(Page):
    page_id = "nodes"
    shown: Page | None = None

    def embed_page(self, page: Page, title: str) -> None:
        page.setParent(self)

    def show_embedded_page(self, page: Page) -> None:
        self.shown = page


class EmbeddedPage(Page):
    page_id = "racks"


def test_embedded_page_is_shown_and_counted_by_its_host(qtbot: QtBot) -> None:
    with registered(RegistryEntry("racks", "server", "Racks", parent_page_id="nodes")):
        window = MainWindow()
    qtbot.addWidget(window)
    host = HostPage()
    embedded = EmbeddedPage()
    window.add_page(host)
    window.add_page(embedded)
    window.show_page("racks")
    assert (window.current_page(), host.shown) == (host, embedded)
    assert window.sidebar.shown_pages() == ["nodes"]
    host.badge_changed.emit(2, "warn")
    embedded.badge_changed.emit(1, "critical")
    assert window.sidebar._model.badges["nodes"] == SidebarBadge(3, "critical")
