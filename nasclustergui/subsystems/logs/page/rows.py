"""The cells of a log table row."""

import time

from nasclustergui.core.i18n import _
from nasclustergui.core.units import short_time, to_local_time
from nasclustergui.subsystems.logs.model import JOURNAL_SOURCE_ID, LOKI_SOURCE_ID, LogEntry, LogSeverity, severity_label
from nasclustergui.ui.tables.cell import Cell, CellKind, Row

# The icon, colour state and text role of each severity.
SEVERITY_STYLES = {
    LogSeverity.CRITICAL: ("octagon-x", "critical", "critical"),
    LogSeverity.ERROR: ("circle-x", "critical", "critical"),
    LogSeverity.WARNING: ("triangle-alert", "warn", "warn"),
    LogSeverity.NOTICE: ("info", "info", "text_secondary"),
    LogSeverity.INFO: ("circle-dot", "", "text_secondary"),
    LogSeverity.DEBUG: ("bug", "", "text_muted"),
}
TIME, NODE, SEVERITY, SOURCE, UNIT, MESSAGE = range(6)


def column_headers() -> tuple[str, ...]:
    return (_("Time"), _("Node"), _("Severity"), _("Source"), _("Unit"), _("Message"))


def format_time(micros: int, now: float | None = None) -> str:
    """Format a local time with milliseconds: "17:21:42.506" for today, otherwise "22 Nov 17:21:42.506"."""
    seconds, microseconds = divmod(micros, 1_000_000)
    exact = time.strftime("%H:%M:%S", to_local_time(seconds)) + f".{microseconds // 1000:03}"
    day = short_time(seconds, now)
    if day.count(":") == 2:  # `short_time` shows seconds only for today
        return exact
    return f"{day.rpartition(' ')[0] if ':' in day else day} {exact}"


def source_label(name: str) -> str:
    """Return a source's display name, such as "bricks/data.log" for "glusterfs/bricks/data.log"."""
    if name == LOKI_SOURCE_ID:
        return "Loki"
    return _("Journal") if name == JOURNAL_SOURCE_ID else name.removeprefix("glusterfs/")


def entry_cell(entry: LogEntry, column: int, sort_time: int) -> Cell:
    """Return one cell. `sort_time` is the possibly corrected time by which the entry is sorted."""
    if column == TIME:
        tip = "{time}" if sort_time == entry.at else _("{time} (node clock)")
        return Cell(format_time(sort_time), CellKind.MONO, tip=tip.format(time=format_time(entry.at)))
    if column == NODE:
        return Cell(entry.node)
    if column == SEVERITY:
        icon, state, role = SEVERITY_STYLES[entry.severity]
        return Cell(severity_label(entry.severity), CellKind.NAME, icon, state=state, color_role=role)
    if column == SOURCE:
        return Cell(source_label(entry.source), color_role="text_muted")
    if column == UNIT:
        return Cell(entry.unit, color_role="text_muted")
    prominent = entry.severity >= LogSeverity.WARNING
    extra_lines = entry.text.count("\n")
    return Cell(
        entry.first_line[:2000],
        CellKind.NAME,
        secondary_text=f"+{extra_lines}" if extra_lines else "",
        color_role="text" if prominent else "text_secondary",
    )


def entry_cells(entry: LogEntry) -> tuple[Cell, ...]:
    return tuple(entry_cell(entry, column, entry.at) for column in range(MESSAGE + 1))


def exported_row(entry: LogEntry) -> Row:
    """Return the entry with its date and all lines of its message."""
    seconds, microseconds = divmod(entry.at, 1_000_000)
    at = time.strftime("%Y-%m-%d %H:%M:%S", to_local_time(seconds)) + f".{microseconds:06}"
    return Row("", (Cell(at), *entry_cells(entry)[NODE:MESSAGE], Cell(entry.text)))


def describe_entry(entry: LogEntry) -> str:
    """Describe the row for screen readers."""
    return f"{severity_label(entry.severity)}, {entry.node}, {format_time(entry.at)}, {entry.unit}: {entry.first_line}"
