"""The detail pane for one entry: its full text and all its journal fields."""

from collections.abc import Callable
from functools import partial

from PySide6.QtCore import QSize

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.logs.model import JOURNAL_SOURCE_ID, LOKI_SOURCE_ID, LogEntry, severity_label
from nasclustergui.subsystems.logs.page.rows import SEVERITY_STYLES, format_time, source_label
from nasclustergui.subsystems.logs.read.message_ids import explain_message_id
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ElidedLabel,
    Icon,
    Label,
    OutputView,
    Panel,
    Separator,
    button,
    col,
    row,
    stretched,
)

Fields = tuple[tuple[str, str], ...]
# Called as (entry, done, failed); reads all fields in a worker thread.
ReadFields = Callable[[LogEntry, Callable[[Fields], object], Callable[[Exception], object]], object]


class EntryDetail(Panel):
    """Shows the entry passed to `show_entry`."""

    def __init__(self, read: ReadFields) -> None:
        super().__init__()
        self._read_fields = read
        self.entry: LogEntry | None = None
        self._icon = Icon("info", "text_secondary", 16)
        self.title: Label = Label("", "strong")
        self.time_label = ElidedLabel("", "caption", "text_muted")
        self.text = OutputView(_("Full entry"), wrap=True, fill="surface")
        close_button = button("", "quiet", "x", small=True, tip=_("Close"), on_click=self.hide)
        head = row(self._icon, self.title, self.time_label, FLEXIBLE_SPACE, close_button, gap=8, margins=(14, 6, 8, 6))
        self.setLayout(col(head, Separator(), stretched(self.text), gap=0, margins=(1, 1, 1, 8)))

    def sizeHint(self) -> QSize:
        return QSize(super().sizeHint().width(), theme.px(170))

    def show_entry(self, entry: LogEntry) -> None:
        """Show an entry. Its remaining journal fields are added once they have been read."""
        old = self.entry
        if old is not None and (old.node, old.position, old.text) == (entry.node, entry.position, entry.text):
            return
        self.entry = entry
        icon, _state, role = SEVERITY_STYLES[entry.severity]
        self._icon.set_icon(icon, role)
        self.title.set_text(f"{severity_label(entry.severity)} · {entry.node} · {source_label(entry.source)}")
        exact = f"{format_time(entry.at)[:-3]}{entry.at % 1000000:06}"
        self.time_label.set_text(_("{time} (node clock)").format(time=exact))
        self._show(entry, self._basic_fields(entry))
        if entry.source == JOURNAL_SOURCE_ID and entry.position.cursor:
            self._read_fields(entry, partial(self._on_fields, entry), partial(self._on_failed, entry))

    def _basic_fields(self, entry: LogEntry) -> Fields:
        """Return the fields that the entry already has, under names that need no translation."""
        known = (
            ("unit", entry.unit),
            ("pid", entry.pid),
            ("MSGID", entry.message_id),
            ("labels" if entry.source == LOKI_SOURCE_ID else "location", entry.origin),
        )
        return tuple((name, value) for name, value in known if value)

    def _show(self, entry: LogEntry, fields: Fields, remark: str = "") -> None:
        width = max((len(name) for name, _value in fields), default=0)
        lines = [f"{name.ljust(width)}  {value}" for name, value in fields]
        explanation = explain_message_id(entry.message_id)
        explanation_lines = ["", explanation.meaning, *filter(None, [explanation.advice])] if explanation else []
        self.text.set_text(
            "\n".join([entry.text, *explanation_lines, "", *lines, *([remark] if remark else [])]).rstrip()
        )
        self.text.verticalScrollBar().setValue(0)

    def _on_fields(self, entry: LogEntry, fields: Fields) -> None:
        if self.entry is entry and fields:
            self._show(entry, tuple((name, value) for name, value in fields if name != "MESSAGE"))
        elif self.entry is entry:
            self._show(entry, self._basic_fields(entry), _("This entry is no longer in the journal."))

    def _on_failed(self, entry: LogEntry, error: Exception) -> None:
        if self.entry is entry:
            self._show(
                entry,
                self._basic_fields(entry),
                _("The remaining fields could not be read. {reason}").format(reason=error),
            )
