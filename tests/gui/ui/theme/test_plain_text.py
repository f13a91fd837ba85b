"""Qt never interprets a text as HTML, whether in tooltips, message boxes or labels."""

from PySide6.QtCore import QEvent, QPoint, Qt
from PySide6.QtGui import QHelpEvent
from PySide6.QtWidgets import QApplication, QLabel, QListWidget, QMessageBox, QToolTip, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.theme import style

MARKUP = "<b>x</b><img src=picture.png>"


def shown_tooltip() -> QLabel:
    (tip,) = (each for each in QApplication.topLevelWidgets() if each.inherits("QTipLabel") and each.isVisible())
    assert isinstance(tip, QLabel)
    return tip


def point_at(widget: QWidget) -> None:
    place = QPoint(5, 5)
    QApplication.sendEvent(widget, QHelpEvent(QEvent.Type.ToolTip, place, widget.mapToGlobal(place)))


def assert_plain(label: QLabel) -> None:
    assert label.text() == MARKUP
    assert label.textFormat() is Qt.TextFormat.PlainText


def test_tooltips_are_plain_text(qtbot: QtBot) -> None:
    widget = QWidget()
    widget.setToolTip(MARKUP)
    view = QListWidget()
    style.use_fusion(view)
    view.addItem("row")
    view.item(0).setToolTip(MARKUP)
    for each in (widget, view):
        qtbot.addWidget(each)
        each.show()
    ways = (
        lambda: point_at(widget),
        lambda: point_at(view.viewport()),
        lambda: QToolTip.showText(QPoint(9, 9), MARKUP, widget),
    )
    for show in ways:
        show()
        tip = shown_tooltip()
        assert_plain(tip)
        assert tip.height() >= tip.heightForWidth(tip.width()), "nothing is cut off"
        QToolTip.hideText()
        qtbot.waitUntil(lambda: not QToolTip.isVisible())


def test_message_boxes_and_qt_labels_are_plain_text(qtbot: QtBot) -> None:
    box = QMessageBox()
    box.setText(MARKUP)
    box.setInformativeText(MARKUP)
    bare = QLabel(MARKUP)
    for each in (box, bare):
        qtbot.addWidget(each)
        each.show()
    labels = [label for label in box.findChildren(QLabel) if label.text()]
    assert len(labels) == 2
    for label in (*labels, bare):
        assert_plain(label)
