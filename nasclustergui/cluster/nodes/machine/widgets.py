"""Building blocks of the detail tabs: a table with a note above it, and cell helpers."""

from collections.abc import Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, short_time
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.theme.manager import STATE_ICON_AND_COLOR
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.parts import Icon, Label, Tree, col, row, stretched


class TableNote(QWidget):
    """A one-line note above a table, hidden while it is empty."""

    def __init__(self) -> None:
        super().__init__()
        self._icon = Icon("info", "text_secondary", 14)
        self._text = Label("", "caption", "text_secondary", wrap=True, selectable=True)
        self.install_button = InstallButton(small=True)
        self.setLayout(row(self._icon, stretched(self._text), self.install_button, gap=8, margins=(14, 8, 14, 8)))
        self.hide()

    def text(self) -> str:
        """Return the text, or "" while the note is hidden."""
        return "" if self.isHidden() else self._text.text()

    def show_message(self, text: str, state: str = "info") -> None:
        """Show the text, or hide the note if it is empty."""
        icon, role = STATE_ICON_AND_COLOR[state]
        self._icon.set_icon(icon, role)
        self._text.set_text(text)
        self.setVisible(bool(text))


class TableWithNote(QWidget):
    """A table below a `TableNote`.

    `columns` are (title, width) pairs, with -1 for the main column. `hide_below_width` maps the number of each optional
    column to the table width that it is meant for.
    """

    def __init__(
        self,
        columns: Sequence[tuple[str, int]],
        right_aligned: Sequence[int],
        hide_below_width: dict[int, int],
        name: str,
    ) -> None:
        super().__init__()
        self.note = TableNote()
        self.tree = Tree(columns, right_aligned, hide_below_width=hide_below_width, accessible_name=name)
        self.setLayout(col(self.note, stretched(self.tree), gap=0))


def number_cell(text: str, highlight: bool = False) -> Cell:
    """Return a numeric cell, grey if the value is unknown."""
    if text == DASH:
        return Cell(text, CellKind.NUMBER, color_role="text_muted")
    return Cell(text, CellKind.NUMBER, color_role="warn" if highlight else "")


def as_stale(row: Row) -> Row:
    """Return the row greyed out as stale, so that its states do not look current."""
    cells = (
        cell._replace(stale=bool(cell.text), state="stale" if cell.kind == "state" else cell.state)
        for cell in row.cells
    )
    return row._replace(cells=tuple(cells), children=tuple(map(as_stale, row.children)))


def freshness_caption(read_at: float | None, is_online: bool, error: str) -> tuple[str, str]:
    """Return the caption beside the tabs and its colour role: when the values were read, and why they are not
    newer.
    """
    read_time = _("As of {time}").format(time=short_time(read_at)) if read_at else ""
    problem = error if is_online else _("Not responding")
    return " · ".join(filter(None, (problem, read_time))), "warn" if problem else "text_muted"
