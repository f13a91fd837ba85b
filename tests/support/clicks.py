"""Click a widget as a user would."""

from PySide6.QtCore import QPoint, Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QMenu, QWidget

from nasclustergui.ui.pages.menus import ActionsButton
from nasclustergui.ui.widgets.buttons import Button, OverflowButtonRow


def click_widget(widget: QWidget) -> int:
    """Click a widget, which must be visible and enabled. Return the number of clicks that this takes.

    A destructive button of a button row is never shown, so its menu entry is chosen instead.
    """
    assert widget.isEnabled(), f"{widget.accessibleName()} is disabled: {widget.toolTip()}"
    row = widget.parentWidget()
    if isinstance(widget, Button) and isinstance(row, OverflowButtonRow) and widget in row.destructive_buttons():
        text = widget.text() or widget.accessibleName()
        entries = [action for menu in _filled_menus(row) for action in menu.actions() if action.text() == text]
        assert entries, f"no visible menu has {text}"
        assert entries[0].isEnabled(), f"{text} is disabled: {entries[0].toolTip()}"
        entries[0].trigger()
        return 2
    assert widget.isVisibleTo(widget.window()), f"{widget.accessibleName()} is not visible"
    QTest.mouseClick(widget, Qt.MouseButton.LeftButton, Qt.KeyboardModifier.NoModifier, QPoint(8, 8))
    return 1


def _filled_menus(row: OverflowButtonRow) -> list[QMenu]:
    """Return the row's "More" menu and the "Actions" menus beside it, as far as they are shown."""
    window = row.window()
    menus = row.findChildren(QMenu, options=Qt.FindChildOption.FindDirectChildrenOnly)
    for menu in menus:
        menu.aboutToShow.emit()
    beside = [button for button in row.parentWidget().findChildren(ActionsButton) if button.isVisibleTo(window)]
    return [*(menus if row.isVisibleTo(window) else ()), *(button.filled_menu() for button in beside)]
