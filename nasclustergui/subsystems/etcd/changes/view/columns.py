"""The columns of the History and Compare tabs."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.changes.feed import (
    ChangeKind,
)
from nasclustergui.keyvalue.changes.view.widgets import (
    change_kind_cell,
)
from nasclustergui.keyvalue.prefixes.model import DifferenceKind, KeyDifference
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystems.etcd.changes.model import KeyVersion
from nasclustergui.ui.tables.cell import Cell, CellKind
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.widgets.parts import state_column_width

DIFFERENCE_ICONS = {DifferenceKind.ADDED: "plus", DifferenceKind.CHANGED: "pencil", DifferenceKind.REMOVED: "trash-2"}


def change_kind_of(version: KeyVersion) -> ChangeKind:
    if version.deleted:
        return ChangeKind.DELETED
    return ChangeKind.CREATED if version.number == 1 else ChangeKind.CHANGED


def version_columns(current: KeyVersion | None) -> list[Column[KeyVersion]]:
    """Return the columns of the version table. `current` is the key's current version."""

    def revision(version: KeyVersion) -> Cell:
        return Cell(str(version.revision), bold=version is current)

    def kind_cell(version: KeyVersion) -> Cell:
        return change_kind_cell(change_kind_of(version), _("now") if version is current else "")

    def value(version: KeyVersion) -> Cell:
        return Cell(summarize_value(version.value, max_length=120), CellKind.MONO, color_role="text_secondary")

    def length(version: KeyVersion) -> Cell:
        return Cell(
            format_size(None if version.value is None else len(version.value)),
            CellKind.NUMBER,
            color_role="text_secondary",
        )

    kind_width = state_column_width([_("Created"), _("Changed"), _("Deleted")], _("now"))
    return [
        Column(_("Revision"), revision, width=88, sort_by=lambda version: version.revision),
        Column(_("Change"), kind_cell, width=kind_width),
        Column(_("Value"), value, width=STRETCH),
        Column(_("Size"), length, ColumnKind.NUMBER, width=76),
    ]


def difference_columns() -> list[Column[KeyDifference]]:
    labels = {
        DifferenceKind.ADDED: _("Added"),
        DifferenceKind.CHANGED: _("Changed"),
        DifferenceKind.REMOVED: _("Removed"),
    }
    width = state_column_width(labels.values())

    def value(kv: KeyValue | None) -> Cell:
        return Cell(summarize_value(kv.value if kv else None), CellKind.MONO, color_role="text_secondary")

    return [
        Column(
            _("Change"),
            lambda difference: Cell(labels[difference.kind], CellKind.NAME, DIFFERENCE_ICONS[difference.kind]),
            width=width,
        ),
        Column(_("Key"), lambda difference: difference.name, ColumnKind.MONO, width=STRETCH),
        Column(_("Before"), lambda difference: value(difference.before), width=300),
        Column(_("After"), lambda difference: value(difference.after), width=300),
    ]
