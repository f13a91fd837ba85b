"""The Consul dialogs that the manual shows."""

import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.subsystems.consul.recovery.dialogs import QuorumRecoveryDialog
from nasclustergui.subsystems.consul.services.dialogs import RegisterServiceDialog
from tests.gui.page_pictures import save_screenshot
from tests.support.consul_dialogs import consul_dialogs


@pytest.mark.parametrize(("name", "kind"), [("recovery", QuorumRecoveryDialog), ("register", RegisterServiceDialog)])
def test_completed_form_offers_its_plan(qtbot, output, name, kind):
    window = QWidget()
    qtbot.addWidget(window)
    dialog = next(dialog for dialog in consul_dialogs(window) if isinstance(dialog, kind))
    dialog.show()
    qtbot.wait(100)
    assert dialog.review_button.isEnabled()
    save_screenshot(dialog, output / f"consul-{name}.png")
