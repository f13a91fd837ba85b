"""The Service discovery page, fed with catalogs."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.services import view
from nasclustergui.cluster.services.flow import FollowServiceFlow
from nasclustergui.cluster.services.model import InstanceHealth, ServiceCatalog, ServiceInstance
from nasclustergui.cluster.services.page import ServiceDiscoveryPage
from nasclustergui.core.errors import StoreError
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.following.dialogs import FollowServiceDialog
from nasclustergui.ui.widgets.parts import Label
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.gui.whole_window import ImmediateJobs, settle
from tests.recorded.states import having
from tests.support.consul_states import INSTANCE_FAILING, PROFILE
from tests.support.service_scenes import FOLLOWER, after_store_switch, balancer_state, etcd_services

SIZE = QSize(1142, 380)
SITE = ServiceInstance(
    StoreKind.ETCD, "site", "node1", "site", address="10.77.0.11", port=8080, health=InstanceHealth.PASSING
)
SPARE = replace(SITE, id="spare", port=9000, health=InstanceHealth.UNCHECKED)
CATALOG = ServiceCatalog(
    (SITE, SPARE),
    etcd=etcd_services(),
    read_at=INSTANCE_FAILING.read_at,
)


@pytest.fixture
def page(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[ServiceDiscoveryPage]:
    monkeypatch.setattr(view, "read_catalog", Mock(return_value=CATALOG))
    jobs = ImmediateJobs()
    shown = ServiceDiscoveryPage(Mock(profile=PROFILE), jobs)
    shown.set_state(having(ClusterState(PROFILE), balancer=balancer_state(FOLLOWER)))
    window = show_with_header(shown, "Service discovery", qtbot, SIZE)
    settle(jobs)
    yield shown
    window.close()


def show(page: ServiceDiscoveryPage, result: ServiceCatalog | StoreError) -> None:
    view.read_catalog.configure_mock(
        return_value=result, side_effect=result if isinstance(result, StoreError) else None
    )
    page.refresh_now()
    settle(page.section.reader._jobs)


def visible_texts(page: ServiceDiscoveryPage) -> list[str]:
    return [label.text() for label in page.findChildren(Label) if label.isVisible()]


def test_an_instance_names_its_load_balancers(page: ServiceDiscoveryPage, output: Path) -> None:
    page.section.tree.select_key("etcd/site/node1/site")
    assert page.section.status_text() == "Used by: web"
    save_screenshot(page.window(), output / "service-discovery.png")


def test_consul_s_services_are_left_to_its_own_page(page: ServiceDiscoveryPage) -> None:
    assert view.read_catalog.call_args.kwargs == {"stores": [StoreKind.ETCD]}
    assert "The services in Consul are listed on the Consul page" in visible_texts(page)


def test_nothing_looks_healthy_after_a_failed_reading(page: ServiceDiscoveryPage) -> None:
    show(page, StoreError("etcd is not responding."))
    assert {row.cells[2].stale for row in page.section.tree.tree_model.visible_rows()} == {True}
    assert any("etcd is not responding." in text for text in visible_texts(page))


def test_the_new_store_is_suggested_after_a_switch(page: ServiceDiscoveryPage) -> None:
    profile = replace(PROFILE, consul=replace(PROFILE.consul, cluster_store=True))
    dialog = FollowServiceDialog(after_store_switch(), profile, page, balancer="web")
    assert (dialog.service.text(), dialog.store.currentText()) == ("site", "Consul")


def test_following_opens_the_dialog_for_the_selected_service(page: ServiceDiscoveryPage) -> None:
    flow = FollowServiceFlow(Mock(profile=PROFILE), page)
    flow.set_state(having(ClusterState(PROFILE), balancer=balancer_state(FOLLOWER)))
    page.command_requested.connect(flow.run_action)
    page.section.trigger_action("follow")
    assert (flow.dialog.service.text(), flow.dialog.store.currentText()) == ("site", "etcd")
    flow.close()
