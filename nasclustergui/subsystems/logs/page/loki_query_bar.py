"""The Loki query bar: a label selector and the editable LogQL query built from it."""

from collections.abc import Mapping

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.logs.model import LogSeverity
from nasclustergui.subsystems.logs.page.choice_menu import MultiSelectBox
from nasclustergui.subsystems.logs.read.logql import build_logql
from nasclustergui.ui.widgets.parts import row, stretched

MAX_LABEL_VALUES = 200  # per label in the menu; others can be typed into the query


class LokiQueryBar(QWidget):
    """A label selector with a LogQL field.

    Signals:
        labels_changed: The label selection has changed.
        query_edited: The user has edited the query.
    """

    labels_changed = Signal()
    query_edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.labels = MultiSelectBox(_("All labels"), _("Labels assigned by the log senders"))
        self.query = QLineEdit(clearButtonEnabled=True)
        self.query.setAccessibleName(_("LogQL query"))
        self.query.setToolTip(_("The LogQL query sent to Loki. Edit it for more complex searches."))
        self._available_labels: Mapping[str, tuple[str, ...]] | None = None
        self._current_query = ""
        self.setLayout(row(self.labels, stretched(self.query), gap=8))
        self.labels.changed.connect(self.labels_changed)
        self.query.editingFinished.connect(self._on_edited)

    def set_labels(self, labels: Mapping[str, tuple[str, ...]]) -> None:
        """Set the available labels and their values."""
        self._available_labels = labels
        for name, values in labels.items():
            self.labels.add_items(((f"{name}={value}", f"{name}={value}") for value in values[:MAX_LABEL_VALUES]), name)

    def show_query(self, text: str) -> None:
        self._current_query = text
        self.query.setText(text)

    def rebuild_query(self, text: str, regex: bool, severity: LogSeverity) -> None:
        """Rebuild the query from the selection. It is empty, meaning all lines, until the labels are known."""
        selected = [(name, value) for name, _equals, value in (item.partition("=") for item in self.labels.selected())]
        if self._available_labels is not None:
            self.show_query(build_logql(selected, self._available_labels, text, regex, severity=severity))
        else:
            self.show_query("")

    def _on_edited(self) -> None:
        if self.query.text().strip() != self._current_query:
            self._current_query = self.query.text().strip()
            self.query_edited.emit()
