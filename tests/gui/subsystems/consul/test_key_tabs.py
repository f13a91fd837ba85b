"""The key tabs of the Consul page, without a connection."""

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.consul.keys import search
from nasclustergui.subsystems.consul.page.page import ConsulPage
from nasclustergui.window.help.topics import screen_topic


@pytest.mark.parametrize("tab", ["keys", "changes", "prefixes"])
def test_help_opens_consuls_own_topic(qtbot: QtBot, tab: str) -> None:
    page = ConsulPage(Profile("lab", ()))
    qtbot.addWidget(page)
    page.tabs.show_tab(tab)
    assert screen_topic(page) == "consul-keys"


def test_recording_offers_no_keys(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "is_playback", lambda: True)
    page = ConsulPage(Profile("lab", ()))
    qtbot.addWidget(page)
    assert "keys" not in page.tabs.ids
    assert list(search.key_search_items()) == []
