"""The plan that installs the brick guard."""

from pathlib import Path

from PySide6.QtWidgets import QLabel
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.gluster.guard.model import NodeGuard
from nasclustergui.subsystems.gluster.guard.plans import plan_install_guard
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.gui.page_pictures import save_screenshot
from tests.recorded.pools import state
from tests.support.cluster_scenes import PROFILE
from tests.support.thin_pools import thin_volume


def test_plan_warns_of_a_nearly_full_pool(qtbot: QtBot, output: Path) -> None:
    pool = state(thin_volume(data_percent=97), guards={peer.node: NodeGuard() for peer in state().peers})
    dialog = PlanDialog(plan_install_guard(pool, PROFILE.name), PROFILE, lambda _path, _text: None)
    qtbot.addWidget(dialog)
    dialog.show()

    save_screenshot(dialog, output / "brick-guard.png")
    assert any("may refuse writes" in label.text() for label in dialog.findChildren(QLabel))
