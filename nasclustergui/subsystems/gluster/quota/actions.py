"""The actions of the Quotas tab."""

from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action, why_stopped
from nasclustergui.subsystems.gluster.model import is_quota_enabled
from nasclustergui.subsystems.gluster.quota.model import VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import plan_disable, plan_enable, plan_remove


def quota_actions() -> list[RowAction]:
    on_limit = partial(RowAction, unavailable_reason=_why_no_quotas)
    on_volume = partial(tab_action, unavailable_reason=_why_no_quotas)
    remove_file_limit = partial(plan_remove, is_object_limit=True)
    return [
        on_volume("limit", _("Set limit…"), "plus", has_button=True),
        on_limit("edit", _("Edit limit…"), "pencil"),
        on_limit("remove", _("Remove size limit…"), "x", plan_remove, lambda quota: quota.size_limit),
        on_limit("remove", _("Remove file count limit…"), "x", remove_file_limit, lambda quota: quota.object_limit),
        on_volume("settings", _("Settings…"), "settings", menu_group="volume"),
        on_volume("disable", _("Disable…"), "power", plan_disable, button_kind="danger-quiet"),
        on_volume("start-daemon", _("Start daemon…"), "play", is_listed=False),
        tab_action("enable", _("Enable quotas…"), "gauge", plan_enable, is_listed=False),
    ]


def _why_no_quotas(state: ActionState[VolumeQuota | None], _item: object) -> str:
    if not is_quota_enabled(state.volume.options):
        return _("Quotas are disabled on {volume}").format(volume=state.volume.name)
    has_limits = state.reading is not None and state.reading.enabled
    return why_stopped(state) or ("" if has_limits else _("The quotas have not been read."))
