"""F1 and the manual's viewer."""

import pkgutil
from collections.abc import Iterator
from importlib import import_module
from importlib.util import find_spec

import pytest
from PySide6.QtCore import QSize, Qt, QUrl
from PySide6.QtGui import QTextDocument
from PySide6.QtWidgets import QApplication, QDialog
from pytestqt.qtbot import QtBot

import nasclustergui
from nasclustergui.core.i18n import set_language
from nasclustergui.core.manual import find_topic, manual_pages
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.help.page_view import text_blocks
from nasclustergui.window.help.topics import MODULE_TOPICS, TAB_TOPICS, class_topic
from nasclustergui.window.help.viewer import ManualViewer
from tests.gui.all_dialogs import dialog_classes
from tests.gui.ui.plans.test_plan_dialog import PLAN
from tests.gui.whole_window import open_window

pytestmark = pytest.mark.extended


@pytest.fixture
def opener(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[ClusterOpener]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    opener = open_window(monkeypatch, QSize(1366, 768))
    yield opener
    opener.main_window.close()


@pytest.fixture
def viewer(qtbot: QtBot) -> ManualViewer:
    viewer = ManualViewer()
    qtbot.addWidget(viewer)
    viewer.show()
    return viewer


@pytest.mark.parametrize("language", ["en", "de"])
def test_every_topic_exists(language: str) -> None:
    for topic in {*MODULE_TOPICS.values(), *TAB_TOPICS.values()}:
        location = find_topic(topic, language)
        assert location is not None, topic
        assert bool(location.section) == ("#" in topic), f"{topic}: no such heading, or the languages' headings differ"


def test_every_mapped_module_exists() -> None:
    assert all(find_spec(f"nasclustergui.{module}") for module in MODULE_TOPICS)


def test_every_dialog_has_a_topic() -> None:
    """The toolkit's general dialogs have none of their own; F1 opens that of the page behind them."""
    for module in pkgutil.walk_packages(nasclustergui.__path__, "nasclustergui."):
        import_module(module.name)
    dialogs = [kind for kind in dialog_classes() if not kind.__module__.startswith("nasclustergui.ui.")]
    assert [kind.__name__ for kind in dialogs if not class_topic(kind)] == []


def press_f1(qtbot: QtBot, opener: ClusterOpener, window: QDialog) -> ManualViewer:
    window.activateWindow()
    qtbot.waitUntil(window.isActiveWindow)
    qtbot.keyClick(window, Qt.Key.Key_F1)
    viewer = opener.app_features.help.viewer
    assert viewer is not None
    assert viewer.isVisible()
    return viewer


def test_f1_follows_the_page_the_dialog_and_the_start_page(qtbot: QtBot, opener: ClusterOpener) -> None:
    frame = opener.main_window
    frame.show_page("logs")
    assert press_f1(qtbot, opener, frame).view.page.topic == "logs"
    dialog = opener.workspace.show_plan(PLAN)
    viewer = press_f1(qtbot, opener, dialog)
    assert viewer.view.textCursor().block().text() == "Changing something"
    assert viewer.parentWidget() is None  # so the modal dialog does not block it
    dialog.reject()
    opener._close_cluster()
    opener.show_welcome()
    assert press_f1(qtbot, opener, frame).view.page.topic == "connect"


def test_links_anchors_and_history(viewer: ManualViewer) -> None:
    viewer.show_topic("index")
    scroll_bar = viewer.view.verticalScrollBar()
    scroll_bar.setValue(300)
    viewer.view.anchorClicked.emit(QUrl("operations/add-node.md#the-heartbeat"))
    assert viewer.view.textCursor().block().text() == "The heartbeat"
    assert scroll_bar.value() > 0
    assert viewer.contents.currentItem().text(0) == "Add a node"
    viewer.back_button.click()
    assert (viewer.view.page.topic, scroll_bar.value()) == ("index", 300)
    assert not viewer.back_button.isEnabled()
    viewer.forward_button.click()
    assert viewer.view.page.topic == "add-node"


def test_search_finds_and_marks_words(qtbot: QtBot, viewer: ManualViewer) -> None:
    viewer.show_topic("index")
    qtbot.keyClicks(viewer.search_field, "split-brain")
    qtbot.keyClick(viewer.search_field, Qt.Key.Key_Return)
    assert viewer.view.page.topic == "split-brain"
    assert viewer.view.extraSelections()
    viewer.search_field.setText("no such wording anywhere xyzzy")
    assert viewer.hits.topLevelItemCount() == 0


@pytest.mark.parametrize("language", ["en", "de"])
def test_every_page_shows_all_its_headings(viewer: ManualViewer, language: str) -> None:
    set_language(language)
    for page in manual_pages(language):
        viewer.view.show_page(page)
        headings = [block for block in text_blocks(viewer.view.document()) if block.blockFormat().headingLevel()]
        assert len(headings) == len(page.sections), page.path


def test_pictures_fit_and_colours_follow_the_theme(viewer: ManualViewer) -> None:
    viewer.show_topic("index")
    theme.apply_theme("dark")
    document = viewer.view.document()
    picture = document.resource(QTextDocument.ResourceType.ImageResource, QUrl("../images/plan.png"))
    assert 0 < picture.width() < viewer.view.viewport().width()
    assert document.find("auf Deutsch").charFormat().foreground().color() == theme.role_color("accent_text")
