"""The rows of the entry table and the comparison table. No Qt."""

from collections.abc import Mapping, Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster.split_brain import backup
from nasclustergui.subsystems.gluster.split_brain.compare import (
    ComparisonRow,
    comparison_rows,
    differing_labels,
    kind_label,
)
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind
from nasclustergui.subsystems.gluster.split_brain.policy import Resolution
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState

ICONS = {FileType.FILE: "scroll-text", FileType.DIRECTORY: "layers", FileType.SYMLINK: "link"}
CHECKSUM_DISPLAY_LENGTH = 16  # characters of a checksum that are shown


def entry_columns(decisions: Mapping[str, Resolution], show_sets: bool) -> tuple[Column[SplitBrainEntry], ...]:
    """Return the entry columns, including each entry's resolution.

    `show_sets` is set if the volume has several sets.
    """

    def name(entry: SplitBrainEntry) -> tuple[str, str]:
        return entry.display_path, _("set {n}").format(n=format_count(entry.set_number)) if show_sets else ""

    def kind(entry: SplitBrainEntry) -> tuple[str, str]:
        return "unknown" if entry.kind is SplitBrainKind.UNCLEAR else "critical", kind_label(entry.kind)

    def icon(entry: SplitBrainEntry) -> str:
        return ICONS.get(entry.type or FileType.OTHER, "circle-question-mark")

    return (
        Column(_("Entry"), name, ColumnKind.NAME, width=STRETCH, icon=icon, sort_by=lambda entry: entry.path),
        Column(_("Split-brain"), kind, ColumnKind.STATE, width=176),
        Column(
            _("Differs in"), lambda entry: ", ".join(differing_labels(entry)) or None, width=190, hide_below_width=960
        ),
        Column(_("Resolution"), lambda entry: decision_cell(decisions.get(entry.heal_id)), width=400),
    )


def entry_rows(entries: Sequence[SplitBrainEntry], decisions: Mapping[str, Resolution], show_sets: bool) -> list[Row]:
    return build_rows(entry_columns(decisions, show_sets), entries, lambda entry: entry.heal_id)


def decision_cell(decision: Resolution | None) -> Cell | None:
    """Return the cell that shows which copy is kept and what is overwritten, or why the entry can't be resolved."""
    if decision is None:
        return None
    if decision.winner is None:
        return Cell(
            _("Unresolved"),
            CellKind.STATE,
            state=DisplayState.WARNING,
            secondary_text=decision.unresolved_reason,
            tip=decision.unresolved_reason,
        )
    if decision.merges_entries:
        return Cell(_("Entries are merged"), CellKind.STATE, state=DisplayState.INFO)
    text = _("{node} wins").format(node=decision.winner.node or decision.winner.brick)
    return Cell(
        text,
        CellKind.STATE,
        state=DisplayState.INFO,
        secondary_text=_overwrite_text(decision),
        tip=_overwrite_text(decision),
    )


def _overwrite_text(decision: Resolution) -> str:
    if not decision.loses_content:
        return _("with its owner and permissions")
    losers = [copy for copy in decision.losers if not copy.arbiter]
    if any(copy.type is FileType.DIRECTORY for copy in losers):
        return _("overwrites a directory with its files")
    return _("overwrites {size}").format(size=format_size(backup.required_bytes(losers)))


def copy_rows(entry: SplitBrainEntry, checksums: Mapping[str, str] | None) -> list[Row]:
    """Return a row per property, with differing ones marked."""
    return [_copy_row(line) for line in comparison_rows(entry, checksums)]


def _copy_row(line: ComparisonRow) -> Row:
    mark = Cell(_("differs"), CellKind.STATE, state=DisplayState.WARNING) if line.differs else Cell()
    values = tuple(_value_cell(line, value) for value in line.values)
    return Row(
        line.key, (Cell(line.label, color_role="" if line.differs else "text_muted"), *values, mark), severity_rank=0
    )


def _value_cell(line: ComparisonRow, value: str) -> Cell:
    role = "" if line.differs or line.key == "blames" else "text_secondary"
    if line.key == "sha256" and len(value) == 64:
        return Cell(value[:CHECKSUM_DISPLAY_LENGTH] + "…", CellKind.MONO, color_role=role, tip=value)
    return Cell(value, CellKind.MONO if line.key in ("gfid", "mode") else CellKind.TEXT, color_role=role)


def copy_header(copy: BrickCopy) -> str:
    """Return a copy's column header, e.g. "node1 /bricks/d1/data"."""
    return f"{copy.node or copy.brick.partition(':')[0]} {copy.brick.partition(':')[2]}"
