"""The table of replaced copies, shared by the window and the command line."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import exact_time
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy
from nasclustergui.subsystems.gluster.replicas.replaced.text import change_text, review_text
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


def replaced_columns() -> list[Column[ReplacedCopy]]:
    return [
        Column(_("Path"), lambda copy: copy.path, ColumnKind.ELIDED, STRETCH),
        Column(_("Brick"), lambda copy: copy.brick, width=190),
        Column(_("Time"), lambda copy: exact_time(copy.time), width=150),
        Column(_("Change"), change_text, width=190),
        Column(_("Status"), review_text, width=150),
    ]
