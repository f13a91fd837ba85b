"""Every page and tab passes its checks. The first test of a window walks through it, and the others use the result."""

from contextlib import closing
from functools import partial

import pytest
from PySide6.QtCore import QSize
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from tests.gui.demo_window import demo_window
from tests.gui.page_checks.directions import DirectionsChecker
from tests.gui.page_checks.help_topics import HelpTopicChecker
from tests.gui.page_checks.layout import LayoutChecker
from tests.gui.page_checks.search import SearchChecker
from tests.gui.page_checks.tables import TableChecker
from tests.gui.page_checks.walker import FaultsByChecker, walk_pages
from tests.gui.whole_window import open_window, settle

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def finished_walks() -> dict[str, FaultsByChecker]:
    """The walks run within a test, because a fixture of the module would not have the tests' own home and theme."""
    return {}


@pytest.fixture
def fake_cluster_faults(finished_walks: dict[str, FaultsByChecker], monkeypatch: pytest.MonkeyPatch) -> FaultsByChecker:
    if "fake cluster" not in finished_walks:
        opener = open_window(monkeypatch, QSize(1366, 768))
        with closing(opener.main_window) as window:
            checkers = (LayoutChecker(), HelpTopicChecker(window))
            finished_walks["fake cluster"] = walk_pages(window, partial(settle, opener.jobs), checkers)
    return finished_walks["fake cluster"]


@pytest.fixture
def demo_faults(
    finished_walks: dict[str, FaultsByChecker], qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> FaultsByChecker:
    if "demo" not in finished_walks:
        monkeypatch.setattr(QApplication, "quit", lambda: None)
        with demo_window(qtbot) as demo:
            checkers = (DirectionsChecker(demo.window, demo.wait_until_loaded), SearchChecker(demo), TableChecker(demo))
            finished_walks["demo"] = walk_pages(demo.window, demo.wait_until_loaded, checkers)
    return finished_walks["demo"]


def assert_no_faults(faults: list[str]) -> None:
    assert not faults, "\n".join(faults)


def test_every_page_has_one_row_of_tabs_and_one_filter(fake_cluster_faults: FaultsByChecker) -> None:
    assert_no_faults(fake_cluster_faults[LayoutChecker])


def test_every_page_and_tab_has_a_help_topic(fake_cluster_faults: FaultsByChecker) -> None:
    assert_no_faults(fake_cluster_faults[HelpTopicChecker])


def test_directions_of_the_manual_can_be_followed(demo_faults: FaultsByChecker) -> None:
    assert_no_faults(demo_faults[DirectionsChecker])


def test_search_finds_every_action_of_every_subsystem(demo_faults: FaultsByChecker) -> None:
    assert_no_faults(demo_faults[SearchChecker])


def test_every_row_opens_its_detail_page(demo_faults: FaultsByChecker) -> None:
    assert_no_faults(demo_faults[TableChecker])
