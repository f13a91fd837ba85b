"""The tab of the object gateways, and its actions."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.features import FeatureTab
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways, unmanaged_gateway_error
from nasclustergui.subsystems.ceph.gateways.model import SETUP_ACTION, Gateway
from nasclustergui.subsystems.ceph.gateways.plans import plan_restart_gateway, setup_refusal
from nasclustergui.subsystems.ceph.model import CephState


def tabs() -> list[FeatureTab]:
    actions = (
        setup_action(),
        RowAction("restart", _("Restart…"), "rotate-cw", plan_restart_gateway),
        RowAction("remove", _("Remove…"), "trash-2", button_kind="danger", unavailable_reason=_reason_not_to_remove),
    )
    return [FeatureTab("gateways", "gateways", _("Gateways"), actions, lambda state: bool(all_gateways(state)))]


def setup_action() -> RowAction:
    return RowAction(
        "setup",
        _("Set up S3…"),
        "globe",
        needs_no_selection=True,
        unavailable_reason=_reason_not_to_set_up,
        keywords="rgw radosgw object gateway add renew certificate",
        command=SETUP_ACTION,
    )


def _reason_not_to_set_up(state: CephState, _row: None) -> str:
    refusal = setup_refusal(state)
    return refusal.message_with_hint if refusal else ""


def _reason_not_to_remove(_state: CephState, gateway: Gateway) -> str:
    return "" if gateway.is_managed else unmanaged_gateway_error(gateway).message_with_hint
