"""The tabs and dialogs for buckets and S3 users, fed with states. The screenshots are for visual review."""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from PySide6.QtGui import QGuiApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.i18n import set_language
from nasclustergui.core.secret import Secret
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.page.page import CephPage
from nasclustergui.subsystems.ceph.s3.client_settings import client_access
from nasclustergui.subsystems.ceph.s3.dialogs.connection import ConnectionDialog
from nasclustergui.subsystems.ceph.s3.model import ObjectStore
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles.s3 import TROUBLES, WEB_KEY, with_store
from tests.support.cluster_scenes import PROFILE

pytestmark = pytest.mark.extended

SIZE = QSize(1140, 660)
DIALOGS = (
    *("buckets.create", "buckets.edit:archive", "buckets.remove:downloads", "buckets.edit:archive\told-versions"),
    *("buckets.connect:archive", "s3-users.create", "s3-users.edit:backup"),
)


def page_with(state: CephState) -> CephPage:
    page = CephPage(PROFILE)
    page.set_state(state)
    return page


@pytest.mark.parametrize(("colours", "language"), [("light", "en"), ("dark", "de")])
def test_tabs_and_dialogs_open(qtbot: QtBot, output: Path, colours: str, language: str) -> None:
    set_language(language)
    theme.apply_theme(colours)
    page = page_with(replace(with_store(), gateway_service=GatewayService("https://s3.example.org", "PEM")))
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    for tab, key in (("buckets", "archive"), ("s3-users", "backup")):
        assert page.run_action(f"ceph.{tab}:{key}")
        save_screenshot(window, output / f"ceph-{tab}-{colours}.png")
    for number, action in enumerate(DIALOGS):
        assert page.run_action(f"ceph.{action}")
        dialog = page.tabs.current_content().dialog
        save_screenshot(dialog, output / f"ceph-s3-dialog-{number}-{colours}.png")
        dialog.reject()


def test_public_bucket_is_marked_and_old_values_are_stale() -> None:
    page = page_with(with_store())
    page.run_action("ceph.buckets:downloads")
    table = page.tables["buckets"]
    assert (table.tree.current_row().cells[1].text, table.tree.current_row().cells[3].stale) == ("Public", False)
    page.set_state(TROUBLES["S3 listing fails"])
    page.run_action("ceph.buckets:downloads")
    assert table.tree.current_row().cells[3].stale
    assert not table.action_set.button("create").isEnabled()


def test_empty_tab_offers_the_next_step(qtbot: QtBot, output: Path) -> None:
    page = page_with(healthy())
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    for state, offer in (
        (replace(healthy(), object_store=ObjectStore(is_loaded=True)), "Set up S3…"),
        (with_store(users=(), buckets=()), "Create S3 user…"),
        (with_store(buckets=()), "Create bucket…"),
    ):
        page.set_state(state)
        page.run_action("ceph.buckets")
        shown = [each for each in page.tables["buckets"].next_step_buttons if each.isVisible()]
        assert [(each.text(), each.isEnabled()) for each in shown] == [(offer, True)]
    save_screenshot(window, output / "ceph-buckets-empty.png")


def test_key_actions_plan_for_the_selected_key() -> None:
    page = page_with(with_store())
    plans = []
    page.tables["s3-users"].plan_proposed.connect(plans.append)
    assert page.run_action(f"ceph.s3-users.rotate:web\t{WEB_KEY}")
    assert plans[0].steps[-1].title == f"Revoke the key {WEB_KEY}"


def test_new_secret_can_be_copied(qtbot: QtBot, output: Path) -> None:
    access = client_access(with_store(), PROFILE.name, "web", secret=Secret("s" * 40))
    dialog = ConnectionDialog(access, "web", PROFILE, None)
    qtbot.addWidget(dialog)
    dialog.show()
    dialog.client.setCurrentIndex(dialog.client.findData("restic"))
    dialog.copy_button.click()
    assert f"export AWS_SECRET_ACCESS_KEY={'s' * 40}\n" in QGuiApplication.clipboard().text()
    save_screenshot(dialog, output / "ceph-s3-new-key.png")
