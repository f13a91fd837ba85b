"""The Ceph page, fed with states. The screenshots are for visual review."""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import set_language
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.search import SearchKind
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState
from nasclustergui.subsystems.ceph.page.page import CephPage
from nasclustergui.subsystems.ceph.page.rows import OsdRowBuilder
from nasclustergui.subsystems.ceph.profile_form import CephProfileForm
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.recorded.ceph_states import TROUBLES, degraded, healthy, without_manager
from tests.support.cluster_scenes import PROFILE
from tests.support.page_actions import run_on_page

pytestmark = pytest.mark.extended

SIZE = QSize(1140, 660)


def page_with(state: CephState) -> CephPage:
    page = CephPage(PROFILE)
    page.set_state(state)
    page.set_problems(CEPH.problems(state, ()))
    return page


@pytest.mark.parametrize(("colours", "language"), [("light", "en"), ("dark", "de")])
def test_every_core_tab_has_rows(qtbot: QtBot, output: Path, colours: str, language: str) -> None:
    set_language(language)
    theme.apply_theme(colours)
    page = page_with(replace(degraded(), file_systems=(CephFileSystem("shared", pool_ids=(2,)),)))
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    assert "cephfs" in page.tables
    for tab in ("health", "osds", "pools", "images", "trash", "daemons"):
        page.tabs.show_tab(tab)
        assert page.tables[tab].tree.tree_model.visible_row_count()
        save_screenshot(window, output / f"ceph-{tab}-{colours}.png")


def test_check_is_explained_and_recovery_is_estimated() -> None:
    page = page_with(degraded())
    next_step = page.health.explanation.values_by_name()["Next step"]
    assert "If the disk is sound, restart the OSD. If it has failed, use “Replace disk…”" in next_step
    assert page.health.activity_card.values_by_name()["Progress"].split()[:2] == ["50", "%"]
    assert page.health.activity_card.values_by_name()["Time left"].startswith("about 2")
    page.set_state(healthy())
    assert page.health.explanation.isHidden()


def test_search_results_open_their_pages() -> None:
    page = page_with(healthy())
    for item in CEPH.search_items(healthy()):
        if item.kind is SearchKind.OBJECT:
            assert run_on_page(page, item.action_id)
            assert page.page_layout.visible_detail().title.name.text() == item.title
    assert not page.run_action("ceph.pools:gone")


def test_reused_osd_rows_equal_new_ones() -> None:
    builder = OsdRowBuilder()
    for state, stale in ((healthy(), False), (degraded(), False), (degraded(), True), (healthy(), False)):
        assert builder(state, stale) == OsdRowBuilder()(state, stale)


def test_reused_image_rows_follow_mappings_and_errors() -> None:
    page = page_with(healthy())
    page.run_action("ceph.images:vms/database")
    assert "node2 /dev/rbd0" in [cell.text for cell in page.images.tree.current_row().cells]
    unreachable = replace(healthy(), hosts=tuple(replace(host, error="unreachable") for host in healthy().hosts))
    for state, status in (
        (unreachable, "Stale"),
        (replace(healthy(), hosts=()), "Locked"),
        (TROUBLES["rbd hangs"], "Stale"),
    ):
        page.set_state(state)
        assert page.images.tree.current_row().cells[1].text == status


def test_missing_manager_and_lost_quorum(qtbot: QtBot, output: Path) -> None:
    page = page_with(without_manager())
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    assert page.banner.isVisible()
    assert page.health.activity_card.values_by_name() == {"Throughput": "Unknown"}
    save_screenshot(window, output / "ceph-no-manager.png")
    page.set_problems(())
    page.set_state(healthy(), ServiceDown("Ceph's monitors do not respond. They have probably lost quorum."))
    save_screenshot(window, output / "ceph-no-quorum.png")
    page.run_action("ceph.osds:0")
    assert page.tables["osds"].tree.current_row().cells[1].stale


def test_profile_form_keeps_all_settings() -> None:
    profile = replace(PROFILE, ceph=CephProfile(("node1",), command="cephadm shell -- ceph", rbd_command="rbd"))
    form = CephProfileForm()
    form.set_profile(profile)
    assert form.apply_to(PROFILE) == profile
