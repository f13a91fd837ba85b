"""The action IDs and search items of the etcd page."""

from types import SimpleNamespace
from typing import cast

import pytest
from PySide6.QtCore import QCoreApplication, QEvent
from PySide6.QtWidgets import QTabBar
from pytestqt.qtbot import QtBot

from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.subsystems.etcd import keyspace
from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.page import ConfigurationPage, EtcdReader
from nasclustergui.subsystems.etcd.search import search_items, search_sources
from nasclustergui.subsystems.etcd.service import EtcdService
from tests.gui.keyvalue.keys.test_view import FakeWatch, SynchronousReader
from tests.support.etcd_range_client import RangeClient
from tests.support.page_actions import run_on_page

STATE = EtcdState((Member(1, "node1", "node1", healthy=True, is_leader=True),))
KEY = b"/cluster/services/web/version"


@pytest.fixture
def page(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> ConfigurationPage:
    monkeypatch.setattr(keyspace, "watch_range", FakeWatch)
    page = ConfigurationPage(SynchronousReader(RangeClient({KEY: b"2.4"})))
    qtbot.addWidget(page)
    page.set_state(STATE)
    page.resize(1142, 640)
    page.show()
    return page


def test_open_shows_a_key_with_its_value_despite_a_search(page: ConfigurationPage, qtbot: QtBot) -> None:
    page.tabs.filter_field.setText("timezone")
    assert page.run_action("etcd.open-members")
    assert (page.tabs.current_id, page.tabs.filter_field.text()) == ("members", "")
    assert page.current().tree.tree_model.visible_row_count() == 1
    assert page.run_action(f"etcd.open:{KEY.decode()}")
    keys = page.current()
    assert isinstance(keys, KeysSection)
    qtbot.waitUntil(lambda: keys.panel.value_editor.text_area.toPlainText() == "2.4")
    assert keys.table.isVisible()


@pytest.mark.parametrize("action", ["etcd.read", "config.nothing", "gluster.keys", ""])
def test_other_action_ids_are_not_handled(page: ConfigurationPage, action: str) -> None:
    assert not page.run_action(action)


def test_every_search_item_is_handled_without_tabs_inside_tabs(qtbot: QtBot) -> None:
    page = ConfigurationPage(EtcdReader(Profile("lab", ())))
    qtbot.addWidget(page)
    page.set_state(STATE)
    assert [item.action_id for item in search_items(STATE) if not run_on_page(page, item.action_id)] == []
    QCoreApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)  # The members' detail pages
    assert page.findChildren(QTabBar) == [page.tabs.bar]


def test_search_lists_all_keys_by_name() -> None:
    keys = {b"/flat/%05d" % number: b"value" for number in range(4500)}
    store = EtcdKeySpace(RangeClient(keys))
    (source,) = search_sources(STATE, cast(EtcdService, SimpleNamespace(store=lambda: store)))
    items = list(source.load(Job("search", unlisted=True)))
    assert [item.title.encode() for item in items] == list(keys)
    assert items[0].action_id == "etcd.open:/flat/00000"
