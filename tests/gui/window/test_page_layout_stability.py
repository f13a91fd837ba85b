"""At 1366 × 768, nothing that comes and goes moves the tabs or hides an alert's advice."""

import pytest
from PySide6.QtCore import QPoint
from PySide6.QtWidgets import QAbstractScrollArea, QApplication, QLabel, QWidget

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import set_language
from nasclustergui.recording.moments import StoryMoment
from nasclustergui.ui.tables.delegate import needed_width
from nasclustergui.ui.tables.tree import Tree
from tests.gui.demo_window import demo_window
from tests.gui.walk import visible_widgets

pytestmark = pytest.mark.extended


def is_fully_visible(widget: QWidget) -> bool:
    return widget.visibleRegion().boundingRect() == widget.rect()


def test_the_german_demo(qtbot, output):
    set_language("de")
    with demo_window(qtbot, at=StoryMoment.FAILED_DISK) as demo:
        demo.window.resize(1366, 768)
        space = demo.workspace
        assert "returns errors" not in space.overview.verdict.accessibleDescription()
        assert "/dev/sdb" in space.overview.verdict.accessibleDescription()
        column = space.overview.endpoints.parentWidget()
        demo.wait(
            lambda: not any(area.verticalScrollBar().maximum() for area in visible_widgets(column, QAbstractScrollArea))
        )
        labels = [label for label in visible_widgets(space.overview.verdict, QLabel) if label.wordWrap()]
        demo.wait(lambda: all(label.height() >= label.heightForWidth(label.width()) for label in labels))
        demo.window.grab().save(str(output / "overview-german.png"))

        space.run_action("page:access")
        tree = demo.shown(Tree)
        demo.wait(tree.tree_model.visible_row_count)
        tree.columns.measure()
        rights = [row.cells[3] for row in tree.tree_model.visible_rows()]
        assert max(map(needed_width, rights)) <= tree.columnWidth(3)

        space.run_action("page:alerts")
        space.toggle_jobs()
        demo.wait(lambda: space.alerts.tabs.splitter.is_side_by_side() and is_fully_visible(space.alerts.action_button))
        bar = space.alerts.tabs.bar
        place = bar.mapTo(demo.window, QPoint())
        space.alerts.notification_banner.show_problem(Problem("any", Severity.WARN, "Niemand wird benachrichtigt"))
        demo.window.toasts.show("ok", "Fertig")
        QApplication.processEvents()
        demo.wait(lambda: is_fully_visible(space.alerts.action_button))
        demo.window.grab().save(str(output / "alerts-with-jobs.png"))
        assert bar.mapTo(demo.window, QPoint()) == place


def test_a_long_list_unfolds(qtbot):
    with demo_window(qtbot) as demo:
        endpoints = demo.workspace.overview.endpoints.list
        model = endpoints.model()
        demo.wait(lambda: model.rowCount() == 6)
        endpoints.clicked.emit(model.index(5, 0))
        assert model.rowCount() == len(endpoints.lines) + 1
