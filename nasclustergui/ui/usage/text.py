"""The columns and sentences about a scan, for the window and the command line."""

from collections.abc import Iterator

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_duration, format_size, short_time
from nasclustergui.core.usage import EntryKind, UsageEntry, UsageReport
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind

_ICONS = {EntryKind.FOLDER: "folder", EntryKind.FILE: "file-text", EntryKind.OWNER: "user", EntryKind.REST: "ellipsis"}


def list_titles() -> tuple[str, ...]:
    return _("Folders"), _("Owners"), _("Largest files"), _("Recycle bins")


def entry_lists(report: UsageReport, folder: UsageEntry, limit: int) -> tuple[tuple[UsageEntry, ...], ...]:
    """Return the entries for each of `list_titles`. Only the first list is limited to the folder."""
    return report.contents(folder, limit), report.owners[:limit], report.files[:limit], report.recycle_bins[:limit]


def entry_label(entry: UsageEntry, folder: UsageEntry) -> str:
    if entry.kind is EntryKind.REST:
        return _("Smaller files and folders")
    return printable(entry.name.removeprefix(folder.name.rstrip("/") + "/"))


def usage_columns(title: str, folder: UsageEntry) -> list[Column[UsageEntry]]:
    return [
        Column(
            title,
            lambda entry: entry_label(entry, folder),
            ColumnKind.NAME,
            width=STRETCH,
            icon=lambda entry: _ICONS[entry.kind],
        ),
        Column(_("Size"), lambda entry: entry.size, ColumnKind.SIZE),
        Column(_("Portion"), lambda entry: 100 * entry.size / (folder.size or 1), ColumnKind.PERCENT, width=70),
        Column(_("Files"), lambda entry: entry.file_count, ColumnKind.COUNT, width=80, hide_below_width=420),
    ]


def summary_sentences(report: UsageReport, snapshot_note: str) -> Iterator[str]:
    text = _("{path} held {size} at {time}, {age} ago.")
    yield text.format(
        path=printable(report.volume + report.total.name.rstrip("/")),
        size=format_size(report.total.size),
        time=short_time(report.scanned_at),
        age=format_duration(max(0.0, wall_time() - report.scanned_at)),
    )
    if recycled := sum(entry.size for entry in report.recycle_bins):
        yield _("Of that, {size} is in recycle bins.").format(size=format_size(recycled))
    if report.unreadable_count:
        yield _("Files and folders that could not be read: {count}.").format(
            count=format_count(report.unreadable_count)
        )
    if report.was_moving_data:
        yield _("A heal or rebalance was unfinished, so the sizes may be inexact.")
    if report.tolerance:
        yield _("A subfolder may hold up to {size} more than shown.").format(size=format_size(report.tolerance))
    if snapshot_note:
        yield snapshot_note
