"""A table with its empty state, shared by the Coordination and Access tabs."""

from __future__ import annotations

from collections.abc import Sequence

from PySide6.QtCore import Signal

from nasclustergui.subsystems.etcd.page.section import EtcdReader, EtcdSection
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.parts import (
    EmptyPlaceholder,
    Label,
    Row,
    Tree,
    as_widget,
    col,
    row,
    stretched,
)


class TablePane(EtcdSection):
    """A table with a note above it, or a placeholder if it has no rows."""

    selection_changed = Signal()

    def __init__(
        self, reader: EtcdReader, tree: Tree, empty_message: tuple[str, str, str], row_buttons: Sequence[Button] = ()
    ) -> None:
        """`empty_message` is the (icon, title, text) shown without rows. `row_buttons` fill the context menu."""
        super().__init__(reader)
        self.tree = tree
        self.note = Label("", "caption", "text_secondary", wrap=True)
        self._empty = EmptyPlaceholder(*empty_message)
        self._note_row = as_widget(row(stretched(self.note), margins=(12, 6, 12, 6)))
        self._note_row.hide()
        self.setLayout(col(self._note_row, stretched(tree), stretched(self._empty), gap=0))
        self.setFocusProxy(tree)
        tree.current_row_changed.connect(lambda _key: self.selection_changed.emit())
        tree.set_context_menu_factory(lambda _row: self.row_menu(row_buttons))

    def show_rows(self, rows: Sequence[Row], note: str = "") -> None:
        """Show the rows. `note` explains why they may be incomplete."""
        self.tree.update_rows(rows)
        self.tree.setVisible(bool(rows))
        self._empty.setVisible(not rows)
        self.note.set_text(note)
        self._note_row.setVisible(bool(note))
        self.selection_changed.emit()

    def set_empty_message(self, icon: str, title: str, text: str) -> None:
        """Set the message that is shown without rows."""
        self._empty.set_message(icon, "text_muted", title, text)
