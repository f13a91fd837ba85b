"""Describe the copies of an entry side by side, for display."""

import re
import stat
import time
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, format_count, format_size, to_local_time
from nasclustergui.subsystems.gluster.split_brain.decode import NS_PER_SECOND
from nasclustergui.subsystems.gluster.split_brain.model import (
    AfrChangelog,
    BrickCopy,
    FileType,
    SplitBrainEntry,
    SplitBrainKind,
    SplitBrainList,
)


class ComparisonRow(NamedTuple):
    """One property of all copies.

    Attributes:
        key: Its identifier, e.g. "size" or "mtime".
        values: One value per copy; "—" for a missing copy.
        differs: Whether the copies have different values.
    """

    key: str
    label: str
    values: tuple[str, ...]
    differs: bool


def kind_label(kind: SplitBrainKind) -> str:
    return {
        SplitBrainKind.DATA: _("Content"),
        SplitBrainKind.METADATA: _("Metadata"),
        SplitBrainKind.DATA_AND_METADATA: _("Content and metadata"),
        SplitBrainKind.ENTRY: _("Directory entries"),
        SplitBrainKind.ENTRY_AND_METADATA: _("Entries and metadata"),
        SplitBrainKind.GFID: _("GFID mismatch"),
        SplitBrainKind.TYPE: _("File type mismatch"),
        SplitBrainKind.UNCLEAR: _("Unclear"),
    }[kind]


def kind_description(entry: SplitBrainEntry) -> str:
    if entry.kind in (SplitBrainKind.ENTRY, SplitBrainKind.ENTRY_AND_METADATA):
        return _directory_description(entry)
    return {
        SplitBrainKind.DATA: _("The file's content was changed on each copy while the others were unreachable."),
        SplitBrainKind.METADATA: _(
            "The owner, permissions or attributes were changed on each copy while the others were unreachable."
        ),
        SplitBrainKind.DATA_AND_METADATA: _(
            "The file's content and its owner or permissions were changed on each copy while the others were "
            "unreachable."
        ),
        SplitBrainKind.GFID: _(
            "A different file was created with this name on each brick while the others were unreachable."
        ),
        SplitBrainKind.TYPE: _("This name is a file on one brick and a directory on another."),
        SplitBrainKind.UNCLEAR: _(
            "GlusterFS lists this entry as in split-brain, but its copies do not mark each other as outdated. "
            "It may just have been resolved."
        ),
    }[entry.kind]


def comparison_rows(entry: SplitBrainEntry, checksums: Mapping[str, str] | None = None) -> tuple[ComparisonRow, ...]:
    """Return the properties to compare. `checksums` maps each brick to its checksum or to why there is none."""
    copies = entry.copies
    rows = [
        _comparison_row("type", _("Type"), copies, lambda copy: file_type_label(copy.type)),
        _comparison_row("size", _("Size"), copies, _size_text),
        _comparison_row("mtime", _("Changed"), copies, lambda copy: format_time_ns(copy.mtime_ns)),
        _comparison_row("ctime", _("Metadata changed"), copies, lambda copy: format_time_ns(copy.ctime_ns)),
        _comparison_row("atime", pgettext("time", "Accessed"), copies, lambda copy: format_time_ns(copy.atime_ns)),
        _comparison_row(
            "mode", _("Permissions"), copies, lambda copy: f"{stat.filemode(copy.mode)[1:]}  {copy.mode:04o}"
        ),
        _comparison_row("owner", _("Owner"), copies, lambda copy: f"{copy.owner} ({copy.uid})"),
        _comparison_row("group", _("Group"), copies, lambda copy: f"{copy.group} ({copy.gid})"),
        _comparison_row("nlink", _("Hard links"), copies, lambda copy: format_count(copy.nlink)),
        _comparison_row("target", _("Link target"), copies, lambda copy: printable(copy.symlink_target) or DASH),
        _comparison_row("gfid", _("GFID"), copies, lambda copy: copy.gfid),
        _comparison_row("blames", _("Pending changes for"), copies, blames_text),
    ]
    shown = [row for row in rows if row.key != "target" or any(copy.type is FileType.SYMLINK for copy in copies)]
    if checksums is not None:
        values = tuple(checksums.get(copy.brick, DASH) for copy in copies)
        known = {value for value in values if re.fullmatch("[0-9a-f]+", value)}
        shown.insert(2, ComparisonRow("sha256", _("SHA-256"), values, len(known) > 1))
    return tuple(shown)


def differing_labels(entry: SplitBrainEntry) -> tuple[str, ...]:
    """Return the labels of the significant properties that differ, for a table column."""
    significant = ("type", "size", "mtime", "mode", "owner", "group", "target")
    labels = [row.label for row in comparison_rows(entry) if row.differs and row.key in significant]
    if entry.bricks_lacking_name or entry.name_conflict_count:
        labels.insert(0, _("Entries"))
    return tuple(labels)


def blames_text(copy: BrickCopy) -> str:
    """Describe which bricks a copy blames, e.g. "node2: data 2, metadata 1"."""
    parts = [f"{brick.partition(':')[0]}: {changelog_text(pending)}" for brick, pending in copy.blames.items()]
    if copy.dirty:
        parts.append(_("unfinished: {operations}").format(operations=changelog_text(copy.dirty)))
    return "; ".join(parts) or _("none")


def changelog_text(pending: AfrChangelog) -> str:
    """Describe the missed operations, e.g. "data 2, metadata 1"."""
    parts = (
        (_("data {n}"), pending.data),
        (_("metadata {n}"), pending.metadata),
        (_("entries {n}"), pending.entry),
    )
    return ", ".join(text.format(n=format_count(n)) for text, n in parts if n)


def file_type_label(kind: FileType | None) -> str:
    """Return the label of a file type, or "—" for a missing copy."""
    if kind is None:
        return DASH
    return {
        FileType.FILE: _("File"),
        FileType.DIRECTORY: _("Directory"),
        FileType.SYMLINK: _("Symbolic link"),
        FileType.OTHER: _("Device, socket or pipe"),
    }[kind]


def format_time_ns(nanoseconds: int) -> str:
    """Format a local time with nanoseconds, since copies may differ by less than a second."""
    seconds, rest = divmod(nanoseconds, NS_PER_SECOND)
    return time.strftime("%Y-%m-%d %H:%M:%S", to_local_time(seconds)) + f".{rest:09d}"


def summary_text(split_brains: SplitBrainList) -> str:
    """Return a summary such as "7 entries in split-brain", noting any bricks that couldn't be read."""
    n = split_brains.total
    text = ngettext("{n} entry in split-brain", "{n} entries in split-brain", n).format(n=format_count(n))
    # Entries beyond the total are names that refer to different files; GlusterFS counts only their directory.
    conflict_count = len(split_brains.entries) - min(n, len(split_brains.entries))
    if conflict_count:
        conflicts_text = ngettext("{n} directory entry", "{n} directory entries", conflict_count).format(
            n=format_count(conflict_count)
        )
        text = _("{entries}, plus {names} with a GFID or type mismatch").format(entries=text, names=conflicts_text)
    return text if not split_brains.unreadable_bricks else _("{text}, not all bricks could be read").format(text=text)


def _directory_description(entry: SplitBrainEntry) -> str:
    parts = [
        _("Entries were created, renamed or deleted in each copy of this directory while the others were unreachable.")
    ]
    if entry.name_conflict_count:
        text = ngettext(
            "{n} entry has a GFID or file type mismatch.",
            "{n} entries have a GFID or file type mismatch.",
            entry.name_conflict_count,
        )
        parts.append(text.format(n=format_count(entry.name_conflict_count)))
    if entry.bricks_lacking_name:
        text = ngettext(
            "{n} name exists only in some copies: {names}.",
            "{n} names exist only in some copies: {names}.",
            len(entry.bricks_lacking_name),
        )
        names = [printable(name) for name in entry.bricks_lacking_name]
        listed = ", ".join(names[:6]) + (", …" if len(names) > 6 else "")
        parts.append(text.format(n=format_count(len(names)), names=listed))
    if entry.names_truncated:
        parts.append(_("The directory has too many entries to compare them all."))
    return " ".join(parts)


def _comparison_row(
    key: str, label: str, copies: Sequence[BrickCopy], format_value: Callable[[BrickCopy], str]
) -> ComparisonRow:
    values = tuple(format_value(copy) if copy.exists else DASH for copy in copies)
    known = [
        value for value, copy in zip(values, copies, strict=True) if copy.exists and not _is_incomparable(key, copy)
    ]
    return ComparisonRow(key, label, values, len(set(known)) > 1)


def _is_incomparable(key: str, copy: BrickCopy) -> bool:
    """Return whether a value is not comparable: blames always differ, and arbiter and directory sizes mean nothing."""
    return key == "blames" or (key == "size" and (copy.arbiter or copy.type is FileType.DIRECTORY))


def _size_text(copy: BrickCopy) -> str:
    if copy.arbiter:
        return _("none (arbiter)")
    if copy.type is FileType.DIRECTORY:
        return DASH
    exact = ngettext("{n} byte", "{n} bytes", copy.size).format(n=format_count(copy.size))
    return exact if copy.size < 1024 else f"{format_size(copy.size)} ({exact})"
