"""Columns that share the width and are remembered, the export to CSV, and the message of an empty filter result."""

import csv
import io
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtGui import QAction, QContextMenuEvent
from PySide6.QtWidgets import QApplication, QMenu
from pytestqt.qtbot import QtBot

from nasclustergui.core.column_choices import ColumnChoices
from nasclustergui.core.i18n import _, set_language
from nasclustergui.local.column_store import load_column_choices
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.menus import MenuEntry, build_row_menu
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.csv_export import spreadsheet_text
from nasclustergui.ui.tables.delegate import needed_width
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.window import table_storage
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.table_storage import FileTableStorage

NAME, TYPE, STATUS, SIZE = range(4)
STATUS_CELL = Cell("2 of 3 copies, healing", CellKind.STATE, state="warn")


def volume(name: str, *children: Row) -> Row:
    cells = (Cell(name, CellKind.NAME, "database"), Cell("Replica 3"), STATUS_CELL, Cell("7", CellKind.NUMBER))
    return Row(name, cells, children)


def volume_tree(parent: MainWindow | None = None, width: int = 900) -> Tree:
    headers = [(_("Volume"), -1), (_("Type"), 200), (_("Status"), 90), (_("Size"), 80)]
    tree = Tree(
        headers, right_aligned=(SIZE,), hide_below_width={TYPE: 1200}, accessible_name=_("Volumes"), parent=parent
    )
    tree.resize(width, 300)
    tree.show()
    tree.update_rows([volume("data", volume("brick1"), volume("brick2")), volume("=media")])
    return tree


def widths(tree: Tree) -> list[int]:
    return [tree.columnWidth(column) for column in range(4)]


def menu_action(tree: Tree, text: str) -> QAction:
    menu = QMenu(tree)
    tree.table_menu.fill(menu)
    return next(action for action in menu.actions() if action.text() == text)


@pytest.fixture
def columns_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(table_storage, "columns_file", lambda: tmp_path / "columns.json")
    return tmp_path / "columns.json"


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    runner = JobRunner()
    yield runner
    runner.close()


@pytest.fixture
def window(qtbot: QtBot, jobs: JobRunner, columns_file: Path) -> MainWindow:
    main_window = MainWindow()
    qtbot.addWidget(main_window)
    FileTableStorage(main_window, jobs)
    main_window.show()
    return main_window


@pytest.mark.parametrize("width", [620, 1090, 1640, 2280])
def test_columns_share_the_width(qtbot: QtBot, width: int) -> None:
    tree = volume_tree(width=width)
    qtbot.addWidget(tree)
    assert sum(widths(tree)) == tree.viewport().width()
    assert not tree.isColumnHidden(TYPE)
    assert tree.columnWidth(STATUS) >= needed_width(STATUS_CELL)
    assert tree.columnWidth(NAME) <= 360


def test_columns_stay_in_place_while_their_content_fits(qtbot: QtBot) -> None:
    tree = volume_tree()
    qtbot.addWidget(tree)
    before = widths(tree)
    tree.update_rows([volume("projects")])
    assert widths(tree) == before
    tree.update_rows([volume("a-volume-with-a-name-that-is-much-longer-than-all-the-others")])
    assert tree.columnWidth(NAME) > before[NAME]


def test_folded_rows_take_space_only_once_they_are_shown(qtbot: QtBot) -> None:
    tree = volume_tree(width=520)
    qtbot.addWidget(tree)
    tree.update_rows([volume("data", volume("/bricks/disk1/a-long-directory/data"))])
    assert not tree.isColumnHidden(TYPE)
    tree.expand_key("data")
    qtbot.waitUntil(lambda: tree.isColumnHidden(TYPE))
    assert tree.columnWidth(NAME) >= 220


def test_choices_survive_a_restart_in_another_language(
    qtbot: QtBot, window: MainWindow, jobs: JobRunner, columns_file: Path
) -> None:
    tree = volume_tree(window)
    handle = QPoint(tree.columnWidth(NAME) - 1, 10)
    header = tree.header().viewport()
    qtbot.mousePress(header, Qt.MouseButton.LeftButton, pos=handle)
    qtbot.mouseMove(header, handle + QPoint(100, 0))
    qtbot.mouseRelease(header, Qt.MouseButton.LeftButton, pos=handle + QPoint(100, 0))
    dragged = tree.columnWidth(NAME)
    assert dragged == handle.x() + 101
    menu_action(tree, "Type").trigger()
    assert tree.isColumnHidden(TYPE)
    qtbot.waitUntil(lambda: ColumnChoices({NAME: dragged}, {TYPE: False}) in load_column_choices(columns_file).values())

    restarted = MainWindow()
    qtbot.addWidget(restarted)
    storage = FileTableStorage(restarted, jobs)
    restarted.show()
    qtbot.waitUntil(lambda: bool(storage.column_choices(tree.columns.table_id)))
    set_language("de")
    try:
        german = volume_tree(restarted)
    finally:
        set_language("en")
    assert german.columns.titles != tree.columns.titles
    assert (german.columnWidth(NAME), german.isColumnHidden(TYPE)) == (dragged, True)
    menu_action(german, "Reset columns").trigger()
    assert not german.isColumnHidden(TYPE)
    qtbot.waitUntil(lambda: load_column_choices(columns_file) == {})


def test_a_dropped_column_can_be_chosen(qtbot: QtBot) -> None:
    tree = volume_tree(width=400)
    qtbot.addWidget(tree)
    assert tree.isColumnHidden(TYPE)
    menu_action(tree, "Type").trigger()
    assert not tree.isColumnHidden(TYPE)
    assert sum(widths(tree)) == tree.viewport().width()


@pytest.mark.parametrize(
    "content", ["", "[1]", "\udcff", '{"t": {"widths": {"x": 1, "0": -5, "1": "w"}, "visible": 3}}']
)
def test_a_damaged_file_is_ignored(columns_file: Path, content: str) -> None:
    columns_file.write_text(content, errors="surrogateescape")
    assert not any(load_column_choices(columns_file).values())


def test_choices_that_cannot_be_saved_still_apply(qtbot: QtBot, window: MainWindow, columns_file: Path) -> None:
    columns_file.mkdir()
    window.toasts.show = toast = Mock()  # type: ignore[method-assign]
    volume_tree(window).columns.set_visible(TYPE, False)
    qtbot.waitUntil(lambda: toast.called)
    assert "will be lost" in toast.call_args.args[1]
    assert volume_tree(window).isColumnHidden(TYPE)


@pytest.mark.qt_log_ignore("grabbing the keyboard", extend=True)
def test_the_menu_key_reaches_the_table_menu_before_destructive_entries(qtbot: QtBot) -> None:
    tree = volume_tree()
    qtbot.addWidget(tree)
    tree.set_context_menu_factory(
        lambda _row: build_row_menu(tree, [[MenuEntry("trash-2", "Delete…", list, destructive=True)]])
    )
    tree.select_key("data")
    QApplication.sendEvent(tree.viewport(), QContextMenuEvent(QContextMenuEvent.Reason.Keyboard, QPoint(), QPoint()))
    menu = QApplication.activePopupWidget()
    assert [action.text() for action in menu.actions()] == ["Copy row", "Table", "", "Delete…"]
    menu.close()


def test_export_has_the_filtered_rows_with_their_children(qtbot: QtBot, window: MainWindow, tmp_path: Path) -> None:
    tree = volume_tree(window, width=400)
    tree.columns.set_visible(STATUS, False)
    tree.set_filter("brick2")
    path = tmp_path / "volumes.csv"
    tree.table_menu.export_to(path)
    qtbot.waitUntil(path.exists)
    assert path.read_bytes().startswith(b"\xef\xbb\xbf")
    assert list(csv.reader(io.StringIO(path.read_text("utf-8-sig")))) == [
        ["Volume", "Type", "Size", "Parent"],
        ["data", "Replica 3", "7", ""],
        ["brick2", "Replica 3", "7", "data"],
    ]


def test_a_failed_export_is_reported(
    qtbot: QtBot, window: MainWindow, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(table_storage, "show_error", show_error := Mock())
    volume_tree(window).table_menu.export_to(tmp_path)
    qtbot.waitUntil(lambda: show_error.called)
    assert "could not be written" in str(show_error.call_args.args[1])


@pytest.mark.parametrize(
    "text",
    ["=1+1", " =A1", "+1", "-x", "@a", "\tx", "007", "1.10", "3/3", "1e5", "03:02", "21 Nov 03:02", "TRUE", "1" * 16],
)
def test_texts_that_a_spreadsheet_would_change_are_marked(text: str) -> None:
    assert spreadsheet_text(text) == f"'{text}"


@pytest.mark.parametrize("text", ["", "node1", "0", "42", "61.4\u00a0TiB", "2 of 3", "/bricks/a=b", "—"])
def test_other_texts_are_exported_unchanged(text: str) -> None:
    assert spreadsheet_text(text) == text


def test_clearing_an_empty_filter_does_not_repaint(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    tree = volume_tree()
    qtbot.addWidget(tree)
    repaints = []
    monkeypatch.setattr(tree.viewport(), "update", lambda: repaints.append(True))
    tree.set_filter("")
    assert not repaints
    tree.set_filter("data")
    assert repaints


def test_a_filter_that_hides_everything_says_so(qtbot: QtBot) -> None:
    tree = volume_tree()
    qtbot.addWidget(tree)
    tree.set_filter("data")
    assert tree.placeholder() == ""
    tree.set_filter("timezone")
    assert tree.placeholder() == "No row matches “timezone”."
    assert not tree.grab().isNull()
