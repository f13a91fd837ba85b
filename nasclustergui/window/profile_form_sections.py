"""The list that selects a section of the cluster settings."""

from collections.abc import Sequence

from PySide6.QtCore import Qt, Signal
from PySide6.QtWidgets import QFrame, QListView

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.sidebar import PageDelegate, PageEntry, PageModel

_ROW_PADDING = 76  # for the icon, the problem count and the margins


class SectionList(QListView):
    """Looks like the sidebar, and counts the invalid values of each section. `selected` carries a section's ID."""

    selected = Signal(str)

    def __init__(self, entries: Sequence[PageEntry]) -> None:
        super().__init__()
        self._model = PageModel(entries, self)
        self._delegate = PageDelegate(self._model, self)
        self.setModel(self._model)
        self.setItemDelegate(self._delegate)
        self.setAccessibleName(_("Sections"))
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setMouseTracking(True)
        self.viewport().setAutoFillBackground(False)
        self.selectionModel().currentChanged.connect(lambda index: self.selected.emit(entries[index.row()].id))
        self.restyle()

    def restyle(self) -> None:
        self._delegate.page_height = theme.size("nav")
        widest = max(theme.text_width(entry.title, "strong") for entry in self._model.pages)
        self.setFixedWidth(round(widest) + theme.px(_ROW_PADDING))

    def select(self, section_id: str) -> None:
        """Select a section. An unknown ID selects the first one."""
        position = next((n for n, entry in enumerate(self._model.pages) if section_id and entry.id == section_id), 0)
        self.setCurrentIndex(self._model.index(position))

    def set_problem_count(self, section_id: str, count: int) -> None:
        self._model.set_badge(section_id, count, DisplayState.CRITICAL)
