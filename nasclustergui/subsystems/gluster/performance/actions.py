"""The actions of the Performance tab."""

from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import tab_action, why_stopped
from nasclustergui.subsystems.gluster.performance.plans import plan_set_profiling, plan_top_clear


def performance_actions() -> list[RowAction]:
    action = partial(tab_action, unavailable_reason=why_stopped)
    return [
        action("start", _("Start profiling…"), "play", plan_set_profiling, extra_args=(True,)),
        action("stop", _("Stop profiling…"), "circle-stop", plan_set_profiling, extra_args=(False,)),
        action("top", _("Load list"), "refresh-cw", keywords="busiest files"),
        action("top-clear", _("Reset counters…"), icon="", plan_or_dialog_factory=plan_top_clear),
    ]
