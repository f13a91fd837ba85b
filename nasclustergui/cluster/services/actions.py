"""The actions of the Service discovery page."""

from nasclustergui.cluster.services.model import ServiceCatalog
from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import StoreKind


def service_actions() -> list[RowAction]:
    title = _("Register in {store}…").format(store=StoreKind.ETCD.label)
    return [
        RowAction("create", title, "plus", needs_no_selection=True, has_button=True, unavailable_reason=_etcd_not_read),
        RowAction("follow", _("Use in a load balancer…"), "scale"),
        RowAction("remove", _("Deregister…"), "trash-2", button_kind="danger-quiet", unavailable_reason=_etcd_not_read),
    ]


def _etcd_not_read(catalog: ServiceCatalog, _instance: object) -> str:
    if catalog.etcd is not None:
        return ""
    return catalog.incomplete_reasons.get(StoreKind.ETCD) or _("Loading services…")
