"""The actions of the Service discovery page."""

from __future__ import annotations

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import StoreKind


def service_actions() -> list[RowAction]:
    title = _("Register in {store}…").format(store=StoreKind.ETCD.label)
    return [
        RowAction("create", title, "plus", needs_no_selection=True, has_button=True),
        RowAction("follow", _("Use in a load balancer…"), "scale"),
        RowAction("remove", _("Deregister…"), "trash-2", button_kind="danger-quiet"),
    ]
