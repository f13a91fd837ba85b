"""The table of differences, shared by the window and the command line."""

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.replicas.model import ReplicaDifference
from nasclustergui.subsystems.gluster.replicas.text import aspects_text, sources_text
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


def difference_columns() -> list[Column[ReplicaDifference]]:
    return [
        Column(_("Path"), lambda item: item.path, ColumnKind.ELIDED, STRETCH),
        Column(_("Difference"), aspects_text, width=200),
        Column(_("Repair from"), sources_text, width=300),
    ]
