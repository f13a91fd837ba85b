"""The CephFS tabs and dialogs, fed with states. The screenshots are for visual review."""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtWidgets import QDialog
from pytestqt.qtbot import QtBot

from nasclustergui.core.i18n import set_language
from nasclustergui.core.search import SearchKind
from nasclustergui.subsystems.ceph.cephfs.model import CephFsKey, PathAccess
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.gui.subsystems.ceph.test_page import SIZE, page_with
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles.cephfs import (
    BLOCKLISTED,
    TROUBLES,
    metadata_host,
    with_evicted_client,
    with_file_system,
)
from tests.support.page_actions import run_on_page

pytestmark = pytest.mark.extended

TABS = ("cephfs", "cephfs-directories", "cephfs-clients")


@pytest.mark.parametrize(("colours", "language"), [("light", "en"), ("dark", "de")])
def test_tabs_have_rows_once_there_is_a_file_system(qtbot: QtBot, output: Path, colours: str, language: str) -> None:
    set_language(language)
    theme.apply_theme(colours)
    page = page_with(healthy())
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    page.tabs.show_tab("cephfs")
    assert not page.tables["cephfs"].tree.isVisible()
    save_screenshot(window, output / f"cephfs-empty-{colours}.png")
    page.set_state(TROUBLES["a CephFS directory is near its quota"])
    for tab in TABS:
        page.tabs.show_tab(tab)
        assert page.tables[tab].tree.tree_model.visible_row_count()
        save_screenshot(window, output / f"{tab}-{colours}.png")


def test_key_without_a_file_system_has_no_mount_instructions(monkeypatch: pytest.MonkeyPatch) -> None:
    inventory = replace(with_file_system().cephfs, keys=(CephFsKey("client.any", (PathAccess(),)),))
    page = page_with(replace(with_file_system(), file_systems=(), cephfs=inventory))
    errors = []
    monkeypatch.setattr(page.tables["cephfs-clients"], "report_error", errors.append)
    assert page.run_action("ceph.cephfs-clients.mount:client.any")
    assert [str(error) for error in errors] == ["There is no file system that this key can mount."]


def test_search_results_open_their_pages() -> None:
    page = page_with(with_file_system())
    items = [item for item in CEPH.search_items(with_file_system()) if item.kind is SearchKind.OBJECT]
    assert "files:/team" in [item.title for item in items]
    assert all(run_on_page(page, item.action_id) for item in items)


@pytest.mark.parametrize(
    ("action", "title"),
    [
        ("cephfs-directories.remove:files:/team/.snap/monday", "Delete snapshot monday of files:/team"),
        ("cephfs-directories.remove:files:/empty", "Delete directory files:/empty"),
        ("cephfs-clients.evict:4207", "Evict client 4207 (desk1)"),
        (f"cephfs-clients.unblock:{BLOCKLISTED}", f"Remove {BLOCKLISTED} from the blocklist"),
    ],
)
def test_row_action_proposes_its_plan(qtbot: QtBot, action: str, title: str) -> None:
    page = page_with(with_evicted_client())
    with qtbot.waitSignal(page.plan_proposed) as proposal:
        assert page.run_action(f"ceph.{action}")
    assert proposal.args[0].title == title


@pytest.mark.parametrize(
    ("action", "title"),
    [
        ("cephfs.create", "Create file system"),
        ("cephfs.edit:files", "Change file system files"),
        ("cephfs.add-server", "Add metadata servers"),
        ("cephfs.remove-server", "Remove metadata server"),
        ("cephfs-directories.create:files:/team", "Create a directory in files"),
        ("cephfs-directories.edit:files:/team", "Change the quota of files:/team"),
        ("cephfs-directories.snapshot:files:/team", "Create snapshot"),
        ("cephfs-directories.key:files:/team", "Create key"),
        ("cephfs-clients.mount:client.team", "Mount with client.team"),
        ("cephfs-clients.remove:client.team", "Delete the key client.team"),
    ],
)
def test_dialog_opens(qtbot: QtBot, output: Path, action: str, title: str) -> None:
    page = page_with(with_file_system())
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    assert page.run_action(f"ceph.{action}")
    [dialog] = window.findChildren(QDialog)
    if hasattr(dialog, "show_hosts"):
        dialog.show_hosts({node: metadata_host(node, has_server=node != "node3") for node in dialog.hosts})
    assert dialog.windowTitle().startswith(title)
    save_screenshot(dialog, output / f"dialog-{action.partition(':')[0]}.png")
    dialog.reject()
