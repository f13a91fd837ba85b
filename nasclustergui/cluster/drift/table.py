"""The columns and JSON form of configuration drift, shared by the window and the command line."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.stored import field_name
from nasclustergui.core.units import exact_time
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def drift_columns() -> Sequence[Column[Drift]]:
    return (
        Column(_("Setting"), lambda drift: drift.setting, ColumnKind.NAME, width=STRETCH, icon="file-diff"),
        Column(_("Node"), lambda drift: drift.node or None, width=90),
        Column(_("Desired"), lambda drift: drift.desired_value or None, width=190),
        Column(_("On disk"), lambda drift: drift.file_value or None, width=130, hide_below_width=700),
        Column(_("Running"), lambda drift: drift.running_value or None, width=190),
        Column(
            _("Since"),
            lambda drift: exact_time(drift.first_seen_at) if drift.first_seen_at else None,
            width=120,
            hide_below_width=900,
            sort_by=_first_seen,
        ),
        Column(_("Status"), drift_status, ColumnKind.STATE, width=170, tip=drift_explanation),
    )


def _first_seen(drift: Drift) -> float | None:
    return drift.first_seen_at


def drift_status(drift: Drift) -> tuple[str, str]:
    """Return the display state and the label for the Status column."""
    if drift.ignore_entry:
        return DisplayState.STOPPED, _("Ignored")
    labels = {Severity.UNKNOWN: _("Unknown"), Severity.INFO: _("Information")}
    return drift.severity.name.lower(), labels.get(drift.severity, _("Drifted"))


def drift_explanation(drift: Drift) -> str:
    """Return the consequence of the drift, and who ignores it and why."""
    ignored_by = (
        _("Ignored by {person}: {reason}").format(person=drift.ignore_entry.by, reason=drift.ignore_entry.reason)
        if drift.ignore_entry
        else ""
    )
    return join_sentences(drift.explanation, ignored_by)


def drift_data(drift: Drift) -> dict[str, Any]:
    """Return the drift as JSON data. The field names are stable."""
    names = ("key", "what", "node", "wanted", "file", "running", "since", "why")
    result = {name: getattr(drift, field_name(Drift, name)) or None for name in names} | {
        "severity": drift.severity.name.lower()
    }
    result["ways"] = [
        name
        for name, planner in (("enforce", drift.enforce_plan_factory), ("adopt", drift.adopt_plan_factory))
        if planner
    ]
    ignored = drift.ignore_entry
    return result | {"ignored": ignored and {"by": ignored.by, "at": ignored.at, "reason": ignored.reason}}
