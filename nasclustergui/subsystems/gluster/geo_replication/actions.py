"""The actions of the Geo-replication tab. The data of every row is its session."""

from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action, why_stopped
from nasclustergui.subsystems.gluster.geo_replication import plans
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession
from nasclustergui.subsystems.gluster.geo_replication.read import GsyncdNotInstalled


def geo_replication_actions() -> list[RowAction]:
    on_session = partial(RowAction, menu_group="session")
    return [
        tab_action("new", _("Create session…"), "send", has_button=True, unavailable_reason=_why_not_create),
        on_session("start", _("Start…"), "play", plans.plan_start, lambda session: not _can_stop(session)),
        on_session("resume", _("Resume…"), "play", plans.plan_resume, lambda session: session.paused),
        on_session("pause", _("Pause…"), "pause", plans.plan_pause, _can_pause, button_kind="caution"),
        on_session("stop", _("Stop…"), "circle-stop", plans.plan_stop, _can_stop, button_kind="caution"),
        on_session("settings", _("Settings…"), "sliders-horizontal", has_button=True),
        on_session("remove", _("Delete…"), "trash-2", plans.plan_delete, button_kind="danger-quiet"),
    ]


def _can_stop(session: GeoSession) -> bool:
    return session.started or session.paused


def _can_pause(session: GeoSession) -> bool:
    return session.started and not session.paused


def _why_not_create(state: ActionState[object], _item: None) -> str:
    return str(state.reading) if isinstance(state.reading, GsyncdNotInstalled) else why_stopped(state)
