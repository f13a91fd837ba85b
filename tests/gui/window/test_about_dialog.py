"""The About dialog's licence list and the text for bug reports."""

from collections.abc import Iterator

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from pytestqt.qtbot import QtBot

from nasclustergui import __version__
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local import profiles
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window.about_dialog import AboutDialog
from nasclustergui.window.about_line import copy_report


@pytest.fixture
def dialog(qtbot: QtBot) -> Iterator[AboutDialog]:
    jobs = JobRunner()
    made = AboutDialog(jobs)
    qtbot.addWidget(made)
    made.open()
    qtbot.waitUntil(lambda: made._stack.current_view_name() == "content", timeout=20_000)
    yield made
    assert jobs.close()


def test_filter_finds_component_and_shows_its_licence(qtbot: QtBot, dialog: AboutDialog) -> None:
    assert "Permission is hereby granted" in dialog.text.toPlainText()
    assert __version__ in dialog.subtitle_label.text()
    qtbot.keyClicks(dialog.filter, "ofl")
    assert dialog.tree.tree_model.visible_row_count() == 2
    qtbot.keyClick(dialog.filter, Qt.Key.Key_Down)
    dialog.tree.select_key("JetBrains Mono")
    assert "SIL Open Font License" in dialog.text.toPlainText()
    assert dialog._homepage.text() == "https://github.com/JetBrains/JetBrainsMono"


def test_bug_report_contains_no_cluster_data(qtbot: QtBot) -> None:
    profiles.save_profile(Profile("secret-storage", (NodeProfile("hidden1", "10.9.8.7"),)))
    copy_report()
    copied = QGuiApplication.clipboard().text()
    assert f"nasclustergui {__version__}" in copied
    assert "theme light" in copied
    assert not any(word in copied for word in ("secret-storage", "hidden1", "10.9.8.7"))
