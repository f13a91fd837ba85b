"""The actions of the Split-brain tab."""

from functools import partial
from typing import NamedTuple

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.actions import tab_action
from nasclustergui.subsystems.gluster.split_brain.plans import MAX_ENTRIES_PER_PLAN


class ResolutionCounts(NamedTuple):
    """How many entries there are and are selected, and how many of each the selected policy can resolve."""

    has_policy: bool
    total: int
    selected: int
    resolvable_total: int
    resolvable_selected: int


def split_brain_actions() -> list[RowAction]:
    action = partial(tab_action, icon="", button_kind="danger-quiet")
    return [
        action("resolve-selected", _("Resolve selected…"), unavailable_reason=_why_not_selected),
        action("resolve-all", _("Resolve all…"), unavailable_reason=_why_not_all),
    ]


def _why_not_selected(counts: ResolutionCounts, _item: None) -> str:
    if counts.total and counts.has_policy and not counts.selected:
        return _("Select entries first.")
    return _why_unresolvable(counts, counts.resolvable_selected)


def _why_not_all(counts: ResolutionCounts, _item: None) -> str:
    if counts.resolvable_total > MAX_ENTRIES_PER_PLAN:
        return _("There are more than {n} entries: select some of them.").format(n=format_count(MAX_ENTRIES_PER_PLAN))
    return _why_unresolvable(counts, counts.resolvable_total)


def _why_unresolvable(counts: ResolutionCounts, resolvable: int) -> str:
    if not counts.total:
        return _("No entries are listed.")
    if not counts.has_policy:
        return _("First select which copy to keep.")
    return "" if resolvable else _("None of these entries can be resolved this way.")
