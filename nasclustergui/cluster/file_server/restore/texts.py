"""Texts that the browser, the command line and the plan share."""

from collections.abc import Sequence

from nasclustergui.cluster.file_server.restore.model import CurrentState, EntryKind, FileEntry, RestorePoint
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.units import exact_time, format_count, format_size

_LAST_PORTABLE_TIME = 32_000_000_000  # Windows cannot format times after the year 3000, or before 1970.


def point_source(point: RestorePoint) -> str:
    return _("Backup {name}").format(name=point.job) if point.job else _("Snapshot {name}").format(name=point.name)


def point_remark(point: RestorePoint) -> str:
    if not point.is_confirmed:
        return _("May be incomplete")
    if point.has_failed_drill:
        return _("Drill failed")
    if point.is_in_doubt:
        return _("May be damaged")
    if point.is_unusual:
        return _("Unusual changes")
    if point.is_future:
        return _("Wrong clock")
    return "" if point.is_readable else _("Inactive")


def state_text(state: CurrentState) -> str:
    return {
        CurrentState.PRESENT: _("Exists"),
        CurrentState.CHANGED: _("Changed"),
        CurrentState.DELETED: _("Deleted"),
        CurrentState.UNKNOWN: _("Unknown"),
    }[state]


def size_text(entry: FileEntry) -> str:
    return format_size(entry.size) if entry.kind is EntryKind.FILE else ""


def modified_text(entry: FileEntry) -> str:
    return exact_time(entry.modified if 0 <= entry.modified < _LAST_PORTABLE_TIME else None)


def amount_text(files: int, size: int) -> str:
    return ngettext("{n} file ({size})", "{n} files ({size})", files).format(
        n=format_count(files), size=format_size(size)
    )


def unread_points_text(points: Sequence[RestorePoint]) -> str:
    text = _("Not searched, because they are inactive or cannot be read: {names}.")
    return text.format(names=summarize_names(map(point_source, points))) if points else ""
