"""The results of a share benchmark as text."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_byte_rate, format_count, format_decimal
from nasclustergui.subsystems.share.model.benchmark import ProtocolRates, ShareWorkload


def workload_title(workload: ShareWorkload) -> str:
    return {
        ShareWorkload.LARGE_WRITE: _("write a large file"),
        ShareWorkload.LARGE_READ: _("read a large file"),
        ShareWorkload.RANDOM_WRITE: _("write 4 KiB at random"),
        ShareWorkload.SMALL_CREATE: _("create small files"),
        ShareWorkload.SMALL_READ: _("read small files"),
        ShareWorkload.LISTING: _("list a folder"),
    }[workload]


def rate_text(workload: ShareWorkload, rate: float) -> str:
    if workload.is_sequential:
        return format_byte_rate(rate)
    text = _("{count} writes/s") if workload is ShareWorkload.RANDOM_WRITE else _("{count} files/s")
    return text.format(count=format_count(rate) if rate >= 10 else format_decimal(rate))


def summary(rates: ProtocolRates, before: ProtocolRates | None = None) -> str:
    """Return one line for each protocol and workload, with its change if it was measured `before`."""
    lines = []
    for protocol, by_workload in rates.items():
        for workload in ShareWorkload:
            rate = by_workload[workload]
            text = rate_text(workload, rate)
            if before and protocol in before:
                earlier = before[protocol][workload]
                text = f"{rate_text(workload, earlier)} → {text} ({format_decimal(rate / earlier)} ×)"
            lines.append(f"{protocol.upper()}, {workload_title(workload)}: {text}")
    return "\n".join(lines)
