"""The Consul page, fed with states."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ConsulError, ServiceDown
from nasclustergui.subsystems.consul.page.page import ConsulPage
from nasclustergui.subsystems.consul.profile_form import ConsulProfileForm
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.ui.widgets.parts import Label
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support.consul_states import INSTANCE_FAILING, NO_TOKEN, PROFILE, SERVER_REMOVED
from tests.support.page_actions import run_on_page

SIZE = QSize(1142, 720)  # in a window of 1366 × 768


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[ConsulPage]:
    shown = ConsulPage(PROFILE)
    shown.set_state(INSTANCE_FAILING)
    window = show_with_header(shown, "Consul", qtbot, SIZE)
    yield shown
    window.close()


def visible_texts(page: ConsulPage) -> list[str]:
    return [label.text() for label in page.findChildren(Label) if label.isVisible()]


def test_failing_check_is_shown_first_with_its_output(page: ConsulPage, output: Path) -> None:
    page.run_action("consul.show:services/smb")
    text = page.tables["services"].checks.output.toPlainText()
    assert text.startswith("Critical · node3 · Service 'smb' check\ndial tcp")
    save_screenshot(page.window(), output / "consul-services.png")


def test_removed_server_counts_as_missing(page: ConsulPage) -> None:
    page.set_state(SERVER_REMOVED)
    page.run_action("consul.show:servers/node3")
    assert page.subtitle.startswith("2 of 3 Consul servers healthy · Failure tolerance: 0")
    assert "autopilot removed it" in page.tables["servers"].status_text()


@pytest.mark.parametrize("tab", ["services", "nodes", "sessions"])
def test_missing_rights_are_not_shown_as_an_empty_list(page: ConsulPage, tab: str) -> None:
    page.tabs.show_tab(tab)
    page.set_state(NO_TOKEN)
    assert "Not permitted to see the entries" in visible_texts(page)
    assert page.subtitle.endswith("limited by ACLs")


def test_failed_reading_greys_the_rows(page: ConsulPage) -> None:
    page.set_state(INSTANCE_FAILING, ServiceDown("No Consul agent responds."))
    assert {row.cells[1].state for row in page.tables["services"].tree.tree_model.visible_rows()} == {"warn", "stale"}
    assert not page.register_button.isEnabled()


def test_rejected_token_offers_to_enter_another(page: ConsulPage) -> None:
    page.set_state(None, ConsulError("Consul does not know the ACL token.", login_failed=True))
    assert page.token_banner.isVisible()


def test_rows_of_one_datacenter_are_not_shown_for_another(page: ConsulPage) -> None:
    page.datacenter_selector.setCurrentText("dc2")
    assert page.tables["services"].stack.current_view_name() == "loading"
    assert not page.register_button.isEnabled()
    page.run_action("consul.show:services/web")
    assert (page.datacenter, page.tables["services"].tree.current_key()) == ("", "web")


def test_every_search_result_is_handled(page: ConsulPage) -> None:
    for item in CONSUL.search_items(INSTANCE_FAILING):
        assert run_on_page(page, item.action_id), item.action_id


def test_profile_form_keeps_every_setting(qtbot: QtBot) -> None:
    settings = replace(PROFILE.consul, port=8443, tls=True, ca_file="/ca.pem", anonymous=True, cluster_store=True)
    form = ConsulProfileForm()
    qtbot.addWidget(form)
    form.set_profile(replace(PROFILE, consul=settings))
    assert form.apply_to(PROFILE).consul == settings
