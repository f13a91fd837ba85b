"""Text and table columns for profiling and top results."""

from collections.abc import Iterable

from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_decimal
from nasclustergui.subsystems.gluster.performance.model import FopStats, TopMetric
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


def format_latency(nanoseconds: float | None) -> str:
    """Format a latency, such as "45.3 µs", "1.2 ms" or "14.3 s". Return "—" if nothing was timed."""
    if nanoseconds is None:
        return DASH
    for limit, divisor, unit in ((1e6, 1e3, "µs"), (1e9, 1e6, "ms")):
        if nanoseconds < limit:
            return f"{format_decimal(nanoseconds / divisor)}\u00a0{unit}"
    return f"{format_decimal(nanoseconds / 1e9)}\u00a0s"


def metric_labels() -> dict[TopMetric, str]:
    return {
        TopMetric.OPEN: _("Most opened files"),
        TopMetric.READ: _("Most reads"),
        TopMetric.WRITE: _("Most writes"),
        TopMetric.OPENDIR: _("Most opened directories"),
        TopMetric.READDIR: _("Most listed directories"),
        TopMetric.READ_PERF: _("Fastest reads"),
        TopMetric.WRITE_PERF: _("Fastest writes"),
    }


def fop_columns(fops: Iterable[FopStats]) -> tuple[Column[FopStats], ...]:
    total_time = sum(fop.total_time_ns for fop in fops)
    return (
        Column(_("Operation"), lambda fop: fop.name, ColumnKind.MONO, width=STRETCH),
        Column(
            _("Share of time"),
            lambda fop: (fop.total_time_ns / total_time if total_time else 0.0, "accent"),
            ColumnKind.METER,
            width=190,
        ),
        Column(_("Calls"), lambda fop: fop.calls, ColumnKind.COUNT, width=110),
        Column(
            _("Average"),
            lambda fop: _latency_cell(fop.average),
            ColumnKind.NUMBER,
            width=110,
            sort_by=lambda fop: fop.average,
        ),
        Column(
            title=_("Min"),
            value=lambda fop: _latency_cell(fop.minimum),
            kind=ColumnKind.NUMBER,
            width=110,
            hide_below_width=820,
            sort_by=lambda fop: fop.minimum,
        ),
        Column(
            title=_("Max"),
            value=lambda fop: _latency_cell(fop.maximum),
            kind=ColumnKind.NUMBER,
            width=110,
            hide_below_width=720,
            sort_by=lambda fop: fop.maximum,
        ),
    )


def _latency_cell(nanoseconds: float | None) -> str | None:
    return format_latency(nanoseconds) if nanoseconds is not None else None
