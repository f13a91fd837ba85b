"""The actions of the Quorum tab. Each opens a menu of the possible values."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES


def quorum_actions() -> list[RowAction]:
    return [
        tab_action("client", _("Change client quorum…"), icon="", unavailable_reason=_why_not_replicated),
        tab_action("server", _("Change server quorum…"), icon="", keywords="enable disable ratio"),
    ]


def _why_not_replicated(state: ActionState[None], _item: None) -> str:
    return "" if state.volume.type in REPLICATED_TYPES else _("Only replicated volumes have this setting.")
