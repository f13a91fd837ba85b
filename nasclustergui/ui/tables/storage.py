"""What tables need from the file system. The window provides it, because `ui/` does no I/O."""

from collections.abc import Callable
from pathlib import Path

from PySide6.QtCore import QObject
from PySide6.QtWidgets import QWidget

from nasclustergui.core.column_choices import ColumnChoices


class TableStorage(QObject):
    """Remembers the columns of tables and writes their exports. It serves the window that is its parent."""

    def column_choices(self, table_id: str) -> ColumnChoices:
        raise NotImplementedError

    def save_column_choices(self, table_id: str, choices: ColumnChoices) -> None:
        raise NotImplementedError

    def export(self, path: Path, build_text: Callable[[], str]) -> None:
        """Build the text and write it in a worker thread, and report the outcome to the user."""
        raise NotImplementedError


def storage_for(widget: QWidget) -> TableStorage | None:
    """Return the storage of the widget's window, or of the window that its dialog belongs to."""
    window = widget.window()
    while (parent := window.parentWidget()) is not None:
        window = parent.window()
    return next((child for child in window.children() if isinstance(child, TableStorage)), None)
