"""Table rows for bitrot detection: one per node's scrubber, with its corrupted files as children."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.bitrot.model import CorruptedFile, NodeScrubStatus, ScrubStatus
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


def bitrot_columns() -> tuple[Column[NodeScrubStatus], ...]:
    """Return the columns of the node rows."""
    return (
        Column(
            _("Node / corrupted file"),
            lambda node: node.node,
            ColumnKind.NAME,
            width=STRETCH,
            icon="server",
            bold=lambda _node: True,
        ),
        Column(_("Status"), node_badge, ColumnKind.STATE, width=150),
        Column(
            _("Scrubbed"),
            lambda node: node.scrubbed_count if node.last_run_at is not None else None,
            ColumnKind.COUNT,
            width=96,
        ),
        Column(
            title=_("Skipped"),
            value=lambda node: node.skipped_count if node.last_run_at is not None else None,
            kind=ColumnKind.COUNT,
            width=96,
            hide_below_width=760,
        ),
        Column(_("Last run ended"), lambda node: node.last_run_at, ColumnKind.TIME, width=150),
        Column(
            title=_("Duration"),
            value=lambda node: round(node.last_run_seconds) if node.last_run_at is not None else None,
            kind=ColumnKind.DURATION,
            width=110,
            hide_below_width=900,
        ),
    )


def bitrot_rows(scrub: ScrubStatus, stale: bool = False) -> list[Row]:
    node_rows = build_rows(bitrot_columns(), scrub.nodes, lambda node: f"n/{node.node}", stale)
    return [
        row._replace(children=tuple(map(_file_row, n.corrupted_files)))
        for row, n in zip(node_rows, scrub.nodes, strict=True)
    ]


def node_badge(node: NodeScrubStatus) -> StatusBadge:
    """Return the status badge for a node's last scrub result."""
    if n := max(node.error_count, len(node.corrupted_files)):
        return _corrupted_badge(n)
    return (
        StatusBadge("ok", _("None found"))
        if node.last_run_at is not None
        else StatusBadge("unknown", _("Not scrubbed yet"))
    )


def scrub_badge(scrub: ScrubStatus | None) -> StatusBadge:
    if scrub is None:
        return StatusBadge("stopped", _("Disabled"))
    if n := max(sum(node.error_count for node in scrub.nodes), len(scrub.corrupted_files)):
        return _corrupted_badge(n)
    if scrub.running:
        return StatusBadge("busy", _("Scrubbing"))
    return StatusBadge("stopped", _("Paused")) if scrub.paused else StatusBadge("ok", _("Enabled"))


def _corrupted_badge(n: int) -> StatusBadge:
    return StatusBadge("critical", ngettext("{n} corrupted", "{n} corrupted", n).format(n=format_count(n)))


def _file_row(file: CorruptedFile) -> Row:
    state = Cell(_("Corrupted"), CellKind.STATE, state=DisplayState.CRITICAL)
    cells = (Cell(file.display_name, CellKind.NAME, "file-text", secondary_text=file.brick), state, *[EMPTY_CELL] * 4)
    return Row(f"f/{file.gfid}/{file.brick}", cells, data=file)
