"""The dialog that moves a share, fed with a state."""

from pathlib import Path

from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.share.move.dialogs import MoveShareDialog
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.gui.page_pictures import save_screenshot
from tests.support.failover_states import ADDRESS, HEALTHY
from tests.support.share_moves import FACTS
from tests.support.shares import PROFILE


def test_plan_follows_the_fields(qtbot: QtBot, output: Path) -> None:
    dialog = MoveShareDialog(DialogContext(HEALTHY, PROFILE, None, BackgroundReader()), "sales")
    qtbot.addWidget(dialog)
    dialog.show_facts("fast", FACTS)
    assert ADDRESS in str(dialog.plan.consequences)
    dialog.show()
    save_screenshot(dialog, output / "share-move.png")
    dialog.copy_only.setChecked(True)
    assert "The share stays on its volume for now" in [item.title for item in dialog.plan.consequences]
