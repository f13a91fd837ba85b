"""Announce changes to screen readers."""

from PySide6.QtWidgets import QWidget


def announce_to_screen_reader(widget: QWidget, text: str = "") -> None:
    """Announce an important change, such as a new verdict, banner or toast. `text` becomes the accessible name."""
    if text:
        widget.setAccessibleName(text)
    from PySide6.QtGui import QAccessible, QAccessibleEvent  # Imported late: too large to load before the first paint

    if QAccessible.isActive():
        QAccessible.updateAccessibility(QAccessibleEvent(widget, QAccessible.Event.Alert))


def announce_row(view: QWidget, row: int) -> None:
    """Announce the selected row of a list whose selection is moved while the focus stays in a text field."""
    from PySide6.QtGui import QAccessible, QAccessibleEvent

    if QAccessible.isActive():
        event = QAccessibleEvent(view, QAccessible.Event.Focus)
        event.setChild(row)
        QAccessible.updateAccessibility(event)
