"""The size and the protection of each share, for the list of shares."""

from nasclustergui.cluster.file_server.protection.columns import protection_badge
from nasclustergui.cluster.file_server.protection.model import Protection
from nasclustergui.cluster.file_server.shares.model import ShareSize, SizeSource
from nasclustergui.cluster.file_server.shares.texts import dated_size_text, is_nearly_full, size_text
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, format_date
from nasclustergui.subsystems.share.smb.columns import ShareFigures
from nasclustergui.ui.tables.cell import Cell, CellKind


def share_figures(size: ShareSize, protection: Protection | None) -> ShareFigures:
    return ShareFigures(_size_cell(size), size.used, _protection_cell(protection))


def _size_cell(size: ShareSize) -> Cell:
    """The result of a scan is shown with its day, since it may be months old."""
    if size.used is None:
        return Cell(size_text(size), color_role="text_muted")
    day = format_date(size.measured_at) if size.source is SizeSource.SCAN and size.measured_at else ""
    color_role = "warn" if is_nearly_full(size.used_fraction) else ""
    return Cell(size_text(size), secondary_text=day, tip=dated_size_text(size), color_role=color_role)


def _protection_cell(item: Protection | None) -> Cell:
    if item is None:
        return Cell(DASH, color_role="text_muted")
    state, text = protection_badge(item)
    return Cell(text, CellKind.STATE, state=state, stale=item.stale, tip=printable(item.details))
