"""The actions of the Benchmark tab."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import tab_action


def benchmark_actions() -> list[RowAction]:
    return [tab_action("run", _("Run benchmark…"), "play", keywords="fio")]
