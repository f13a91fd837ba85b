"""The actions of the Drift page."""

from functools import partial

from nasclustergui.cluster.drift.report import plan_adopt, plan_enforce, plan_unignore
from nasclustergui.core.actions import LazyDialog, RowAction
from nasclustergui.core.i18n import _


def drift_actions(user: str) -> tuple[RowAction, ...]:
    """`user` is recorded when a drift is ignored."""
    repair = partial(RowAction, has_button=True)
    ignore = partial(RowAction, menu_group="ignore")
    dialog = LazyDialog("nasclustergui.cluster.drift.view:IgnoreDriftDialog")
    return (
        # The ID "edit" makes this the table's default action.
        repair("edit", _("Enforce…"), "check", plan_enforce, applies_to=lambda drift: drift.enforce_plan_factory),
        repair("adopt", _("Adopt…"), "hand", plan_adopt, applies_to=lambda drift: drift.adopt_plan_factory),
        repair("show", _("Show"), "arrow-right", applies_to=lambda drift: drift.repair_action),
        ignore("ignore", _("Ignore…"), "bell-off", dialog, lambda drift: not drift.ignore_entry, extra_args=(user,)),
        ignore("unignore", _("Stop ignoring…"), "bell", plan_unignore, applies_to=lambda drift: drift.ignore_entry),
    )
