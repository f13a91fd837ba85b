"""The Service discovery page, fed with catalogs."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.services import view
from nasclustergui.cluster.services.model import InstanceHealth, ServiceCatalog, ServiceInstance
from nasclustergui.cluster.services.page import ServiceDiscoveryPage
from nasclustergui.cluster.services.read import consul_instances
from nasclustergui.core.errors import NasError, StoreError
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
    (SITE, SPARE, *consul_instances(INSTANCE_FAILING)),
    etcd=etcd_services(),
    consul=INSTANCE_FAILING,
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


def test_an_incomplete_list_is_not_called_empty(page: ServiceDiscoveryPage) -> None:
    show(page, ServiceCatalog(incomplete_reasons={StoreKind.CONSUL: "No Consul agent responds."}))
    assert {"No services are visible", "The list may be incomplete"} <= set(visible_texts(page))


def test_nothing_looks_healthy_after_a_failed_reading(page: ServiceDiscoveryPage) -> None:
    show(page, StoreError("etcd is not responding."))
    assert {row.cells[2].stale for row in page.section.tree.tree_model.visible_rows()} == {True}
    assert any("etcd is not responding." in text for text in visible_texts(page))


def test_the_new_store_is_suggested_after_a_switch(page: ServiceDiscoveryPage) -> None:
    profile = replace(PROFILE, consul=replace(PROFILE.consul, cluster_store=True))
    dialog = FollowServiceDialog(after_store_switch(), profile, page, balancer="web")
    assert (dialog.service.text(), dialog.store.currentText()) == ("site", "Consul")


def test_deregistering_names_the_store_that_was_not_read(page: ServiceDiscoveryPage) -> None:
    show(page, replace(CATALOG, etcd=None))
    with pytest.raises(NasError, match="The services in etcd could not be read"):
        page.section._plan_deregister(SITE)
