"""The dialogs for addresses read the nodes, and show why a change is refused."""

from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.addresses.dialogs import ChangeAddressDialog
from nasclustergui.cluster.addresses.plans import plan_change_addresses
from nasclustergui.core.errors import (
    InvalidInput,
)
from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.ctdb.dialogs import FloatingAddressesDialog
from nasclustergui.ui.dialogs.form import DialogContext
from tests.gui.page_pictures import save_screenshot
from tests.plans.addresses import CTDB_NODES, FACTS, OFFICE, PROFILE


@pytest.fixture
def parent(qtbot):
    widget = QWidget()
    qtbot.addWidget(widget)
    return widget


def test_only_the_answer_for_the_current_input_counts(parent, output):
    reader = Mock()
    reader.read.side_effect = lambda *_arguments: Job("read")
    dialog = ChangeAddressDialog("node3", PROFILE, reader, parent)
    plans = []
    dialog.plan_ready.connect(plans.append)
    dialog.open()
    assert not dialog.review_button.isEnabled()
    dialog.new_edits["node3"].setText("10.0.0.22")
    reader.read.assert_not_called()
    dialog.review_button.click()
    dialog.new_edits["node3"].setText("10.0.0.23")
    plan = plan_change_addresses(FACTS)
    reader.read.call_args.args[2](plan)
    assert not plans

    dialog.review_button.click()
    reader.read.call_args.args[3](InvalidInput("The machine at 10.0.0.23 does not have the host key of node3."))
    assert "host key" in dialog.error_label.text()
    save_screenshot(dialog, output / "change-address.png")
    dialog.review_button.click()
    reader.read.call_args.args[2](plan)
    assert plans == [plan]


def test_a_floating_address_is_added_before_the_other_is_removed(parent):
    dialog = FloatingAddressesDialog(DialogContext(OFFICE, PROFILE, parent, Mock()))
    dialog.show_nodes(CTDB_NODES)
    assert (dialog.addresses.text(), dialog.plan) == ("10.0.0.201", None)
    dialog.addresses.setText("10.0.0.211")
    titles = [step.title for step in dialog.plan.steps]
    assert titles.index("Add 10.0.0.211") < titles.index("Remove 10.0.0.201")
