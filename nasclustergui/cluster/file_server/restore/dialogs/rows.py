"""The tables of the browser. A row of files or versions carries a `FileVersion`."""

from nasclustergui.cluster.file_server.restore import texts
from nasclustergui.cluster.file_server.restore.model import (
    CurrentState,
    EntryKind,
    FileEntry,
    FileVersion,
    RestorePoint,
)
from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import exact_time
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Cell, CellKind, Row, Tree

_ICONS = {EntryKind.FOLDER: "folder", EntryKind.LINK: "link"}
_BADGES = {CurrentState.DELETED: DisplayState.WARNING, CurrentState.CHANGED: DisplayState.INFO}


def points_tree() -> Tree:
    title = _("Restore points")
    return Tree([(title, -1)], flat=True, accessible_name=title, sort_by_severity=False)


def point_row(point: RestorePoint) -> Row:
    remark = texts.point_remark(point)
    source = texts.point_source(point)
    cell = Cell(
        exact_time(point.time),
        CellKind.NAME,
        icon="hard-drive" if point.job else "camera",
        secondary_text=f"{remark} · {source}" if remark else source,
    )
    return Row(point.id, (cell,), sort_values=(point.time,), data=point)


def files_tree() -> Tree:
    headers = [(_("Name"), -1), (_("Now"), 120), (_("Size"), 90), (_("Modified"), 160)]
    return Tree(
        headers,
        right_aligned=[2],
        flat=True,
        accessible_name=_("Files"),
        sort_by_severity=False,
        multi_select=not is_playback(),  # The demo has only the plans for single entries.
    )


def file_row(entry: FileEntry, point: RestorePoint, folder: str) -> Row:
    name = printable(entry.path.removeprefix(f"{folder}/"))
    state = texts.state_text(entry.current)
    badge = _BADGES.get(entry.current)
    cells = (
        Cell(name, CellKind.NAME, icon=_ICONS.get(entry.kind, "file-text")),
        Cell(state, CellKind.STATE, state=badge) if badge else Cell(state, color_role="text_muted"),
        Cell(texts.size_text(entry), CellKind.NUMBER),
        Cell(texts.modified_text(entry)),
    )
    sort_values = (name, state, entry.size, entry.modified)
    return Row(file_key(entry.path), cells, sort_values=sort_values, data=FileVersion(entry, (point,)))


def file_key(path: str) -> str:
    """Return a key without surrogates, which would not survive a Qt signal."""
    return ascii(path)


def versions_tree() -> Tree:
    headers = [(_("Modified"), 160), (_("Size"), 90), (_("Newest restore point"), -1)]
    return Tree(headers, right_aligned=[1], flat=True, accessible_name=_("Versions"), sort_by_severity=False)


def version_row(version: FileVersion) -> Row:
    entry = version.entry
    point = version.points[0]
    cells = (Cell(texts.modified_text(entry)), Cell(texts.size_text(entry), CellKind.NUMBER), *point_row(point).cells)
    return Row(point.id, cells, sort_values=(entry.modified, entry.size, point.time), data=version)
