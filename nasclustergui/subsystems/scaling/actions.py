"""The actions of the Scaling tab."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.scaling import plans

_dialog = dialogs_in("nasclustergui.subsystems.scaling")
_table_action = partial(RowAction, needs_no_selection=True)


def policy_actions(user: str) -> tuple[RowAction, ...]:
    """`user` is recorded when scaling is paused."""
    return (
        _table_action("create", _("Create policy…"), "plus", keywords="new autoscale"),
        RowAction("edit", _("Edit…"), "pencil", _dialog("dialogs:PolicyDialog")),
        _table_action(
            "pause", _("Pause all…"), "circle-stop", plans.plan_pause_scaling, extra_args=(user,), keywords="stop"
        ),
        RowAction("remove", _("Delete…"), "trash-2", plans.plan_delete_policy, button_kind="danger-quiet"),
        _table_action("resume", _("Resume…"), "play", plans.plan_resume_scaling, is_listed=False),
        _table_action("install", _("Install scaling engine…"), "download", command="scaling.install", is_listed=False),
    )


def engine_actions() -> tuple[RowAction, ...]:
    on_all_nodes = partial(_table_action, extra_args=((),))  # The plans take an empty list of nodes to mean all
    return (
        on_all_nodes("install", _("Install…"), "download", plans.plan_install_engine),
        on_all_nodes("uninstall", _("Remove…"), "trash-2", plans.plan_remove_engine, button_kind="danger-quiet"),
    )


def service_actions() -> tuple[RowAction, ...]:
    """Return the actions on the Scaling tab of a service's detail page."""
    return (
        RowAction("edit", _("Edit policy…"), "pencil", _dialog("dialogs:PolicyDialog")),
        RowAction("remove", _("Delete policy…"), "trash-2", plans.plan_delete_policy, button_kind="danger-quiet"),
    )
