"""The list of keyboard shortcuts."""

from collections.abc import Iterator, Sequence

from PySide6.QtCore import QSize

from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.core.i18n import _
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Cell, Row, SearchField, Tree, button, col, row, stretched
from nasclustergui.window.commands import window_menus
from nasclustergui.window.main_window import MainWindow

Shortcut = tuple[str, str, Sequence[str]]  # Where it applies, what it does, and its key combinations


class ShortcutsDialog(DialogFrame):
    """Lists the shortcuts of the menu bar, followed by those of pages and dialogs."""

    def __init__(self, window: MainWindow) -> None:
        subtitle = _("In a terminal, the keys go to the shell instead.")
        super().__init__(_("Keyboard shortcuts"), subtitle, profile=None, size=QSize(720, 600), parent=window)
        self.filter = SearchField(_("Filter"))
        self.table = Tree(
            [(_("Command"), STRETCH), (_("Shortcut"), 220), (_("Where"), 140)],
            flat=True,
            accessible_name=_("Keyboard shortcuts"),
        )
        self.table.setSortingEnabled(False)
        self.table.update_rows([_shortcut_row(*shortcut) for shortcut in _shortcuts(window)])
        self.filter.textChanged.connect(self.table.set_filter)
        self.filter.down_pressed.connect(self.table.setFocus)
        body = col(row(FLEXIBLE_SPACE, self.filter), stretched(self.table), margins=(24, 12, 24, 12))
        self.set_body_and_footer(
            body, row(FLEXIBLE_SPACE, button(_("Close"), on_click=self.reject), margins=(24, 12, 24, 12))
        )


def _shortcuts(window: MainWindow) -> Iterator[Shortcut]:
    for menu, groups in window_menus(window).items():
        for group in groups:
            yield from ((menu, command.title, command.shortcuts) for command in group if command.shortcuts)
    yield from ((_("Nodes"), action.title, [action.shortcut]) for action in node_actions() if action.shortcut)
    yield _("Tables"), _("Open the selected row"), ["Return"]
    yield _("Detail pages"), _("Back to the list"), ["Alt+Left", "Esc"]
    yield _("Forms"), _("Submit the form"), ["Return", "Ctrl+Return"]
    yield _("Plans"), _("Run a plan that is not destructive"), ["Ctrl+Return"]
    yield _("Recordings"), _("Play or pause"), ["Ctrl+P"]


def _shortcut_row(place: str, title: str, shortcuts: Sequence[str]) -> Row:
    keys = "  ·  ".join(native_shortcut_text(shortcut) for shortcut in shortcuts)
    return Row(f"{place}/{title}", (Cell(title), Cell(keys), Cell(place)))
